using System.Buffers;
using System.Reflection;
using System.Text.Encodings.Web;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>The content of <c>manifest.json</c>: the files that ConsulGen wrote, and may replace or delete.</summary>
/// <param name="Paths">Relative, with <c>/</c>, in ordinal order.</param>
/// <param name="Hashes">The SHA-256 by path, in lower-case hex. Only exports and vendored bundles have any.</param>
public sealed record Manifest(IReadOnlyList<string> Paths, IReadOnlyDictionary<string, string> Hashes)
{
    public const string FileName = "manifest.json";

    /// <summary>Such as <c>0.1.0</c>. With a commit, each build of ConsulGen would change all bundles.</summary>
    private static readonly string ProgramVersion = typeof(Manifest)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion;

    private static readonly JsonWriterOptions JsonOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Indented = true,
        NewLine = "\n",
    };

    /// <summary>Reads a manifest from its JSON.</summary>
    /// <returns>Null if the text is no manifest, or if one of its paths leads out of its directory.</returns>
    public static Manifest? Parse(string json)
    {
        try
        {
            // Someone who resolves a conflict by hand easily leaves a comma.
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { AllowTrailingCommas = true });
            var root = document.RootElement;
            if (!root.TryGetProperty("consulgen", out _) || !root.TryGetProperty("files", out var files))
                return null;
            var paths = files.EnumerateArray().Select(path => path.GetString() ?? "").ToList();
            var hashes = new Dictionary<string, string>();
            if (root.TryGetProperty("sha256", out var listed))
                foreach (var hash in listed.EnumerateObject())
                    hashes[hash.Name] = hash.Value.GetString() ?? "";
            return paths.Concat(hashes.Keys).All(IsValidPath) ? new Manifest(paths, hashes) : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Whether a path is relative, uses <c>/</c>, and stays inside its directory.</summary>
    public static bool IsValidPath(string path)
    {
        foreach (var range in path.AsSpan().Split('/'))
        {
            var name = path.AsSpan(range);
            if (name is "" or "." or ".." || name.ContainsAny('\\', '\0') || Path.IsPathRooted(name))
                return false;
        }

        return true;
    }

    /// <summary>Returns the JSON, with a line for each path and for each hash.</summary>
    public Content Write()
    {
        var bytes = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(bytes, JsonOptions);
        json.WriteStartObject();
        json.WriteString("consulgen", ProgramVersion);
        json.WriteStartArray("files");
        foreach (var path in Paths)
            json.WriteStringValue(path);
        json.WriteEndArray();
        if (Hashes.Count > 0)
        {
            json.WriteStartObject("sha256");
            foreach (var path in Paths.Where(Hashes.ContainsKey))
                json.WriteString(path, Hashes[path]);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.Flush();
        bytes.Write("\n"u8);
        return new Content(bytes.WrittenMemory);
    }
}
