using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Reports a read-only rule that takes away write access from another policy of the same token. The most specific rule
/// wins across all policies of a token (tried with 1.7.3 and 1.21.4).
/// </summary>
internal sealed class AclRuleNarrows : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var definitions = topology.AclDefinitions;
        var policies = definitions.Policies.ToDictionary(p => p.Name, p => p.Written);
        // A built-in policy has no written rules. It counts as one rule with an empty prefix for each kind.
        foreach (var (name, access) in AclDefinitions.BuiltInPolicies)
            policies[name] =
            [
                .. AclRuleReader.Kinds.Select(kind => new AclRule(kind + "_prefix", "", access, null, SourceSpan.None)),
            ];
        var apps = topology.Agents.SelectMany(a => a.Apps.Select(app => (Agent: a, App: app)));
        var presets = apps.DistinctBy(a => a.App.Grant.Key).ToDictionary(a => a.App.Grant.Key);
        foreach (var grant in definitions.GrantsIn(topology))
        {
            List<(string Policy, AclRule Rule)> rules =
            [
                .. from name in definitions.PoliciesOf(grant).Select(n => n.Text).Distinct()
                from rule in policies.GetValueOrDefault(name, [])
                select ($"`{name.Truncate()}`", rule),
            ];
            // The token of an app also has the policy of its preset. Those rules are reported at the app.
            if (rules.Count > 0 && presets.TryGetValue(grant.Key, out var app))
                rules.AddRange(
                    AclRuleReader
                        .ReadFile(new SourceText("preset", app.App.RenderPolicy(app.Agent)), new FindingBag())
                        .Select(rule => ("the app's policy", rule with { Span = grant.Span }))
                );
            Check(grant, rules, report);
        }
    }

    private static void Check(AclGrant grant, List<(string Policy, AclRule Rule)> rules, Report report)
    {
        var writes = rules.Where(r => r.Rule.Access == "write").ToList();
        var writablePrefixes = writes.Where(r => r.Rule.IsPrefix).ToLookup(r => r.Rule.Kind);
        var writableSubjects = writes.Select(r => r.Rule.Subject).ToHashSet();
        // A `deny` rule, or an exception within one policy, is intended. Neither is reported.
        foreach (var (policy, rule) in rules.Where(r => r.Rule.Access is "read" or "list"))
        {
            var covering = writablePrefixes[rule.Kind]
                .Where(b => rule.Label!.StartsWith(b.Rule.Label!, StringComparison.Ordinal));
            if (writableSubjects.Contains(rule.Subject) || covering.Any(b => b.Policy == policy) || !covering.Any())
                continue;
            report(
                rule.Span,
                $"`{grant.Name.Truncate()}` can't write `{rule.Subject.Truncate()}`, "
                    + $"although {covering.First().Policy} allows it. This more specific rule of {policy} wins.",
                "Remove one of the policies there, or change this rule to `write`.",
                objects: [new(ObjectKind.AclResource, rule.Label!)]
            );
        }
    }
}
