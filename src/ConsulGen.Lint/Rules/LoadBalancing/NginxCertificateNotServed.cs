using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NginxCertificateNotServed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners)
            {
                var directives = NginxOverrides.Find(balancer.Nginx, listener.Name, upstream: false);
                var endsTls = directives["listen"]?.Texts().Any(text => text.Split(' ').Contains("ssl")) is true;
                if (!endsTls && directives.Find("ssl_certificate") is { Value.HoldsNull: false } certificate)
                    report(
                        certificate.KeySpan,
                        $"nginx never serves this certificate, because the `{listener.Name.Name}` listener passes "
                            + $"connections on unchanged.",
                        "To publish the UI and the API with your own certificate, move `ssl_certificate` and "
                            + "`ssl_certificate_key` from `nginx` to `site`, and set `site.server_name`."
                    );
            }
    }
}
