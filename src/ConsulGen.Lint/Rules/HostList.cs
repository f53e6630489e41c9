using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The hosts that a message is about. There is at least one.</summary>
internal sealed class HostList<T>(IReadOnlyList<T> hosts)
    where T : Host
{
    public T First => hosts[0];

    public int Count => hosts.Count;

    /// <summary>All names, with ranges such as <c>web[1:3]</c>.</summary>
    public string Names => HostNames.Short(hosts.Select(host => host.Name));

    /// <summary>The hosts with the verb that fits their number, such as "web1 has".</summary>
    public string With(string singular, string plural) => $"{this} {(Count == 1 ? singular : plural)}";

    /// <summary>The same, or "All agents in dc1" with the verb. It begins a sentence.</summary>
    public string With(string singular, string plural, Datacenter datacenter) =>
        Count > 1 && Count == datacenter.Agents.Length
            ? $"All agents in {datacenter.Name} {plural}"
            : With(singular, plural);

    /// <summary>
    /// Returns "web1", "web1 and web2", or "web1 and 19 other hosts". A list with a pool ends in "19 others", because a
    /// pool isn't a host.
    /// </summary>
    public override string ToString() =>
        Count switch
        {
            1 => First.Name,
            2 => $"{First.Name} and {hosts[1].Name}",
            _ when hosts.Any(host => host.Pool is not null) => $"{First.Name} and {Count - 1} others",
            _ => $"{First.Name} and {Count - 1} other hosts",
        };
}
