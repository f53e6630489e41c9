using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class HostList
{
    /// <summary>
    /// Returns "web1", "web1 and web2", or "web1 and 19 other hosts". A list with a pool ends in "19 others", because a
    /// pool isn't a host.
    /// </summary>
    public static string Summarize(IReadOnlyList<Host> hosts) =>
        hosts.Count switch
        {
            1 => hosts[0].Name,
            2 => $"{hosts[0].Name} and {hosts[1].Name}",
            var count when hosts.Any(h => h.Pool is not null) => $"{hosts[0].Name} and {count - 1} others",
            var count => $"{hosts[0].Name} and {count - 1} other hosts",
        };
}
