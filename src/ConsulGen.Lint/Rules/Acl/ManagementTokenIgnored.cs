using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/consul/leader.go, <c>initializeACLs</c>; github.com/hashicorp/consul issue 6431.</remarks>
internal sealed class ManagementTokenIgnored : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            if (
                datacenter.Servers.FirstOrDefault(s => s.Acl.FirstToken is not null)
                    is { Acl: { IsOn: true, IsInPrimary: false, FirstToken: { } token } acl } server
                && topology.Datacenters.Any(d => PrimaryDatacenter.IsPrimary(d.Name, acl.Primary) && !d.Servers.IsEmpty)
                && !TokensToCreate.IsSame(token, AclDomain.FirstToken(acl.Primary, topology))
            )
                report(
                    server.SpanOf(token),
                    $"This management token has no effect, because only the primary datacenter {acl.Primary} creates "
                        + $"one. Requests with it fail with \"ACL not found\".",
                    $"Remove it, and use the management token of {acl.Primary} in {datacenter.Name} too."
                );
    }
}
