using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownFeatureGate : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        var known = AllowedValues.FeatureGates.KnownTo(agent.Version).ToList();
        // Other rules report the whole key for older versions. Enterprise can have more gates than the source shows.
        if (known.Count == 0 || agent.Version.IsEnterprise)
            return;
        foreach (var gate in agent.Config.Map("feature_gates").Map("bootstrap").Entries)
            if (!known.Contains(gate.Key))
                report(
                    gate.KeySpan.SpanOr(agent),
                    $"Consul refuses to start, because it has no feature gate `{gate.Key.Truncate()}`.",
                    Suggestion.DescribeChoices(gate.Key, [.. known]),
                    mayBeNew: agent.Version > ConsulVersion.Newest
                );
    }
}
