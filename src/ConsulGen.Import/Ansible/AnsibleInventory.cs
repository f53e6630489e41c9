namespace ConsulGen.Import;

/// <summary>
/// Reads an Ansible inventory in INI or YAML, with <c>group_vars</c> and <c>host_vars</c>. Variables of child groups
/// override those of parents, and a host's own override all ("How variables are merged" in Ansible's user guide).
/// </summary>
internal sealed class AnsibleInventory
{
    /// <summary>The deepest nesting of groups.</summary>
    private const int Deepest = 50;

    private static readonly ImmutableHashSet<string> GroupKeys = ["children", "hosts", "vars"];

    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (SourceSpan Span, MapValue Variables)> _hosts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (ImmutableArray<string> Groups, MapValue Variables)> _merged = new(
        StringComparer.Ordinal
    );

    private sealed class Group
    {
        public HashSet<string> Hosts { get; } = new(StringComparer.Ordinal);

        public HashSet<string> Parents { get; } = new(StringComparer.Ordinal);

        public MapValue Variables { get; set; } = MapValue.Empty;

        /// <summary>The distance from <c>all</c>. Null before it is known.</summary>
        public int? Depth { get; set; }
    }

    /// <summary>Null if the file isn't an inventory.</summary>
    /// <param name="variables">The files in group_vars and host_vars.</param>
    public static ImmutableArray<AnsibleHost>? Read(
        SourceText source,
        IEnumerable<SourceText> variables,
        FindingBag findings
    )
    {
        var inventory = new AnsibleInventory();
        if (!(IsYaml(source) ? inventory.ReadYaml(source) : inventory.ReadIni(source)))
            return null;
        var directory = source.Path[..(source.Path.LastIndexOf('/') + 1)];
        // Ansible ignores files such as all.yml.example.
        foreach (var file in variables.Where(f => !f.Path.Contains(".yml.", StringComparison.Ordinal)))
            inventory.AddVariables(file, directory, findings);
        foreach (var group in inventory._groups.Keys.ToList())
            inventory.DepthOf(group, 1);
        return
        [
            .. inventory
                ._hosts.Select(h => inventory.Host(h.Key, h.Value.Span, h.Value.Variables))
                .OrderBy(h => h.Name, NaturalOrder.Instance),
        ];
    }

    private static bool IsYaml(SourceText source) =>
        source.Path.EndsWith(".yml", StringComparison.OrdinalIgnoreCase)
        || source.Path.EndsWith(".yaml", StringComparison.OrdinalIgnoreCase);

    private Group this[string name] => _groups.TryGetValue(name, out var known) ? known : _groups[name] = new Group();

    private bool ReadYaml(SourceText source)
    {
        if (YamlReader.Read(WithoutTags(source), new FindingBag()) is not { Entries.IsEmpty: false } root)
            return false;
        if (
            root.Entries.Any(e =>
                e.Value is YamlSequence
                || (e.Value as YamlMapping)?.Entries.All(k => GroupKeys.Contains(k.Key.Text)) is false
            )
        )
            return false;
        foreach (var (name, group) in root.Entries)
            ReadGroup(name.Text, group, null);
        return _hosts.Count > 0;
    }

    private void ReadGroup(string name, YamlNode node, string? parent)
    {
        var group = this[name];
        if (parent is not null)
            group.Parents.Add(parent);
        if (node is not YamlMapping map)
            return;
        if (map["vars"] is YamlMapping variables)
            group.Variables = Over(group.Variables, Read(variables));
        if (map["hosts"] is YamlMapping hosts)
            foreach (var (host, own) in hosts.Entries)
                AddHosts(group, host.Text, host.Span, own is YamlMapping vars ? Read(vars) : MapValue.Empty);
        if (map["children"] is YamlMapping children)
            foreach (var (child, below) in children.Entries)
                ReadGroup(child.Text, below, name);
    }

    private bool ReadIni(SourceText source)
    {
        foreach (var line in IniText.Lines(source))
        {
            var parts = line.Section.Split(':', 2);
            var (name, kind) = (parts[0].Length == 0 ? "ungrouped" : parts[0], parts.Length > 1 ? parts[1] : "");
            if (kind == "vars" && line.Setting is var (key, value))
            {
                this[name].Variables = Over(
                    this[name].Variables,
                    MapValue.Sorted([new Entry(key, line.Span, Typed(value, line.Span))])
                );
            }
            else if (kind == "children")
            {
                this[line.Text].Parents.Add(name);
            }
            else
            {
                var words = ShellWords.Split(line.Text);
                // Other INI files have keys and values.
                if (kind.Length > 0 || words.IsEmpty || words[0].Contains('=', StringComparison.Ordinal))
                    return false;
                if (words.Skip(1).Any(w => w.IndexOf('=', StringComparison.Ordinal) < 1))
                    return false;
                var own = words
                    .Skip(1)
                    .Select(w => w.Split('=', 2))
                    .DistinctBy(w => w[0])
                    .Select(w => new Entry(w[0], line.Span, Typed(w[1], line.Span)));
                AddHosts(this[name], words[0], line.Span, MapValue.Sorted(own));
            }
        }

        return _hosts.Count > 0;
    }

    private void AddHosts(Group group, string name, SourceSpan span, MapValue variables)
    {
        var range = HostRange.Parse(name);
        if (range is { Count: > Limits.Hosts } || _hosts.Count > Limits.Hosts)
            return;
        for (var i = 0; i < (range?.Count ?? 1); i++)
        {
            var host = range?[i] ?? name;
            group.Hosts.Add(host);
            _hosts[host] = _hosts.TryGetValue(host, out var known)
                ? (known.Span, Over(known.Variables, variables))
                : (span, variables);
        }
    }

    /// <summary>
    /// Such as <c>group_vars/all.yml</c> or <c>group_vars/all/consul.yml</c>, next to the inventory or above it.
    /// </summary>
    private void AddVariables(SourceText file, string directory, FindingBag findings)
    {
        foreach (var (part, isGroup) in new[] { ("group_vars/", true), ("host_vars/", false) })
        {
            var at = file.Path.IndexOf(part, StringComparison.Ordinal);
            if (
                at < 0
                || (at > 0 && file.Path[at - 1] != '/')
                || !directory.StartsWith(file.Path[..at], StringComparison.Ordinal)
            )
                continue;
            var name = file.Path[(at + part.Length)..].Split('/')[0];
            foreach (var ending in new[] { ".yml", ".yaml", ".json" })
                if (name.EndsWith(ending, StringComparison.Ordinal))
                    name = name[..^ending.Length];
            if (!(isGroup ? name == "all" || _groups.ContainsKey(name) : _hosts.ContainsKey(name)))
                continue;
            if (YamlReader.Read(WithoutTags(file), new FindingBag()) is not { } root)
            {
                if (file.Text.StartsWith('$') || file.Text.Contains("consul", StringComparison.Ordinal))
                    findings.Add(
                        ImportRules.Todo,
                        new SourceSpan(file, 1, 1, 1),
                        "Import can't read these variables, because the file is encrypted or isn't plain YAML.",
                        "Add its settings for Consul, such as the gossip key, to the inventory."
                    );
                continue;
            }

            if (isGroup)
                this[name].Variables = Over(this[name].Variables, Read(root));
            else
                _hosts[name] = (_hosts[name].Span, Over(_hosts[name].Variables, Read(root)));
        }
    }

    private AnsibleHost Host(string name, SourceSpan span, MapValue own)
    {
        var direct = _groups.Where(g => g.Value.Hosts.Contains(name)).Select(g => g.Key).ToList();
        var key = string.Join('\n', direct);
        if (!_merged.TryGetValue(key, out var merged))
        {
            var groups = new HashSet<string>(StringComparer.Ordinal) { "all" };
            var open = new Stack<string>(direct);
            while (open.TryPop(out var next))
                if (groups.Add(next))
                    foreach (var parent in this[next].Parents)
                        open.Push(parent);
            var ordered = groups
                .OrderBy(g => g == "all" ? -1 : this[g].Depth ?? 0)
                .ThenBy(g => g, StringComparer.Ordinal)
                .ToImmutableArray();
            _merged[key] = merged = (
                ordered,
                ordered.Aggregate(MapValue.Empty, (variables, group) => Over(variables, this[group].Variables))
            );
        }

        var effective = Over(merged.Variables, own).Select(v => ReadBoolean(v.Value));
        return new AnsibleHost(name, span, merged.Groups, effective);
    }

    /// <summary>Ansible reads YAML 1.1, and roles apply the filter <c>bool</c> to strings.</summary>
    private static Value ReadBoolean(Value value) =>
        (value as ScalarValue)?.Text.ToLowerInvariant() switch
        {
            "yes" or "true" => new ScalarValue(ScalarKind.Boolean, "true") { Origin = value.Origin },
            "no" or "false" => new ScalarValue(ScalarKind.Boolean, "false") { Origin = value.Origin },
            _ => value,
        };

    /// <param name="steps">The distance so far, which also ends loops.</param>
    private int DepthOf(string name, int steps)
    {
        var group = this[name];
        if (group.Depth is { } known)
            return known;
        group.Depth = steps;
        var depth = steps > Deepest || group.Parents.Count == 0 ? 0 : group.Parents.Max(p => DepthOf(p, steps + 1)) + 1;
        group.Depth = depth;
        return depth;
    }

    /// <summary>Replaces Ansible's YAML tags with spaces, so that positions stay the same.</summary>
    private static SourceText WithoutTags(SourceText source) =>
        new(
            source.Path,
            source
                .Text.Replace(": !vault ", ":        ", StringComparison.Ordinal)
                .Replace(": !unsafe ", ":         ", StringComparison.Ordinal)
        );

    private static MapValue Read(YamlMapping map) =>
        (MapValue)new ValueReader(new FindingBag()).Read(map, "", ValueRules.Lines);

    /// <summary>Reads the value as YAML, which is close to Ansible's Python literals.</summary>
    private static Value Typed(string text, SourceSpan span)
    {
        if (
            text is ['[' or '{', ..]
            && YamlReader.Read(new SourceText(span.Path, "value: " + text), new FindingBag()) is { } map
        )
            return Read(map)["value"] ?? ScalarValue.From(text);
        var (kind, plain) = CoreSchema.Resolve(
            new YamlScalar(span, text.Trim('"', '\''), plain: text is not ['"' or '\'', ..])
        );
        return new ScalarValue(kind, plain) { Origin = new Origin(span, "") };
    }

    /// <summary>Ansible replaces variables as a whole.</summary>
    private static MapValue Over(MapValue above, MapValue below) =>
        above.IsEmpty ? below
        : below.IsEmpty ? above
        : MapValue.Sorted(above.Without([.. below.Entries.Select(e => e.Key)]).Entries.AddRange(below.Entries));
}

/// <summary>A host of an Ansible inventory.</summary>
/// <param name="Groups">All its groups, including parents.</param>
/// <param name="Variables">The effective variables.</param>
internal sealed record AnsibleHost(string Name, SourceSpan Span, ImmutableArray<string> Groups, MapValue Variables);
