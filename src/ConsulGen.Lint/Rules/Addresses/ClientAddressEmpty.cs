namespace ConsulGen.Lint;

internal sealed class ClientAddressEmpty()
    : LintRule("client-address-empty", Severity.Warning, "Agents open no ports for DNS, HTTP, HTTPS and gRPC")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            if (ClientAddress.FindEmpty(agent) is { } address)
                report(
                    agent.SpanOf(address),
                    "`client_addr` is empty, so the agent opens no port for HTTP and DNS. Even `consul members` can't "
                        + "reach the agent.",
                    "Remove `client_addr`. To disable a single port, use -1, such as `ports.dns: -1`."
                );
    }
}
