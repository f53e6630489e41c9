using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Run with Consul 1.22.7. Gossip, RPC and streaming use no proxy.</remarks>
internal sealed class ProxyDivertsRequests : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            if (!AgentVariable.ListAll(agent).Any() || AgentVariable.HasFile(agent))
                continue;
            foreach (var (target, requests, harm) in ListRequests(defined, topology))
            {
                var isUrl = Uri.TryCreate(target, UriKind.Absolute, out var url);
                if (isUrl && ProxyVariables.FindProxy(agent, url!) is { } proxy)
                    report(
                        agent.SpanOf(proxy.Source),
                        $"{agent.Name} sends {requests} {url!.Host.Truncate()} to the proxy in `{proxy.Name}`. {harm}",
                        "Add these hosts to `NO_PROXY`. It accepts networks and domains, as in `10.0.0.0/8,.consul`."
                    );
            }
        }
    }

    private static IEnumerable<(string Target, string Requests, string Harm)> ListRequests(
        AgentDefinitions defined,
        Topology topology
    )
    {
        const string WrongHealth = "A dead service can then pass, and a healthy one can fail.";
        var agent = defined.Agent;
        foreach (var check in defined.Checks)
        {
            if (check.Text("http") is { } url)
                yield return (url, "its health checks of", WrongHealth);
            // gRPC uses HTTPS_PROXY, also without TLS.
            if (check.Text("grpc") is { } endpoint)
                yield return ("https://" + endpoint, "its health checks of", WrongHealth);
        }

        if (agent.Watches.Any() && HttpApi.FromAgent(agent) is { IsGuessed: false } api)
            yield return (api.Address, "the queries of its watches for", "They stop if the proxy can't reach it.");
        var peerings = PeeringSide.Find(topology).Where(side => side.Dials && side.Local.Name == agent.Datacenter);
        foreach (var peer in peerings.Where(_ => agent.IsServer).SelectMany(side => side.Peer.Servers))
            yield return (
                "https://" + Address.WithPort(AdvertisedAddress.FindWan(peer), peer.Ports[PeeringSide.Port]),
                "its peering traffic for",
                "The peering fails if the proxy can't reach that server."
            );
    }
}
