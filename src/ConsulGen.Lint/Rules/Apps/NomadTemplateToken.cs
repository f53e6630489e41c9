using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/nomad issue 26283. Tried with Nomad 1.11.3.</remarks>
internal sealed class NomadTemplateToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var definitions = topology.AclDefinitions;
        var withKeys = definitions
            .Policies.Where(p => p.Written.Any(rule => rule is { Kind: "key", Access: not "deny" }))
            .Select(p => p.Name)
            .ToHashSet();
        var clients = topology.Agents.SelectMany(a => a.Apps).Where(app => app.Preset.Name == "nomad-client");
        foreach (var app in clients.DistinctBy(a => a.Grant.Key))
            foreach (var policy in definitions.PoliciesOf(app.Grant).Where(p => withKeys.Contains(p.Text)))
                report(
                    policy.Span,
                    $"The key rules of `{policy.Text.Truncate()}` never reach the templates of jobs, "
                        + $"because these don't use the token of {app.Name}.",
                    "Move the rules to `acl.policies.nomad-tasks`, and add a `consul {}` block to each task that reads "
                        + "keys."
                );
    }
}
