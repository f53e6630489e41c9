using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "agent configuration, acl.enable_token_replication"; <c>agent/consul/acl_replication.go</c>:
/// what the primary does not have is deleted.
/// </summary>
internal sealed class TokenReplicationEnabled : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys = ["acl.enable_token_replication", "enable_acl_replication"];

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.acl.enable_token_replication",
            "agent.acl.tokens.replication",
            "agent.acl_replication_token",
            "agent.enable_acl_replication",
        ];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.FindKept((old, next) =>
            old.Acl is { IsOn: true, ReplicatesTokens: false }
            && next.Acl is { IsOn: true, ReplicatesTokens: true }
            && IsSecondary(next)
        );
        if (servers is not [var first, ..])
            return;
        report(
            Severity.Error,
            first.SpanOf([.. Keys]),
            $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will replicate ACL tokens from the "
                + $"primary datacenter. Replication deletes every global token that exists only in {datacenter.Name}.",
            $"Run `consul acl token list` in {datacenter.Name}. Create the tokens that you still need in the "
                + "primary datacenter. Then accept this risk.",
            servers.Select(a => a.Name)
        );
    }

    private static bool IsSecondary(Agent server) =>
        !string.Equals(server.Acl.Primary, server.Datacenter, StringComparison.OrdinalIgnoreCase);
}
