using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>An agent sees only nginx, so each caller gets the rights of nginx's address and certificate.</remarks>
internal sealed class SiteSharesRights : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        // The rule site-unprotected reports the sites of agents that don't deny by default.
        foreach (var path in topology.Effects.AccessPaths)
            if (path is { Site.RestrictsCallers: false, Access.IsOpen: false } && FindRight(path) is { } right)
                report(
                    path.Span,
                    $"Anyone who can reach the site can {right}.",
                    "Set `site.auth_basic_user_file` or `site.allow`."
                );
    }

    private static string? FindRight(AccessPath path)
    {
        var agent = path.Agent;
        // The rule default-token-exposed reports the token that ConsulGen adds.
        if (agent.Acl is { HasDefaultToken: true, HasDerivedDefaultToken: false })
            return $"use the default token of {agent.Name}, which applies to each request without a token";
        if (agent.Ports.Https.IsOpen && agent.Tls.VerifyIncoming(TlsSettings.Https) is { } setting)
            return $"use {agent.Name} without the client certificate that `{setting.Key}` requires";
        if (WriteAllowList.IsSet(agent) && WriteAllowList.LetsWrite(path))
            return $"send writes to {agent.Name}, because `allow_write_http_from` sees only the address of nginx";
        return null;
    }
}
