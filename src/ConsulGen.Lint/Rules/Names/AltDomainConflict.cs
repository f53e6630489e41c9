using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AltDomainConflict : AgentRule
{
    /// <summary>Reserved only in lower case and before a dot. Tested with 1.6.5 to 1.10.11.</summary>
    private static readonly ImmutableArray<string> ReservedLabels = ["addr", "connect", "node", "query", "service"];

    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config.Text("alt_domain") is not { } domain)
            return;
        var reserved = ReservedLabels.Append(agent.Datacenter);
        if (reserved.FirstOrDefault(w => domain.StartsWith(w + ".", StringComparison.Ordinal)) is { } word)
            report(
                agent.SpanOf(agent.Config["alt_domain"]),
                $"The agent doesn't start, because `alt_domain` begins with `{word}.`, which is reserved for "
                    + $"Consul's own DNS names.",
                $"Use a domain that doesn't begin with `{word}.`."
            );
    }
}
