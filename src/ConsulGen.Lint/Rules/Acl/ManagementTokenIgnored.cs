using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/consul/leader.go, <c>initializeACLs</c>; github.com/hashicorp/consul issue 6431.</remarks>
internal sealed class ManagementTokenIgnored : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var server = datacenter.Servers.FirstOrDefault(s => s.Acl.FirstToken is not null);
            if (server?.Acl.FirstToken is not { } token || !server.Acl.IsOn || server.Acl.IsInPrimary)
                continue;
            var primary = server.Acl.Primary;
            if (!HasServersIn(primary, topology))
                continue;
            if (TokensToCreate.IsSame(token, AclDomain.FirstToken(primary, topology)))
                continue;
            report(
                server.SpanOf(token),
                $"This management token has no effect, because only the primary datacenter {primary} creates "
                    + $"one. Requests with it fail with \"ACL not found\".",
                $"Remove it, and use the management token of {primary} in {datacenter.Name} too."
            );
        }
    }

    private static bool HasServersIn(string primary, Topology topology) =>
        topology.Datacenters.Any(d => PrimaryDatacenter.IsPrimary(d.Name, primary) && !d.Servers.IsEmpty);
}
