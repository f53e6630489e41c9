using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AutoEncryptAddress : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // agent/auto-config/auto_encrypt.go, joinHosts. Tried with 1.8.4.
        foreach (var agent in topology.DistinctConfigs.Where(a => !a.IsServer && a.Automatic.RequestsCertificate))
            if (agent.IsManaged && !LanJoins.HasJoinList(agent))
                report(
                    agent.SpanOf(agent.Config.At("auto_encrypt", "tls")),
                    "Clients with `auto_encrypt` don't start without `retry_join`, because they ask the addresses in "
                        + "that list for their certificate.",
                    "Remove `retry_join` from the inventory. ConsulGen then sets it to the addresses of the servers.",
                    fileHelp: FileHelps.JoinServers,
                    condition: "no-join"
                );
        foreach (var agent in topology.DistinctAgents.Where(a => !a.IsServer && a.Automatic.RequestsCertificate))
            if (agent.Version.Has(Feature.AutoEncryptSplitsAddresses) && JoinsOnlyIPv6(agent))
                report(
                    agent.SpanOf(agent.Config.At("auto_encrypt", "tls")),
                    "Clients don't get certificates from `auto_encrypt`, because `retry_join` contains only IPv6 "
                        + "addresses, which Consul misreads.",
                    "Use DNS names or IPv4 addresses in `retry_join`, or install certificate files on clients.",
                    condition: "join-address"
                );
    }

    /// <summary>
    /// Whether <c>retry_join</c> has only IPv6 addresses. Consul misreads them: it removes brackets and port, and then
    /// reads the remaining colons as a port. Names and cloud discovery work.
    /// </summary>
    private static bool JoinsOnlyIPv6(Agent agent) =>
        agent.RetryJoin is { Items.IsEmpty: false } list
        && list.Items.All(item => JoinEntry.Parse(item) is { } entry && Address.IsIPv6(entry.Host));
}
