using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Names;

/// <remarks>
/// Linux doesn't let two programs bind a port if one of them uses all addresses. <see cref="DnsForwardUnusable"/>
/// reports hosts whose resolver the inventory names.
/// </remarks>
internal sealed class DnsPortShared()
    : LintRule("dns-port-shared", Severity.Info, "Consul's DNS port can conflict with the host's resolver")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            if (
                agent.Ports["dns"] == DnsService.StandardPort
                && agent.DnsForward is null
                && Listening.KnownBindsOf(agent, "dns").Any(Address.IsAny)
            )
                report(
                    agent.Ports.SpanOf("dns").PlaceOr(agent),
                    "Consul listens on port 53 of all addresses. It doesn't start if the host runs "
                        + "systemd-resolved, as Ubuntu does by default.",
                    "Set `addresses.dns: \"127.0.0.1 ${address}\"`, or turn off the host's resolver."
                );
    }
}
