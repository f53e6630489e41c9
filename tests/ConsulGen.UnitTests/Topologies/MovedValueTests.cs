namespace ConsulGen.Tests.Topologies;

/// <summary>
/// A value means the same whether it is written in its place, in <c>vars</c>, in a list of hosts, or in a loop's item.
/// </summary>
public sealed class MovedValueTests
{
    private const int MovesPerInventory = 4;

    private const string Valid = """
        consul: { version: 2.1.1, user: svc, config_format: json }
        gossip: true
        tls: { https: true }
        acl: { default_policy: deny, token_ttl: 30s }
        secrets: { key: { env: KEY } }
        agent: { log_level: INFO, node_meta: { a: b }, recursors: [10.9.9.9], telemetry: { disable_hostname: true } }
        systemd: { Service: { Nice: 5, ExecStartPre: [/bin/true] } }
        firewall: nftables
        datacenters:
          dc1:
            servers:
              hosts: { s1: { address: 10.0.0.1 }, s2: { address: 10.0.0.2 }, s3: { address: 10.0.0.3 } }
              backup: { every: 2h, keep: 5, after: [cp, "${file}", /mnt] }
              agent: { "recursors+": [10.9.9.8], node_meta: { c: "${node_name}" }, ports: { dns: 8653 } }
            clients:
              firewall: { allow: { dns: [10.0.0.0/8] } }
              files: { a: { dest: /etc/a, text: "a ${role}", mode: "0640", owner: svc } }
              environment: { GOMAXPROCS: 2 }
              services:
                web:
                  port: 80
                  tags: [blue]
                  meta: { team: shop }
                  checks: [{ http: "http://${address}:${port}/", interval: 10s, header: { X: [{ secret: key }] } }]
                db: { port: 5432, managed: false, weights: { passing: 2, warning: 1 } }
              hosts:
                c1: { address: 10.0.1.1, zone: a, services: { web: { "tags+": [canary], meta: { own: x } } } }
                c2: { address: 10.0.1.2, agent: { log_level: null }, consul: { group: ops }, dns_forward: dnsmasq }
                c3: { address: 10.0.1.3, managed: false }
            load_balancers:
              software: nginx
              listeners: { servers: [https] }
              nginx: { deny: [10.0.0.9], allow: [all] }
              hosts: { l1: { address: 10.0.2.1 } }
        """;

    /// <summary>None is a number or a boolean for a text, or the reverse. Only a variable is converted.</summary>
    private static readonly string[] Mistakes =
        ["{ name: svc }", "[[a]]", "[a]", "\"two\\nlines\"", "nope", "\"\"", "\"a\\tb\"", "[{ a: b }]"];

    private enum Target
    {
        Vars,
        HostList,
        Item,
    }

    public static TheoryData<int> Seeds => [.. Fuzz.Seeds];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void moving_a_value_changes_neither_the_bundle_nor_the_rules(int seed)
    {
        var random = new Random(seed);
        var root = Parse(Valid);
        Slot? mistake = null;
        if (seed % 3 != 0)
        {
            var slots = ListSlots(root, []).ToList();
            mistake = slots[random.Next(slots.Count)];
            root = Replace(root, mistake.Node, Parse($"a: {Mistakes[random.Next(Mistakes.Length)]}")["a"]!);
        }

        var expected = Describe(Format(root), "{}");
        var all = ListSlots(root, []).ToList();
        var aroundMistake = all.FindAll(slot => mistake?.Path.AsSpan().StartsWith(slot.Path.AsSpan()) is true);
        foreach (var slot in aroundMistake.Concat(random.GetItems([.. all], MovesPerInventory)))
        {
            foreach (var target in Enum.GetValues<Target>())
            {
                if (Move(root, slot, target) is not var (yaml, hosts))
                    continue;
                var actual = Describe(yaml, hosts);
                var move = $"{string.Join('.', slot.Path)} = {Format(slot.Node)} in {target}";
                var difference = expected.Except(actual).Select(text => "- " + text)
                    .Concat(actual.Except(expected).Select(text => "+ " + text));
                Assert.True(expected.SequenceEqual(actual), string.Join('\n', difference.Prepend(move)));
            }
        }
    }

    public static TheoryData<string> Rules => [.. RuleCatalog.All.Keys];

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_bad_example_of_a_rule_gets_the_same_rules_from_a_variable(string rule)
    {
        var page = RulePage.Of(rule);
        var root = page.IsAboutAgentFiles ? null : YamlReader.Read(new SourceText("x.yml", page.Bad), new FindingBag());
        // Other examples are about the syntax or about placeholders. And a variable's type is converted.
        if (root is null || root["vars"] is not null || rule is "undefined-placeholder" or "wrong-type")
            return;
        var expected = ListRules(Format(root));
        var lines = page.Compile(page.Bad).Findings.Select(finding => finding.Span.Line).ToHashSet();
        var differences =
            from slot in ListSlots(root, [])
            where ListValues(slot.Node, slot.Path, slot.IsItem).Any(inner => lines.Contains(inner.Node.Span.Line))
            // A variable is never run as Liquid.
            where !(slot.Path.Contains("files") && Format(slot.Node).Contains("{{", StringComparison.Ordinal))
            let moved = Move(root, slot, Target.Vars)
            where moved is not null
            let actual = ListRules(moved.Value.Yaml)
            where actual != expected
            select $"{string.Join('.', slot.Path)} = {Format(slot.Node)}: {actual} instead of {expected}";
        Assert.False(differences.Any(), string.Join('\n', differences));

        string ListRules(string yaml) =>
            string.Join(' ', page.Compile(yaml + "\n").Findings.Select(f => f.Rule).Distinct().Order());
    }

    [Fact]
    public void each_version_from_a_variable_is_checked()
    {
        const string Yaml = """
            consul: { version: "${vars.release}" }
            vars: { release: 2.1.1 }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { c1: { address: 10.0.1.1, vars: { release: 1.20.6 } } } }
            """;
        var finding = Assert.Single(Inputs.CompileWithAge(Yaml).Findings, f => f.Rule == "unmaintained-release");
        Assert.Contains("1.20", finding.Message, StringComparison.Ordinal);
    }

    /// <summary>The rules that report, and the files if there is no error.</summary>
    private static List<string> Describe(string yaml, string hosts)
    {
        var compilation = Inputs.CompileFiles(
            [new SourceText("x.yml", yaml)],
            "x",
            read: (path, _) => new(new SourceText(path, hosts))
        );
        var rules = compilation.Findings.Select(finding => finding.Rule).Distinct().Order(StringComparer.Ordinal);
        var files = compilation.HasErrors ? [] : Inputs.Built(compilation).Files.ToList();
        return [.. rules, .. files.Select(file => $"{file.Path}\n{file.Text}")];
    }

    /// <returns>The inventory and its list of hosts. Null if the value can't go there.</returns>
    private static (string Yaml, string Hosts)? Move(YamlMapping root, Slot slot, Target target)
    {
        var value = Format(slot.Node);
        // In a list, a placeholder for a list stands for its items.
        if (slot is { IsItem: true, Node: YamlSequence })
            return null;
        if (target == Target.Vars)
            return (Format(Add(Replace(root, slot.Node, Word("${vars.v}")), $"vars: {{ v: {value} }}")), "{}");
        // A list of hosts has no placeholders, and an item belongs to no instance yet.
        var hasPlaceholder = value.Contains("${", StringComparison.Ordinal);
        if (target == Target.Item)
        {
            if (hasPlaceholder || slot.Path is not ["datacenters", _, _, "services", var name, _, ..])
                return null;
            root = Replace(root, slot.Node, Word("${item.v}"));
            var service = Find(root, [.. slot.Path[..4], name]);
            return (Format(Replace(root, service, Add(service, $"loop: [{{ v: {value} }}]"))), "{}");
        }

        // There, a null is a missing variable, and a plus is part of its key.
        if (hasPlaceholder || value == "null" || ListValues(slot.Node, [""], isItem: false).Any(IsAddedItem))
            return null;
        root = Replace(root, slot.Node, Word("${vars.v}"));
        var outputs = new List<string>();
        foreach (var role in Role.All)
        {
            var group = Find(root, ["datacenters", "dc1", role.Key]);
            var hosts = Find(group, ["hosts"]).Entries.Select(host => $"\"{host.Key.Text}\": {{ \"v\": {value} }}");
            outputs.Add($"\"{role.Key}\": {{ \"value\": {{ {string.Join(", ", hosts)} }} }}");
            root = Replace(root, group, Add(group, $"hosts_from: {{ file: h.json, output: {role.Key}, vars: [v] }}"));
        }

        return (Format(root), $"{{ {string.Join(", ", outputs)} }}");
    }

    private static bool IsAddedItem(Slot slot) => slot.Path.Any(key => key.EndsWith('+'));

    /// <summary>The settings of all levels, and all values inside them.</summary>
    private static IEnumerable<Slot> ListSlots(YamlMapping level, ImmutableArray<string> path) =>
        level.Entries.SelectMany(entry =>
            entry.Key.Text switch
            {
                // The objects in `acl` belong to the cluster, and not to a level.
                "acl" when entry.Value is YamlMapping acl && Inventory.AclObjectKeys.Any(key => acl[key] is not null) =>
                    [],
                var key when LevelKey.Find(key) is not null => ListValues(entry.Value, path.Add(key), isItem: false),
                "secrets" or "prometheus" or "external_services" or "hosts_from" => [],
                var key when entry.Value is YamlMapping inner => ListSlots(inner, path.Add(key)),
                _ => [],
            }
        );

    private static IEnumerable<Slot> ListValues(YamlNode node, ImmutableArray<string> path, bool isItem)
    {
        var inner = node switch
        {
            // A secret's name is no value.
            YamlMapping map when map["secret"] is null =>
                map.Entries.SelectMany(entry => ListValues(entry.Value, path.Add(entry.Key.Text), isItem: false)),
            YamlSequence list => list.Items.SelectMany((item, i) => ListValues(item, path.Add($"{i}"), isItem: true)),
            _ => [],
        };
        // A key with a plus takes a placeholder for a list of items, or for one item.
        return path[^1].EndsWith('+') ? inner : inner.Prepend(new Slot(path, node, isItem));
    }

    private static YamlMapping Parse(string yaml) => YamlReader.Read(new SourceText("x.yml", yaml), new FindingBag())!;

    private static YamlScalar Word(string text) => new(default, text, plain: false);

    private static YamlMapping Find(YamlMapping map, string[] path) =>
        path.Aggregate(map, (parent, key) => (YamlMapping)parent[key]!);

    private static YamlMapping Add(YamlMapping map, string yaml) => map.With([.. map.Entries, .. Parse(yaml).Entries]);

    private static YamlMapping Replace(YamlMapping root, YamlNode old, YamlNode other)
    {
        return (YamlMapping)Visit(root);

        YamlNode Visit(YamlNode node) =>
            node switch
            {
                _ when node == old => other,
                YamlMapping map => map.With(map.Entries.Select(entry => entry with { Value = Visit(entry.Value) })),
                YamlSequence list => new YamlSequence(list.Span, [.. list.Items.Select(Visit)]),
                _ => node,
            };
    }

    /// <summary>As JSON, which is YAML too.</summary>
    private static string Format(YamlNode node) =>
        node switch
        {
            YamlMapping map =>
                $"{{ {string.Join(", ", map.Entries.Select(e => $"{Format(e.Key)}: {Format(e.Value)}"))} }}",
            YamlSequence list => $"[{string.Join(", ", list.Items.Select(Format))}]",
            YamlScalar { Plain: true, Text: "true" or "false" or "null" } word => word.Text,
            YamlScalar { Plain: true, Text: [_, ..] text } when text.TrimStart('-').All(char.IsAsciiDigit) => text,
            _ => JsonValue.Create(((YamlScalar)node).Text).ToJsonString(),
        };

    private sealed record Slot(ImmutableArray<string> Path, YamlNode Node, bool IsItem);
}
