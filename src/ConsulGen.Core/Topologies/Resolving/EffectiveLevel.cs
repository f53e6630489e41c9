using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The settings of a level after inheritance. Hosts without settings share their group's.</summary>
internal sealed class EffectiveLevel(MapValue settings)
{
    /// <summary>The parent of the top level.</summary>
    private static readonly EffectiveLevel Empty = new(MapValue.Empty);

    private Dictionary<ConsulVersion, MapValue>? _agents;

    /// <summary>By <see cref="LevelKey"/>.</summary>
    public MapValue Settings { get; } = settings;

    /// <summary>The characters of the variables that <see cref="HostLevels"/> has inserted.</summary>
    public long InsertedCharacters { get; init; }

    public MapValue Consul { get; } = settings.Map("consul");

    /// <summary>With the settings that the presets of apps need from the newest Consul.</summary>
    public MapValue Agent { get; } = AppPreset.AddNeeds(settings, ConsulVersion.Newest);

    public MapValue Apps { get; } = settings.Map("apps");

    public MapValue Services { get; } = settings.Map("services");

    public MapValue Vars { get; } = settings.Map("vars");

    public MapValue Supervisor { get; } = settings.Map("supervisor");

    public MapValue Firewall { get; } = settings.Map("firewall");

    /// <inheritdoc cref="Host.UnenforcedAllow"/>
    public MapValue UnenforcedAllow =>
        Firewall.Text(LevelKey.FirewallTool) is null ? Firewall.Map("allow") : MapValue.Empty;

    public MapValue Backup { get; } = settings.Map("backup");

    /// <summary>Custom files by name.</summary>
    public MapValue Files { get; } = settings.Map("files");

    /// <summary>For load balancers: the ports that they forward, by role.</summary>
    public MapValue Listeners { get; } = settings.Map("listeners");

    public SecurityBlocks Security { get; } =
        new(
            settings["gossip"] as MapValue,
            settings["tls"] as MapValue,
            settings["acl"] as MapValue,
            settings["ui"] as MapValue
        );

    /// <inheritdoc cref="Topologies.Agent.Declined"/>
    public (bool Gossip, bool Tls, bool Acl) Declined { get; } =
        (settings["gossip"] is ScalarValue, settings["tls"] is ScalarValue, settings["acl"] is ScalarValue);

    /// <summary>The <c>site</c>, which turns on an agent's UI. Null without one, and with <c>ui: false</c>.</summary>
    public MapValue? SiteWithUi { get; } = settings["ui"] is ScalarValue ? null : settings[Site.Key] as MapValue;

    /// <summary>The host's DNS resolver that forwards names to the agent.</summary>
    public ScalarValue? DnsForward { get; } = settings["dns_forward"] as ScalarValue;

    /// <summary>For load balancers: nginx or haproxy.</summary>
    public ScalarValue? Software { get; } = settings["software"] as ScalarValue;

    /// <summary>For load balancers: the address that they share.</summary>
    public ScalarValue? Vip { get; } = settings["vip"] as ScalarValue;

    public ScalarValue? Zone { get; } = settings["zone"] as ScalarValue;

    public ScalarValue? PortOffset { get; } = settings["port_offset"] as ScalarValue;

    public ScalarValue? PortSet { get; } = settings["port_set"] as ScalarValue;

    /// <summary>
    /// The value of <c>managed</c>. False if something else manages the hosts. The bundle has no files for them then.
    /// </summary>
    public ScalarValue? Managed { get; } = settings["managed"] as ScalarValue;

    public bool IsManaged => Managed is not { Kind: ScalarKind.Boolean, Text: "false" };

    /// <summary>The <see cref="GetCopiedSettings"/> of agents under systemd, which share them.</summary>
    public MapValue SystemdSettings => field ??= GetCopiedSettings(HostKinds.SystemdAgents);

    /// <summary>The same for agents under supervisor.</summary>
    public MapValue SupervisorSettings => field ??= GetCopiedSettings(HostKinds.SupervisorAgents);

    /// <summary><see cref="Agent"/> for a version. Hosts with the same version share the result.</summary>
    public MapValue GetAgent(ConsulVersion version)
    {
        if (Apps.IsEmpty)
            return Agent;
        _agents ??= [];
        return _agents.GetOrAdd(version, _ => AppPreset.AddNeeds(Settings, version));
    }

    /// <summary>The keys with <see cref="LevelKey.IsCopied"/> that such hosts use. Empty ones are left out.</summary>
    public MapValue GetCopiedSettings(HostKinds hosts)
    {
        return MapValue.Sorted(Settings.Entries.Where(IsCopied));

        bool IsCopied(Entry entry)
        {
            var isEmpty = entry.Value is MapValue { IsEmpty: true } or ScalarValue { Kind: ScalarKind.Null };
            if (isEmpty || LevelKey.Find(entry.Key) is not { IsCopied: true } key)
                return false;
            var users = key.UsedBy ?? hosts;
            return (users & hosts) != 0;
        }
    }

    /// <summary>The inventory's setting for a port. Null if there is none.</summary>
    /// <param name="sets">The inventory's port sets.</param>
    /// <param name="placeholders">The host's.</param>
    public Value? PortOf(string name, MapValue sets, Placeholders placeholders) =>
        (PortSet is { Kind: ScalarKind.String } set ? sets.Map(placeholders.Expand(set, "port_set").Text)[name] : null)
        ?? placeholders.Expand(Ports, "agent").Map("ports")[name];

    /// <summary>The agent's <c>ports</c>, which can be a single placeholder.</summary>
    public MapValue Ports => Agent.Find("ports") is { } ports ? MapValue.Sorted([ports], Agent.Origin) : MapValue.Empty;

    /// <param name="known">Results for other levels, so that each is resolved once.</param>
    public static EffectiveLevel Resolve(Level level, Dictionary<Level, EffectiveLevel> known)
    {
        if (known.TryGetValue(level, out var resolved))
            return resolved;
        var parent = level.Parent is null ? Empty : Resolve(level.Parent, known);
        return known[level] = level.Settings.IsEmpty
            ? parent
            : new EffectiveLevel((MapValue)Merge.Unexpanded("", parent.Settings, level.Settings));
    }
}
