using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DeployApiNotListening : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // A loopback address is the end of a tunnel.
        var isUrl = Uri.TryCreate(topology.Deploy.Api, UriKind.Absolute, out var api);
        if (!isUrl || api is not { Scheme: "http" or "https", IsLoopback: false })
            return;
        var address = Address.Canonical(api.IdnHost);
        var hosts = topology.Hosts.Where(host => host.Pool is null && HasAddress(host, address)).ToList();
        if (hosts.Count == 0 || hosts.Exists(host => !host.IsManaged || Serves(host, api)))
            return;
        report(
            topology.Deploy.ApiSpan,
            $"`apply` and `status` can't reach the cluster, because {hosts[0].Name} accepts no remote "
                + $"{api.Scheme.ToUpperInvariant()} on port {api.Port}.",
            Advise(hosts[0], api.Scheme)
        );
    }

    private static bool HasAddress(Host host, string address) =>
        new[] { host.Address, host.WanAddress, (host as LoadBalancer)?.Vip?.Text }
            .Contains(address, StringComparer.OrdinalIgnoreCase);

    private static bool Serves(Host host, Uri api) =>
        (host.Site is { } site && site.Scheme == api.Scheme && site.Port == api.Port)
        || ListPorts(host, api.Scheme).Contains(api.Port);

    /// <summary>The ports of the API that other machines may reach.</summary>
    private static IEnumerable<int> ListPorts(Host host, string scheme) =>
        host switch
        {
            LoadBalancer balancer => balancer.Listeners.Where(one => one.Name.Name == scheme).Select(one => one.Port),
            Agent agent when agent.Ports[scheme].IsOpen && !Listening.IsLocalOnly(agent, scheme) =>
                [agent.Ports[scheme].Number],
            Agent => [],
        };

    private static string Advise(Host host, string scheme)
    {
        if (ListPorts(host, scheme).ToList() is [var port, ..])
            return $"Use port {port} in `deploy.api`.";
        if (host is not Agent agent)
            return $"Add `{scheme}` to the `listeners` of the load balancer.";
        if (scheme == "http")
            return "Use an `https` URL, and set `tls: { https: true }`.";
        List<string> settings = [];
        if (!agent.Ports.Https.IsOpen)
            settings.Add("`tls: { https: true }`");
        if (Listening.IsLocalOnly(agent, scheme))
            settings.Add("`agent: { addresses: { https: 0.0.0.0 } }`");
        return $"Set {string.Join(" and ", settings)} for {host.Name}.";
    }
}
