using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul accepts any text: agent/config/builder.go, all versions.</remarks>
internal sealed class DomainNotDns : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var key in new[] { "domain", "alt_domain" })
            if (
                agent.Config.Text(key) is { } domain
                && domain.TrimEnd('.') is { Length: > 0 } name
                && !Address.IsName(name)
            )
                report(
                    agent.SpanOf(agent.Config[key]),
                    $"`{key}` is `{domain.Truncate()}`, which is not valid in DNS names and certificates.",
                    name[0] == '.'
                        ? "Remove the dot at its beginning."
                        : "Use letters, digits, hyphens and dots, such as `consul.example.com`."
                );
    }
}
