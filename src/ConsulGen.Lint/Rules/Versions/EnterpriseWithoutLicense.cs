using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EnterpriseWithoutLicense : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Only servers are checked, because clients can get the license from them.
        var servers = topology.Agents.Where(agent => agent.IsServer && agent.Version.IsEnterprise);
        var unlicensed = servers.Where(server => !server.HasLicense && server.Version.Has(Feature.LicenseInFile));
        foreach (var without in unlicensed.GroupBy(PinnedVersion.SpanOf))
            report.ForHosts(
                without,
                _ => without.Key,
                hosts => $"Consul {hosts.First.Version} doesn't start without a license, and "
                    + $"{hosts.With("has", "have")} no license.",
                "Set `agent.license_path` to the license file on the host. Or add an `EnvironmentFile` with "
                    + "`CONSUL_LICENSE` to the systemd unit."
            );
    }
}
