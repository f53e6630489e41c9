namespace ConsulGen.Lint;

internal sealed class UnknownPrimaryDatacenter()
    : LintRule("unknown-primary-datacenter", Severity.Warning, "The primary datacenter is not in the inventory")
{
    public override void Check(Topology topology, Report report)
    {
        var names = topology.Datacenters.Select(d => d.Name).ToImmutableSortedSet(StringComparer.OrdinalIgnoreCase);
        foreach (var agent in topology.Agents)
            foreach (var key in (ReadOnlySpan<string>)["acl_datacenter", "primary_datacenter"])
                // Consul ignores case. An empty value means the agent's own datacenter.
                if (
                    agent.Config[key] is ScalarValue { Text.Length: > 0, HasPlaceholders: false } primary
                    && DatacenterName.IsValid(primary.Text)
                    && !names.Contains(primary.Text)
                )
                    report(
                        agent.SpanOf(primary),
                        $"`{key}` is {TruncatedText.Truncate(primary.Text)}, which is not in this inventory. If agents "
                            + $"can't reach it, they get no new ACL tokens and policies.",
                        Suggestion.For(primary.Text, names) is { } close
                            ? $"Did you mean {close}?"
                            : $"Use one of {string.Join(", ", names)}."
                    );
    }
}
