using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 3419; fixed by telemetry.retry_failed_connection.</remarks>
internal sealed class MetricsNeedConsulDns : ConfigRule
{
    private static readonly ImmutableArray<string> Keys = ["dogstatsd_addr", "statsd_address", "statsite_address"];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var key in Keys)
        {
            if (agent.Config.At("telemetry", key) is not ScalarValue { Text.Length: > 0 } address)
                continue;
            var host = address.Text.Split(':')[0];
            if (DnsService.IsConsulName(agent, host) && !Retries(agent))
                report(
                    agent.SpanOf(address),
                    $"The agent doesn't start, because it must resolve {address.Text.Truncate()} before "
                        + $"its own DNS server runs.",
                    "Use an IP address, or a name outside Consul."
                );
        }
    }

    /// <summary>Consul 1.12.1 and later retry by default.</summary>
    private static bool Retries(Agent agent) =>
        AgentKeys.Instance.Find("telemetry.retry_failed_connection")?.IsKnownTo(agent.Version) is true
        && agent.Config.Map("telemetry").Flag("retry_failed_connection") is not false;
}
