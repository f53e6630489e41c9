using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>An agent sees only nginx, so each caller gets the rights of nginx's address and certificate.</remarks>
internal sealed class SiteUnprotected : DatacenterRule
{
    private const string Restrict = "Set `site.auth_basic_user_file` or `site.allow`.";

    protected override void Check(Datacenter datacenter, Report report)
    {
        report = OncePerPosition(report);
        foreach (var host in datacenter.Hosts)
        {
            if (host.Site is not { RestrictsCallers: false } site || SiteUpstream.Find(host) is not { } upstream)
                continue;
            var gaps = upstream.Agents.Select(agent => FindGap(agent, host, datacenter));
            if (gaps.FirstOrDefault(gap => gap is not null) is not var (consequence, help))
                continue;
            if (!site.Includes.IsEmpty)
                help += " If your `include` protects it, add `site-unprotected: \"your reason\"` to `lint.ignore`.";
            report(site.Span, $"Anyone who can reach the site can {consequence}.", help);
        }
    }

    private static (string Consequence, string Help)? FindGap(Agent agent, Host proxy, Datacenter datacenter)
    {
        if (AnonymousAccess.FromAgent(agent, datacenter) is { IsOpen: true } access)
            return (
                $"{access.Describe()}, because it has no password and no `allow`, and {access.DescribeCause()}",
                $"{access.SuggestMissingSettings(agent) ?? "Set `acl: true`."} Or set `site.auth_basic_user_file` or "
                    + $"`site.allow`."
            );
        if (agent.Acl.HasDefaultToken)
            return ($"use the default token of {agent.Name}, which applies to each request without a token", Restrict);
        if (agent.Ports.Https.IsOpen && agent.Tls.VerifyIncoming(TlsSettings.Https) is { } setting)
            return ($"use {agent.Name} without the client certificate that `{setting.Key}` requires", Restrict);
        if (WriteAllowList.IsSet(agent) && WriteAllowList.LetsSiteWrite(agent, proxy))
            return (
                $"send writes to {agent.Name}, because `allow_write_http_from` sees only the address of nginx",
                Restrict
            );
        return null;
    }
}
