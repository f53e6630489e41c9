namespace ConsulGen.Lint;

internal sealed class UnknownLogLevel()
    : LintRule("unknown-log-level", Severity.Error, "This Consul release doesn't support the log level")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
        {
            if (
                agent.Config["log_level"]
                is not ScalarValue { Kind: ScalarKind.String, HasPlaceholders: false, Text: var level }
            )
                continue;
            // Upper and lower case are the same, and an empty value is rejected (tried with 1.1.0 to 1.10.11).
            var known = AllowedValues.LogLevels.KnownTo(agent.Version);
            if (known.Contains(level, StringComparer.OrdinalIgnoreCase))
                continue;
            report(
                agent.SpanOf(agent.Config["log_level"]),
                $"Consul {agent.Version} refuses to start, because it doesn't support `log_level: "
                    + $"{TruncatedText.Truncate(level)}`.",
                $"Use one of {string.Join(", ", known)}."
            );
        }
    }
}
