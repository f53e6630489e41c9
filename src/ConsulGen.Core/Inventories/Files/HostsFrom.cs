using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Adds the hosts that <c>hosts_from</c> selects to the <c>hosts</c> of their group, which override them. The
/// <c>hosts_from</c> of a trait adds no hosts. It gives the trait to those that a group has taken from the same file.
/// </summary>
public sealed class HostsFrom
{
    public const string Key = "hosts_from";

    public const string Rule = "invalid-hosts-from";

    private const string AbsentGroupRule = "absent-group";

    private const string RoleRule = "role-differs-from-ansible";

    private const string EmptyGroupHelp =
        "Check the export. If this group should be empty, remove its `hosts_from`, or set it to `null`.";

    private readonly ReferencedFiles _files;
    private readonly Dictionary<SourceText, HostList> _lists = [];
    private readonly Dictionary<HostList, HostVariables> _variables = [];
    private readonly Dictionary<HostList, HostSelector> _selectors = [];
    private readonly Dictionary<HostList, List<(SourceSpan At, HostsFromOptions Options)>> _selections = [];

    /// <summary>The group of each host that the current datacenter has taken from a file.</summary>
    private readonly Dictionary<string, (YamlScalar Name, string Path)> _taken = [];

    /// <summary>The traits that select each host of a file, by priority and then by name.</summary>
    private readonly Dictionary<(HostList List, string Host), List<YamlScalar>> _traits = [];

    /// <summary>The new exports from Ansible, by the path of the file that they replace.</summary>
    private readonly Dictionary<string, SourceText> _exports = [];
    private AnsibleInput? _ansible;
    private HostDatacenters _datacenters = new();
    private FindingBag _findings = new();
    private int _remainingHosts = 4 * Limits.Hosts;
    private bool _isUnreadable;

    internal HostsFrom(ReferencedFiles files) => _files = files;

    /// <summary>The files that were read, without the parts that weren't used.</summary>
    internal IEnumerable<SourceText> Lists => _lists.Values.Select(list => list.Source);

    /// <summary>For each of <see cref="Lists"/>, the first value of the inventory that names it.</summary>
    internal Dictionary<SourceText, SourceSpan> Names =>
        _selections.ToDictionary(list => list.Key.Source, list => list.Value[0].Options["file"]!.Span);

    /// <summary>The new content of the files that were exported from Ansible: only what the inventory uses.</summary>
    internal IEnumerable<SourceText> Exports =>
        from export in _exports
        where _lists[export.Value].SyntaxError is null
        select new SourceText(export.Key, _lists[export.Value].WriteUsed());

    /// <summary>The whole files, as Git would get them, each with the value that names it.</summary>
    internal IEnumerable<(SourceText File, SourceSpan Name)> WholeLists =>
        from list in _lists
        let name = _selections[list.Value][0].Options["file"]!
        let isNew = _exports.ContainsValue(list.Key)
        let path = ReferencedFiles.Resolve(name.Text, name.Span)
        select (isNew ? new SourceText(path, list.Value.WriteUsed()) : list.Key, name.Span);

    /// <summary>The paths of the files that an export of <c>deploy.ansible_inventory</c> writes.</summary>
    internal SortedSet<string> ExportPaths { get; } = new(StringComparer.Ordinal);

    /// <summary>The variables that were read from protected files.</summary>
    /// <param name="findProtection">Asks Git about a list. That of an export says nothing about its values.</param>
    internal IEnumerable<ProtectedValue> ListProtected(Func<string, Protection?> findProtection) =>
        from list in _selections
        let name = list.Value[0].Options["file"]!
        let path = ReferencedFiles.Resolve(name.Text, name.Span)
        let protection = ExportPaths.Contains(path) ? null : findProtection(path)
        from variable in list.Key.Encrypted.List(list.Value, path, protection)
        select variable;

    /// <returns>Null if a file can't be read.</returns>
    internal YamlMapping? Expand(YamlMapping root, FindingBag findings)
    {
        // The findings of `deploy` are reported when the inventory is read.
        var deploy = new ValueReader(new FindingBag()).Map(root, "deploy", level: null, ValueRules.Plain);
        _ansible = AnsibleInput.Read(deploy);
        // The first pass learns what is needed from each file. The second one points into copies without the rest.
        ExpandDatacenters(root);
        foreach (var variables in _variables.Values)
            variables.UseAll();
        foreach (var list in _lists.Values)
            list.MaskUnused();
        _findings = findings;
        _remainingHosts = 4 * Limits.Hosts;
        var expanded = ExpandDatacenters(root);
        ReportMissingVariables();
        foreach (var variables in _variables.Values)
            _isUnreadable |= variables.ReportUnknown(findings);
        // The agents of such hosts would conflict in each of their settings.
        _isUnreadable |= _datacenters.ReportShared(root, findings);
        foreach (var (list, selections) in _selections)
            ReportReads(list, selections);
        var defaults = root.Entries.FirstOrDefault(entry => entry.Key.Text == Key);
        if (defaults is { Value: YamlMapping } && _lists.Count == 0 && !_isUnreadable)
            UnusedSettings.Report(
                findings,
                defaults.Key.Span,
                Key,
                "no role or group takes its hosts from a file",
                "Add a `hosts_from` to `servers` or `clients`, such as `hosts_from: { group: consul }`. Or remove it."
            );
        return _isUnreadable ? null : expanded;
    }

    /// <summary>Reports the problems with all that was read from one file.</summary>
    private void ReportReads(HostList list, List<(SourceSpan At, HostsFromOptions Options)> selections)
    {
        if (list.HiddenVariable is { } variable)
            _findings.Add(
                Rule,
                variable.KeySpan with { Source = list.Source },
                $"This export has `{variable.Key.Truncate()}` on a group, but ConsulGen reads only hosts' variables.",
                "Export the hosts with `ANSIBLE_INVENTORY_EXPORT=false ansible-inventory --list`, without `--export`."
            );
        if (list.ReferencedCharacters > Limits.ExpandedText)
            Limits.Report(
                _findings,
                selections[0].At,
                $"{Limits.Count(Limits.ExpandedText)} characters after Ansible's references are replaced",
                "List fewer variables, or use shorter ones."
            );
    }

    private void ReportMissingVariables()
    {
        foreach (var (list, variables) in _variables)
            foreach (var name in variables.Missing)
                _findings.Add(
                    Rule,
                    name.Span,
                    $"No host in {list.Source.Path} has the variable `{name.Text.Truncate()}`.",
                    SuggestExport(list, "Correct its name, or remove it from this list.")
                );
    }

    /// <summary>Adds a first step to the help about a missing variable, because the export can lack it.</summary>
    private string SuggestExport(HostList list, string help)
    {
        if (_exports.Values.Any(export => _lists[export] == list))
            return help;
        var command = ExportPaths.Contains(list.Source.Location) ? " with `consulgen prepare --no-secrets`" : "";
        return $"If the variable is new in `hosts_from`, export the hosts again{command}. Otherwise, "
            + $"{char.ToLowerInvariant(help[0])}{help[1..]}";
    }

    private YamlMapping ExpandDatacenters(YamlMapping root)
    {
        var top = HostsFromOptions.None.Override(root);
        SelectTraits(root, top);
        _datacenters = new HostDatacenters();
        return ChangeBelow(root, "datacenters", (name, datacenter) =>
        {
            _taken.Clear();
            _datacenters.Start(name.Text);
            var above = top.Override(datacenter);
            return Change(datacenter, (key, map) =>
                Role.All.FirstOrDefault(role => role.Key == key.Text) is { } role
                    ? ExpandGroup(role, key, key.Text + "/", map, above)
                    : map
            );
        });
    }

    private void SelectTraits(YamlMapping root, HostsFromOptions top)
    {
        _traits.Clear();
        var traits = (root["traits"] as YamlMapping)?.Entries ?? [];
        var priorities = new TraitPriorities(root);
        var ordered = traits.OrderBy(t => priorities[t.Key.Text]).ThenBy(t => t.Key.Text, StringComparer.Ordinal);
        foreach (var (name, value) in ordered)
        {
            if (value is not YamlMapping trait || trait[Key] is not YamlMapping { Span: var at })
                continue;
            var options = top.Override(trait);
            if (OpenList(at, options) is not { } list)
                continue;
            // An environment can lack a trait's groups, and Ansible exports no empty one. The trait is then unused.
            foreach (var host in Select(list, options, at, needsHosts: false) ?? [])
                _traits.GetOrAdd((list, host.Key), _ => []).Add(name);
        }
    }

    /// <param name="path">The names of the role and the groups, each followed by a slash.</param>
    private YamlMapping ExpandGroup(Role role, YamlScalar name, string path, YamlMapping group, HostsFromOptions above)
    {
        var options = above.Override(group);
        group = ChangeBelow(group, "groups", (key, map) => ExpandGroup(role, key, $"{path}{key.Text}/", map, options));
        if (group[Key] is not YamlMapping { Span: var at })
            return group;
        // The schema check reports other types.
        var canMergeHosts = group["hosts"] is null or YamlMapping or { IsNull: true };
        if (!canMergeHosts || OpenList(at, options) is not { } list)
            return group;
        var own = group["hosts"] as YamlMapping ?? new YamlMapping(at, []);
        var isShort = options["short_names"]?.Text.ToLowerInvariant() == "true";
        var selected = SelectMembers(list, options, at).ConvertAll(host => (Host: host, Key: KeyOf(host)));
        var merger = new YamlOverride(_findings);
        own = merger.SplitRanges(own, new(at, [.. selected.Select(h => new YamlEntry(h.Key, h.Key))]));
        var overrides = own.Entries.ToLookup(e => e.Key.Text, e => e.Value);
        var hosts = new List<YamlEntry>();
        var traits = new Dictionary<string, List<YamlScalar>>();
        foreach (var (host, key) in selected)
        {
            var written = overrides[key.Text].LastOrDefault();
            if (written is { IsNull: true })
            {
                hosts.Add(new YamlEntry(key, written));
            }
            else if (!own.Excluded.Contains(key.Text) && AssignToGroup(key, name, path))
            {
                hosts.Add(new(key, new YamlMapping(key.Span, [.. Read(list, host, key, options, written)])));
                CheckRole(list, host, role, at);
                if (role != Role.LoadBalancer && (written as YamlMapping)?["address"] is null)
                    _datacenters.Add(host, options, at);
                if (_traits.TryGetValue((list, host.Key), out var names))
                    traits[key.Text] = names;
            }
        }

        var merged = merger.ApplyToHosts(new YamlMapping(at, [.. hosts]), own);
        merged = Change(merged, (key, host) => traits.TryGetValue(key.Text, out var more) ? Add(more, host) : host);
        return group.With([.. group.Entries.Where(e => e.Key.Text != "hosts"), Entry("hosts", merged)]);

        YamlScalar KeyOf(Entry host) =>
            new(list.Use(host.KeySpan), isShort ? ShortenName(host.Key) : host.Key, plain: false);
    }

    /// <summary>The name of a host with <c>short_names</c>.</summary>
    internal static string ShortenName(string name) => Address.IsIP(name) ? name : name.Split('.')[0];

    /// <summary>Adds traits before those that the host names itself, so that the latter win.</summary>
    private static YamlMapping Add(List<YamlScalar> traits, YamlMapping host)
    {
        // The schema check reports other types.
        if (host["traits"] is not (null or YamlSequence or { IsNull: true }))
            return host;
        var written = (host["traits"] as YamlSequence)?.Items ?? [];
        var selected = traits.Where(trait => !written.Any(name => (name as YamlScalar)?.Text == trait.Text));
        var all = new YamlSequence(host.Span, [.. selected, .. written]);
        return host.With([.. host.Entries.Where(e => e.Key.Text != "traits"), Entry("traits", all)]);
    }

    private void CheckRole(HostList list, Entry host, Role role, SourceSpan at)
    {
        foreach (var variable in role == Role.LoadBalancer ? [] : RoleVariable.All)
        {
            // Ask only for a variable that is there, because a missing one counts as redacted in some exports.
            var hasVariable = (host.Value as MapValue)?[variable.Name] is not null;
            var canRead = hasVariable && !list.Encrypted.Contains(variable.Name);
            var value = canRead ? list.Variable(host.Value, variable.Name) : null;
            if (variable.Parse(value) is not { } meant)
                continue;
            list.Use(value!.Span);
            if (meant != role)
                _findings.Add(
                    RoleRule,
                    at,
                    $"`{host.Key.Truncate()}` is among the `{role.Key}`, but its `{variable.Name}` in Ansible is "
                        + $"`{value}`.",
                    $"Add `where: {{ {variable.FormatCondition(role)} }}` to this `hosts_from`, and select the "
                        + $"`{meant.Key}` with `where: {{ {variable.FormatCondition(meant)} }}`."
                );
        }
    }

    private HostList? OpenList(SourceSpan at, HostsFromOptions options)
    {
        if (options["file"] is not { } name)
        {
            _findings.Add(
                "missing-key",
                at,
                "`hosts_from` has no `file`.",
                "Add `file: hosts.json` here, or `hosts_from: { file: hosts.json }` at the top of the inventory."
            );
            return null;
        }

        var help = IsExported(options) ? "To export the hosts from Ansible, run `consulgen prepare`." : null;
        if (_remainingHosts < 0)
            Limits.Report(_findings, at, $"{Limits.Count(Limits.Hosts)} hosts", "Use several inventories.");
        else if ((Export(name, options) ?? _files.ReadPart(name, Rule, _findings, help)) is { } file)
        {
            if (IsExported(options))
                ExportPaths.Add(ReferencedFiles.Resolve(name.Text, name.Span));
            var list = _lists.GetOrAdd(file, _ => new HostList(file));
            _selections.GetOrAdd(list, _ => []).Add((at, options));
            if (list.IsTooLarge)
                Limits.Report(
                    _findings,
                    name.Span,
                    $"{Limits.Count(Limits.HostListValues)} values in this list of hosts",
                    "Export fewer hosts, or remove the variables that ConsulGen doesn't use, for example with `jq`."
                );
            else if (list.Redaction is { } redaction)
                _findings.Add(
                    Rule,
                    redaction,
                    $"Ansible has replaced a part of this export with `{HostList.Redacted}`. ansible-core 2.22 and "
                        + "later hide each value of an encrypted file in what they print, also inside other words.",
                    "Set `deploy.ansible_inventory` and run `consulgen prepare`, or export the hosts with "
                        + "`ansible-inventory --list --output FILE`. Remove the secrets before you commit that file."
                );
            else if (list.SyntaxError is { } error)
                _findings.Add(
                    Rule,
                    error,
                    list.PastedCharacter is { } pasted
                        ? $"A file with hosts must be JSON. {pasted}"
                        : "A file with hosts must be one JSON object, without comments or repeated keys.",
                    "Write it with `ansible-inventory --list` or `terraform output -json`, or map names to addresses."
                );
            else
                return list;
        }

        _isUnreadable = true;
        return null;
    }

    /// <summary>
    /// Exports a list of hosts from Ansible. Null if the file isn't exported from <c>deploy.ansible_inventory</c>.
    /// </summary>
    private SourceText? Export(YamlScalar file, HostsFromOptions options)
    {
        if (_files.Export is null || !IsExported(options))
            return null;
        var path = ReferencedFiles.Resolve(file.Text, file.Span);
        if (_exports.TryGetValue(path, out var known))
            return known;
        return _exports[path] = new SourceText($"(export of {_ansible})", _files.Export(_ansible!));
    }

    private bool IsExported(HostsFromOptions options) => _ansible is not null && options.IsAnsible;

    /// <summary>Each host with its address or variables. Null after an error.</summary>
    /// <param name="needsHosts">Whether an absent group is an error if the pattern selects no host.</param>
    private List<Entry>? Select(HostList list, HostsFromOptions options, SourceSpan at, bool needsHosts)
    {
        try
        {
            var hosts = _selectors.GetOrAdd(list, _ => new HostSelector(list)).Select(options, at);
            if (options["group"] is { } pattern)
                ReportAbsentGroups(list, pattern, needsHosts);
            return hosts;
        }
        catch (HostListException e)
        {
            _findings.Add(Rule, e.Span, e.Message, e.Help);
            return null;
        }
    }

    /// <exception cref="HostListException">The pattern needs hosts, and selects none without these groups.</exception>
    private void ReportAbsentGroups(HostList list, YamlScalar pattern, bool needsHosts)
    {
        var (hosts, absent) = list.Groups.Select(pattern);
        foreach (var name in absent)
        {
            if (hosts.Count > 0)
                _findings.Add(
                    AbsentGroupRule,
                    pattern.Span,
                    $"No group or host in {list.Source.Path} matches `{name.Truncate()}`, so the pattern skips it.",
                    (list.Groups.Suggest(name) ?? "Check the name, and export the hosts again.")
                        + $" If only other environments have it, add `{AbsentGroupRule}: \"your reason\"` to "
                        + "`lint.ignore` of this one."
                );
            else if (needsHosts)
                throw list.GroupNotFound(name, pattern.Span);
        }
    }

    /// <summary>Like <see cref="Select"/>, for a group, which needs hosts. Empty after a finding.</summary>
    private List<Entry> SelectMembers(HostList list, HostsFromOptions options, SourceSpan at)
    {
        if (Select(list, options, at, needsHosts: true) is not { } hosts)
            return [];
        _remainingHosts -= hosts.Count;
        if (hosts.Count == 0)
            _findings.Add(
                Rule,
                (options["group"] ?? options["output"])?.Span ?? at,
                $"This selects no hosts in {list.Source.Path}. A broken export must not remove them all.",
                options.Where.IsEmpty ? EmptyGroupHelp : SuggestExport(list, EmptyGroupHelp)
            );
        else if (options["zone"] is { } zone && hosts.All(h => list.Variable(h.Value, zone.Text) is null))
            _findings.Add(
                Rule,
                at,
                $"None of these hosts has the variable `{zone.Text.Truncate()}` for its zone.",
                SuggestExport(list, "Correct `zone`. If these hosts have no zone, add `zone: null` here.")
            );
        return hosts;
    }

    /// <summary>
    /// Assigns a host to a group. False if the host can't be in this group. That is no mistake if a nested group has
    /// it.
    /// </summary>
    private bool AssignToGroup(YamlScalar host, YamlScalar group, string path)
    {
        var name = host.Text.Truncate();
        if (!NamePatterns.IsNode(host.Text))
        {
            _findings.Add("invalid-name", host.Span, $"`{name}` can't be the name of a host.", NamePatterns.NodeHelp);
            return false;
        }

        if (_taken.TryAdd(host.Text, (group, path)))
            return true;
        var other = _taken[host.Text];
        if (other.Path == path)
            _findings.Add(Rule, host.Span, $"Two hosts have the short name `{name}`.", "Remove `short_names`.");
        else if (!other.Path.StartsWith(path, StringComparison.Ordinal))
            _findings.Add(
                Rule,
                host.Span,
                $"`{name}` is in `{other.Name.Text.Truncate()}` and in "
                    + $"`{group.Text.Truncate()}`, but a host can be in only one group.",
                $"Exclude it at {group.Span.Describe(host.Span)} with `hosts: {{ {name}: null }}`, or with a pattern "
                    + "such as `group: \"web:!db\"`. To share settings between groups, use `traits`."
            );
        return false;
    }

    /// <summary>The host's keys. It skips those that the inventory has <paramref name="written"/>.</summary>
    private IEnumerable<YamlEntry> Read(
        HostList list,
        Entry host,
        YamlScalar key,
        HostsFromOptions options,
        YamlNode? written
    )
    {
        if (options.IsAnsible)
            yield return Entry("ansible_name", new YamlScalar(key.Span, host.Key, plain: false));
        var writtenKeys = written as YamlMapping;
        var variables = _variables.GetOrAdd(list, _ => new HostVariables(list));
        if (variables.Read(host, key, options, writtenKeys?["vars"]) is { Entries.IsEmpty: false } vars)
            yield return Entry("vars", vars);
        var zoneVariable = writtenKeys?["zone"] is null ? options["zone"]?.Text : null;
        if (zoneVariable is not null && list.Variable(host.Value, zoneVariable) is { } zone)
            yield return Entry("zone", Check("zone", zoneVariable, zone, text => !text.AsSpan().Contains('{')));
        if (writtenKeys?["address"] is not null)
            yield break;
        if (options.IsAnsible)
            list.UsePrivateAddresses(host, options["address"]?.Text);
        var (variable, address) = list.FindAddress(host, options["address"]?.Text, options.IsAnsible);
        yield return Entry("address", Check("address", variable, address, Address.IsValid));

        // Returns a valid value. An invalid one can be a secret, so it is reported without its text, and the host's
        // name takes its place.
        YamlScalar Check(string what, string variable, Value? found, Func<string, bool> isValid)
        {
            var references = new AnsibleReferences(list, host, isAddress: what == "address");
            var (value, problem) = references.Peek(variable, found);
            if (value is ScalarValue { Kind: not (ScalarKind.Boolean or ScalarKind.Null) } own && isValid(own.Spelling))
                return new YamlScalar(references.Use(own), own.Spelling, plain: false);
            problem ??= value is null ? "is missing" : $"is not a valid {what}";
            var help = $"Choose another variable with `{what}` in `hosts_from`, or set the host's `{what}` in `hosts`.";
            _findings.Add(
                Rule,
                found is null ? key.Span : found.Span with { Source = list.Source },
                $"`{variable.Truncate()}` of `{key.Text}` {problem}.",
                found is null && options[what] is not null ? SuggestExport(list, help) : help
            );
            return key;
        }
    }

    private static YamlEntry Entry(string key, YamlNode value) => new(new(value.Span, key, plain: true), value);

    private static YamlMapping ChangeBelow(
        YamlMapping map,
        string key,
        Func<YamlScalar, YamlMapping, YamlMapping> change
    ) => Change(map, (name, inner) => name.Text == key ? Change(inner, change) : inner);

    private static YamlMapping Change(YamlMapping map, Func<YamlScalar, YamlMapping, YamlMapping> change) =>
        map.With(map.Entries.Select(e => e.Value is YamlMapping inner ? e with { Value = change(e.Key, inner) } : e));
}
