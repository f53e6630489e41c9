using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Creates agents and load balancers from hosts in two steps: first what depends on the host only, then what depends on
/// others. An instance is for one thread, and reads the settings of a group once.
/// </summary>
internal sealed class HostResolver
{
    private readonly Inventory _inventory;
    private readonly Monitoring? _monitoring;
    private readonly InstallReader _installs;
    private readonly HostTasksReader _hostTasks;
    private readonly SiteReader _sites;
    private readonly AppReader _apps;
    private readonly CustomFileReader _files;
    private readonly HostSecrets _secrets;
    private readonly SecurityResolver _security;
    private readonly AgentTokens _tokens = new();
    private readonly HostLevels _levels;
    private readonly Dictionary<MapValue, ConsulInstall> _knownInstalls = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<
        (bool IsServer, ConsulVersion Version, MapValue Declared, MapValue Set, int Offset),
        Ports
    > _ports = [];
    private readonly Dictionary<DatacenterEntry, ImmutableArray<string>> _balancerAddresses = new(
        ReferenceEqualityComparer.Instance
    );
    private readonly Dictionary<DatacenterEntry, List<EffectiveLevel>> _balancerSites = new(
        ReferenceEqualityComparer.Instance
    );
    private readonly Dictionary<MapValue, DeclaredServices> _services = new(ReferenceEqualityComparer.Instance);

    public HostResolver(Inventory inventory, Monitoring? monitoring)
    {
        Expansion = new Expansion(Findings);
        _levels = new HostLevels(Expansion);
        _inventory = inventory;
        LeftOutTemplates = [.. TemplateSet.FindLeftOut(inventory.Templates).Select(entry => entry.Key)];
        _monitoring = monitoring;
        HostReferences = new HostReferences(inventory, AddressOf);
        _installs = new InstallReader(Findings);
        _hostTasks = new HostTasksReader(Findings);
        _sites = new SiteReader(Findings);
        _apps = new AppReader(Findings);
        _files = new CustomFileReader(Findings);
        _secrets = new HostSecrets(inventory.Secrets, Findings);
        WanMembers = new WanMembers(inventory, (datacenter, host, index) =>
            _levels.Resolve(host.Level).PortOf("serf_wan", inventory.PortSets, PlaceholdersOf(datacenter, host, index))
        );
        _security = new SecurityResolver(inventory, WanMembers.PrimaryOf, TlsBalancerAddresses, HasAutoClients);
    }

    public FindingBag Findings { get; } = new();

    public Expansion Expansion { get; }

    public HostReferences HostReferences { get; }

    public WanMembers WanMembers { get; }

    public EquatableList<string> LeftOutTemplates { get; }

    /// <summary>The part of a host that doesn't depend on other hosts.</summary>
    public sealed record Draft(
        DatacenterEntry Datacenter,
        HostEntry Host,
        EffectiveLevel Level,
        Placeholders Placeholders,
        string Address,
        MapValue PortSet
    )
    {
        public int Offset { get; } = ReadPortOffset(Level);

        public SecurityBlocks Security { get; init; } = Level.Security;

        /// <summary>The agent's settings before placeholders are expanded, including those from presets.</summary>
        public MapValue Declared { get; init; } = Level.Agent;

        /// <summary>The same settings after expansion.</summary>
        public MapValue Expanded { get; init; } = MapValue.Empty;

        /// <summary>How Consul is installed. Null for a load balancer.</summary>
        public ConsulInstall? Install { get; init; }

        /// <inheritdoc cref="Topologies.Host.Network"/>
        public string? Network { get; init; }

        /// <summary>What other agents must know about this one. Null for a load balancer.</summary>
        public DerivedKeys.Member? Member { get; init; }

        public Pool? Pool { get; init; }

        public ImmutableArray<Service> Services { get; init; } = [];

        /// <summary>Only placeholders for whole values are expanded.</summary>
        public MapValue DeclaredServices { get; init; } = MapValue.Empty;

        public HostSources Sources =>
            new(
                ExpandIfSet(Host.WanAddress, "wan_address"),
                ExpandIfSet(Level.Zone, "zone"),
                ExpandIfSet(Level.Managed, "managed"),
                ExpandIfSet(Level.PortOffset, "port_offset"),
                ExpandIfSet(Level.PortSet, "port_set"),
                ExpandIfSet(Level.Software, "software")
            )
            {
                Entry = Host,
            };

        private ScalarValue? ExpandIfSet(ScalarValue? value, string key) =>
            value is null or { Kind: ScalarKind.Null } ? null : Placeholders.Expand(value, key);
    }

    public Draft CreateDraft(DatacenterEntry datacenter, HostEntry host, int index)
    {
        var level = _levels.Resolve(host.Level);
        if (level.InsertedCharacters > 0)
            Expansion.Limit.TryAdd(host.Span, level.InsertedCharacters);
        var facts = CreateFacts(datacenter, host, index, level);
        var placeholders = new Placeholders(facts, level.Vars, HostReferences, Expansion);
        var address = host.Pool is null ? ReadAddress(host.Address, "address", placeholders) : Pool.Address;
        if (address.Length > 0)
            facts.Address = address;
        else if (host.Address is not null)
            facts.Address = "";
        facts.Zone = level.Zone is { } zone ? Text(placeholders.Expand(zone, "zone")) : null;
        ReportMissingVariables(level, host, placeholders);

        var draft = new Draft(datacenter, host, level, placeholders, address, ReadPortSet(level, placeholders));
        if (host.Pool is not null)
        {
            var block = Merge.Prune(placeholders.Expand(host.Pool, "pool"));
            var pool = HostSettingsReader.ReadPool(host.Name, block, datacenter.Networks);
            if (host.Role == Role.Server && Uri.TryCreate(_inventory.Deploy.Api, UriKind.Absolute, out var api))
                pool = pool with { Api = api.Host is "" ? null : api };
            // All pools have the same stand-in for their address. A network of its own keeps each pool from counting as
            // the same machine as another.
            draft = draft with { Pool = pool, Network = $"{datacenter.Name}/{host.Name}" };
        }

        return host.Role == Role.LoadBalancer
            ? draft with { Expanded = placeholders.Expand(level.Agent, "agent") }
            : AddServices(AddAgent(draft));
    }

    private HostFacts CreateFacts(DatacenterEntry datacenter, HostEntry host, int index, EffectiveLevel level) =>
        new(_inventory.Name, datacenter.Name, host, index)
        {
            Zone = Text(level.Zone),
            AnsibleName = level.Settings["ansible_name"] as ScalarValue,
        };

    /// <summary>Reports whole settings that are still placeholders. Their readers would skip them.</summary>
    private static void ReportMissingVariables(EffectiveLevel level, HostEntry host, Placeholders placeholders)
    {
        var kind = host.Role == Role.LoadBalancer ? HostKinds.LoadBalancers : HostKinds.Agents;
        foreach (var (key, _, value) in level.Settings.Entries)
            if ((PendingMerge.HasUnknownShape(value) || key == "listeners")
                && ((LevelKey.Find(key)!.UsedBy ?? kind) & kind) != 0)
                placeholders.ExpandValue(value, key);
    }

    private Draft AddAgent(Draft draft)
    {
        var (datacenter, host, level, placeholders, address, portSet) = draft;
        var install = Install(level, placeholders);
        var isServer = host.Role == Role.Server;
        var blocks = level.Security.Select((key, block) => placeholders.Expand(block, key));
        if (host.Pool is not null && !isServer)
            blocks = blocks with { Tls = Tls.AddPoolDefaults(blocks.Tls) };
        // A client gets the web UI only if its role, its group or the host itself sets `ui`.
        if (blocks.Ui is not null && !isServer && !SetsUi(host.Level, datacenter.Level))
            blocks = blocks with { Ui = null };
        var hasPresets = !blocks.AreUnset || level.SiteWithUi is not null;
        var declared = hasPresets ? ApplyPresets(draft, blocks, install) : level.GetAgent(install.Version);
        var agent = placeholders.Expand(declared, "agent");
        // If a placeholder stood for a whole list or map, keep the expanded settings as the declared ones. Otherwise,
        // rules couldn't find a position for the values inside.
        if (!Placeholders.HaveSameShape(declared, agent))
            declared = agent;
        var ports = PortsOf(isServer, install.Version, agent.Map("ports"), portSet, draft.Offset);
        var wan = ReadAddress(host.WanAddress, "wan_address", placeholders);
        var id = host.NodeId is { Kind: not ScalarKind.Null } written ? placeholders.Expand(written, "node_id") : null;
        var wanAddress = wan.Length > 0 ? wan : null;
        if (wanAddress is null && AdvertisedAddress.FindWanIn(agent) is { } advertised && advertised != address)
            wanAddress = advertised;
        var member = new DerivedKeys.Member(
            host.Name,
            datacenter.Name,
            address,
            host.Pool is null ? AdvertisedAddress.FindIn(agent) ?? address : "",
            wanAddress,
            id,
            isServer,
            Voters.IsMarked(agent),
            install.Version,
            ports,
            draft.Pool
        );
        return draft with
        {
            Security = blocks,
            Declared = declared,
            Expanded = agent,
            Install = install,
            Member = member,
        };
    }

    /// <summary>Whether a level below the datacenter has <c>ui</c>. Higher up, it is only for servers.</summary>
    private static bool SetsUi(Level? level, Level? datacenter) =>
        level is not null
        && !ReferenceEquals(level, datacenter)
        && (level.Settings["ui"] is not null || SetsUi(level.Parent, datacenter));

    /// <summary>The agent's settings with those from <c>gossip</c>, <c>tls</c> and <c>acl</c>.</summary>
    private MapValue ApplyPresets(Draft draft, SecurityBlocks blocks, ConsulInstall install)
    {
        var (datacenter, host, level, placeholders, address, portSet) = draft;
        var ports = blocks.Tls is null
            ? MapValue.Empty
            : Merge.Maps(placeholders.Expand(level.Ports, "agent").Map("ports"), portSet);
        var security = new HostSecurity(
            host.Role == Role.Server,
            install.Version,
            install.ConfigDir,
            ports.Number("grpc"),
            ports.Number("grpc_tls"),
            Pool.BecomesIP(address),
            Address.IsLoopback(address),
            ExpandText(level.Agent["client_addr"], "client_addr") ?? "",
            ExpandText(AclSettings.PrimaryIn(level.Agent), "primary_datacenter"),
            IsScrapedOverNetwork(draft) ? _inventory.Prometheus : null
        );
        var declared = level.GetAgent(install.Version);
        return _security.ApplyPresets(declared, blocks, level.SiteWithUi, datacenter, security);

        string? ExpandText(Value? value, string key) =>
            value is null ? null : Text(placeholders.ExpandValue(value, "agent", key) as ScalarValue);
    }

    private bool IsScrapedOverNetwork(Draft draft) =>
        draft.Level.IsManaged
        && _monitoring?.Scrapes(draft.Host.Role == Role.Server) is true
        && (_monitoring.Addresses is not [var only] || Address.Canonical(only) != draft.Address);

    private Draft AddServices(Draft draft)
    {
        var ofLevel = _services.GetOrAdd(draft.Level.Services, services => new DeclaredServices(services));
        var (instances, declared) = ofLevel.Read(draft.Placeholders);
        return draft with { Services = instances, DeclaredServices = declared };
    }

    /// <summary>Whether the port is set for the host or its group, and not for its whole datacenter.</summary>
    public bool HasOwnPort(Draft draft, string name)
    {
        var ownPort = draft.Level.PortOf(name, _inventory.PortSets, draft.Placeholders);
        if (ownPort is not ScalarValue { Kind: not ScalarKind.Null })
            return false;
        if (draft.Datacenter.Level is not { } level)
            return true;
        var datacenter = _levels.Resolve(level);
        return ownPort.Span != datacenter.PortOf(name, _inventory.PortSets, draft.Placeholders)?.Span;
    }

    /// <summary>Resolves a host's firewall. Null for an unmanaged host.</summary>
    public Firewall? Firewall(Draft draft) =>
        draft.Level.IsManaged ? _hostTasks.Firewall(draft.Level.Firewall, draft.Placeholders) : null;

    /// <inheritdoc cref="SiteReader.Read(EffectiveLevel, Placeholders)"/>
    public Site? Site(Draft draft) => _sites.Read(draft.Level, draft.Placeholders);

    /// <summary>The shared address of a load balancer. Null if it has none, or an invalid one.</summary>
    public ScalarValue? Vip(Draft draft)
    {
        if (draft.Level.Vip is not { Kind: not ScalarKind.Null } written)
            return null;
        var address = ReadAddress(written, "vip", draft.Placeholders);
        if (Address.IsIP(address))
            return new ScalarValue(ScalarKind.String, address) { Origin = written.Origin };
        if (address.Length > 0)
            Findings.Add(
                "invalid-address",
                written.Span,
                $"`vip` is the name `{address.Truncate()}`, but must be an IP address.",
                "Use the IP address that the load balancers share."
            );
        return null;
    }

    /// <inheritdoc cref="Firewall"/>
    public ImmutableArray<CustomFile> CustomFiles(Draft draft) =>
        draft.Level.IsManaged ? _files.ReadHostFiles(draft.Level.Files, draft.Placeholders) : [];

    private static int ReadPortOffset(EffectiveLevel level)
    {
        if (level.PortOffset is not { Kind: ScalarKind.Integer } offset)
            return 0;
        var fits = int.TryParse(offset.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var step);
        return fits && Math.Abs(step) <= ushort.MaxValue ? step : 0;
    }

    /// <param name="derived">An instance for this thread.</param>
    public Agent Finish(Draft draft, DerivedKeys derived, MeshEntries entries)
    {
        if (draft.Member is not { } member || draft.Install is not { } install)
            throw new InvalidOperationException("a load balancer has no agent");
        var declaredPorts = draft.Expanded.Map("ports");
        var ranges = draft.Offset == 0 ? [] : PortRange.InUse(member.Version, declaredPorts, draft.Services);
        var ports = member.Ports.AreMoved
            ? Ports.Config(member.IsServer, member.Version, declaredPorts, draft.PortSet, draft.Offset, ranges)
            : null;
        // Moved ports replace the declared ones, which would otherwise override them.
        var expanded = ports is null ? draft.Expanded : draft.Expanded.Without("ports");
        var sources = draft.Sources;
        var resolver = HostSettingsReader.ReadDnsForward(draft.Level);
        var hasResolver = resolver is not null;
        var hasBusyCaller = IsBehindSite(draft) || MayBeAskedForManyServices(draft);
        var config = Merge.Prune(derived.AddDerivedKeys(expanded, member, ports, hasResolver, hasBusyCaller));
        var agent = new Agent(member.Name, member.Datacenter, draft.Address, draft.Host.Span)
        {
            AddressSpan = draft.Host.Address?.Span ?? draft.Host.Span,
            IsServer = member.IsServer,
            Install = install,
            Config = config,
            DeclaredConfig = draft.Declared,
            DeclaredServices = draft.DeclaredServices,
            Services = draft.Services,
            Apps = _apps.Read(draft.Level.Apps, draft.Placeholders),
            Security = draft.Security,
            Declined = draft.Level.Declined,
            IsManaged = draft.Level.IsManaged,
            LeftOutTemplates = LeftOutTemplates,
            Pool = draft.Pool,
            Firewall = Firewall(draft),
            UnenforcedAllow = draft.Placeholders.Expand(draft.Level.UnenforcedAllow, "firewall", "allow"),
            Site = Site(draft),
            // Without variables, avoid a function that would keep each host's placeholders in memory.
            Vars = draft.Level.Vars.IsEmpty ? () => MapValue.Empty : draft.Placeholders.Vars,
            DnsForward = resolver,
            CustomFiles = CustomFiles(draft),
            Backup = draft.Level.IsManaged ? _hostTasks.Backup(draft.Level.Backup, draft.Placeholders) : null,
            Ports = member.Ports,
            PortSet = draft.PortSet,
            PortOffsetSpan = draft.Offset == 0 ? SourceSpan.None : draft.Level.PortOffset?.Span ?? SourceSpan.None,
            Zone = Text(sources.Zone) is { Length: > 0 } zone ? zone : null,
            Network = draft.Network,
            Sources = sources,
            Group = draft.Host.Group,
            WanAddress = member.WanAddress,
            Settings = draft.Placeholders.Expand(
                install.Supervisor ? draft.Level.SupervisorSettings : draft.Level.SystemdSettings
            ),
        };
        agent = HostSettingsReader.ReadAgentSettings(agent);
        agent = _tokens.AddTo(EnvoyProxies.AddTo(agent, entries, Findings), draft.Security, draft.Expanded);
        return agent with
        {
            Secrets = _secrets.Read(agent.Config, agent.Services, draft.Placeholders),
            Firewall = WebUi.OpenFirewall(agent, Findings),
            Backup = agent.Backup?.WithDefaultToken(agent),
        };
    }

    /// <summary>A job without <c>services</c> can find any number of them, and needs a connection for each.</summary>
    private bool MayBeAskedForManyServices(Draft draft) =>
        _monitoring is not null
        && _monitoring.Jobs.Any(job => job.Selector.Services.IsEmpty)
        && (draft.Host.Role == Role.Server || _monitoring.Addresses.Select(Address.Canonical).Contains(draft.Address));

    /// <summary>Whether the agent's own site, or that of a load balancer, can forward requests to it.</summary>
    private bool IsBehindSite(Draft draft) =>
        draft.Level.Settings[Topologies.Site.Key] is MapValue
        || _balancerSites.GetOrAdd(draft.Datacenter, ListBalancersWithSite).Exists(balancer =>
            ForwardsApi(balancer, Role.Server) || ForwardsApi(balancer, Role.Client)
                ? ForwardsApi(balancer, draft.Host.Role)
                : draft.Host.Role == Role.Server || draft.Security.Ui is not null
        );

    private List<EffectiveLevel> ListBalancersWithSite(DatacenterEntry datacenter) =>
        [
            .. from host in datacenter.Hosts
            where host.Role == Role.LoadBalancer
            let level = _levels.Resolve(host.Level)
            where level.Settings[Topologies.Site.Key] is MapValue
            select level,
        ];

    private static bool ForwardsApi(EffectiveLevel balancer, Role role) =>
        balancer.Listeners[role.Key].ListItems<ScalarValue>().Any(listener => listener.Text is "http" or "https");

    private ConsulInstall Install(EffectiveLevel level, Placeholders placeholders) =>
        placeholders.Read(level.Consul, "consul", _knownInstalls, _installs.Read);

    private Ports PortsOf(bool server, ConsulVersion version, MapValue declared, MapValue set, int offset)
    {
        var key = (server, version, declared, set, offset);
        return _ports.GetOrAdd(key, _ => Ports.Resolve(server, version, declared, set, offset));
    }

    private string ReadAddress(ScalarValue? value, string key, Placeholders placeholders)
    {
        if (value is null or { Kind: ScalarKind.Null })
            return "";
        var expanded = key == "address" ? placeholders.ExpandAddress(value) : placeholders.Expand(value, key);
        if (expanded.Kind == ScalarKind.Null || placeholders.HasFailed(expanded))
            return "";
        var text = expanded.Text;
        if (Address.IsValid(text))
            return Address.Canonical(text);
        Findings.Add(
            "invalid-address",
            expanded.Span,
            $"`{text.Truncate()}` is not an IP address or DNS name.",
            SuggestAddress(key, text),
            cause: key
        );
        return "";
    }

    /// <summary>
    /// The addresses of load balancers that forward TLS connections to clients. Callers check a client's certificate
    /// against these addresses.
    /// </summary>
    private ImmutableArray<string> TlsBalancerAddresses(DatacenterEntry datacenter) =>
        _balancerAddresses.GetOrAdd(datacenter, FindTlsBalancerAddresses);

    private ImmutableArray<string> FindTlsBalancerAddresses(DatacenterEntry datacenter)
    {
        var addresses = new List<string>();
        foreach (var (_, host, index) in HostReferences.Indexed(datacenter))
        {
            if (host.Role != Role.LoadBalancer)
                continue;
            var level = _levels.Resolve(host.Level);
            var listeners = level.Listeners["clients"].ListItems<ScalarValue>();
            if (!listeners.Any(listener => listener.Text is "https" or "grpc" or "grpc_tls"))
                continue;
            addresses.Add(AddressOf(datacenter, host, index));
            addresses.Add(AddressOf(datacenter, host, index, level.Vip, "vip"));
        }

        return [.. addresses.Where(address => address.Length > 0).Distinct()];
    }

    private string AddressOf(DatacenterEntry datacenter, HostEntry host, int index) =>
        AddressOf(datacenter, host, index, host.Address, "address");

    private string AddressOf(DatacenterEntry datacenter, HostEntry host, int index, ScalarValue? written, string key)
    {
        if (written is null or { Kind: ScalarKind.Null })
            return "";
        var text = PlaceholdersOf(datacenter, host, index).Expand(written, key).Text;
        return Address.IsValid(text) ? Address.Canonical(text) : "";
    }

    private bool HasAutoClients(DatacenterEntry datacenter)
    {
        foreach (var client in HostReferences.Indexed(datacenter).Where(h => h.Host.Role == Role.Client))
        {
            var tls = _levels.Resolve(client.Host.Level).Security.Tls;
            if (client.Host.Pool is not null)
                tls = Tls.AddPoolDefaults(tls);
            if (tls is null)
                continue;
            if (tls["clients"] is { HasPlaceholders: true })
                tls = PlaceholdersOf(datacenter, client.Host, client.Index).Expand(tls, "tls");
            if (Tls.UsesAutoEncrypt(tls))
                return true;
        }

        return false;
    }

    /// <summary>The placeholders of another host. Their problems are reported with that host.</summary>
    private Placeholders PlaceholdersOf(DatacenterEntry datacenter, HostEntry host, int index)
    {
        var level = _levels.Resolve(host.Level);
        var facts = CreateFacts(datacenter, host, index, level);
        return new Placeholders(facts, level.Vars, others: null, Expansion.CreatePreview());
    }

    private MapValue ReadPortSet(EffectiveLevel level, Placeholders placeholders)
    {
        if (level.PortSet is not { Kind: ScalarKind.String } name)
            return MapValue.Empty;
        if (level.PortOffset is { Kind: ScalarKind.Integer } offset && offset.Text != "0")
        {
            Findings.Add(
                "port-set-and-offset",
                name.Span,
                $"This host's ports are ambiguous. `port_set` selects a list of ports, but `port_offset` (at "
                    + $"{offset.Span.Describe(name.Span)}) shifts the default ports.",
                "Remove one of the two keys. If the host inherits `port_offset`, set `port_offset: null` on the host."
            );
            return MapValue.Empty;
        }

        var text = placeholders.Expand(name, "port_set").Text;
        if (_inventory.PortSets[text] is MapValue set)
            return set;
        var close = Suggestion.For(text, _inventory.PortSets.Entries.Select(e => e.Key));
        var names = string.Join(", ", _inventory.PortSets.Entries.Select(e => e.Key));
        var help = _inventory.PortSets.IsEmpty
            ? "Add it to `port_sets`, with the ports that the host should use."
            : $"Set `port_set` to one of these names: {names}.";
        Findings.Add(
            "undefined-port-set",
            name.Span,
            $"The port set `{text.Truncate()}` is not defined in `port_sets` at the top of the inventory.",
            close is null ? help : $"Did you mean `{close}`?"
        );
        return MapValue.Empty;
    }

    private static string? Text(ScalarValue? value) =>
        value is null or { Kind: ScalarKind.Null } ? null : value.Spelling;

    private static string SuggestAddress(string key, string text)
    {
        if (text.Contains("{{", StringComparison.Ordinal))
            return $"Set `{key}` to an IP address. {InventoryReader.PoolHelp}";
        if (text.Contains('/', StringComparison.Ordinal))
            return $"Remove the network mask from `{key}`.";
        if (text.AsSpan().ContainsAny('[', ':'))
            return $"Write `{key}` without brackets and port.";
        return $"Set `{key}` to an IP address such as 10.0.0.1, or a DNS name such as host.example.com.";
    }
}
