using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallBlocksUi : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        foreach (var agent in datacenter.Agents)
        {
            if (agent is not { Security.Ui: { } ui, Site: null, Firewall: { } firewall })
                continue;
            var port = WebUi.PortOf(agent);
            // The rule ui-unreachable reports a port that isn't on the network.
            if (agent.Ports[port].IsOff || Listening.IsLocalOnly(agent, port))
                continue;
            var routes = datacenter.LoadBalancers.SelectMany(balancer => balancer.Routes);
            var isBalanced = routes.Any(route => route.Name.Name == port && route.Role == agent.Role);
            if (!isBalanced && firewall.Allowed.All(allowed => allowed.Port != port))
                report(
                    ui.Span,
                    $"Browsers on other machines can't open the web UI, because the firewall {firewall.Blocks} them.",
                    "Name their networks, such as `ui: { allow: [10.9.0.0/16] }`. If you only open the UI through "
                        + "SSH, use `allow: [127.0.0.1]`."
                );
        }
    }
}
