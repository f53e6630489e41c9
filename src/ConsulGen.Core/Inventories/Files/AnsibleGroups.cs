using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The hosts that a pattern selects, each once.</summary>
/// <param name="Absent">Its terms that match no group and no host.</param>
internal sealed record PatternResult(List<ScalarValue> Hosts, List<string> Absent);

/// <summary>The groups of an Ansible export. It selects their hosts as <c>ansible --list-hosts</c> does.</summary>
internal sealed class AnsibleGroups(HostList list, MapValue export)
{
    private readonly Dictionary<string, PatternResult> _results = [];
    private int _remainingSteps = 400 * Limits.Hosts;

    /// <summary>With the children, because an empty group appears only as the child of another.</summary>
    private HashSet<string> Groups =>
        field ??=
        [
            .. from entry in export.Entries
            from name in ListNames(entry.Key, "children").Select(child => child.Text).Prepend(entry.Key)
            where name != "_meta"
            select name,
        ];

    /// <summary>The first place of each host.</summary>
    private Dictionary<string, (string Group, ScalarValue Host)> Hosts =>
        field ??= (
            from parent in export.Entries
            from member in ((parent.Value as MapValue)?["hosts"]).ListItems<ScalarValue>()
            select (Group: parent.Key, Host: member)
        )
            .DistinctBy(pair => pair.Host.Text)
            .ToDictionary(pair => pair.Host.Text);

    /// <summary>Unions apply first, then intersections, then exclusions.</summary>
    /// <exception cref="HostListException">The pattern is invalid or ambiguous.</exception>
    public PatternResult Select(YamlScalar pattern) => _results.GetOrAdd(pattern.Text, _ => Evaluate(pattern));

    /// <summary>The groups directly below a group.</summary>
    public IEnumerable<string> ListChildren(string group) => ListNames(group, "children").Select(child => child.Text);

    /// <summary>Asks whether a name means a similar group. Null if there is none.</summary>
    public string? Suggest(string name) => Suggestion.Ask(name, Groups);

    private PatternResult Evaluate(YamlScalar pattern)
    {
        var terms = PatternTerm.ParseAll(pattern);
        if (!terms.Exists(term => term.Operator == ':'))
            terms.Add(new PatternTerm(':', "all", Wildcard: null));
        var matches = terms.ConvertAll(term => (Term: term, Hosts: Match(term, pattern.Span)));
        var sets = matches.ToLookup(match => match.Term.Operator, match => match.Hosts ?? []);
        var hosts = sets[':'].SelectMany(set => set);
        foreach (var others in sets['&'])
            hosts = [.. hosts.IntersectBy(others.Select(host => host.Text), host => host.Text)];
        return new PatternResult(
            [.. hosts.ExceptBy(sets['!'].SelectMany(set => set).Select(host => host.Text), host => host.Text)],
            [.. matches.Where(match => match.Hosts is null).Select(match => match.Term.Name).Distinct()]
        );
    }

    /// <returns>Null if no group and no host has such a name.</returns>
    private List<ScalarValue>? Match(PatternTerm term, SourceSpan at)
    {
        if (term.Wildcard is { } wildcard)
            return MatchWildcard(wildcard, at);
        if (!Groups.Contains(term.Name))
            return Hosts.ContainsKey(term.Name) ? [UseHost(term.Name)] : null;
        var members = ListMembers([term.Name], at);
        // Ansible then takes the host in a union, and the group after `&` and `!`.
        var isAmbiguous = term.Operator == ':' && Hosts.ContainsKey(term.Name);
        if (isAmbiguous && (members.Count == 0 || members.Exists(host => host.Text != term.Name)))
            throw new HostListException(
                at,
                $"`{term.Name.Truncate()}` is both a group and a host, and Ansible would select only the host.",
                $"Rename one of them in Ansible. For the group, you can also write `all:&{term.Name.Truncate()}`."
            );
        return members;
    }

    private List<ScalarValue>? MatchWildcard(Regex wildcard, SourceSpan at)
    {
        CountSteps(Groups.Count + Hosts.Count, at);
        foreach (var (_, host) in Hosts.Values)
            list.NoteRedaction(host.Text, host.Span);
        List<string> groups = [.. Groups.Where(IsMatch)];
        List<ScalarValue> hosts = [.. Hosts.Keys.Where(IsMatch).Select(UseHost)];
        return groups.Count + hosts.Count == 0 ? null : [.. ListMembers(groups, at), .. hosts];

        // In a masked copy, unused names consist of asterisks.
        bool IsMatch(string name) => name.AsSpan().ContainsAnyExcept('*') && wildcard.IsMatch(name);
    }

    /// <summary>The hosts of these groups and of their children, at any depth.</summary>
    private List<ScalarValue> ListMembers(List<string> groups, SourceSpan at)
    {
        List<ScalarValue> hosts = [];
        HashSet<string> seen = [.. groups];
        Queue<string> waiting = new(groups);
        while (waiting.TryDequeue(out var name))
        {
            hosts.AddRange(ListNames(name, "hosts"));
            foreach (var child in ListChildren(name))
                if (seen.Add(child))
                    waiting.Enqueue(child);
        }

        CountSteps(hosts.Count + seen.Count, at);
        return hosts;
    }

    private void CountSteps(int steps, SourceSpan at)
    {
        _remainingSteps = Math.Max(0, _remainingSteps - steps);
        if (_remainingSteps == 0)
            throw new HostListException(at, "The inventory selects too many groups.", "Use fewer groups.");
    }

    /// <summary>Marks the host and the keys that lead to it as used, so that the export keeps them.</summary>
    private ScalarValue UseHost(string name)
    {
        var (group, host) = Hosts[name];
        list.Get(list.Get(export, group), "hosts");
        list.Use(host.Span);
        return host;
    }

    private List<ScalarValue> ListNames(string group, string key)
    {
        List<ScalarValue> names = [.. list.Get(list.Get(export, group), key).ListItems<ScalarValue>()];
        foreach (var name in names)
        {
            list.Use(name.Span);
            list.NoteRedaction(name.Text, name.Span);
        }

        return names;
    }
}
