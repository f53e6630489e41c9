using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownServiceKind : AgentKeyRule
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
        if (known.Contains(kind))
            return;
        report(
            agent.SpanOf(value),
            $"Consul {agent.Version} doesn't know the service kind `{kind.Truncate()}`, and registers a "
                + $"normal service.",
            Suggestion.Ask(kind, known) ?? $"Remove it, or use one of {string.Join(", ", known)}.",
            mayBeNew: agent.Version.IsNewerThanKnown && Suggestion.For(kind, known) is null,
            cause: kind
        );
    }
}
