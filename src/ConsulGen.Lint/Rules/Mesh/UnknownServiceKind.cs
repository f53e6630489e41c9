namespace ConsulGen.Lint;

internal sealed class UnknownServiceKind()
    : AgentKeyRule("unknown-service-kind", Severity.Warning, "Consul ignores the kind of a service")
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Path == "service.kind" && visit.Entry.Value is ScalarValue { Text.Length: > 0 } value)
            Check(agent, value, report);
    }

    private static void Check(Agent agent, ScalarValue value, Report report)
    {
        var kind = value.Text;
        var known = AllowedValues.ServiceKinds.KnownTo(agent.Version).ToList();
        if (known.Contains(kind, StringComparer.Ordinal))
            return;
        report(
            agent.SpanOf(value),
            $"Consul {agent.Version} doesn't know the service kind `{TruncatedText.Truncate(kind)}`, and registers a "
                + $"normal service.",
            Suggestion.For(kind, known) is { } close
                ? $"Did you mean `{close}`?"
                : $"Remove it, or use one of {string.Join(", ", known)}."
        );
    }
}
