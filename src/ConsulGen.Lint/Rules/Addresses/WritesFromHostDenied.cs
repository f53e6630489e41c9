using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Source: checkWriteAccess in agent/http.go.</remarks>
internal sealed class WritesFromHostDenied : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (agent.Config.At("http_config", "allow_write_http_from") is not ListValue { Items: [_, ..] } list)
            return;
        var networks = list.Items.OfType<ScalarValue>().Select(i => i.Text.Trim()).ToList();
        var address = Listening.LocalAddressOf(agent, agent.Ports.Http.IsOpen ? "http" : "https");
        // A list with a malformed network is skipped, because the rule invalid-cidr reports it.
        if (address is not null && networks.TrueForAll(n => Network.IsCidr(n) && !Network.Contains(n, address)))
            report(
                agent.SpanOf(list),
                "The agent denies API writes from its own host. Local programs can't register services, and "
                    + "`consul leave` and deployments fail.",
                $"Add {address}/{(Address.IsIPv4(address) ? 32 : 128)} to `allow_write_http_from`."
            );
    }
}
