using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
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
    /// <summary>The same host before the change. Null if it is added.</summary>
    public Host? Old { get; init; }

    /// <inheritdoc cref="AgentChange.Files"/>
    public ImmutableArray<ChangedFile> Files { get; init; } = [];

    /// <summary>server, client, load balancer, or a kind of pool.</summary>
    public string Role => RoleOf(Host);

    public static string RoleOf(Host host) => host.DescribePool() ?? (host as Agent)?.Role.Name ?? "load balancer";
}

/// <summary>
/// Finds what a deployment does to each host. The host's files decide that. Its keys say why, and stand for what the
/// bundle doesn't have. Thread-safe.
/// </summary>
/// <param name="withFiles">False if an inventory has errors. Then only the changed keys can decide.</param>
internal sealed class HostUpdates(Topology before, Topology after, bool withFiles)
{
    /// <summary>Many files have the inventory's name. A risk reports a new one, so the comparison ignores it.</summary>
    private readonly Topology _renamed = before.WithName(after.Name);

    private readonly FirewallDifference _firewalls = new(before, after);
    private readonly List<KeyChange> _templates = TopologyDifference.CompareTemplates(before, after);

    /// <summary>Compares two versions of one host.</summary>
    /// <param name="settings">The changes of the host's own settings.</param>
    public HostChange Compare(Host old, Host next, ImmutableArray<KeyChange> settings)
    {
        var files = CompareFiles(old, next, settings);
        List<KeyChange> keys = [.. settings];
        // Overrides can repeat what the unit contains anyway.
        if (withFiles && !files.Any(file => file.Kind == FileKind.Unit))
            keys.RemoveAll(key => key.KeyPath.Root is "environment" or "supervisor" or "systemd");
        var hasOtherRules = files.Any(file => file.Kind == FileKind.Firewall);
        if ((hasOtherRules || !withFiles) && _firewalls.Compare(old, next, hasOtherRules) is { } firewall)
            keys.Add(firewall);
        if (!files.IsEmpty)
            AddIndirectCauses(old, next, files, keys);
        var sorted = keys.OrderBy(key => key.Path, StringComparer.Ordinal);
        return new HostChange(next, FindUpdate(old, next, keys, files), [.. sorted]) { Old = old, Files = files };
    }

    private HostUpdate FindUpdate(Host old, Host next, List<KeyChange> keys, ImmutableArray<ChangedFile> files)
    {
        // The engine knows a host by its datacenter and name.
        var keepsName = old.Datacenter == next.Datacenter && old.Name == next.Name;
        if (!keepsName || !HostIdentity.FromHost(old).IsSameHost(HostIdentity.FromHost(next)))
            return HostUpdate.Replace;
        var update = files.IsEmpty ? HostUpdate.None : FromEffect(files.Max(file => file.Effect));
        foreach (var key in keys.Where(key => !withFiles || IsOutsideBundle(key)))
            update = (HostUpdate)Math.Max((int)update, (int)FromKey(key));
        return next.Pool is not null && update == HostUpdate.Reload ? HostUpdate.Restart : update;
    }

    /// <summary>What a host needs for a changed file.</summary>
    public static HostUpdate FromEffect(FileEffect effect) =>
        effect switch
        {
            FileEffect.Restart => HostUpdate.Restart,
            FileEffect.Reload => HostUpdate.Reload,
            _ => HostUpdate.Files,
        };

    private HostUpdate FromKey(KeyChange key)
    {
        if (key.Class >= ChangeClass.Restart)
            return HostUpdate.Restart;
        if (key.Class == ChangeClass.Reload || key.HoldsSecret)
            return HostUpdate.Reload;
        if (withFiles || !FileCauses.CanChangeFiles(key.KeyPath))
            return HostUpdate.None;
        var isInConfiguration = FileCauses.CanChange(key.KeyPath, FileKind.Agent, FileKeys.OfConfiguration);
        return isInConfiguration ? HostUpdate.Reload : HostUpdate.Files;
    }

    /// <summary>
    /// Whether the bundle's files can't show the change of this key. That applies to a takeover, to another binary or
    /// certificate, and to the value of a secret.
    /// </summary>
    private static bool IsOutsideBundle(KeyChange key) =>
        key.Path is "certificate" or "certificates" or "managed" or "software"
        || key.KeyPath.IsBelow("consul")
        || key.HoldsSecret;

    /// <summary>Adds the reasons for changed files that aren't among the host's own settings.</summary>
    private void AddIndirectCauses(Host old, Host next, ImmutableArray<ChangedFile> files, List<KeyChange> keys)
    {
        // Any template can be the reason why a host's files differ, so all changed templates are added to its keys.
        var hasOwnTemplates = before.Templates.IsCustomized || after.Templates.IsCustomized;
        if (hasOwnTemplates && next.IsManaged && files.Any(FileCauses.ComesFromTemplate))
            keys.AddRange(_templates.Count > 0 ? _templates : CompareVariables(old, next));

        var restartsForUnit = files.Any(file => file is { Kind: FileKind.Unit, Effect: FileEffect.Restart });
        if (restartsForUnit && next.IsManaged && keys.TrueForAll(IsNoCauseOfRestart))
            keys.AddRange(CompareUnits((Agent)old, (Agent)next));

        if (FileCauses.ListWithoutKey(next, keys, files) is [_, ..] others)
            keys.Add(KeyChange.ForFiles(HostNames.Short(others.Select(file => file.Path), maxNames: 3)));

        static bool IsNoCauseOfRestart(KeyChange key) =>
            key.Class < ChangeClass.Restart && key.KeyPath.Root != "templates";
    }

    private List<KeyChange> CompareVariables(Host old, Host next) =>
        TopologyDifference.CompareTemplateInputs(ListVariables(old, before), ListVariables(next, after));

    /// <summary>A template prints a number as it is written, so 1.10 differs from 1.1.</summary>
    private static MapValue ListVariables(Host host, Topology topology) =>
        (MapValue)topology
            .Templates.ListMentionedVariables(host.BundlePath)
            .ReplaceScalars(scalar => new ScalarValue(scalar.Kind, scalar.Spelling) { Origin = scalar.Origin });

    /// <summary>Shows the changed lines of a systemd unit. Some follow from keys that Consul reloads.</summary>
    private IEnumerable<KeyChange> CompareUnits(Agent old, Agent next)
    {
        var oldLines = HostEffects.ListDirectives(old, before);
        var newLines = HostEffects.ListDirectives(next, after);
        if (!ValueComparison.AreEqual(oldLines, newLines))
            yield return new("systemd", oldLines, newLines, ChangeClass.Restart)
            {
                Note = "follows from the other changes",
            };
    }

    private ImmutableArray<ChangedFile> CompareFiles(Host old, Host next, ImmutableArray<KeyChange> keys) =>
        !withFiles || before == after || (!next.IsManaged && keys.IsEmpty)
            ? []
            : HostEffects.CompareFiles(old, _renamed, next, after);
}
