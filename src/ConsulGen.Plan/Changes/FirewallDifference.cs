using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A source that can no longer connect to a listener.</summary>
/// <param name="Port">Consul's name of the port.</param>
/// <param name="Source">An address, a network, or <see cref="AllowedSources.Anyone"/>.</param>
internal sealed record LockedOutCaller(string Port, string Source, bool IsPrometheus);

/// <summary>Says which ports a host's firewall opens or closes, and for whom.</summary>
internal sealed class FirewallDifference(Topology oldTopology, Topology newTopology)
{
    // Thousands of hosts have the same callers, each with thousands of addresses, so the results are cached.
    private readonly ConcurrentDictionary<string, CallerChange> _callerChanges = [];

    private readonly ConcurrentDictionary<(HostPorts Old, HostPorts New), KeyChange> _portChanges = [];

    /// <param name="hasOtherRules">Whether the firewall's files are known to differ.</param>
    /// <returns>Null if nothing shows that the firewall changes.</returns>
    public KeyChange? Compare(Host old, Host next, bool hasOtherRules)
    {
        if (old.Firewall is null && next.Firewall is null)
            return null;
        var pair = (HostPorts.FromHost(old, oldTopology), HostPorts.FromHost(next, newTopology));
        var key = _portChanges.GetOrAdd(pair, ports => ComparePorts(ports.Old, ports.New));
        if (key.Note is not null)
            return key;
        var isChanged = hasOtherRules || old.Firewall?.Tool != next.Firewall?.Tool;
        return isChanged ? key with { Note = "the same ports stay open" } : null;
    }

    /// <summary>Describes the ports that open or close. The note is null if the same ports stay open.</summary>
    private KeyChange ComparePorts(HostPorts old, HostPorts next)
    {
        var was = old.Tool?.ToString().ToLowerInvariant();
        var becomes = next.Tool?.ToString().ToLowerInvariant();
        var before = CallersByPort(old);
        var after = CallersByPort(next);
        var closes = next.Tool is null or FirewallTool.Nftables ? "closes" : "has no rule on";
        var sentences =
            from port in before.Concat(after).Select(p => p.Key).Distinct()
            let change = CompareCallers([.. before[port]], [.. after[port]], $"{old.Datacenter} {next.Datacenter}")
            from action in new[] { (Verb: "opens", For: change.Opened), (Verb: closes, For: change.Closed) }
            where action.For.Length > 0
            group port by action into ports
            select $"{ports.Key.Verb} {string.Join(", ", ports)} for {ports.Key.For}";
        var note = becomes is null ? "Consul's ports are no longer filtered" : string.Join("; ", sentences);
        return new KeyChange("firewall", AgentDifference.ValueOf(was), AgentDifference.ValueOf(becomes), default)
        {
            Note = note.Length > 0 ? note : null,
            OpenedToEveryone = was is null ? [] : [.. ListPublicPorts(after).Except(ListPublicPorts(before))],
            LockedOut = was is null || becomes is null ? [] : [.. ListLockedOut(old, next)],
        };
    }

    /// <summary>
    /// Lists the callers outside the inventory that lose access. Hosts of the inventory can't lose it, because the
    /// firewall follows their addresses.
    /// </summary>
    private static IEnumerable<LockedOutCaller> ListLockedOut(HostPorts old, HostPorts next)
    {
        var remaining = next.Open.ToLookup(port => port.Name);
        foreach (var port in old.Open.Where(port => remaining.Contains(port.Name)))
        {
            var callers = remaining[port.Name].SelectMany(c => c.From).ToList();
            if (callers.Exists(c => c.IsAnyone))
                continue;
            if (port.From.Any(c => c.IsAnyone))
                yield return new LockedOutCaller(port.Name, AllowedSources.Anyone, IsPrometheus: false);
            foreach (var outside in port.From.Where(c => c.IsPrometheus || c.IsFromAllowList))
            {
                var accepted = new AddressSet(callers.SelectMany(c => c.Networks));
                foreach (var source in outside.Sources.Where(c => Network.IsValid(c) && !accepted.Contains(c)))
                    yield return new LockedOutCaller(port.Name, source, outside.IsPrometheus);
            }
        }
    }

    private static IEnumerable<string> ListPublicPorts(ILookup<string, Callers> ports) =>
        ports.Where(port => port.Any(callers => callers.IncludesInternet)).Select(port => port.Key);

    private static ILookup<string, Callers> CallersByPort(HostPorts host) =>
        host
            .Open.SelectMany(port => port.From, (port, callers) => (port.Ports, callers))
            .ToLookup(p => p.Ports, p => p.callers);

    /// <param name="datacenters">Part of the cache's key, because a name such as "servers" depends on them.</param>
    private CallerChange CompareCallers(List<Callers> old, List<Callers> next, string datacenters)
    {
        var isOpenToAnyone = next.Exists(c => c.IsAnyone);
        var wasOpenToAnyone = old.Exists(c => c.IsAnyone);
        if (old.Count == 0 || next.Count == 0 || wasOpenToAnyone != isOpenToAnyone)
            return new CallerChange(isOpenToAnyone || old.Count == 0 ? Names(next) : "", DescribeClosed(old, next));
        var key = $"{datacenters} {Names(old)} -> {Names(next)}";
        return _callerChanges.GetOrAdd(key, _ => new(DescribeExcept(next, old), DescribeExcept(old, next)));
    }

    private static string DescribeClosed(List<Callers> old, List<Callers> next)
    {
        if (next.Count == 0)
            return Names(old);
        if (old.Exists(c => c.IsAnyone))
            return "anyone except " + Names(next);
        return "";
    }

    private static string Names(List<Callers> callers) => string.Join(", ", callers.Select(c => c.Name).Distinct());

    private static string DescribeExcept(List<Callers> callers, List<Callers> others)
    {
        var accepted = new AddressSet(others.SelectMany(c => c.Networks));
        var sources = callers
            .SelectMany(c => c.Sources)
            .Except(others.SelectMany(c => c.Sources))
            .Where(source => !accepted.Contains(source));
        return HostNames.Short(sources.Select(source => accepted.Overlaps(source) ? "the rest of " + source : source));
    }

    /// <summary>All that a comparison reads of one host. Without a firewall, it has no tool and no ports.</summary>
    private sealed record HostPorts(string Datacenter, FirewallTool? Tool, EquatableList<OpenPort> Open)
    {
        public static HostPorts FromHost(Host host, Topology topology) =>
            host.Firewall is { Tool: var tool }
                ? new(host.Datacenter, tool, [.. topology.Effects.Reach.OpenPortsOf(host)])
                : new(host.Datacenter, null, []);
    }

    /// <summary>For whom one port is opened and closed, in words. Empty for nobody.</summary>
    private readonly record struct CallerChange(string Opened, string Closed);
}
