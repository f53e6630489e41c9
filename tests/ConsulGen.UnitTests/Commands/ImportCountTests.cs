namespace ConsulGen.Tests.Commands;

/// <summary>
/// Each setting of an imported file is in the inventory, or a note names it or its file. The tests read the files again
/// as plain JSON, and know nothing of how the import counts.
/// </summary>
public class ImportCountTests
{
    private const string Secret = "(secret)";

    /// <summary>Between the files in the text of a random configuration.</summary>
    private const string FileMark = "\n=== ";

    private static readonly string[] Directories = ["old/a", "old/b", "old/b/etc/consul.d", "old"];

    private static readonly (string Key, string[] Values)[] Keys =
    [
        ("acl", ["""{ "enabled": true }""", """{ "default_policy": "deny", "tokens": { "agent": "t-1" } }"""]),
        ("bind_addr", ["\"10.0.0.1\"", "\"10.0.0.2\"", "\"{{ GetPrivateIP }}\"", "\"$IP\""]),
        ("bootstrap_expect", ["1", "3"]),
        ("check", ["""{ "name": "disk", "ttl": "10s" }"""]),
        ("client", ["""{ "enabled": true }"""]),
        ("data_dir", ["\"/opt/consul\"", "\"/srv/consul\""]),
        ("datacenter", ["\"dc1\"", "\"west\"", "\"{{ dc }}\""]),
        ("encrypt", ["\"pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=\""]),
        ("log_level", ["\"debug\"", "\"warn\""]),
        ("node_meta", ["""{ "rack": "a" }""", """{ "rack": "b", "row": "r2" }"""]),
        ("node_name", ["\"n1\"", "\"n2\""]),
        ("ports", ["""{ "http": 7500 }""", """{ "http": 9500, "grpc": 9502 }""", """{ "htp": 1 }"""]),
        ("retry_jion", ["""["10.0.0.9"]"""]),
        ("retry_join", ["""["10.0.0.8"]""", """["10.0.0.7", "{{ other }}"]"""]),
        ("server", ["true"]),
        ("service", ["""{ "name": "web", "port": 80 }""", """{ "id": "api", "port": 81 }""", """{ "port": 82 }"""]),
        ("telemetry", ["""{ "statsd_address": "127.0.0.1:8125" }"""]),
    ];

    public static TheoryData<string> Cases => Support.Cases.Directories("import");

    [Theory]
    [MemberData(nameof(Cases))]
    public void no_setting_of_a_case_vanishes(string name)
    {
        var directory = Path.Join(Support.Cases.DirectoryPath, "import", name);
        var files = Directory
            .GetFiles(directory, "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(f => new SourceText(Path.GetRelativePath(directory, f), File.ReadAllText(f)));
        Assert.Empty(Vanished([.. files]));
    }

    [Fact]
    public void no_setting_of_a_random_configuration_vanishes() =>
        Fuzz.Check(RandomFiles, (_, text) => Assert.Empty(Vanished(FilesIn(text))));

    private static string RandomFiles(int seed)
    {
        var random = new Random(seed);
        return string.Concat(
            Enumerable
                .Range(0, random.Next(1, 5))
                .Select(i => $"{FileMark}{Directories[random.Next(Directories.Length)]}/{i}.json\n{RandomFile(random)}")
        );
    }

    private static string RandomFile(Random random) =>
        "{ "
        + string.Join(
            ", ",
            Keys.Where(_ => random.Next(3) == 0).Select(k => $"\"{k.Key}\": {k.Values[random.Next(k.Values.Length)]}")
        )
        + " }";

    private static List<SourceText> FilesIn(string text) =>
        [
            .. text.Split(FileMark, StringSplitOptions.RemoveEmptyEntries)
                .Select(f => f.Split('\n', 2))
                .Select(f => new SourceText(f[0], f[1])),
        ];

    private static List<string> Vanished(List<SourceText> files)
    {
        var import = ImportResult.FromFiles(files);
        var compilation = Inputs.CompileFiles([new SourceText("new.yml", import.Inventory)], "new");
        var topology = (compilation as CompiledInventory)?.Topology;
        Assert.True(topology is not null || import.Hosts == 0, import.Inventory);
        var known = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var agent in topology?.Agents ?? [])
        {
            known.UnionWith(Leaves(agent.Config, ""));
            // Agents that join others by name get their addresses.
            known.Add(Leaf("retry_join", agent.Name));
            foreach (var service in agent.Services)
                known.UnionWith(Leaves(service.Definition, ""));
        }

        return
        [
            .. files
                .Where(f => f.Path.EndsWith(".json", StringComparison.Ordinal))
                .Where(f => Path.GetFileName(f.Path) != CollectedHost.FactsFile)
                .SelectMany(f => Vanished(f, import.Notes, known).Select(leaf => $"{f.Path}: {leaf}")),
        ];
    }

    private static IEnumerable<string> Vanished(SourceText file, IEnumerable<ImportNote> notes, HashSet<string> known)
    {
        // What it assumed says nothing about a setting.
        var telling = notes.Where(n => n.Finding.Rule != ImportRules.Assumed).ToList();
        // A note about several files names only the first of them.
        if (
            telling.Exists(n =>
                n.Finding.Span is { Exists: true, Line: 1, Column: 1 } place
                && (place.Path == file.Path || n.Others > 0)
            )
        )
            return [];
        var messages = telling.ConvertAll(n =>
            (n.Finding.Message, n.Finding.Help, IsHere: n.Finding.Span.Path == file.Path || n.Others > 0)
        );
        if (messages.Exists(m => m.Help?.Contains(file.Path, StringComparison.Ordinal) is true))
            return [];
        using var json = JsonDocument.Parse(file.Text);
        return
        [
            .. Leaves(json.RootElement, [])
                .Where(leaf =>
                    !known.Contains(Leaf(leaf.Path[^1], leaf.Value)) && !known.Contains(Leaf(leaf.Path[^1], Secret))
                )
                .Where(leaf =>
                    !messages.Exists(m =>
                        m.IsHere && leaf.Path.Any(key => m.Message.Contains(key, StringComparison.Ordinal))
                    )
                )
                .Select(leaf => $"{string.Join('.', leaf.Path)}={leaf.Value}"),
        ];
    }

    private static IEnumerable<(ImmutableArray<string> Path, string Value)> Leaves(
        JsonElement value,
        ImmutableArray<string> path
    ) =>
        value.ValueKind switch
        {
            JsonValueKind.Object => value.EnumerateObject().SelectMany(p => Leaves(p.Value, path.Add(p.Name))),
            JsonValueKind.Array => value.EnumerateArray().SelectMany(i => Leaves(i, path)),
            _ => [(path, value.ToString())],
        };

    /// <summary>Such as <c>http=8500</c>: the last key, and the value or an item of the list.</summary>
    private static IEnumerable<string> Leaves(Value value, string key) =>
        value switch
        {
            MapValue map => map.Entries.SelectMany(e => Leaves(e.Value, e.Key)),
            ListValue list => list.Items.SelectMany(i => Leaves(i, key)),
            SecretValue => [Leaf(key, Secret)],
            _ => [Leaf(key, value.ToString() ?? "")],
        };

    /// <summary>
    /// The API has <c>EnableTagOverride</c> for <c>enable_tag_override</c>, and Consul 1.0 had other checks.
    /// </summary>
    private static string Leaf(string key, string value)
    {
        key = key.Replace("_", "", StringComparison.Ordinal);
        return double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? string.Create(CultureInfo.InvariantCulture, $"{key}={Math.Truncate(number)}")
            : $"{(key == "script" ? "args" : key)}={value}";
    }
}
