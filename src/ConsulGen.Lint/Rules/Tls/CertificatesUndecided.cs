using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Neither default is safe: one replaces the team's files, and the other stops renewing ConsulGen's.</remarks>
internal sealed class CertificatesUndecided : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // One line at the top fixes all hosts, so there is only one finding.
        var agents = topology.Managed.DistinctConfigs;
        foreach (var agent in agents)
        {
            if (agent.Tls.FindUndecidedFile() is not { } file)
                continue;
            var line = agent.Security.Tls is null
                ? $"`tls: {{ {ListKeys(agents.Where(a => a.Security.Tls is null))} }}`, which changes no setting"
                : "`certificates: external` to `tls`";
            report(
                agent.SpanOf(file.Value),
                "A deployment would replace this file with one from ConsulGen's CA, and the inventory doesn't say "
                    + "whose file it is.",
                $"To keep the files on the hosts, add {line}. To let ConsulGen create and renew them, write "
                    + $"`generated` instead of `external`."
            );
            return;
        }
    }

    /// <summary>The keys of a <c>tls</c> block that changes none of the agents.</summary>
    private static string ListKeys(IEnumerable<Agent> agents)
    {
        var keys =
            from agent in agents
            from entry in Tls.KeepCertificates(agent.Config, agent.IsServer).Entries
            orderby entry.Key != "certificates", entry.Key
            select $"{entry.Key}: {((ScalarValue)entry.Value).Text}";
        return string.Join(", ", keys.Distinct());
    }
}
