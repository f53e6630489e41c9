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
        {
            var domain = agent.Config.Text(key) ?? "";
            var name = domain.TrimEnd('.');
            if (name.Length == 0 || Address.IsName(name))
                continue;
            report(
                agent.SpanOf(agent.Config[key]),
                $"`{key}` is `{domain.Truncate()}`, which is not valid in DNS names and certificates.",
                name[0] == '.'
                    ? "Remove the dot at its beginning."
                    : "Use letters, digits, hyphens and dots, such as `consul.example.com`."
            );
        }
    }
}
