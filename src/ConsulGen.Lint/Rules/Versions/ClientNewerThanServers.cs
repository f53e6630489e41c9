using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ClientNewerThanServers : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (VersionRange.FromAgents(datacenter.Servers.Where(PinnedVersion.IsPinned)) is not { Oldest: var server })
            return;
        var reportOnce = OncePerPosition(report);
        foreach (var client in datacenter.Clients.Where(PinnedVersion.IsPinned))
        {
            // Patch releases don't matter, and versions-too-far-apart reports larger differences.
            var isNewer = UpgradePath.MinorsAhead(client.Version, server.Version) > 0;
            if (!isNewer || UpgradePath.AreTooFarApart(server.Version, client.Version))
                continue;
            var place = PinnedVersion.SpanOf(client);
            reportOnce(
                place,
                $"{client.Name} runs Consul {client.Version}, but the server {server.Name} runs the older release "
                    + $"{server.Version}{At(server, place)}. {Consequence(client, server)}",
                "Upgrade the servers first, one at a time. Then upgrade the clients."
            );
        }
    }

    /// <summary>
    /// What can go wrong. Since 1.19.0, clients leave it to the servers to filter instances by health (docs: upgrade,
    /// version-specific, 1.19).
    /// </summary>
    private static string Consequence(Agent client, Agent server) =>
        Feature.ServersFilterByHealth.IsAddedBetween(server.Version, client.Version)
            ? "Service lookups on this client can return unhealthy instances, because the client expects the server "
                + "to filter them out."
            : "The server may not support all requests of this client.";

    private static string At(Agent server, SourceSpan from)
    {
        var place = PinnedVersion.SpanOf(server);
        return place == from ? "" : $" (at {place.Describe(from)})";
    }
}
