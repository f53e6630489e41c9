using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>What the deployment does to a host, from least to most.</summary>
public enum HostUpdate
{
    None,

    /// <summary>Only files change that Consul doesn't read.</summary>
    Files,

    Reload,

    /// <summary>For a pool, new machines replace the old ones.</summary>
    Restart,

    /// <summary>The old agent leaves the cluster, and a new one joins without its data.</summary>
    Replace,

    Add,

    Remove,
}

/// <summary>The change of an agent or a load balancer.</summary>
/// <param name="Host">The new host, or the old one if it is removed.</param>
public readonly record struct HostChange(Host Host, HostUpdate Update, ImmutableArray<KeyChange> Keys)
{
    /// <summary>server, client, load balancer, or a kind of pool.</summary>
    public string Role => RoleOf(Host);

    public static string RoleOf(Host host) => host.DescribePool() ?? (host as Agent)?.Role.Name ?? "load balancer";
}

/// <summary>Finds what a deployment does to each host, from what the generator tells the engine.</summary>
/// <param name="withFiles">False if an inventory has errors. Then only the changed keys can decide.</param>
internal sealed class HostUpdates(Topology before, Topology after, bool withFiles)
{
    /// <summary>
    /// Caches the effect on the files. If the same keys change for similar agents, the same files change.
    /// </summary>
    private readonly ConcurrentDictionary<(AlikeGroup, AlikeGroup, string Keys), FileEffect?> _ofAlike = [];

    public HostUpdate Find(Host? old, Host? next, ImmutableArray<KeyChange> keys)
    {
        if (old is null || next is null)
            return old is null ? HostUpdate.Add : HostUpdate.Remove;
        // The engine knows a host by its datacenter and name.
        var keepsName = old.Datacenter == next.Datacenter && old.Name == next.Name;
        if (!keepsName || HostIdentity.FromHost(old) != HostIdentity.FromHost(next))
            return HostUpdate.Replace;
        if (keys.All(k => k.IsInNoFile))
            return HostUpdate.None;
        if (next.Pool is not null)
            return HostUpdate.Restart;
        var decisive = keys.Where(k => !withFiles || IsOutsideBundle(k)).ToList();
        if (decisive.Exists(k => k.Class >= ChangeClass.Restart))
            return HostUpdate.Restart;
        if (!withFiles)
            return HostUpdate.Reload;
        if (HostEffects.ChangesRestartHash(old, before, next, after))
            return HostUpdate.Restart;
        return CompareFiles(old, next, keys) switch
        {
            FileEffect.Restart => HostUpdate.Restart,
            FileEffect.Reload => HostUpdate.Reload,
            _ when decisive.Exists(k => !k.IsInNoFile) || ChangesServiceWithSecret(old, next) => HostUpdate.Reload,
            FileEffect.None => HostUpdate.Files,
            _ => HostUpdate.None,
        };
    }

    /// <summary>
    /// Whether the bundle's files can't show the change of this key. That applies to a takeover, to another binary or
    /// certificate, and to the value of a secret.
    /// </summary>
    private static bool IsOutsideBundle(KeyChange key) =>
        key.Path is "certificate" or "certificates" or "managed" or "software"
        || key.KeyPath.IsBelow("consul")
        || key.Old?.HoldsSecret is true
        || key.New?.HoldsSecret is true;

    /// <summary>
    /// Whether a service that contains a secret changes. Such a service is in a file that only the host has, so a
    /// comparison of the bundles would miss it.
    /// </summary>
    private static bool ChangesServiceWithSecret(Host old, Host next)
    {
        return !ValueComparison.AreEqual(ListServices(old), ListServices(next));

        static ListValue ListServices(Host host) =>
            new([.. ((host as Agent)?.Services ?? []).Select(s => s.Definition).Where(d => d.HoldsSecret)]);
    }

    private FileEffect? CompareFiles(Host old, Host next, ImmutableArray<KeyChange> keys)
    {
        // A user's template can treat similar agents differently.
        var hasOwnTemplates = before.Templates != TemplateSet.BuiltIn || after.Templates != TemplateSet.BuiltIn;
        if (hasOwnTemplates || before.Alike.GroupOf(old) is not { } oldGroup)
            return Compare();
        if (after.Alike.GroupOf(next) is not { } newGroup)
            return Compare();
        var paths = string.Join('\n', keys.Select(key => key.Path));
        return _ofAlike.GetOrAdd((oldGroup, newGroup, paths), _ => Compare());

        FileEffect? Compare() => HostEffects.CompareFiles(old, before, next, after);
    }
}
