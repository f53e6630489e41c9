using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// The predecessor of each host: the same machine, or else a removed host that did the same work, or else a running
/// host of its group.
/// </summary>
internal sealed partial class HostPairs
{
    private readonly Dictionary<string, Pair<Host>> _byNewPath = [];
    private readonly Dictionary<string, Host> _successors = [];
    private readonly Dictionary<Host, SortedSet<string>> _work = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Level, HashSet<SourceSpan>> _linesOfLevels = [];
    private readonly Lazy<ILookup<(string Datacenter, string Group), Host>> _oldGroups;

    public HostPairs(TopologyChange change)
    {
        List<Pair<Host>> machines =
        [
            .. change.Agents.Select(agent => new Pair<Host>(agent.Old, agent.New, Relation.Same)),
            .. change.LoadBalancers.Select(balancer => new Pair<Host>(balancer.Old, balancer.New, Relation.Same)),
        ];
        foreach (var pair in machines.Where(pair => pair is { Old: not null, New: not null }))
            Add(pair);

        var running = machines.Select(pair => pair.Old).OfType<Host>().ToLookup(host => (host.Datacenter, host.Role));
        _oldGroups = new(() => running.SelectMany(all => all).ToLookup(host => (host.Datacenter, NameGroup(host))));
        var added = machines.Where(pair => pair.Old is null).Select(pair => pair.New!);
        foreach (var hosts in added.GroupBy(host => (host.Datacenter, host.Role)))
            foreach (var pair in PairAddedHosts([.. running[hosts.Key]], hosts).Where(pair => pair.New is not null))
                Add(pair);
    }

    private HashSet<SourceSpan> InheritedLines => field ??= FindInheritedLines();

    private HashSet<Level> RunningLevels => field ??= [.. _successors.Values.OfType<Agent>().SelectMany(ListLevels)];

    /// <summary>Whether a line of the new inventory is on a level that has running hosts.</summary>
    public bool IsInherited(SourceSpan line) => InheritedLines.Contains(line);

    /// <summary>
    /// Whether a new agent has a line or a variable from a group or a higher level that has running hosts, or from a
    /// trait of such a level.
    /// </summary>
    public bool IsInheritedBy(Agent agent, SourceSpan line) =>
        ListLevels(agent)
            .SkipWhile(level => level.Label.Kind is LevelKind.Host or LevelKind.Trait || !RunningLevels.Contains(level))
            .Any(level => _linesOfLevels.GetOrAdd(level, _ => HostLines.List(level)).Contains(line));

    /// <param name="next">A host of the new inventory.</param>
    public Pair<Host> Find(Host next) =>
        _byNewPath.GetValueOrDefault(next.BundlePath) ?? new(null, next, Relation.None);

    /// <summary>The path of a new host's predecessor, if they have this relation. Otherwise null.</summary>
    public string? FindOldPath(Host next, Relation relation)
    {
        var pair = Find(next);

        // For an addition, the relation doesn't matter: any predecessor of the host can serve as the model.
        return pair.Relation == relation || relation == Relation.Addition ? pair.Old?.BundlePath : null;
    }

    /// <summary>Whether an old host is the predecessor of a new one.</summary>
    public bool IsPredecessor(Host old, Host next) => Find(next).Old?.BundlePath == old.BundlePath;

    /// <summary>Whether a new host is in the group of an old one, or follows one that was.</summary>
    public bool AreInOneGroup(Host old, Host next) => NameGroup(old) == NameGroup(Find(next).Old ?? next);

    /// <summary>The old hosts that are in one group with a new one.</summary>
    public IEnumerable<Host> ListOldGroup(Host next) =>
        _oldGroups.Value[(next.Datacenter, NameGroup(Find(next).Old ?? next))];

    /// <summary>The same machine in the new inventory, or the host that replaces it. Null if there is none.</summary>
    public Host? FindSuccessor(Host old) => _successors.GetValueOrDefault(old.BundlePath);

    /// <summary>The value that an old host would have with the name and the address of another one.</summary>
    public static Value Transfer(Value value, Host old, Host next) =>
        ReplaceWord(ReplaceWord(value, old.Address, next.Address), old.Name, next.Name);

    /// <summary>Replaces a name or an address in all strings, unless it is only a part of a longer one.</summary>
    public static Value ReplaceWord(Value value, string? old, string? next)
    {
        if (string.IsNullOrEmpty(old) || next is null || old == next)
            return value;
        return value.ReplaceStrings(text => ReplaceWord(text, old, next));
    }

    private static IEnumerable<Level> ListLevels(Agent agent)
    {
        for (var level = agent.Sources.Entry?.Level; level is not null; level = level.Parent)
            yield return level;
    }

    /// <summary>It uses no regular expression, because each of thousands of hosts would need its own.</summary>
    private static string ReplaceWord(string text, string old, string next)
    {
        for (var at = Find(0); at >= 0;)
        {
            var isWord = !IsInWord(at - 1) && !IsInWord(at + old.Length);
            if (isWord)
                text = text[..at] + next + text[(at + old.Length)..];
            at = Find(at + (isWord ? next.Length : 1));
        }

        return text;

        int Find(int start) => text.IndexOf(old, start, StringComparison.Ordinal);

        bool IsInWord(int index) => index >= 0 && index < text.Length && char.IsAsciiLetterOrDigit(text[index]);
    }

    /// <summary>
    /// Finds the lines that apply to running hosts. The lines of a trait count only if both servers and clients have
    /// them, which shows that the trait belongs to the datacenter.
    /// </summary>
    private HashSet<SourceSpan> FindInheritedLines()
    {
        var hosts = _byNewPath.Values.Where(pair => pair.Relation == Relation.Same).Select(pair => pair.New!).ToList();
        var ofLevels = HostLines.List(hosts).Where(origin => origin.Level?.Kind != LevelKind.Trait);
        var ofServers = HostLines.List(hosts.Where(host => host.Role == Role.Server));
        var ofClients = HostLines.List(hosts.Where(host => host.Role == Role.Client));
        return [.. ofLevels.Concat(ofServers.Intersect(ofClients)).Select(origin => origin.Span)];
    }

    private void Add(Pair<Host> pair)
    {
        _byNewPath[pair.New!.BundlePath] = pair;
        if (pair.IsSuccession)
            _successors[pair.Old.BundlePath] = pair.New;
    }

    /// <summary>All of these hosts have the same datacenter and role.</summary>
    private List<Pair<Host>> PairAddedHosts(List<Host> running, IEnumerable<Host> added)
    {
        var matcher = new Matcher<Host>(running, added);
        var removed = running.FindAll(host => FindSuccessor(host) is null);
        // What all hosts that stay have, such as a node exporter, says nothing about a pair.
        var kept = removed.Count == 0 ? [] : running.FindAll(host => FindSuccessor(host) is not null);
        var counts = kept.SelectMany(ListWork).CountBy(item => item);
        var common = counts.Where(item => item.Value == kept.Count).Select(item => item.Key).ToHashSet();

        MatchRemoved(NameKind, CompareSettings);
        MatchRemoved(NameGroup, CompareWork);
        MatchRemoved(JoinWork, CompareSettings);
        MatchRemoved(host => host.Role, CountHints);
        matcher.Match(Relation.Addition, host => (NameNewGroup(host), JoinWork(host)), NameKind, CompareSettings);
        matcher.Match(Relation.Addition, NameNewGroup, NameGroup, CompareWork);
        return matcher.ToPairs();

        void MatchRemoved(Func<Host, object> key, Func<Host, Host, int> similarity) =>
            matcher.Match(Relation.Replacement, old => FindSuccessor(old) is null ? key(old) : null, key, similarity);

        int CountHints(Host old, Host next)
        {
            var sharedWork = ListWork(old).Intersect(ListWork(next)).Except(common).Count();
            return sharedWork + Similarity.RequireAny(HasNameOf(old, next));
        }

        object NameKind(Host host) => (NameGroup(host), JoinWork(host));
    }

    /// <summary>
    /// Names the group that an old host is in after the change. That differs if the group is renamed.
    /// </summary>
    private string NameNewGroup(Host old) => NameGroup(FindSuccessor(old) ?? old);

    /// <summary>Clients outside of <c>groups</c> are a group if their names differ only in numbers.</summary>
    private static string NameGroup(Host host) =>
        host is Agent { IsServer: false } client ? client.Group ?? Digits().Replace(client.Name, "#") : host.Role.Key;

    private string JoinWork(Host host) => string.Join('\n', ListWork(host));

    /// <summary>The names of what a host runs and uses.</summary>
    private SortedSet<string> ListWork(Host host) =>
        _work.GetOrAdd(host, _ =>
        {
            var services = (host as Agent)?.AllServices.Select(service => $"service {service.Name}") ?? [];
            var apps = (host as Agent)?.Apps.Select(app => $"app {app.Preset.Name} {app.User}") ?? [];
            var uses = host.Settings.Map("uses").Texts().Select(name => $"uses {name}");
            return new([.. services, .. apps, .. uses], StringComparer.Ordinal);
        });

    private int CompareWork(Host old, Host next) => ListWork(old).Count(ListWork(next).Contains);

    /// <summary>Such as <c>fra-web1</c> after <c>web1</c>.</summary>
    private static bool HasNameOf(Host old, Host next) => next.Name.Contains(old.Name, StringComparison.Ordinal);

    private static int CompareSettings(Host old, Host next) =>
        Similarity.Count(
            HasNameOf(old, next),
            ValueComparison.AreEqual(old.Settings, next.Settings),
            ValueComparison.AreEqual((old as Agent)?.DeclaredConfig, (next as Agent)?.DeclaredConfig),
            ValueComparison.AreEqual((old as Agent)?.DeclaredServices, (next as Agent)?.DeclaredServices)
        );

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
