using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Servers in secondary datacenters copy policies, roles and tokens with it: agent/consul/acl_replication.go in 1.4.0
/// and later. It is required with every default_policy: acl/static_authorizer.go.
/// </remarks>
internal sealed class ReplicationTokenMissing : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var secondaries = datacenter.Servers.Where(server => server.Acl.IsOn && !server.Acl.IsInPrimary);
        var withoutToken = secondaries.Where(s => !s.Acl.PersistsTokens && !s.Acl.HasReplicationToken).ToList();
        if (withoutToken is not [var first, ..])
            return;
        var needsReplicationKey = !first.Acl.ReplicatesTokens && first.Version.Has(Feature.AclStanza);
        report.ForHosts(
            withoutToken,
            server => server.SpanOf(FindSetting(server)),
            hosts => $"{hosts.With("has", "have")} no token to copy ACLs from "
                + $"{first.Acl.Primary}. If {first.Acl.Primary} is unreachable, {datacenter.Name} can't check tokens.",
            $"Create a token with `acl:write` and `operator:write` that can read all services and intentions. "
                + $"Set `agent.{first.Acl.KeyOf("replication")}: {{ secret: replication_token }}`, and add "
                + $"`replication_token: {{ env: REPLICATION_TOKEN }}` to `secrets`."
                + (needsReplicationKey ? " Also set `agent.acl.enable_token_replication: true`." : ""),
            fileHelp: "Create a token with `acl:write` and `operator:write` that can read all services and "
                + $"intentions. Set it as `{first.Acl.KeyOf("replication")}`."
                + (needsReplicationKey ? " Also set `acl.enable_token_replication: true`." : "")
        );
    }

    private static Value? FindSetting(Agent server) =>
        server.Config.At("acl", "enable_token_replication")
        ?? server.Config["enable_acl_replication"]
        ?? server.Config.At("acl", "enabled");
}
