using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownLogLevel : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config["log_level"] is not ScalarValue { Kind: ScalarKind.String, HasPlaceholders: false } setting)
            return;
        var level = setting.Text;
        // Upper and lower case are the same, and an empty value is rejected (tried with 1.1.0 to 1.10.11).
        var known = AllowedValues.LogLevels.KnownTo(agent.Version);
        if (known.Contains(level, StringComparer.OrdinalIgnoreCase))
            return;
        report(
            agent.SpanOf(setting),
            $"Consul {agent.Version} refuses to start, because it doesn't support `log_level: {level.Truncate()}`.",
            $"Use one of {string.Join(", ", known)}.",
            mayBeNew: agent.Version.IsNewerThanKnown && Suggestion.For(level.ToUpperInvariant(), known) is null,
            cause: level
        );
    }
}
