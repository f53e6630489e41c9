namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 3140 and 21068.</remarks>
internal sealed class RpcRateTooLow()
    : LintRule("rpc-rate-too-low", Severity.Warning, "An agent's rate limit delays its own services")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
        {
            var limits = agent.Config.Map("limits");
            if (
                limits["rpc_rate"] is not ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } rate
                || !double.TryParse(rate.Text, CultureInfo.InvariantCulture, out var perSecond)
                || perSecond < 0
            )
                continue;
            var burst = limits.Number("rpc_max_burst") ?? 1000;
            var services = agent.Services.Length;
            if (perSecond < services && burst < services)
                report(
                    agent.PlaceOf(rate),
                    $"{agent.Name} registers {services} services, but `limits.rpc_rate` allows only {rate} RPC "
                        + $"{(perSecond == 1 ? "request" : "requests")} per second (`rpc_max_burst` is {burst}). "
                        + $"Services appear late or not at all.",
                    "Remove `rpc_rate`, or increase both `rpc_rate` and `rpc_max_burst`."
                );
        }
    }
}
