using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the configuration of haproxy, which forwards ports of agents and checks each agent.</summary>
internal sealed class HaproxyEmitter : ILoadBalancerEmitter
{
    public BalancerSoftware Software => BalancerSoftware.Haproxy;

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers, TemplateSet templates)
    {
        var model = new HaproxyModel(
            ListenerModel.FromLoadBalancers(balancers),
            balancers.SelectMany(b => b.Listeners).SelectMany(l => l.Backends).Any(a => !Address.IsIP(a.Address))
        );
        var text = templates.Render("haproxy.cfg", Escapes.Word, model);
        return [new HostFile($"{Software.ConfigDirectory}/haproxy.cfg", text) { Effect = FileEffect.Reload }];
    }
}

/// <param name="HasDnsNames">Whether the address of a backend is a DNS name.</param>
internal sealed record HaproxyModel(List<ListenerModel> Listeners, bool HasDnsNames) : ITemplateModel;
