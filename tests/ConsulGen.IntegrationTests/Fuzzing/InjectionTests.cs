using YamlDotNet.RepresentationModel;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Puts hostile texts into random strings of an inventory. Lint refuses them, or they only change values in the
/// bundle's files. <c>CONSULGEN_FUZZ</c> sets the number.
/// </summary>
public sealed partial class InjectionTests
{
    /// <summary>A small sample would prove nothing, because most of these inventories have other errors.</summary>
    [ConditionalFact(Needs.Time)]
    public void no_text_becomes_anything_but_a_value()
    {
        var (built, refused) = (0, 0);
        Fuzz.Check(
            seed => HostileInventory.Text(seed, HostileInventory.ValueOf(seed)),
            (seed, text) =>
            {
                var harmlessText = HostileInventory.Text(seed, HostileInventory.Harmless);
                if (harmlessText == text)
                    return;
                if (Compile(harmlessText).Build(new DeployEmitter(), vendor: true) is not { } harmless)
                    return;
                if (Compile(text).Build(new DeployEmitter(), vendor: true) is not { } hostile)
                {
                    refused++;
                    return;
                }

                built++;
                Compare([.. harmless.Files], [.. hostile.Files], HostileInventory.ValueOf(seed));
            }
        );
        Assert.True(built > Fuzz.Count / 200 && refused > Fuzz.Count / 200, $"{built} built, {refused} refused");
    }

    private static Compilation Compile(string text) =>
        Inputs.CompileFiles([new SourceText("inventory.yml", text)], "inventory");

    private static void Compare(BundleFile[] harmless, BundleFile[] hostile, string text)
    {
        Assert.Equal(harmless.Length, hostile.Length);
        foreach (var (a, b) in harmless.Zip(hostile.OrderBy(f => Array.FindIndex(harmless, h => h.Path == f.Path))))
        {
            // Custom files contain the user's text unchanged.
            if (a.Path != b.Path || a.Path == "manifest.json" || a.Path.EndsWith("/etc/motd", StringComparison.Ordinal))
                continue;
            // Its JSON strings are the lines of the inventory, in which YAML quotes a text only where it must.
            if (a.Path == "deploy/source.json" && JsonNode.Parse(b.Text) is JsonObject)
                continue;
            if (Values(a) is { } before && Values(b) is { } after)
                Equal(
                    a.Path,
                    before
                        .Select(v => v.Replace(HostileInventory.Harmless, text, StringComparison.Ordinal))
                        .Order(StringComparer.Ordinal),
                    after.Order(StringComparer.Ordinal)
                );
            else
                Equal(a.Path, Shape(a.Text), Shape(b.Text));
        }
    }

    private static void Equal(string path, IEnumerable<string> expected, IEnumerable<string> actual)
    {
        var (a, b) = (expected.ToList(), actual.ToList());
        var at = a.Zip(b).TakeWhile(p => p.First == p.Second).Count();
        if (a.Count == b.Count && at == a.Count)
            return;
        throw new InvalidOperationException($"{path}: {a.ElementAtOrDefault(at)}\n  is {b.ElementAtOrDefault(at)}");
    }

    /// <summary>The lines without the text itself, quotes and hashes.</summary>
    private static IEnumerable<string> Shape(string text) =>
        Marked()
            .Replace(Checksum().Replace(Asked().Replace(text, "@"), "#"), "@")
            .Split('\n')
            .Select(l => Quotes().Replace(l, ""));

    /// <summary>All keys and strings of a file, read by another parser. Null for other formats.</summary>
    private static IEnumerable<string>? Values(BundleFile file) =>
        Path.GetExtension(file.Path) switch
        {
            ".json" => OfJson(JsonDocument.Parse(file.Text).RootElement).Where(v => !OwnerMark().IsMatch(v)),
            ".hcl" => OfValue(HasBlocks(file) ? ReadWithBlocks(file) : HclReader.Read(file.Text)),
            ".yml" or ".yaml" => OfYaml(file.Text),
            _ => null,
        };

    /// <summary>ACL policies and the files of apps have blocks, which the agents' files don't.</summary>
    private static bool HasBlocks(BundleFile file) =>
        file.Path.StartsWith("cluster/", StringComparison.Ordinal)
        || file.Path.Contains("/consul-apps/", StringComparison.Ordinal);

    private static MapValue ReadWithBlocks(BundleFile file)
    {
        var findings = new FindingBag();
        var read = ConfigText.Read(new SourceText(file.Path, file.Text), findings);
        return read is not null && findings.Findings.Count == 0
            ? read
            : throw new InvalidOperationException($"{file.Path} is no HCL:\n{file.Text}");
    }

    private static IEnumerable<string> OfJson(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().SelectMany(p => OfJson(p.Value).Prepend(p.Name)),
            JsonValueKind.Array => json.EnumerateArray().SelectMany(OfJson),
            _ => [json.ToString()],
        };

    private static IEnumerable<string> OfValue(Value value) =>
        value switch
        {
            MapValue map => map.Entries.SelectMany(e => OfValue(e.Value).Prepend(e.Key)),
            ListValue list => list.Items.SelectMany(OfValue),
            _ => [value.ToString() ?? ""],
        };

    private static IEnumerable<string> OfYaml(string text)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(text));
        return yaml
            .Documents.SelectMany(d => d.AllNodes)
            .OfType<YamlScalarNode>()
            .Select(n => Unescaped(n.Value ?? ""));
    }

    /// <summary>Prometheus finds tags with a regular expression.</summary>
    private static string Unescaped(string text) =>
        text.StartsWith("(?s)", StringComparison.Ordinal) ? Escape().Replace(text, "$1") : text;

    [GeneratedRegex(@"\\(\W)")]
    private static partial Regex Escape();

    [GeneratedRegex("zq.*?(qz|\\.\\.\\.)", RegexOptions.Singleline)]
    private static partial Regex Marked();

    /// <summary>The service in the README's DNS query.</summary>
    [GeneratedRegex("[^ ]+(?=[.]service[.]consul)")]
    private static partial Regex Asked();

    /// <summary>The mark of a configuration entry or external service contains the hash of its content.</summary>
    [GeneratedRegex("^inventory [0-9a-f]{8}$")]
    private static partial Regex OwnerMark();

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Checksum();

    [GeneratedRegex("[\"'`\\\\ ]")]
    private static partial Regex Quotes();
}
