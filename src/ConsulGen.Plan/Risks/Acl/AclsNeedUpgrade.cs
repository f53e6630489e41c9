using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Seen with 1.7.3. Versions with legacy ACLs stay in that mode until all servers have ACLs.</summary>
internal sealed class AclsNeedUpgrade : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(datacenter => datacenter.New?.Servers.Length > 1))
        {
            var servers = datacenter
                .KeptServers.FindKept((old, next) => !old.Acl.IsOn && next.Acl.IsOn)
                .FindAll(server => server.Agent.IsDeployed && !server.Agent.Version.Has(Feature.LegacyAclsGone));
            if (servers is not [var first, ..])
                continue;
            // Without a management token, the deployment sends no token that a server could reject.
            if (change.New.RequiredSecrets.ClusterOf(first.Agent).ManagementToken is null)
                continue;
            report(
                Severity.Error,
                first.SpanOf("acl.enabled", "acl_datacenter"),
                $"With Consul {first.Agent.Version}, a deployment can't turn on ACLs in {datacenter.Name}. The first "
                    + "server that restarts answers \"ACL not found\", and is rolled back.",
                $"First upgrade the servers to Consul {Feature.LegacyAclsGone.Since} or later.",
                servers.Select(server => server.Name),
                datacenter: datacenter.Name
            );
        }
    }
}
