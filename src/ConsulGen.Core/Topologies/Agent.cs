using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A Consul agent, server or client.</summary>
public sealed record Agent(string Name, string Datacenter, string Address, SourceSpan Span)
    : Host(Name, Datacenter, Address, Span)
{
    internal static readonly ImmutableArray<string> RejoinTemplates = ["rejoin.service", "rejoin.sh"];

    public required bool IsServer { get; init; }

    public override Role Role => IsServer ? Role.Server : Role.Client;

    public required ConsulInstall Install { get; init; }

    public ConsulVersion Version => Install.Version;

    /// <summary>
    /// Whether the agent's version is known. A managed agent without <c>consul.version</c> gets the default version. It
    /// is unknown for an unmanaged agent without a version, and if the version is invalid.
    /// </summary>
    public bool HasKnownVersion => Install.IsPinned || (IsManaged && Install.Source.Text("version") is null);

    /// <summary>The configuration that the agent reads, with derived keys. Secrets are references.</summary>
    public required MapValue Config { get; init; }

    /// <summary>
    /// The inventory's <c>agent</c>, <c>gossip</c>, <c>tls</c> and <c>acl</c> for this host, before placeholders are
    /// expanded. Hosts of a group share one object.
    /// </summary>
    public required MapValue DeclaredConfig { get; init; }

    /// <summary>The inventory's <c>services</c> for this host, before placeholders are expanded.</summary>
    public required MapValue DeclaredServices { get; init; }

    public ImmutableArray<Service> Services { get; init; } = [];

    /// <summary>Its <see cref="Services"/>, and those in <c>agent.service</c> and <c>agent.services</c>.</summary>
    public IEnumerable<Service> AllServices
    {
        get
        {
            if ((Config["service"] ?? Config["services"]) is null)
                return Services;
            var definitions = AgentDefinitions.FromAgent(this).Services;
            return definitions.Select(service => new Service(DefinitionKeys.IdOf(service)?.Text ?? "", service));
        }
    }

    /// <summary>The services of our files that the catalog shows without a namespace or partition.</summary>
    public IEnumerable<string> ListedServiceNames =>
        Services.Where(s => s.IsManaged && Tenancy.IsDefault(s.Definition)).Select(s => s.Name).Distinct();

    /// <summary>The applications that use this agent, in ordinal order of names.</summary>
    public ImmutableArray<App> Apps { get; init; } = [];

    /// <summary>The inventory's secrets, with the paths of this host.</summary>
    public ImmutableSortedDictionary<string, SecretDefinition> Secrets { get; init; } =
        ImmutableSortedDictionary<string, SecretDefinition>.Empty;

    /// <summary>
    /// The <c>gossip</c>, <c>tls</c> and <c>acl</c> blocks that some keys come from, after placeholders are expanded.
    /// </summary>
    public SecurityBlocks Security { get; init; } = SecurityBlocks.None;

    /// <summary>Whether another program keeps the agent's CA, certificate and key on its host.</summary>
    public bool HasExternalCertificates { get; init; }

    /// <summary>Whether the preset <c>tls</c> lets clients get their certificates from the servers.</summary>
    public bool HasAutoEncryptPreset { get; init; }

    /// <summary>The blocks that the inventory sets to <c>false</c> for it, as opposed to leaving them out.</summary>
    public (bool Gossip, bool Tls, bool Acl) Declined { get; init; }

    /// <summary>The value of <c>acl.issue_tokens</c>. Null if the inventory leaves it to the host's kind.</summary>
    public bool? IssuesTokens { get; init; }

    /// <summary>The value of <c>acl.grant_mesh_write</c>.</summary>
    public bool GrantsMeshWrite { get; init; }

    /// <summary>Whether one of its apps starts services that no inventory lists, as a Nomad client does.</summary>
    public bool RunsJobs => Apps.Any(app => app.Preset.RunsJobs);

    public required Ports Ports { get; init; }

    /// <summary>The port set in the inventory. Empty if the host has none.</summary>
    public MapValue PortSet { get; init; } = MapValue.Empty;

    /// <summary>The <c>port_offset</c> that applies. None if there isn't one.</summary>
    public SourceSpan PortOffsetSpan { get; init; }

    /// <summary>The failure zone, or null if it has none. Never empty.</summary>
    public string? Zone { get; init; }

    /// <inheritdoc cref="HostEntry.Group"/>
    public string? Group { get; init; }

    /// <summary>Null if the host's resolver doesn't forward names to the agent.</summary>
    public DnsForward? DnsForward { get; init; }

    /// <summary>The schedule of snapshots, or null without backups. Only servers make them.</summary>
    public Backup? Backup { get; init; }

    /// <summary>Whether ConsulGen runs an Envoy for each of its sidecars and gateways.</summary>
    public bool HasEnvoy { get; init; }

    /// <summary>The value of <c>rejoin</c>. Not every agent can have the unit for it.</summary>
    internal bool WantsRejoin { get; init; }

    /// <summary>Whether a unit restarts this client when it has lost all servers.</summary>
    public bool HasRejoinUnit =>
        WantsRejoin
        && Keeps(RejoinTemplates)
        && this is { IsServer: false, Install.Systemd: true, RetryJoin.Items.IsEmpty: false }
        && HttpApi.FromAgent(this) is { IsGuessed: false };

    /// <summary>The overrides of the unit's directives, by section.</summary>
    public MapValue Systemd => Settings.Map("systemd");

    /// <summary>The overrides of supervisor's options.</summary>
    public MapValue Supervisor => Settings.Map("supervisor");

    /// <summary>The inventory's <c>environment</c>, without the variables that null removes.</summary>
    public IEnumerable<AgentVariable> Variables =>
        from entry in Settings.Map("environment").Entries
        where entry.Value is ScalarValue { Kind: not ScalarKind.Null }
        select new AgentVariable(entry.Key, ((ScalarValue)entry.Value).Spelling, entry.Value);

    /// <summary>The value of <c>supervisor.conf_dir</c>. Null for the directory of the host's OS family.</summary>
    public string? SupervisorDirectory { get; init; }

    /// <summary>
    /// Red Hat's supervisor reads <c>/etc/supervisord.d/*.ini</c>, and Debian's reads
    /// <c>/etc/supervisor/conf.d/*.conf</c>.
    /// </summary>
    public string SupervisorFile
    {
        get
        {
            var standard = IsRedHat ? "/etc/supervisord.d" : "/etc/supervisor/conf.d";
            var directory = (SupervisorDirectory ?? standard).TrimEnd('/');
            var ending = directory.EndsWith("/supervisord.d", StringComparison.Ordinal) ? "ini" : "conf";
            return $"{directory}/{Install.Unit}.{ending}";
        }
    }

    /// <summary>Identifies the agent's gossip port. Agents on one machine differ in address or port.</summary>
    public (NetworkAddress Address, Port Port) GossipEndpoint => (NetworkAddress, Ports.SerfLan);

    /// <summary>
    /// The agent's name in the cluster. If <c>node_name</c> is missing or empty, Consul uses the host's name (run with
    /// 1.21.4).
    /// </summary>
    public string NodeName => Config.Text("node_name") is { Length: > 0 } name ? name : Name;

    /// <summary>
    /// The <c>node_id</c>, in lower case, as Consul stores it. Null if Consul creates one, which it also does for an
    /// empty id (all versions).
    /// </summary>
    public string? NodeId => Config.Text("node_id") is { Length: > 0 } id ? id.ToLowerInvariant() : null;

    /// <summary>Changes each service, and each service and check in its configuration.</summary>
    public Agent WithDefinitions(Func<MapValue, MapValue> change)
    {
        return this with
        {
            Services = [.. Services.Select(s => s with { Definition = change(s.Definition) })],
            Config = Config.Select(e =>
                e.Key is "service" or "services" or "check" or "checks" ? Change(e.Value) : e.Value
            ),
        };

        Value Change(Value value) =>
            value switch
            {
                MapValue definition => change(definition),
                ListValue list => list.With([.. list.Items.Select(Change)]),
                ScalarValue or SecretValue or PendingMerge => value,
            };
    }
}

/// <summary>
/// The inventory's <c>gossip</c>, <c>tls</c>, <c>acl</c> and <c>ui</c> blocks for an agent. A block is null if it is
/// off. An empty block means the defaults.
/// </summary>
public sealed record SecurityBlocks(MapValue? Gossip, MapValue? Tls, MapValue? Acl, MapValue? Ui)
{
    public static readonly SecurityBlocks None = new(null, null, null, null);

    public bool AreUnset => Gossip is null && Tls is null && Acl is null && Ui is null;

    /// <summary>Changes each block, which comes with its key. Returns the same object if nothing changes.</summary>
    public SecurityBlocks Select(Func<string, MapValue, MapValue> change)
    {
        var changed = new SecurityBlocks(
            Change("gossip", Gossip),
            Change("tls", Tls),
            Change("acl", Acl),
            Change("ui", Ui)
        );
        return changed == this ? this : changed;

        MapValue? Change(string key, MapValue? block) => block is null ? null : change(key, block);
    }
}
