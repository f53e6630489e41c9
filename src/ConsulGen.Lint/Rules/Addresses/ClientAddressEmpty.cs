using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ClientAddressEmpty : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (ClientAddress.FindEmpty(agent) is { } address)
            report(
                agent.SpanOf(address),
                "`client_addr` is empty, so the agent opens no port for HTTP and DNS. Even `consul members` can't "
                    + "reach the agent.",
                "Remove `client_addr`. To disable a single port, use -1, such as `ports.dns: -1`."
            );
    }
}
