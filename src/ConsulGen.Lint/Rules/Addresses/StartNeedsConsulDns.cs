using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class StartNeedsConsulDns : ConfigRule
{
    /// <summary>The lists that an agent resolves at its start, and whether it needs each of their items.</summary>
    private static readonly (string Path, bool NeedsAll, string Consequence)[] Lists =
    [
        ("auto_config.server_addresses", false, "can't get its configuration"),
        ("primary_gateways", false, "can't reach the primary datacenter"),
        ("recursors", true, "doesn't start"),
        ("retry_join", false, "can't join"),
        ("retry_join_wan", false, "can't join other datacenters"),
        ("start_join", false, "doesn't start"),
        ("start_join_wan", false, "doesn't start"),
    ];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var (path, needsAll, consequence) in Lists)
        {
            var entries = agent.Config.At(path.Split('.')).ListItems<ScalarValue>();
            if (entries.FirstOrDefault(IsConsulName) is { } name && (needsAll || entries.All(IsConsulName)))
                report(
                    agent.SpanOf(name),
                    $"While Consul's DNS is down, the agent {consequence}, because only Consul resolves "
                        + $"`{name.Text.Truncate()}`.",
                    $"In `{path}`, use an IP address, or a name outside Consul."
                );
        }

        bool IsConsulName(ScalarValue entry) =>
            JoinEntry.Parse(entry) is { Host: var host } && DnsService.IsConsulName(agent, host);
    }
}
