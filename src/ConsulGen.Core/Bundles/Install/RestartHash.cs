using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// A hash of an agent's <see cref="RestartSettings"/>. If it changes, <c>install.sh</c> restarts the agent, and the
/// plan says so. Hosts store it, so another formula would restart them all.
/// </summary>
internal static class RestartHash
{
    /// <summary>The keys that name and locate the agent. They follow the hash of all other settings.</summary>
    private static readonly string[] OwnKeys =
    [
        "advertise_addr",
        "advertise_addr_wan",
        "bind_addr",
        "node_id",
        "node_meta",
        "node_name",
        "serf_lan",
        "serf_wan",
    ];

    /// <summary>In lower-case hex.</summary>
    public static string Compute(Agent agent)
    {
        var own = MapValue.Sorted(OwnKeys.Select(agent.Config.Find).OfType<Entry>());
        return new Content(HashOtherSettings(agent) + Describe(agent, own)).Hash;
    }

    /// <summary>
    /// Turning TLS, gossip encryption or token replication on or off needs a restart, so the hash covers these
    /// switches. It leaves out the gossip key, because a new key is rotated in without a restart.
    /// </summary>
    private static string HashOtherSettings(Agent agent)
    {
        var settings = Describe(agent, agent.Config.Without([.. OwnKeys, "encrypt"]));
        var switches = MapValue.InOrder(
            ("tls", ScalarValue.From(agent.Tls.IsOn)),
            ("gossip_key", ScalarValue.From(agent.Gossip.HasKey)),
            ("token_replication", ScalarValue.From(agent.IsServer && agent.Acl.ReplicatesTokens))
        );
        var phase = agent.Tls.NeedsRestartForPhase ? $"TLS phase {agent.Tls.RpcPhase}" : "";
        return new Content(settings + JsonWriter.Write(switches) + phase).Hash;
    }

    private static string Describe(Agent agent, MapValue config) =>
        JsonWriter.Write((MapValue)SecretsTemplate.ReplaceSecretsWithNames(RestartSettings.Select(agent, config)));
}
