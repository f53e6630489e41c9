using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>maybeBootstrap</c> of agent/consul/server_serf.go.</remarks>
internal sealed class BootstrapMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.IsImported)
            return;
        foreach (var datacenter in topology.Datacenters.Where(one => BootstrapExpect.ExpectedCount(one) > 0))
            if (!datacenter.Servers.Any(MayBootstrap))
                report(
                    datacenter.ServersSpan,
                    $"No server of {datacenter.Name} has `bootstrap_expect`. Without the data of an earlier cluster, "
                        + $"they never elect a leader.",
                    $"For a new cluster, set `bootstrap_expect: {BootstrapExpect.ExpectedCount(datacenter)}` on the "
                        + $"servers."
                );
    }

    /// <summary>The inventory doesn't show the settings of an unmanaged server.</summary>
    private static bool MayBootstrap(Agent server) =>
        !server.IsManaged || server.BootstrapsAlone || BootstrapExpect.ValueOf(server) > 0;
}
