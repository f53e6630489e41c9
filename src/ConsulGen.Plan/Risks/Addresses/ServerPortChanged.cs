using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Raft's list of peers has <c>address:port</c>: github.com/hashicorp/consul issues 1580 and 764.
/// </summary>
internal sealed class ServerPortChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Ports = ["server", "serf_lan", "serf_wan"];

    public override ImmutableArray<string> JudgedKeys => ["agent.ports.serf_lan", "agent.ports.server"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.Where(s => Moved(s).Any()).ToList();
        // With another WAN port, the servers of the datacenter still find each other.
        var isMajority = datacenter.StopsWithout(servers.Where(s => Moved(s).Any(p => p != "serf_wan")));
        if (servers is not [var first, ..] || !(isMajority || servers.Exists(s => Moved(s).Contains("serf_wan"))))
            return;
        var level = isMajority ? Severity.Error : Severity.Warning;
        var ports = string.Join(
            ", ",
            Moved(first).Select(p => $"`ports.{p}` from {first.Old?.Ports[p]} to {first.New?.Ports[p]}")
        );
        report(
            level,
            first.SpanOf([.. Ports.Select(p => "ports." + p)]),
            $"{AgentCount.Servers(servers.Count, datacenter)} will change "
                + $"{(servers.Count == 1 ? "its" : "their")} ports ({ports}). "
                + (
                    level == Severity.Error
                        ? $"If they change together, they can't find each other, and {datacenter.Name} loses its "
                            + $"quorum."
                        : "Until they learn the new ports, other datacenters connect to the old ones."
                ),
            "Change one server per deployment, and open the old and the new ports in your network.",
            servers.Select(s => s.Name)
        );
    }

    /// <summary>Compares the effective ports, because a key can be added with its default value.</summary>
    private static IEnumerable<string> Moved(AgentChange server) =>
        server is { Old: { } old, New: { } next }
            ? Ports.Where(p =>
                old.Ports[p] != next.Ports[p] && (p != "serf_wan" || WanJoins.IsJoined(old) || WanJoins.IsJoined(next))
            )
            : [];
}
