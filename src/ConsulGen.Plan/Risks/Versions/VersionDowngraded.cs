using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// A server of 1.8.4 doesn't start with data of 1.10.11 ("Unrecognized msg type 31", run). Nobody can go back across
/// 1.4.0, 1.9.0 and 1.11.0: Consul's documentation "Upgrading specific versions"; github.com/hashicorp/consul issues
/// 11430 and 5190.
/// </summary>
internal sealed class VersionDowngraded : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.Where(a => a.VersionChange() is var (old, next) && next < old).ToList();
        CheckServers(agents.FindAll(a => datacenter.OldServer(a) is not null), datacenter, report);
        CheckClients(agents.FindAll(a => datacenter.OldServer(a) is null), datacenter, report);
    }

    private static void CheckServers(List<AgentChange> servers, DatacenterChange datacenter, Report report)
    {
        if (servers is not [var first, ..] || first.VersionChange() is not var (from, to))
            return;
        var isPatch = servers.TrueForAll(KeepsMinorVersion);
        var problem = isPatch
            ? "Consul isn't tested with data of a later patch release."
            : "Servers don't start with data of a newer release.";
        report(
            Severity.Error,
            first.SpanOf("consul.version"),
            $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will be downgraded from Consul "
                + $"{from} to {to}. {problem}",
            isPatch
                ? "If a later patch release exists, upgrade to it instead."
                : "Avoid the downgrade. If you need it, accept this risk, start with empty data directories, and "
                    + "restore a snapshot from the older release. Changes after that snapshot are lost.",
            servers.Select(s => s.Name)
        );

        static bool KeepsMinorVersion(AgentChange server) =>
            server.VersionChange() is var (old, next) && UpgradePath.MinorsAhead(next, old) == 0;
    }

    private static void CheckClients(List<AgentChange> clients, DatacenterChange datacenter, Report report)
    {
        if (clients is not [var first, ..] || first.VersionChange() is not var (from, to))
            return;
        report(
            Severity.Warning,
            first.SpanOf("consul.version"),
            $"{AgentCount.Describe(clients, "client")} in {datacenter.Name} will be downgraded from Consul "
                + $"{from} to {to}. Services that were registered over the API may be lost.",
            "Try it with one client first, and check its services in the catalog.",
            clients.Select(c => c.Name)
        );
    }
}
