using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration and the unit of an HAProxy instance, which forwards ports of agents and checks each agent.
/// It runs beside the instance of the package, which can serve the team's other sites.
/// </summary>
internal sealed class HaproxyEmitter : ILoadBalancerEmitter
{
    private const string HashWarning =
        " Give all load balancers the same version: 3.0.11 of Debian 13 sends most callers to another agent than 2.6 "
        + "and 3.2 do, and their heartbeats then fail.";

    /// <summary>In a subdirectory, because the team's instance can load each file of /etc/haproxy.</summary>
    private const string ConfigFile = "/etc/haproxy/consul/haproxy.cfg";

    public BalancerSoftware Software => BalancerSoftware.Haproxy;

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is LoadBalancer balancer && balancer.Kind == Software)
            yield return new(
                Software.Unit,
                "An own instance of HAProxy. It forwards connections to the agents."
                    + (balancer.Listeners.Any(balancer.PinsCallers) ? HashWarning : "")
            );
    }

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers, TemplateSet templates)
    {
        var model = new HaproxyModel(
            ConfigFile,
            ListenerModel.FromLoadBalancers(balancers),
            balancers.SelectMany(b => b.Listeners).SelectMany(l => l.Backends).Any(a => !Address.IsIP(a.Address))
        );
        var unit = $"{ConsulInstall.Default.UnitDir}/{Software.Unit}.service";
        return
        [
            new(ConfigFile, templates.Render("haproxy.cfg", Escapes.Word, model)) { Effect = FileEffect.Reload },
            new(unit, templates.Render("haproxy.service", Systemd.Argument, model)) { Effect = FileEffect.Restart },
        ];
    }
}

/// <param name="HasDnsNames">Whether the address of a backend is a DNS name.</param>
internal sealed record HaproxyModel(string ConfigFile, List<ListenerModel> Listeners, bool HasDnsNames)
    : ITemplateModel;
