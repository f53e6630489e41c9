using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ApiUnencrypted() : LintRule(isForProduction: true)
{
    public override void Check(Topology topology, Report report)
    {
        var open = topology.Agents.Where(agent => Listening.IsOpen(agent, "http"));
        foreach (var group in open.GroupBy(agent => Listening.SpanOf(agent, "http").SpanOr(agent)))
        {
            var first = group.First();
            var binds = Listening.BindsOf(first, "http")?.Where(b => !Address.IsLoopback(b)) ?? [];
            report(
                group.Key,
                $"The HTTP API of {HostList.Summarize([.. group])} listens on {string.Join(" and ", binds)}, port "
                    + $"{first.Ports.Http}, without TLS. Attackers on the network can read tokens and data.",
                "Set `tls: { https: true }`. Plain HTTP is then available only on the host itself."
            );
        }

        foreach (var site in topology.Hosts.Select(host => host.Site).OfType<Site>().DistinctBy(site => site.Span))
            if (!site.HasTls)
                report(
                    site.Span,
                    $"The site serves the API on port {site.Port}, without TLS. Attackers on the network can read "
                        + $"passwords, tokens and data.",
                    "Set `site.ssl_certificate` and `site.ssl_certificate_key`."
                );
    }
}
