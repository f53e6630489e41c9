using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LimitTooLow : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var (key, consequence) in FindProblems(agent))
            report(
                agent.SpanOf(agent.Config.At(key.Split('.'))),
                $"`{key}` is too low. {consequence}",
                "Increase it, or remove it to use the default."
            );
    }

    /// <remarks>The limits of servers were tried with 1.21.4. Clients: agent/consul/client.go.</remarks>
    private static IEnumerable<(string Key, string Consequence)> FindProblems(Agent agent)
    {
        var limits = agent.Config.Map("limits");
        if (agent.IsServer && limits.Number("rpc_max_conns_per_client") == 1)
            yield return ("limits.rpc_max_conns_per_client", "Servers need several connections to each other.");
        if (!agent.IsServer && limits.Number("rpc_rate") == 0)
            yield return ("limits.rpc_rate", "After `rpc_max_burst` requests, the client can't call its servers.");
        if (GoDuration.Seconds(agent.Config.Map("http_config").Text("write_timeout")) < agent.DefaultQueryTime)
            yield return ("http_config.write_timeout", "The agent interrupts blocking queries, such as watches.");
    }
}
