using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Addresses;

/// <remarks>The default of <c>client_addr</c> is 127.0.0.1: agent/config/default.go, all releases.</remarks>
internal sealed class UiLocalOnly()
    : LintRule("ui-local-only", Severity.Info, "Only the agent's own host can open the web UI")
{
    public override void Check(Topology topology, Report report)
    {
        var agents = topology.DistinctConfigs.RemoveAll(a => a.UiSetting is null);
        // An address in the inventory was chosen on purpose.
        if (agents is [var agent, ..] && agents.All(HasDefaultAddress) && !Address.IsLoopback(agent.Address))
            report(
                agent.PlaceOf(agent.UiSetting),
                "Browsers on other machines can't open the web UI, because agents listen on 127.0.0.1 by default.",
                "Set `client_addr: 0.0.0.0`, and protect the API with ACLs. If you use an SSH tunnel or a local "
                    + "proxy, set `client_addr: 127.0.0.1`."
            );
    }

    private static bool HasDefaultAddress(Agent agent) =>
        agent.Config["client_addr"] is null
        && agent.Config.At("addresses", "https") is null
        && agent.Config.At("addresses", "http") is null;
}
