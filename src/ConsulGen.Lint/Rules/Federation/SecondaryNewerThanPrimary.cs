using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SecondaryNewerThanPrimary : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var wanServers = datacenter.Servers.Where(s => PinnedVersion.IsPinned(s) && WanJoins.IsJoined(s));
            if (VersionRange.FromAgents(wanServers)?.Newest is not { } server)
                continue;
            // implicit-primary-datacenter reports a derived primary datacenter.
            if (server.Acl.PrimaryValue is not { Span.Exists: true })
                continue;
            var primaryServers = topology
                .Datacenters.Where(d => d != datacenter && PrimaryDatacenter.IsPrimary(d.Name, server.Acl.NamedPrimary))
                .SelectMany(primary => primary.Servers);
            var oldest = VersionRange.FromAgents(primaryServers.Where(PinnedVersion.IsPinned))?.Oldest;
            // Old versions are skipped, because an upgrade to 1.6 upgrades the ACL datacenter last (docs: upgrade to
            // 1.6.x).
            if (oldest is null || !oldest.Version.Has(Feature.PrimaryUpgradedFirst))
                continue;
            var isNewer = UpgradePath.MinorsAhead(server.Version, oldest.Version) > 0;
            if (!isNewer || UpgradePath.AreTooFarApart(oldest.Version, server.Version))
                continue;
            var place = PinnedVersion.SpanOf(server);
            var other = PinnedVersion.SpanOf(oldest);
            report(
                place,
                $"{server.Name} in {datacenter.Name} runs Consul {server.Version}, but {oldest.Name} in the primary "
                    + $"datacenter {oldest.Datacenter} runs "
                    + $"{oldest.Version}{(other == place ? "" : $" (see {other.Describe(place)})")}. Older servers "
                    + $"can't answer all requests from newer servers.",
                "Upgrade the primary datacenter first."
            );
        }
    }
}
