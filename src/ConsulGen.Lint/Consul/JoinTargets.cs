using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds the agents that join lists refer to. Agents that share a list share the result.</summary>
/// <param name="addresses">Agents by the addresses that others use for them.</param>
/// <param name="port">The port of the lists: <c>serf_lan</c> or <c>serf_wan</c>.</param>
public sealed class JoinTargets(IReadOnlyDictionary<string, List<Agent>> addresses, string port)
{
    private readonly Dictionary<(ListValue List, int Port, string Address), List<Agent>?> _cache = [];

    /// <summary>
    /// The agents that an agent joins in its datacenter. Null if that isn't known, or if it uses <c>start_join</c>.
    /// </summary>
    public List<Agent>? Find(Agent joiner) =>
        joiner.Config["start_join"] is null && joiner.RetryJoin is { } list ? Find(list, joiner) : null;

    /// <summary>The agents that a join list names, or null if one of the entries can't be resolved.</summary>
    public List<Agent>? Find(ListValue list, Agent joiner)
    {
        // A written list can contain 127.0.0.1, which is a different machine for each agent. So its cache key includes
        // the joiner's address. Derived lists have no span, and never contain that address.
        var key = (list, joiner.Ports[port].Number, list.Span.Exists ? joiner.Address : "");
        return _cache.GetOrAdd(key, _ => Resolve(list, joiner));
    }

    private List<Agent>? Resolve(ListValue list, Agent joiner)
    {
        var targets = new List<Agent>();
        foreach (var item in list.Items)
        {
            if (JoinEntry.Parse(item) is not { } entry)
                return null;
            // A loopback address can belong to a host in the inventory. Otherwise, it is the joining agent.
            var atAddress = addresses.GetValueOrDefault(entry.Host);
            if (atAddress is null && entry.IsLoopback)
                atAddress = addresses.GetValueOrDefault(joiner.Address);
            if (atAddress is null)
                return null;
            var joinedPort = entry.Port ?? joiner.Ports[port].Number;
            var atPort = atAddress.FindAll(agent => agent.Ports[port].Number == joinedPort);
            // If no agent at the address uses this port, all agents there count as targets. The entry then has a wrong
            // port, which the rule retry-join-port reports.
            targets.AddRange(atPort.Count > 0 || entry.IsLoopback ? atPort : atAddress);
        }

        return targets;
    }
}
