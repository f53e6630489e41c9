using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AutoConfigIncomplete : LintRule
{
    private static readonly ImmutableArray<string> KeySources =
    [
        "jwks_url",
        "jwt_validation_pub_keys",
        "oidc_discovery_url",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(d => d.Servers is [{ IsManaged: true }, ..]))
            CheckServers(datacenter, report);
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Version.Has(Feature.AutoConfig)))
        {
            var auto = agent.Config.Map("auto_config");
            if (auto.Flag("enabled") is true && FindClientProblem(agent, auto) is { } clientProblem)
                report(
                    agent.SpanOf(auto["enabled"]),
                    $"The agent doesn't start with `auto_config.enabled`, because {clientProblem.Lacks}.",
                    clientProblem.Help,
                    condition: "client"
                );
            var authorization = auto.Map("authorization");
            if (authorization.Flag("enabled") is true && FindServerProblem(agent, authorization) is { } serverProblem)
                report(
                    agent.SpanOf(authorization["enabled"]),
                    $"The agent doesn't start with `auto_config.authorization.enabled`, because {serverProblem.Lacks}.",
                    serverProblem.Help,
                    condition: "server"
                );
        }
    }

    /// <remarks>Clients ask the servers' RPC port until one answers: agent/auto-config/auto_config.go.</remarks>
    private static void CheckServers(Datacenter datacenter, Report report)
    {
        if (datacenter.Clients.FirstOrDefault(c => c.Automatic.RequestsConfiguration) is not { } client)
            return;
        var auto = client.Config.Map("auto_config");
        if (!datacenter.Servers.Any(s => s.Automatic.SendsConfiguration))
            report(
                client.SpanOf(auto["enabled"]),
                $"Clients with `auto_config.enabled` don't start, because no server in {datacenter.Name} sends them "
                    + $"a configuration.",
                "Set `auto_config.authorization` on the servers.",
                condition: "no-server"
            );
        foreach (var item in (auto["server_addresses"] as ListValue)?.Items ?? [])
            if (JoinEntry.Parse(item) is { Port: { } port } && datacenter.Servers[0].Ports.SerfLan.Number == port)
                report(
                    client.SpanOf(item),
                    $"Clients can't get their configuration from this address, because {port} is the gossip port.",
                    $"Use the servers' RPC port, {datacenter.Servers[0].Ports.Server}.",
                    condition: "address"
                );
    }

    /// <summary>
    /// The first problem, in the order in which Consul checks them. <c>intro_token</c> is not required, because the
    /// host can have CONSUL_INTRO_TOKEN.
    /// </summary>
    private static (string Lacks, string Help)? FindClientProblem(Agent agent, MapValue auto)
    {
        if (agent.IsServer)
            return ("it is a server", "Set `auto_config.enabled` only for clients.");
        if (agent.Tls.VerifyOutgoing(TlsSettings.Rpc) is null)
            return (
                "`verify_outgoing` is off",
                $"Set `{(agent.Version.Has(Feature.TlsStanza) ? "tls.defaults.verify_outgoing" : "verify_outgoing")}: "
                    + $"true` and a `ca_file`."
            );
        if (!DefinitionKeys.IsSet(auto, "server_addresses"))
            return ("`auto_config.server_addresses` is empty", "Add the addresses of the servers.");
        return null;
    }

    private static (string Lacks, string Help)? FindServerProblem(Agent agent, MapValue authorization)
    {
        if (!agent.IsServer)
            return ("it is a client", "Set `auto_config.authorization` only for servers.");
        if (agent.Acl is { IsOn: true, IsInPrimary: false, ReplicatesTokens: false })
            return ("this datacenter doesn't replicate ACL tokens", "Set `acl.enable_token_replication: true`.");
        if (agent.Tls.Find(TlsSettings.Rpc, "cert_file") is not { IsSet: true })
            return ("it has no certificate", "Set `cert_file` and `key_file`.");
        var sources = KeySources.Count(k => DefinitionKeys.IsSet(authorization.Map("static"), k));
        return sources == 1
            ? null
            : (
                $"`static` has {(sources == 0 ? "none" : "more than one")} of {string.Join(", ", KeySources)}",
                "Set exactly one of them."
            );
    }
}
