namespace ConsulGen.Lint;

/// <remarks>agent/consul/acl_server.go, <c>LocalTokensEnabled</c>; github.com/hashicorp/consul issue 5416.</remarks>
internal sealed class TokenReplicationOff()
    : LintRule(
        "token-replication-off",
        Severity.Info,
        "A secondary datacenter needs the primary one to check ACL tokens"
    )
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            if (datacenter.Servers.FirstOrDefault(CopiesOnlyPolicies) is { } server)
                report(
                    server.PlaceOf(
                        server.Config.At("acl", "enable_token_replication") ?? server.Acl.TokenFor("replication")
                    ),
                    $"{datacenter.Name} copies policies from the primary datacenter, but no tokens. If the "
                        + $"primary is unreachable, only cached tokens work. `consul login` and local "
                        + $"tokens don't work at all.",
                    "Set `acl.enable_token_replication: true` on these servers."
                );
    }

    private static bool CopiesOnlyPolicies(Agent server) =>
        server.Version.Has(Feature.AclStanza)
        && server.Acl is { IsOn: true, IsInPrimary: false, ReplicatesTokens: false } acl
        && acl.TokenFor("replication") is not null;
}
