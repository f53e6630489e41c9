using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EnterpriseWithoutLicense : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Clients can get the license from servers.
        foreach (
            var without in topology
                .Agents.Where(a =>
                    a is { IsServer: true, Version.IsEnterprise: true, HasLicense: false }
                    && a.Version.Has(Feature.LicenseInFile)
                )
                .GroupBy(PinnedVersion.SpanOf)
        )
            report(
                without.Key,
                $"Consul {without.First().Version} doesn't start without a license, and "
                    + $"{HostList.Summarize([.. without])} {(without.Count() == 1 ? "has" : "have")} no license.",
                "Set `license_path` to the license file on the host. Or add an `EnvironmentFile` with "
                    + "`CONSUL_LICENSE` to the systemd unit."
            );
    }
}
