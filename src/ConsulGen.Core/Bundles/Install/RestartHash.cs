using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// A hash of an agent's <see cref="RestartSettings"/>. If it changes, <c>install.sh</c> restarts the agent, and the
/// plan says so.
/// </summary>
internal static partial class RestartHash
{
    /// <summary>In lower-case hex.</summary>
    public static string Compute(Agent agent, Topology topology)
    {
        var own = MapValue.Sorted(AlikeAgents.OwnKeys.Select(agent.Config.Find).OfType<Entry>());
        // The hash must cover the agent's real address, and not the one that stands for its group.
        var canShare = topology.Alike.GroupOf(agent)?.Common.Address == AlikeAgents.NoAddress;
        var common = canShare ? topology.Alike.Share(agent, HashCommonPart) : HashCommonPart(agent);
        return new Content(common.Hash + Describe(agent, own)).Hash;
    }

    /// <summary>
    /// The keys whose change never needs a restart, with all keys below them. <c>install.sh</c> uses them for a copied
    /// host, which has no hash. The keys for TLS and replication are missing, because they can turn those on or off.
    /// </summary>
    public static IEnumerable<string> ListReloadableKeys(Agent agent) => ListReloadableKeys(agent, "");

    private static IEnumerable<string> ListReloadableKeys(Agent agent, string prefix)
    {
        foreach (var key in AgentKeys.Instance.GetChildren(prefix))
        {
            if (!key.IsKnownTo(agent.Version) || !key.AppliesToRole(agent.IsServer) || SwitchKey().IsMatch(key.Path))
                continue;
            if (RestartSettings.NeedsNoRestart(agent, key.Path))
                yield return key.Path;
            else if (key.ChildPrefix == key.Path + ".")
                foreach (var path in ListReloadableKeys(agent, key.ChildPrefix))
                    yield return path;
        }
    }

    [GeneratedRegex("^(tls$|verify_|(ca|cert|key)_(file|path)$)|replication")]
    private static partial Regex SwitchKey();

    /// <summary>
    /// Hashes the settings that <see cref="AlikeAgents"/> share. Turning TLS, gossip encryption or token replication on
    /// or off needs a restart, so the hash covers these switches. It leaves out the gossip key, because a new key is
    /// rotated in without a restart.
    /// </summary>
    private static CommonPart HashCommonPart(Agent agent)
    {
        var settings = Describe(agent, agent.Config.Without([.. AlikeAgents.OwnKeys, "encrypt"]));
        var switches = MapValue.InOrder(
            ("tls", ScalarValue.From(agent.Tls.IsOn)),
            ("gossip_key", ScalarValue.From(agent.Gossip.HasKey)),
            ("token_replication", ScalarValue.From(agent.IsServer && agent.Acl.ReplicatesTokens))
        );
        var phase = agent.Tls.NeedsRestartForPhase ? $"TLS phase {agent.Tls.RpcPhase}" : "";
        return new(new Content(settings + JsonWriter.Write(switches) + phase).Hash);
    }

    private static string Describe(Agent agent, MapValue config) =>
        JsonWriter.Write((MapValue)SecretsTemplate.ReplaceSecretsWithNames(RestartSettings.Select(agent, config)));

    private sealed record CommonPart(string Hash);
}
