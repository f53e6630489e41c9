using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PolicyWritesState : LintRule
{
    /// <summary>The KV prefix below which deployments keep their lock and their records.</summary>
    private const string StatePrefix = "consulgen/";

    public override void Check(Topology topology, Report report)
    {
        foreach (var policy in topology.AclDefinitions.Policies)
        {
            // Such a policy isn't reported, because a token that can write ACLs can give itself any right anyway.
            if (policy.Written.Any(r => r is { Resource: "acl", Access: "write" }))
                continue;
            var keys = policy.Written.Where(r => r.Kind == "key").ToList();
            // Of the prefixes that include all records, the longest applies.
            var enclosing = keys.Where(r => r.IsPrefix && StatePrefix.StartsWith(r.Label!, StringComparison.Ordinal));
            var inside = keys.Where(r => r.Label!.StartsWith(StatePrefix, StringComparison.Ordinal));
            var closest = enclosing.MaxBy(r => r.Label!.Length);
            if (inside.Append(closest).FirstOrDefault(r => r?.Access == "write") is { } rule)
                report(
                    rule.Span,
                    $"The policy `{policy.Name.Truncate()}` can write below `{StatePrefix}`, where "
                        + $"deployments keep their lock and their records of hosts and objects.",
                    $"Use another prefix, or add `key_prefix: {{ {StatePrefix}: read }}` to the policy.",
                    objects: [new(ObjectKind.AclResource, rule.Label!)]
                );
        }
    }
}
