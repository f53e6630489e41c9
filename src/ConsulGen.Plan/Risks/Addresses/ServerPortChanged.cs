using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports servers that change their ports, because Raft knows each peer by <c>address:port</c>. Source:
/// github.com/hashicorp/consul issues 1580 and 764.
/// </summary>
internal sealed class ServerPortChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Ports = ["server", "serf_lan", "serf_wan"];

    public override ImmutableArray<string> JudgedKeys => ["agent.ports.serf_lan", "agent.ports.server"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.Where(s => ListChangedPorts(s).Any()).ToList();
        // With another WAN port, the servers of the datacenter still find each other.
        var losesQuorum = datacenter.StopsWithout(servers.Where(s => ListChangedPorts(s).Any(p => p != "serf_wan")));
        var changesWanPort = servers.Exists(s => ListChangedPorts(s).Contains("serf_wan"));
        if (servers is not [var first, ..] || !(losesQuorum || changesWanPort))
            return;
        var ports = ListChangedPorts(first)
            .Select(port => $"`ports.{port}` from {first.Old?.Ports[port]} to {first.New?.Ports[port]}");
        var consequence = losesQuorum
            ? $"If they change together, they can't find each other, and {datacenter.Name} loses its quorum."
            : "Until they learn the new ports, other datacenters connect to the old ones.";
        report(
            losesQuorum ? Severity.Error : Severity.Warning,
            first.SpanOf([.. Ports.Select(p => "ports." + p)]),
            $"{AgentCount.Servers(servers.Count, datacenter)} will change "
                + $"{(servers.Count == 1 ? "its" : "their")} ports ({string.Join(", ", ports)}). {consequence}",
            "Change one server per deployment, and open the old and the new ports in your network.",
            servers.Select(s => s.Name)
        );
    }

    /// <summary>Compares the effective ports, because a key can be added with its default value.</summary>
    private static IEnumerable<string> ListChangedPorts(AgentChange server)
    {
        if (server is not { Old: { } old, New: { } next })
            return [];
        return Ports.Where(port => old.Ports[port] != next.Ports[port] && IsUsed(port));

        bool IsUsed(string port) => port != "serf_wan" || WanJoins.IsJoined(old) || WanJoins.IsJoined(next);
    }
}
