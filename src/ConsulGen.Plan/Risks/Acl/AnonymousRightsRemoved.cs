using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The engine resets the anonymous token when the inventory no longer has <c>acl.anonymous</c>.</summary>
internal sealed class AnonymousRightsRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        if (!change.New.Agents.Any(agent => agent.Acl.DeniesByDefault) || FindGrant(change.Old) is not { } old)
            return;
        var lost = ListLinks(old).Except(FindGrant(change.New) is { } next ? ListLinks(next) : []).ToList();
        if (lost.Count > 0)
            report(
                Severity.Warning,
                old.Span,
                $"The anonymous token loses {string.Join(", ", lost)}. Requests without a token lose these rights, "
                    + "and so do DNS queries to agents that have no token for them.",
                "First give these clients their own tokens. If you remove `acl.anonymous`, and want to keep its "
                    + "rights, apply with `--release token:anonymous`.",
                change.New.Datacenters.Select(datacenter => datacenter.Name)
            );
    }

    private static AclGrant? FindGrant(Topology topology) =>
        topology.RequiredSecrets.Acl.Select(acl => acl.Definitions.Anonymous).FirstOrDefault(one => one is not null);

    private static IEnumerable<string> ListLinks(AclGrant grant) =>
        grant.Policies.Select(p => "the policy " + p.Text).Concat(grant.Roles.Select(r => "the role " + r.Text));
}
