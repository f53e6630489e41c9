using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// For requests without a token, an agent uses its default token: agent/http.go; github.com/hashicorp/consul issue
/// 4025.
/// </remarks>
internal sealed class DefaultTokenIsManagement : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var domain in AclDomain.In(topology))
        {
            if (AclDomain.FirstToken(domain.Primary, topology) is not { } first)
                continue;
            // An agent sends its default token to the servers even if its own ACLs are off (run with 1.22.7).
            var datacenters = domain.Agents.Select(agent => agent.Datacenter).ToHashSet();
            var exposed = topology
                .Agents.Where(a => datacenters.Contains(a.Datacenter))
                .Where(a => a.Acl.DefaultToken is { } token && topology.IsSameSecret(token, first))
                .ToList();
            if (exposed is not [var agent, ..])
                continue;
            report.ForHosts(
                exposed,
                one => one.SpanOf(one.Acl.DefaultToken),
                hosts => $"The default token of {hosts} is the management token. Requests without a "
                    + $"token use it, so anyone who can reach the API has full access.",
                $"Set `agent.{agent.Acl.KeyOf("default")}` to a token that allows only what the local services need."
            );
        }
    }
}
