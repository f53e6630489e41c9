using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Reports ACL rules whose name can't match. Consul compares names literally (tried with 1.7.3 and 1.21.4).
/// </summary>
internal sealed class AclRuleMatchesNothing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var rule in topology.AclDefinitions.Policies.SelectMany(p => p.Written))
            if (rule.Label is { } label && FindMistake(rule, label, topology) is { } mistake)
                report(rule.Span, $"`{rule.Subject.Truncate()}` {mistake.Reason}.", mistake.Help);
    }

    private static (string Reason, string Help)? FindMistake(AclRule rule, string label, Topology topology)
    {
        var prefix = $"Use `{rule.Kind}_prefix` with the start of the names. An empty prefix matches all.";
        if (label.Contains('*', StringComparison.Ordinal))
            return ("has a `*`, which is not a wildcard", prefix);
        if (label.Contains("{{", StringComparison.Ordinal))
            return ("has a template, which Consul doesn't fill in", "Write the name itself.");
        if (label != label.Trim())
            return ("has a space at the start or end of its name", "Remove the space.");
        if (label == "" && !rule.IsPrefix)
            return ("matches only the empty name", prefix);
        if (rule.Resource == "key" && label.EndsWith('/'))
            return ("matches only this key, and none below it", "Use `key_prefix`.");
        if (rule.Resource is "key" or "key_prefix" && label.StartsWith('/'))
            return ("starts with `/`, but keys don't", "Remove the first `/`.");
        if (FindOtherCase(rule, label, topology) is { } name)
            return ("differs in case from the name that Consul sees", $"Write `{name.Truncate()}`.");
        return null;
    }

    private static string? FindOtherCase(AclRule rule, string label, Topology topology)
    {
        var names = rule.Resource switch
        {
            "service" => topology.Effects.Catalog.Names,
            "agent" or "node" or "session" => topology.Agents.Select(a => a.NodeName),
            _ => [],
        };
        var similar = names.Where(name => name.Equals(label, StringComparison.OrdinalIgnoreCase)).ToList();
        return similar.Contains(label) ? null : similar.FirstOrDefault();
    }
}
