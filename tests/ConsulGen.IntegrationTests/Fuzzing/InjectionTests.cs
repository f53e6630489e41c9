using YamlDotNet.RepresentationModel;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Puts hostile texts into random strings of an inventory. Lint refuses them, or they only change values in the
/// bundle's files. <c>CONSULGEN_FUZZ</c> sets the number.
/// </summary>
public sealed partial class InjectionTests
{
    /// <summary>The bundle's copy of the inventory.</summary>
    private const string Source = "deploy/source.json";

    /// <summary>A value for TMPDIR outside all home directories, so that it only adds one writable path.</summary>
    private const string TemporaryDirectory = "/srv/injected-tmp/";

    [Fact]
    public void no_text_in_an_inventory_becomes_anything_but_a_value()
    {
        var cases = Sample.ForQuickRun(Cases.All("emit"), name => name);
        var results = (
            from name in cases
            from round in Enumerable.Range(0, 1 + (Fuzz.Count / 100))
            select BuildsWithHostileText(name, Sample.CreateSeed($"{round} {name}"))
        ).ToList();
        var built = results.Count(isBuilt => isBuilt);
        Assert.True(built > results.Count / 3, $"Only {built} of {results.Count} texts reached a file.");
    }

    [Theory]
    [InlineData("a.service", "User=zqabcqz\n", "User=zq\nExecStartPost=/bin/id\nqz\n")]
    [InlineData("a.conf", "# zqabcqz\n", "# zq\nuser=root\nqz\n")]
    [InlineData("a.hcl", "a = \"zqabcqz\"\n", "a = \"zq\"\nb = \"qz\"\n")]
    [InlineData("a.json", """{ "a": "zqabcqz" }""", """{ "a": "zq", "b": "qz" }""")]
    [InlineData("a.yml", "a: zqabcqz\n", "a: zq\nb: qz\n")]
    public void the_comparison_notices_a_text_that_leaves_its_value(string path, string harmless, string hostile)
    {
        var text = Regex.Match(hostile, "(?s)zq.*qz").Value;
        Assert.Throws<InvalidOperationException>(() => Compare([new(path, harmless)], [new(path, hostile)], text));
    }

    /// <summary>Tries the case's strings until the text reaches a file. Many, such as addresses, refuse it.</summary>
    private static bool BuildsWithHostileText(string caseName, int seed)
    {
        var inventory = InventoryJson.Parse(Cases.Inventory("emit", caseName));
        JsonValue[] strings = [.. ListStrings(inventory).Where(value => !HasOwnSyntax(value))];
        new Random(seed).Shuffle(strings);
        foreach (var value in strings)
        {
            try
            {
                if (Try(text => AppendTo(value, text), HostileInventory.ValueOf(seed)))
                    return true;
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"{caseName}, {value.GetPath()}: {e.Message}", e);
            }
        }

        return false;
    }

    /// <summary>Custom files and systemd's variables have a syntax of the user inside the string.</summary>
    private static bool HasOwnSyntax(JsonValue value) =>
        value.GetPath().EndsWith(".text", StringComparison.Ordinal)
        || value.GetPath().Contains(".Service.Environment", StringComparison.Ordinal);

    /// <summary>Compares the bundle that has the hostile text with one that has a harmless text instead.</summary>
    /// <param name="write">Returns the inventory with a text in it.</param>
    /// <returns>False if lint refuses either text, or if no generated file has it.</returns>
    private static bool Try(Func<string, string> write, string hostileText)
    {
        if (Build(write(HostileInventory.Harmless)) is not { } harmless)
            return false;
        var files = harmless.Files;
        if (!files.Any(f => f.Path != Source && f.Text.Contains(HostileInventory.Harmless, StringComparison.Ordinal)))
            return false;
        if (Build(write(hostileText)) is not { } hostile)
            return false;

        // A value can have several lines in the user's own file, where only the user knows the syntax.
        var hosts = Inputs.Compile(write(hostileText)).Topology.Hosts;
        var ownFiles = hosts.SelectMany(host => host.CustomFiles, (host, own) => $"{host.BundlePath}/rootfs{own.Path}");
        var skipped = hostileText.Contains('\n', StringComparison.Ordinal) ? ownFiles.ToHashSet() : [];
        Compare([.. files.Where(IsCompared)], [.. hostile.Files.Where(IsCompared)], hostileText);
        return true;

        bool IsCompared(BundleFile file) => !skipped.Contains(file.Path);
    }

    private static IEnumerable<JsonValue> ListStrings(JsonNode? node) =>
        node switch
        {
            JsonObject map => map.SelectMany(entry => ListStrings(entry.Value)),
            JsonArray list => list.SelectMany(ListStrings),
            JsonValue value when value.GetValueKind() == JsonValueKind.String => [value],
            _ => [],
        };

    /// <summary>Returns the whole inventory, in which that string ends with the text.</summary>
    private static string AppendTo(JsonValue value, string text)
    {
        var copy = value.Root.DeepClone().AsObject();
        var position = ListStrings(value.Root).ToList().IndexOf(value);
        var isTemporaryDirectory = value.GetPath().EndsWith(".TMPDIR", StringComparison.Ordinal);
        var start = isTemporaryDirectory ? TemporaryDirectory : value.GetValue<string>();
        var target = ListStrings(copy).ElementAt(position);
        PinSidecarPort(target.Parent);
        target.ReplaceWith(start + text);
        return copy.ToYaml();
    }

    /// <summary>Without a port, a sidecar gets one from a hash of the service's ID, which a text can change.</summary>
    private static void PinSidecarPort(JsonNode? service)
    {
        var connect = (service as JsonObject)?["connect"] as JsonObject;
        if (connect?["sidecar_service"] is JsonObject sidecar)
            sidecar.TryAdd("port", 21000);
    }

    private static Bundle? Build(string inventory) =>
        Inputs.Compile(inventory).Build(new DeployEmitter(), vendor: true);

    private static void Compare(BundleFile[] harmless, BundleFile[] hostile, string text)
    {
        Assert.Equal(harmless.Length, hostile.Length);
        foreach (var (a, b) in harmless.Zip(hostile.OrderBy(f => Array.FindIndex(harmless, h => h.Path == f.Path))))
        {
            // Custom files contain the user's text unchanged.
            if (a.Path != b.Path || a.Path == "manifest.json" || a.Path.EndsWith("/etc/motd", StringComparison.Ordinal))
                continue;
            // Its JSON strings are the lines of the inventory, in which YAML quotes a text only where it must.
            if (a.Path == Source && JsonNode.Parse(b.Text) is JsonObject)
                continue;
            if (Values(a) is { } before && Values(b) is { } after)
                Equal(
                    a.Path,
                    before
                        .Select(v => v.Replace(HostileInventory.Harmless, text, StringComparison.Ordinal))
                        .Order(StringComparer.Ordinal),
                    after.Select(v => UnescapeRegex(v, b.Path, text)).Order(StringComparer.Ordinal)
                );
            else
                Equal(a.Path, Shape(RemoveOmittedLines(a, text)), Shape(b.Text));
        }
    }

    /// <summary>In the regular expressions of Prometheus, each special character of the text has a backslash.</summary>
    private static string UnescapeRegex(string value, string path, string text)
    {
        var escaped = Regex.Replace(text, @"[\\.+*?()|\[\]{}^$]", @"\$&");
        var isForPrometheus = path.StartsWith("prometheus/", StringComparison.Ordinal);
        return isForPrometheus ? value.Replace(escaped, text, StringComparison.Ordinal) : value;
    }

    /// <summary>The unit names TMPDIR only if it is a plain path, so other texts leave it out.</summary>
    private static string RemoveOmittedLines(BundleFile harmless, string hostileText)
    {
        const string Line = $"^ReadWritePaths=-?{TemporaryDirectory}.*\n";
        const string Mount = $@"(?<=^RequiresMountsFor=.*) ?{TemporaryDirectory}\S*";
        if (!NamePatterns.IsAbsolutePath(TemporaryDirectory + hostileText))
            return Regex.Replace(harmless.Text, $"(?m){Line}|{Mount}", "");
        return harmless.Text;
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

    /// <summary>Without the whole files that a pool's user data contains, in which the text is escaped again.</summary>
    private static IEnumerable<string>? Values(BundleFile file) =>
        AllValues(file)?.Where(value => !file.Path.StartsWith("pools/", StringComparison.Ordinal) || !IsFile(value));

    private static bool IsFile(string value) => value.EndsWith('\n');

    /// <summary>All keys and strings of a file, read by another parser. Null for other formats.</summary>
    private static IEnumerable<string>? AllValues(BundleFile file) =>
        Path.GetExtension(file.Path) switch
        {
            ".json" => OfJson(JsonElement.Parse(file.Text)).Where(v => !ShortHash().IsMatch(v)),
            ".hcl" => OfValue(HasBlocks(file) ? ReadWithBlocks(file) : HclReader.Read(file.Text)),
            ".yml" or ".yaml" => OfYaml(file.Text),
            _ => null,
        };

    /// <summary>ACL policies and the files of apps have blocks, which the agents' files don't.</summary>
    private static bool HasBlocks(BundleFile file) =>
        file.Path.StartsWith("cluster/", StringComparison.Ordinal)
        || file.Path.Contains("-apps/", StringComparison.Ordinal);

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

    /// <summary>The text within one line, or within comment lines. In any other line, it would be code.</summary>
    /// <remarks>In the name of a file, a hash follows a text whose characters were replaced.</remarks>
    [GeneratedRegex(@"zq(.|\n *#|-->\n<!--)*?(qz|\.\.\.)(-[0-9a-f]{8}\b)?")]
    private static partial Regex Marked();

    /// <summary>The service in the README's DNS query.</summary>
    [GeneratedRegex("[^ ]+(?=[.]service[.]consul)")]
    private static partial Regex Asked();

    /// <summary>The hash of some content, alone or in the mark of a configuration entry or external service.</summary>
    [GeneratedRegex("^(inventory )?([0-9a-f]{8}|[0-9a-f]{12})$")]
    private static partial Regex ShortHash();

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Checksum();

    [GeneratedRegex("[\"'`\\\\ ]")]
    private static partial Regex Quotes();
}
