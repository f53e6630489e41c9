using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PoolApiUnreachable : DatacenterRule
{
    private const int UsualHttpsPort = 8501;

    protected override void Check(Datacenter datacenter, Report report)
    {
        // Only direct connections are checked. A loopback address is the end of a tunnel, and a port that isn't
        // Consul's belongs to a proxy.
        if (datacenter.ServerPool is not { Pool.Api: { IsLoopback: false } api } servers)
            return;
        var port = api.Scheme;
        var protocol = api.Scheme.ToUpperInvariant();
        if (port is not ("http" or "https") || (api.Port != servers.Ports[port].Number && api.Port != UsualHttpsPort))
            return;
        if (servers.Ports[port].IsOff || Listening.IsLocalOnly(servers, port))
            report(
                servers.Span,
                $"Without a proxy, `deploy.api` can't reach the servers, which accept no remote {protocol}.",
                "Use HTTPS: set `tls: { https: true }`, and `agent: { client_addr: 0.0.0.0 }` for the servers.",
                condition: "no-proxy"
            );
        else if (servers.Firewall is { } firewall && !firewall.Allowed.Any(a => a.Port == port))
            report(
                firewall.Span.SpanOr(servers),
                $"`deploy.api` can't reach the servers, because their firewall {firewall.Blocks} {protocol}.",
                $"Add the network of the machine that deploys to `firewall.allow.{port}`.",
                condition: "firewall"
            );
    }
}
