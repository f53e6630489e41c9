using System.Buffers;
using System.Reflection;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// <c>manifest.json</c> with the SHA-256 and mode of each other file. The next build uses it to find files that it
/// wrote, and files that someone changed.
/// </summary>
public static partial class Manifest
{
    public const string FileName = "manifest.json";

    private static readonly SearchValues<char> Plain = SearchValues.Create(
        "-./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"
    );

    public const int FormatVersion = 1;

    /// <summary>Such as <c>0.1.0</c>. With a commit, each build of ConsulGen would change all bundles.</summary>
    private static readonly string ProgramVersion = typeof(Manifest)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion;

    /// <summary>The length of a file's line without its path, rounded up.</summary>
    private const int LineLength = 107;

    /// <summary>The files must be in ordinal order of paths.</summary>
    public static Content Write(IReadOnlyList<BundleEntry> files)
    {
        // With 10,000 hosts, a string would need 30 MB.
        var bytes = new ArrayBufferWriter<byte>(files.Sum(f => f.Path.Length + LineLength) + 1024);
        Append(string.Create(CultureInfo.InvariantCulture, $"{{\n  \"format\": {FormatVersion},\n"));
        Append("  \"consulgen\": \"", ProgramVersion, "\",\n  \"files\": {\n");
        for (var i = 0; i < files.Count; i++)
        {
            var (path, hash, isExecutable, _) = files[i];
            Append("    \"", Escaped(path), "\": { \"sha256\": \"", hash, "\", \"mode\": \"");
            Append(isExecutable ? "0755" : "0644", i < files.Count - 1 ? "\" },\n" : "\" }\n");
        }

        Append("  }\n}\n");
        return new Content(bytes.WrittenMemory);

        void Append(params ReadOnlySpan<string> texts)
        {
            foreach (var text in texts)
                Encoding.UTF8.GetBytes(text, bytes);
        }
    }

    /// <summary>False if the bytes aren't a manifest of this version, which can show after some of its files.</summary>
    /// <param name="onFile">Gets each file's path, and its SHA-256 in lower-case hex.</param>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, Action<string, string> onFile)
    {
        try
        {
            // A JsonDocument would need twice the memory of the bytes.
            var reader = new Utf8JsonReader(bytes.Span.StartsWith("\ufeff"u8) ? bytes.Span[3..] : bytes.Span);
            var (format, hasFiles) = (0, false);
            reader.Read();
            while (ReadKey(ref reader) is { } key)
            {
                var isFiles = key == "files" && reader.TokenType == JsonTokenType.StartObject;
                hasFiles |= isFiles;
                if (isFiles)
                    ReadFiles(ref reader, onFile);
                else if (key == "format")
                    format = reader.GetInt32();
                else
                    reader.Skip();
            }

            return format == FormatVersion && hasFiles && !reader.Read();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            return false;
        }
    }

    private static void ReadFiles(ref Utf8JsonReader reader, Action<string, string> onFile)
    {
        while (ReadKey(ref reader) is { } path)
        {
            string? hash = null;
            var isObject = reader.TokenType == JsonTokenType.StartObject;
            while (isObject && ReadKey(ref reader) is { } key)
                if (key == "sha256")
                    hash = reader.GetString();
                else
                    reader.Skip();
            onFile(IsInside(path) ? path : throw new JsonException(), hash ?? throw new JsonException());
        }
    }

    /// <summary>Moves to the value of the next key. Null at the end of the object.</summary>
    private static string? ReadKey(ref Utf8JsonReader reader)
    {
        var key = reader.Read() && reader.TokenType == JsonTokenType.PropertyName ? reader.GetString() : null;
        return key is not null && reader.Read() ? key : null;
    }

    /// <summary>Most paths contain nothing to escape.</summary>
    private static string Escaped(string path) =>
        path.AsSpan().IndexOfAnyExcept(Plain) < 0 ? path : JsonEncodedText.Encode(path).Value;

    /// <summary>
    /// Manifests are in Git, so anyone can change them. One with paths outside the bundle is rejected.
    /// </summary>
    private static bool IsInside(string path) =>
        path.AsSpan().IndexOfAny('\0', '\\') < 0 && !EmptyOrDots().IsMatch(path);

    [GeneratedRegex(@"(\A|/)\.{0,2}(/|\z)")]
    private static partial Regex EmptyOrDots();
}
