using System.Text.Encodings.Web;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// <c>deploy/source.json</c>: an inventory as one document, with the templates and policies that it names. A
/// deployment stores it in the cluster, so that the next plan starts from what really runs. Comments, quotes and the
/// order of keys don't change it, and a secret is only a hash in it.
/// </summary>
public sealed partial class InventorySource
{
    public const string FileName = "deploy/source.json";

    /// <summary>Increase it when a field, or a key of inventories, is removed or gets another meaning.</summary>
    public const int OwnFormat = 1;

    /// <summary>Starts the names of the bases among the files. See <see cref="InventoryLayers"/>.</summary>
    private const string BasePrefix = "(deployed base ";

    /// <summary>Keys that are merged already, or that say nothing new about the cluster that stores it.</summary>
    private static readonly ImmutableArray<string> SkippedKeys =
    [
        "consulgen",
        "deploy",
        "extends",
        "id",
        "imported_from",
        "name",
    ];

    private static readonly JsonSerializerOptions JsonOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        NewLine = "\n",
        WriteIndented = true,
    };

    private readonly IReadOnlySet<SourceSpan> _secretSpans;
    private readonly Lazy<string> _text;

    /// <summary>The YAML of each secret, by the hash that stands for it.</summary>
    private readonly Dictionary<string, string> _secrets = [];

    /// <summary>What precedes each file name, if the same name can mean files in several directories.</summary>
    private readonly Dictionary<SourceSpan, string> _prefixes = [];

    /// <param name="root">The merged document.</param>
    /// <param name="files">Must have read all templates and policies before <see cref="Text"/> is used.</param>
    public InventorySource(YamlMapping root, ReferencedFiles files, IReadOnlySet<SourceSpan> secretSpans)
    {
        _secretSpans = secretSpans;
        _text = new Lazy<string>(() => Write(root, files.ContentReads));
    }

    public string Text => _text.Value;

    /// <summary>
    /// 12 hex digits that let the engine deploy this inventory in place of exactly that one.
    /// <c>policy/approvals.py</c> computes the same.
    /// </summary>
    /// <param name="deployed">The text of the other source.</param>
    public string ComputeApproval(string deployed) =>
        new Content(new Content(deployed).Hash + new Content(Text).Hash).Hash[..12];

    /// <summary>
    /// Reads the source of an earlier deployment. Secrets that this inventory has too get their values back, so that
    /// they don't look changed. Null if the text is no such file, or has a newer format.
    /// </summary>
    public (SourceText Inventory, FileReader Reader)? ParseEarlier(string json)
    {
        // Writing this inventory fills _secrets.
        _ = Text;
        try
        {
            var root = JsonNode.Parse(json);
            if (root?["inventory"] is not JsonArray lines || root["files"] is not JsonObject files)
                return null;
            if ((double?)root["format"] > OwnFormat)
                return null;
            return (new SourceText("(deployed)", ReadYaml(lines)), (path, _) =>
                new FileResult(files[path] is JsonArray file ? new SourceText(path, ReadFile(path, file)) : null)
            );
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }

        string ReadFile(string path, JsonArray lines) =>
            path.StartsWith(BasePrefix, StringComparison.Ordinal) ? ReadYaml(lines) : JoinLines(lines);

        string ReadYaml(JsonArray lines) =>
            SecretHash().Replace(JoinLines(lines), hash => _secrets.GetValueOrDefault(hash.Value, hash.Value));

        static string JoinLines(JsonArray lines) => string.Join('\n', lines.Select(line => $"{line}"));
    }

    private string Write(YamlMapping root, IReadOnlyList<ContentRead> reads)
    {
        var directories = reads.Select(read => read.Directory).Distinct().ToList();
        var files = new SortedDictionary<string, SourceText>(StringComparer.Ordinal);
        foreach (var (fileName, directory, text) in reads)
        {
            var prefix = directories.Count > 1 ? $"{directories.IndexOf(directory)}/" : "";
            _prefixes[fileName.Span] = prefix;
            files[PortablePath.Normalize(prefix + fileName.Text)] = text;
        }

        List<string> lines = [];
        // Keep the keys of `deploy` that affect the cluster. A pool's servers have the API's name in their certificate,
        // and external hosts get rights for their restart lock.
        var deploy = root["deploy"] as YamlMapping;
        if (deploy?.Entries.Where(e => e.Key.Text is "api" or "allow_http" or "hosts").ToList() is [_, ..] settings)
            lines.Add($"deploy: {Format(deploy.With(settings))}");
        var kept = root.With(root.Entries.Where(e => !SkippedKeys.Contains(e.Key.Text) && !ConfirmsDefault(e)));
        var layers = InventoryLayers.Split(new YamlOverride(new FindingBag()).Flatten(kept));
        var bases = layers.SkipLast(1).Select((layer, i) => WriteBase(layer, $"{BasePrefix}{i + 1}).yml")).ToList();
        foreach (var file in bases)
            files[file.Path] = file;
        if (bases.Count > 0)
            lines.Add($"extends: [{string.Join(", ", bases.Select(file => YamlWriter.Word(file.Path)))}]");
        AddLines(layers[^1], "", lines);
        var source = new JsonObject
        {
            ["format"] = OwnFormat,
            ["inventory"] = JsonLines.List(lines),
            ["files"] = new JsonObject(files.Select(file => ToJson(file.Key, file.Value))),
        };
        return source.ToJsonString(JsonOptions) + "\n";

        static KeyValuePair<string, JsonNode?> ToJson(string name, SourceText file) =>
            new(name, JsonLines.List(file.Text.Split('\n')));
    }

    private SourceText WriteBase(YamlMapping layer, string name)
    {
        List<string> lines = [];
        AddLines(layer, "", lines);
        return new SourceText(name, string.Join('\n', lines));
    }

    /// <summary>At the top, a line such as <c>acl: false</c> changes nothing, so it needs no deployment.</summary>
    private static bool ConfirmsDefault(YamlEntry entry) =>
        entry is { Key.Text: "gossip" or "tls" or "acl", Value: YamlScalar value }
        && CoreSchema.Resolve(value).Text == "false";

    /// <summary>A mapping without mappings has one line, so that a new host is one new line.</summary>
    private void AddLines(YamlMapping map, string indent, List<string> lines)
    {
        foreach (var (key, value) in Sort(map))
            if (value is YamlMapping inner && inner.Entries.Any(e => e.Value is YamlMapping))
            {
                lines.Add($"{indent}{FormatKey(key)}:");
                AddLines(inner, indent + "  ", lines);
            }
            else
                lines.Add($"{indent}{FormatKey(key)}: {Format(value)}");
    }

    private string Format(YamlNode node) =>
        node switch
        {
            YamlMapping map =>
                $"{{{string.Join(", ", Sort(map).Select(e => $"{FormatKey(e.Key)}: {Format(e.Value)}"))}}}",
            YamlSequence list => $"[{string.Join(", ", list.Items.Select(Format))}]",
            YamlScalar scalar => FormatScalar(scalar),
        };

    private string FormatScalar(YamlScalar scalar)
    {
        var text = CoreSchema.Resolve(scalar).Kind switch
        {
            ScalarKind.String => YamlWriter.Word(_prefixes.GetValueOrDefault(scalar.Span) + scalar.Text),
            ScalarKind.Null => "null",
            _ => scalar.Text,
        };
        if (scalar.IsUnsafe && LiquidSource.HasTags(scalar.Text))
            text = "!unsafe " + text;
        if (!_secretSpans.Contains(scalar.Span))
            return text;
        var hash = "hidden-" + new Content(text).Hash[..12];
        _secrets[hash] = text;
        return hash;
    }

    private static string FormatKey(YamlScalar key) => YamlWriter.Word(key.Adds ? key.Text + "+" : key.Text);

    /// <summary>By key. In a variable, which can become nginx's, <c>deny</c> stays before <c>allow</c>.</summary>
    private static IEnumerable<YamlEntry> Sort(YamlMapping map)
    {
        var rules = map.Entries.Select(entry => entry.Key).Where(key => key.Text is "allow" or "deny");
        var first = map[Nginx.FirstRule] is null && map["allow"] is not null
            ? rules.MinBy(key => key.Span, SourceOrder.Instance)
            : null;
        return map.Entries.OrderBy(e => e.Key != first || first.Text == "allow")
            .ThenBy(entry => entry.Key.Text, StringComparer.Ordinal);
    }

    [GeneratedRegex("hidden-[0-9a-f]{12}")]
    private static partial Regex SecretHash();
}
