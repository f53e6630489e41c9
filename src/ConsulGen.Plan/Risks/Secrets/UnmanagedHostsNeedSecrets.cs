using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports the hosts for which <c>policy/external.py</c> of the engine keeps the old secrets valid.</summary>
internal sealed class UnmanagedHostsNeedSecrets : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        CheckLostTokens(change, report);
        foreach (var secrets in change.Secrets)
        {
            var changed = secrets
                .Entries.Where(entry => entry.Kind == DifferenceKind.Changed)
                .Select(entry => entry.Reference)
                .ToHashSet();
            if (changed.Count == 0)
                continue;
            var needs = (
                from agent in secrets.Cluster.Datacenters.SelectMany(datacenter => datacenter.Agents)
                where !agent.IsManaged
                from copy in change.New.RequiredSecrets.For(agent)
                where changed.Contains(copy.Reference)
                select (Host: agent.Name, copy.Reference)
            ).ToList();
            if (needs.Count == 0)
                continue;
            var hosts = needs.Select(need => need.Host).Distinct().ToList();
            var names = secrets.Describe(needs.Select(need => need.Reference).Distinct());
            report(
                Severity.Warning,
                secrets.Span,
                $"No deployment gives the new {names} to {HostNames.Short(hosts)}, which ConsulGen doesn't manage.",
                "Deploy this change, and ask the owner to install the new values. Before the next step, confirm that "
                    + "with `consulgen apply --accept hosts-have-new-secrets`.",
                hosts
            );
        }
    }

    /// <summary>Reports agents that keep running with a token that is deleted because they become unmanaged.</summary>
    private static void CheckLostTokens(TopologyChange change, Report report)
    {
        var released = change.Agents.Where(a => a.Old is { IsManaged: true } && a.New is { IsManaged: false });
        if (!released.Any())
            return;
        var lost = ListTokens(change.Old).ExceptBy(ListTokens(change.New).Select(token => token.Name), t => t.Name);
        var users = lost.SelectMany(token => token.Users, (_, user) => user.Agent.BundlePath).ToHashSet();
        var agents = released.Where(a => a.Agent.Acl.IsOn && users.Contains(a.Old!.BundlePath)).ToList();
        if (agents is not [{ Agent: var first }, ..])
            return;
        var hosts = agents.ConvertAll(agent => agent.Name);
        report(
            Severity.Warning,
            first.Sources.Managed?.Span ?? first.Span,
            $"The deployment deletes the ACL tokens of {HostNames.Short(hosts)}, but no longer changes the files that "
                + "have them. Servers then reject the updates of services and health checks.",
            "To keep the tokens, set `acl: { issue_tokens: true }` beside `managed: false`. Remove that line when the "
                + "new owner has installed other tokens.",
            hosts
        );

        static IEnumerable<AclToken> ListTokens(Topology topology) =>
            topology.RequiredSecrets.Acl.SelectMany(acl => acl.Tokens);
    }
}
