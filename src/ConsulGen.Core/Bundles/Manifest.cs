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

    /// <summary>
    /// Increase it when a field is added, is removed, or gets another meaning. All formats have the fields
    /// <c>consulgen</c> and <c>format</c>.
    /// </summary>
    public const int OwnFormat = 2;

    /// <summary>
    /// ConsulGen's version, such as <c>0.1.0</c>. It has no commit ID, so that a rebuild changes no bundle.
    /// </summary>
    public static readonly string OwnVersion = typeof(Manifest)
        .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion;

    private static readonly JsonWriterOptions JsonOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Indented = true,
        NewLine = "\n",
    };

    public ManifestHeader Header { get; init; } = new();

    /// <summary>Reads a manifest from its JSON. One with a newer format has no paths.</summary>
    /// <returns>Null if the text is no manifest, or if one of its paths leads out of its directory.</returns>
    public static Manifest? Parse(string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        if (ManifestHeader.Parse(bytes) is not { } header)
            return null;
        if (header.Format > OwnFormat)
            return new Manifest([], ImmutableDictionary<string, string>.Empty) { Header = header };
        try
        {
            using var document = JsonDocument.Parse(bytes, new JsonDocumentOptions { AllowTrailingCommas = true });
            var root = document.RootElement;
            var paths = root.GetProperty("files").EnumerateArray().Select(path => path.GetString() ?? "").ToList();
            var hashes = new Dictionary<string, string>();
            if (root.TryGetProperty("sha256", out var listed))
                foreach (var hash in listed.EnumerateObject())
                    hashes[hash.Name] = hash.Value.GetString() ?? "";
            return paths.Concat(hashes.Keys).All(IsValidPath) ? new Manifest(paths, hashes) { Header = header } : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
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
        // Allocate the buffer once, because growing it would need three times the memory. Each line has 8 characters
        // besides its path.
        var bytes = new ArrayBufferWriter<byte>(initialCapacity: Paths.Sum(path => path.Length + 8) + 8192);
        using var json = new Utf8JsonWriter(bytes, JsonOptions);
        json.WriteStartObject();
        json.WriteString("consulgen", Header.Version);
        json.WriteNumber("format", Header.Format);
        if (Header.Inventory is not null)
            json.WriteString("inventory", Header.Inventory);
        if (Header.InventoryId.Length > 0)
            json.WriteString("inventory_id", Header.InventoryId);
        if (Header.Servers.Count > 0)
            WriteList(json, "servers", Header.Servers);
        WriteList(json, "files", Paths);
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

    private static void WriteList(Utf8JsonWriter json, string name, IEnumerable<string> items)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
            json.WriteStringValue(item);
        json.WriteEndArray();
    }
}
