using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The keys whose change never needs a restart, with all keys below them. <c>install.sh</c> uses them for a copied
/// host, which has no <see cref="RestartHash"/>. The keys for TLS and replication are missing, because they can turn
/// those on or off.
/// </summary>
internal sealed partial record ReloadableKeys(ConsulVersion Version, bool IsServer)
{
    private static readonly ConcurrentDictionary<ReloadableKeys, string> Known = [];

    /// <summary>The paths of the keys, with spaces between them.</summary>
    public string Format() => Known.GetOrAdd(this, keys => string.Join(' ', keys.List("")));

    private IEnumerable<string> List(string prefix)
    {
        foreach (var key in AgentKeys.Instance.GetChildren(prefix))
        {
            if (!key.IsKnownTo(Version) || !key.AppliesToRole(IsServer) || SwitchKey().IsMatch(key.Path))
                continue;
            if (RestartSettings.NeedsNoRestart(Version, IsServer, key.Path))
                yield return key.Path;
            else if (key.ChildPrefix == key.Path + ".")
                foreach (var path in List(key.ChildPrefix))
                    yield return path;
        }
    }

    [GeneratedRegex("^(tls$|verify_|(ca|cert|key)_(file|path)$)|replication")]
    private static partial Regex SwitchKey();
}
