using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The whole deployment that an inventory describes, after inheritance and placeholders. Its order doesn't depend on
/// the inventory's order.
/// </summary>
public sealed class Topology
{
    private static readonly Derived<Effects> DerivedEffects = new(topology => new Effects(topology));

    private readonly Lazy<ImmutableArray<Agent>> _distinct;
    private readonly Lazy<ImmutableArray<Agent>> _distinctConfigs;
    private readonly Lazy<ImmutableArray<AgentDefinitions>> _definitions;
    private readonly Lazy<ImmutableArray<ConfigEntry>> _allEntries;
    private readonly Lazy<bool> _usesMesh;
    private readonly Lazy<Topology> _managed;
    private readonly Lazy<RequiredSecrets> _requiredSecrets;
    private readonly Lazy<OrderedDictionary<MachineId, Machine>> _sharedMachines;

    /// <param name="name">The bundle's name.</param>
    /// <param name="datacenters">In ordinal order of names.</param>
    public Topology(string name, ImmutableArray<Datacenter> datacenters)
    {
        Name = name;
        Datacenters = datacenters;
        Agents = [.. datacenters.SelectMany(d => d.Agents)];
        _distinct = new(() => Topologies.DistinctAgents.Filter(Agents, a => a.DeclaredServices));
        _distinctConfigs = new(() => Topologies.DistinctAgents.Filter(DistinctAgents, _ => MapValue.Empty));
        _definitions = new(() => AgentDefinitions.FromAgent(DistinctAgents));
        _allEntries = new(() => [.. ConfigEntries, .. BootstrappedEntries ?? FindBootstrapped()]);
        _usesMesh = new(() =>
            !AllConfigEntries.IsEmpty
            || Definitions.Any(d => d.Services.Any(DefinitionKeys.IsInMesh))
            || DistinctConfigs.Any(a => a.Config.At("connect", "enable_mesh_gateway_wan_federation") is not null)
        );
        _managed = new(OnlyManaged);
        _requiredSecrets = new(() => new RequiredSecrets(this));
        _sharedMachines = new(() => Machine.FindShared(Hosts));
    }

    public string Name { get; }

    public ImmutableArray<Datacenter> Datacenters { get; }

    /// <summary>The agents of all datacenters, with the servers of each first.</summary>
    public ImmutableArray<Agent> Agents { get; }

    /// <summary>
    /// One agent for each combination of settings and services, so that rules report each mistake once.
    /// </summary>
    public ImmutableArray<Agent> DistinctAgents => _distinct.Value;

    /// <summary>
    /// One agent for each configuration, for rules that don't read services. It is much shorter than
    /// <see cref="DistinctAgents"/> if a check contains the address of its host.
    /// </summary>
    public ImmutableArray<Agent> DistinctConfigs => _distinctConfigs.Value;

    /// <summary>The services and checks of <see cref="DistinctAgents"/>.</summary>
    public ImmutableArray<AgentDefinitions> Definitions => _definitions.Value;

    /// <summary>Whether the inventory has configuration entries, services in the mesh, or mesh gateways.</summary>
    public bool UsesMesh => _usesMesh.Value;

    public FederationChoice Federation { get; init; }

    /// <summary>The position of the inventory's <c>federation</c>. None if it isn't set.</summary>
    public SourceSpan FederationSpan => Federation.Span;

    /// <summary>Whether the datacenters are separate clusters.</summary>
    public bool AreSeparate => Federation.AreSeparate;

    /// <summary>
    /// The secrets as the inventory defines them. <see cref="Agent.Secrets"/> has the paths of each host.
    /// </summary>
    public ImmutableSortedDictionary<string, SecretDefinition> Secrets { get; init; } =
        ImmutableSortedDictionary<string, SecretDefinition>.Empty;

    /// <summary>Whether the inventory contains the value of a secret.</summary>
    public bool HasPlaintextSecrets => Secrets.Values.Any(secret => secret.Source == SecretSource.Literal);

    public Effects Effects => DerivedEffects.For(this);

    public RequiredSecrets RequiredSecrets => _requiredSecrets.Value;

    /// <summary>
    /// The source in a secret's definition, such as <c>env: NAME</c>. Null if the inventory contains the value.
    /// </summary>
    public string? SourceOf(string secret) =>
        Secrets.GetValueOrDefault(secret) switch
        {
            { Source: SecretSource.Environment, Text: var variable } => "env: " + variable,
            { Source: SecretSource.File, Text: var path } => "file: " + path,
            { Source: SecretSource.Command, Command: [var program, ..] } => "command: " + program,
            _ => null,
        };

    /// <summary>Whether both are one value, also as two secrets with the same source.</summary>
    public bool IsSameSecret(Value first, Value second)
    {
        return ValueComparison.AreEqual(first, second, HaveSameValue);

        bool HaveSameValue(SecretValue a, SecretValue b) =>
            ClusterSecrets.DefinitionOf(a.Name, this).HasSameValue(ClusterSecrets.DefinitionOf(b.Name, this));
    }

    /// <summary>The inventory's <c>risks</c>. The playbook doesn't stop for them.</summary>
    public ImmutableArray<RiskAcceptance> AcceptedRisks { get; init; } = [];

    /// <inheritdoc cref="Inventory.IsImported"/>
    public bool IsImported { get; init; }

    public InventoryIdentity Identity { get; init; } = new("", []);

    public DeploySettings Deploy { get; init; } = new();

    /// <summary>Whether a deployment can reach anything: a managed host, or Consul's API.</summary>
    public bool IsDeployable => Deploy.Api is not null || DeployedHosts.Any();

    /// <summary>The hosts that have their own directory in the bundle.</summary>
    public IEnumerable<Host> DeployedHosts => Hosts.Where(h => h.IsDeployed);

    /// <summary>The hosts that a deployment connects to.</summary>
    public IEnumerable<Host> SshHosts => Deploy.HasExternalHosts ? [] : DeployedHosts;

    /// <summary>Counts hosts for a message, such as "3 hosts", "1 pool" or "3 hosts and 2 pools".</summary>
    /// <param name="noun">For one host that isn't a pool.</param>
    public static string DescribeCount(IEnumerable<Host> hosts, string noun = "host")
    {
        var counts = hosts.CountBy(h => h.Pool is null ? noun : "pool").DefaultIfEmpty(new(noun, 0));
        return string.Join(" and ", counts.Select(count => Quantity.Format(count.Value, count.Key)));
    }

    /// <summary>The agents that stand for a <see cref="Pool"/>.</summary>
    public IEnumerable<Agent> Pools => Agents.Where(a => a.Pool is not null);

    /// <inheritdoc cref="Inventory.Path"/>
    public string InventoryPath { get; init; } = "inventory.yml";

    /// <summary>The directory of the bundles, from the same directory as <see cref="InventoryPath"/>.</summary>
    public string OutputPath { get; private set; } = Inventory.UsualOutput;

    /// <summary>The lines of <c>header</c>, without comment signs. Empty without one.</summary>
    public string Header { get; init; } = "";

    /// <summary>The settings of <c>prometheus</c>, or null without Prometheus.</summary>
    public Monitoring? Monitoring { get; init; }

    /// <summary>The configuration entries that a deployment writes, in the order of the inventory.</summary>
    public ImmutableArray<ConfigEntry> ConfigEntries { get; init; } = [];

    /// <summary>
    /// The <see cref="ConfigEntries"/> for a datacenter. Its own entries replace common ones with the same name.
    /// </summary>
    public IEnumerable<ConfigEntry> EntriesIn(string datacenter)
    {
        var own = ConfigEntries.Where(e => e.Datacenter == datacenter).ToList();
        var replaced = own.Select(e => (e.Kind, e.Name)).ToHashSet();
        return ConfigEntries.Where(e => e.Datacenter is null && !replaced.Contains((e.Kind, e.Name))).Concat(own);
    }

    /// <summary><see cref="ConfigEntries"/>, then the entries in <c>config_entries.bootstrap</c> of servers.</summary>
    public ImmutableArray<ConfigEntry> AllConfigEntries => _allEntries.Value;

    /// <summary>The entries that a datacenter has. The leader writes a bootstrap entry only if it is missing.</summary>
    public IEnumerable<ConfigEntry> LiveEntriesIn(string datacenter)
    {
        var written = EntriesIn(datacenter).ToList();
        var bootstrapped = AllConfigEntries.Skip(ConfigEntries.Length);
        var own = bootstrapped.Where(entry => (entry.Datacenter ?? datacenter) == datacenter);
        return written.Concat(own.ExceptBy(written.Select(entry => entry.Id), entry => entry.Id));
    }

    /// <summary>
    /// This topology as it runs after it has replaced another one. Consul never updates or deletes a bootstrap entry,
    /// so the old ones stay, and only those with a new name are added.
    /// </summary>
    public Topology AfterReplacing(Topology old)
    {
        var kept = old.FindBootstrapped().ToList();
        var wanted = FindBootstrapped().ToList();
        if (kept.Count == 0 && wanted.Count == 0)
            return this;
        var existing = old.AllConfigEntries.Select(entry => (entry.Id, entry.Datacenter));
        var added = wanted.ExceptBy(existing, entry => (entry.Id, entry.Datacenter));
        return Copy(Datacenters, bootstrapped: [.. kept, .. added]);
    }

    /// <summary>Null if Consul has exactly the bootstrap entries of the servers' configuration.</summary>
    private IEnumerable<ConfigEntry>? BootstrappedEntries { get; init; }

    private IEnumerable<ConfigEntry> FindBootstrapped()
    {
        if (!AreSeparate)
            return ConfigEntry.FindBootstrapped(Datacenters);
        return from datacenter in Datacenters
               from entry in ConfigEntry.FindBootstrapped([datacenter])
               select entry with { Datacenter = datacenter.Name };
    }

    /// <summary>The keys of the KV store, by datacenter, and in each in ordinal order of keys.</summary>
    public ImmutableArray<KvPair> KvPairs { get; init; } = [];

    /// <summary>The queries that a deployment writes, by datacenter, and in each in ordinal order of names.</summary>
    public ImmutableArray<PreparedQuery> PreparedQueries { get; init; } = [];

    public IEnumerable<ExternalService> ExternalServices => Datacenters.SelectMany(d => d.External);

    /// <summary>
    /// The topology as Consul's catalog shows it: agents have the external services that they register.
    /// </summary>
    public Topology AsRegistered() =>
        !ExternalServices.Any() ? this : Copy([.. Datacenters.Select(d => d.AsRegistered())]);

    public AclDefinitions AclDefinitions { get; private init; } = AclDefinitions.None;

    public TemplateSet Templates { get; private init; } = TemplateSet.BuiltIn;

    /// <summary>By <see cref="Host.BundlePath"/>.</summary>
    private IReadOnlyDictionary<string, ImmutableArray<ExpandedFile>> CustomFiles { get; init; } =
        ImmutableDictionary<string, ImmutableArray<ExpandedFile>>.Empty;

    public bool HasCustomFiles => CustomFiles.Count > 0;

    public IEnumerable<Host> Hosts => Agents.Concat<Host>(LoadBalancers);

    public IEnumerable<LoadBalancer> LoadBalancers => Datacenters.SelectMany(d => d.LoadBalancers);

    /// <summary>The machines with several hosts.</summary>
    public IEnumerable<Machine> SharedMachines => _sharedMachines.Value.Values;

    /// <summary>The host's machine with all hosts on it.</summary>
    public Machine MachineOf(Host host) =>
        _sharedMachines.Value.TryGetValue(host.MachineId, out var machine) ? machine : new Machine([host]);

    /// <summary>
    /// The load balancers that share an address, one for each machine. keepalived assigns the address to the first one
    /// that works. Several datacenters can use the same address on a machine.
    /// </summary>
    /// <param name="balancer">One of them. Without a shared address, the result is empty.</param>
    public ImmutableArray<LoadBalancer> SharingVip(LoadBalancer balancer)
    {
        if (balancer.Vip is not { Text: var vip })
            return [];
        var datacenters = MachineOf(balancer)
            .LoadBalancers.Where(b => b.Vip?.Text == vip)
            .Select(b => b.Datacenter)
            .ToHashSet();
        return
        [
            .. LoadBalancers
                .Where(b => b.Vip?.Text == vip && datacenters.Contains(b.Datacenter))
                .DistinctBy(b => b.MachineId),
        ];
    }

    /// <summary>The topology without unmanaged hosts, which have no files in the bundle.</summary>
    public Topology Managed => _managed.Value;

    public ImmutableArray<ExpandedFile> GetCustomFiles(Host host) =>
        CustomFiles.TryGetValue(host.BundlePath, out var files) ? files : [];

    /// <summary>Adds the expanded custom files.</summary>
    /// <param name="files">By <see cref="Host.BundlePath"/>.</param>
    public Topology With(IReadOnlyDictionary<string, ImmutableArray<ExpandedFile>> files) => Copy(Datacenters, files);

    /// <summary>The same deployment with another name, which many files contain.</summary>
    public Topology WithName(string name) => name == Name ? this : Copy(Datacenters, name: name);

    /// <param name="path">The new <see cref="OutputPath"/>. Null keeps it.</param>
    public Topology WithOutput(string? path)
    {
        if (path is null || path == OutputPath)
            return this;
        // Only the README reads it, so the copy can share all that was derived.
        var copy = (Topology)MemberwiseClone();
        copy.OutputPath = path;
        return copy;
    }

    public Topology With(AclDefinitions acl) => Copy(Datacenters, acl: acl);

    public Topology With(TemplateSet templates) =>
        templates == Templates ? this : Copy(Datacenters, templates: templates);

    /// <summary>The results of each <see cref="Derived{T}"/> that has been asked for.</summary>
    internal ConcurrentDictionary<object, Lazy<object>> DerivedValues { get; } = [];

    private Topology OnlyManaged() =>
        Hosts.All(h => h.IsManaged)
            ? this
            : Copy([
                .. Datacenters.Select(d => new Datacenter(
                    d.Name,
                    d.Span,
                    OnlyManaged(d.Servers),
                    OnlyManaged(d.Clients),
                    OnlyManaged(d.LoadBalancers)
                )
                {
                    ServersSpan = d.ServersSpan,
                    Networks = d.Networks,
                    External = d.External,
                    Whole = d,
                }),
            ]);

    private Topology Copy(
        ImmutableArray<Datacenter> datacenters,
        IReadOnlyDictionary<string, ImmutableArray<ExpandedFile>>? files = null,
        TemplateSet? templates = null,
        AclDefinitions? acl = null,
        IEnumerable<ConfigEntry>? bootstrapped = null,
        string? name = null
    ) =>
        new(name ?? Name, datacenters)
        {
            Federation = Federation,
            Secrets = Secrets,
            Monitoring = name is null || Monitoring is null ? Monitoring : Monitoring with { Cluster = name },
            AcceptedRisks = AcceptedRisks,
            Deploy = Deploy,
            IsImported = IsImported,
            Identity = Identity,
            InventoryPath = InventoryPath,
            OutputPath = OutputPath,
            Header = Header,
            ConfigEntries = ConfigEntries,
            BootstrappedEntries = bootstrapped ?? BootstrappedEntries,
            KvPairs = KvPairs,
            PreparedQueries = PreparedQueries,
            CustomFiles = files ?? CustomFiles,
            Templates = templates ?? Templates,
            AclDefinitions = acl ?? AclDefinitions,
        };

    private static ImmutableArray<T> OnlyManaged<T>(ImmutableArray<T> hosts)
        where T : Host => hosts.RemoveAll(h => !h.IsManaged);
}

/// <summary>
/// Skips agents whose settings equal those of an earlier one, so that rules report each mistake once and stay fast. Two
/// agents are equal if they have the same datacenter, role, version, installation, and declared values without
/// placeholders. Addresses and ports can still differ, so rules about these must look at all agents.
/// </summary>
internal static class DistinctAgents
{
    /// <param name="services">The services that count as settings of an agent.</param>
    public static ImmutableArray<Agent> Filter(IEnumerable<Agent> agents, Func<Agent, MapValue> services)
    {
        var seen = new HashSet<Key>();
        var distinct = ImmutableArray.CreateBuilder<Agent>();
        foreach (var agent in agents)
        {
            // With placeholders, equal settings can mean something else on each host.
            if (agent.DeclaredConfig.HasPlaceholders || services(agent).HasPlaceholders)
                distinct.Add(agent);
            else if (seen.Add(KeyOf(agent)))
                distinct.Add(agent);
        }

        return distinct.ToImmutable();

        Key KeyOf(Agent agent) =>
            new(
                agent.Datacenter,
                agent.IsServer,
                agent.Version,
                agent.DeclaredConfig,
                services(agent),
                agent.Security,
                agent.Install.Source,
                agent.Settings,
                agent.DnsForward
            );
    }

    /// <summary>Values are compared by reference, because hosts of a group share theirs.</summary>
    private readonly record struct Key(
        string Datacenter,
        bool IsServer,
        ConsulVersion Version,
        MapValue Config,
        MapValue Services,
        SecurityBlocks Security,
        MapValue Install,
        MapValue Settings,
        DnsForward? DnsForward
    );
}
