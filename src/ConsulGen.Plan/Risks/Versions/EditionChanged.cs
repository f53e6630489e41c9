using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Upgrade to Consul Enterprise", "Downgrade from Consul Enterprise to the community edition",
/// and "FIPS 140-2", which doesn't support a migration in place.
/// </summary>
internal sealed class EditionChanged : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        Check(datacenter, toEnterprise: true, report);
        Check(datacenter, toEnterprise: false, report);
        CheckFips(datacenter, report);
    }

    private static void CheckFips(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.FindKept((old, next) =>
            old.HasKnownVersion && old.Version.IsFips != next.Version.IsFips
        );
        if (agents is not [var first, ..])
            return;
        report(
            Severity.Error,
            first.SpanOf("consul.version"),
            $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will switch "
                + $"{(first.New?.Version.IsFips is true ? "to" : "from")} a FIPS 140 build. Agents with and without "
                + "FIPS can't join each other.",
            "Build a new cluster, and move services, KV data and configuration entries to it.",
            agents.Select(a => a.Name)
        );
    }

    private static void Check(DatacenterChange datacenter, bool toEnterprise, Report report)
    {
        var agents = datacenter.Agents.FindKept((old, next) =>
            old.HasKnownVersion
            && old.Version.IsEnterprise == !toEnterprise
            && next.Version.IsEnterprise == toEnterprise
            && old.Version.IsFips == next.Version.IsFips
        );
        if (agents is not [var first, ..])
            return;
        var hasServers = agents.Exists(a => datacenter.OldServer(a) is not null);
        var target = "the community edition. Services in other namespaces or partitions are lost.";
        if (toEnterprise)
            target = "Consul Enterprise. An agent doesn't start without a license, and you can't go back with the "
                + "same data.";
        else if (hasServers)
            target = "the community edition. Servers don't start with data that contains namespaces, partitions "
                + "or other Enterprise features.";
        report(
            hasServers && !toEnterprise ? Severity.Error : Severity.Warning,
            first.SpanOf("consul.version"),
            $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name} will switch to {target}",
            toEnterprise
                ? "Before you start, check that each host has the license. Keep the snapshot: you need it to go back."
                : "Stay with Enterprise. Or build a new community cluster, and move services, KV data and "
                    + "configuration entries to it.",
            agents.Select(a => a.Name)
        );
    }
}
