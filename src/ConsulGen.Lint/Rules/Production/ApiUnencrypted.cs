using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>It is on in each profile where the author expects that tokens or passwords are safe.</remarks>
internal sealed class ApiUnencrypted() : LintRule(isForProduction: true)
{
    private const string Accept = " To accept the risk, add `api-unencrypted: \"your reason\"` to `lint.ignore`.";

    public override void Check(Topology topology, Report report)
    {
        var paths = topology.Effects.Exposures.Where(e => e.Missing == Safeguard.Https).Select(e => e.Path).ToList();
        var leaking = paths.Where(path => !path.IsGrpc).Select(path => path.Span).ToHashSet();
        // One line can give each host another address, so a leak on the network says nothing about the other hosts.
        var indirect = paths
            .Where(path => !path.IsGrpc && !Listening.IsOpen(path.Agent, "http"))
            .Select(path => path.Span)
            .ToHashSet();

        var open = topology.Agents.Where(agent =>
            Listening.IsOpen(agent, "http")
            || (agent.Ports.Http.IsOpen && indirect.Contains(Listening.SpanOf(agent, "http")))
        );
        foreach (var group in open.GroupBy(agent => Listening.SpanOf(agent, "http").SpanOr(agent)))
        {
            var first = group.First();
            var binds = Listening.BindsOf(first, "http")?.Where(b => !Address.IsLoopback(b)) ?? ["the network"];
            var isAlwaysOn = leaking.Contains(group.Key);
            report.ForHosts(
                group,
                _ => group.Key,
                hosts => $"The HTTP API of {hosts} listens on {string.Join(" and ", binds)}, port "
                    + $"{first.Ports.Http}, without TLS. Attackers on the network can read tokens and data.",
                Advise(first) + (isAlwaysOn ? Accept : ""),
                isAlwaysOn: isAlwaysOn,
                fileHelp: "Set `ports.https`, and move the callers there. Then set `addresses.http` to 127.0.0.1.",
                condition: "api"
            );
        }

        foreach (var agents in paths.Where(p => p.IsGrpc).GroupBy(p => p.Span.SpanOr(p.Agent), p => p.Agent))
            report.ForHosts(
                agents,
                _ => agents.Key,
                GrpcUnencrypted.Describe,
                GrpcUnencrypted.Advise(agents.First()) + Accept,
                isAlwaysOn: true,
                fileHelp: GrpcUnencrypted.Advise(agents.First()),
                condition: "grpc"
            );

        foreach (var site in topology.Hosts.Select(host => host.Site).OfType<Site>().DistinctBy(site => site.Span))
            if (!site.HasTls)
                report(
                    site.Span,
                    $"The site serves the API on port {site.Port}, without TLS. Attackers on the network can read "
                        + $"passwords, tokens and data.",
                    "Set `site.ssl_certificate` and `site.ssl_certificate_key`."
                        + (leaking.Contains(site.Span) ? Accept : ""),
                    isAlwaysOn: leaking.Contains(site.Span),
                    condition: "site"
                );
    }

    private static string Advise(Agent agent) =>
        agent.Security.Tls is not null && agent.Config.At("addresses", "http") is not null
            ? "Move the callers to HTTPS with `tls: { https: true }`, and rename `addresses.http` to `addresses.https`."
            : "Set `tls: { https: true }`. Plain HTTP is then available only on the host itself.";
}
