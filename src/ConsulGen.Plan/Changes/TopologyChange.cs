using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The difference between two topologies.</summary>
public sealed class TopologyChange
{
    private readonly HostChanges _hosts;
    private readonly Lazy<Pairs> _pairs;
    private readonly Lazy<ClusterObjects> _objects;
    private readonly Lazy<ImmutableArray<Difference>> _differences;

    internal TopologyChange(Topology old, Topology next, HostChanges hosts)
    {
        Old = old;
        New = next;
        _hosts = hosts;
        _pairs = new(() => new Pairs(this));
        _objects = new(() => new ClusterObjects(this));
        _differences = new(() =>
            [
                .. new HostDifferences(this).List(),
                .. ServiceDifferences.List(this),
                .. new ClusterDifferences(this, Objects).List(),
            ]
        );
    }

    public Topology Old { get; }

    public Topology New { get; }

    /// <summary>In ordinal order of names.</summary>
    public ImmutableArray<DatacenterChange> Datacenters => _hosts.Datacenters;

    /// <summary>Without duplicates, by datacenter, in natural order of names.</summary>
    public ImmutableArray<AgentChange> Agents => _hosts.Agents;

    /// <summary>In ordinal order of datacenters and names.</summary>
    public ImmutableArray<LoadBalancerChange> LoadBalancers => _hosts.LoadBalancers;

    /// <summary>Whether both bundles can be built, so that their files were compared.</summary>
    public bool HasFiles { get; init; }

    /// <summary>All that the authors of the two inventories have written differently.</summary>
    public ImmutableArray<Difference> Differences => _differences.Value;

    /// <summary>The changes of what lives in Consul itself, such as tokens and keys.</summary>
    internal ClusterObjects Objects => _objects.Value;

    /// <summary>What runs after the deployment: the new topology, with the entries that Consul keeps.</summary>
    internal Topology Result => field ??= New.AfterReplacing(Old);

    /// <summary>The predecessor of each host, instance, app, token, look-up and key.</summary>
    internal Pairs Pairs => _pairs.Value;

    /// <inheritdoc cref="PlanSettings.Secrets"/>
    public ImmutableArray<SecretsChange> Secrets { get; init; } = [];

    /// <summary>Whether it renews a certificate, or takes a step of a rotation.</summary>
    public bool ReplacesSecrets => Secrets.Any(s => s.Entries.Exists(e => e.Kind == DifferenceKind.Changed));

    /// <summary>The start of the day of the change, in UTC. Null if it isn't known.</summary>
    public DateTime? Today { get; init; }

    /// <summary>The name under which the cluster runs. Null if it isn't known.</summary>
    public string? OldName { get; init; }

    /// <summary>The changes that count for single datacenters in place of this one, by their name.</summary>
    public ImmutableDictionary<string, TopologyChange> Replacements { get; init; } =
        ImmutableDictionary<string, TopologyChange>.Empty;

    /// <summary>Whether it is the first inventory of a cluster that already runs.</summary>
    public bool IsTakeover => New.IsImported && Old.Datacenters.IsEmpty;

    /// <summary>The servers, then the clients, then the load balancers.</summary>
    public IEnumerable<HostChange> Hosts =>
        Agents
            .OrderByDescending(a => a.Agent.IsServer)
            .Select(a => new HostChange(a.Agent, a.Update, a.Keys) { Old = a.Old, Files = a.Files })
            .Concat(
                LoadBalancers.Select(b => new HostChange(b.Balancer, b.Update, b.Keys) { Old = b.Old, Files = b.Files })
            );

    /// <summary>
    /// Whether the agent can get another gossip key. Another name or file for the secret doesn't change its value.
    /// </summary>
    public bool RotatesGossipKey(AgentChange agent)
    {
        if (agent.Key("encrypt") is not { Old: { } old, New: { } next })
            return false;
        var newSource = SourceOf(next, New);
        return SourceOf(old, Old) is SecretSource.Literal
            || newSource is SecretSource.Literal or SecretSource.Environment or SecretSource.Command;

        static SecretSource? SourceOf(Value key, Topology topology) =>
            key is SecretValue secret ? topology.Secrets.GetValueOrDefault(secret.Name)?.Source : SecretSource.Literal;
    }

    /// <summary>
    /// Whether a deployment can't see a removed datacenter, because no server stays that has recorded it.
    /// </summary>
    public bool IsAbandoned(string datacenter) =>
        Old.AreSeparate
        && Datacenter(datacenter) is { New: null }
        && !Datacenters.Any(d => d.KeptServers.Any(s => s is { Old.IsManaged: true, New.IsManaged: true }));

    /// <summary>Whether the old inventory declares a service, and the new one doesn't.</summary>
    public bool RemovesService(string name) =>
        Old.Effects.Catalog.Declares(name) && !New.Effects.Catalog.Declares(name);

    public DatacenterChange? Datacenter(string name) => Datacenters.FirstOrDefault(d => d.Name == name);

    /// <summary>The topology that has the datacenter's old agents.</summary>
    public Topology OldOf(string datacenter) => Replacements.GetValueOrDefault(datacenter)?.Old ?? Old;
}

/// <summary>The change of one datacenter. At least one of the two exists.</summary>
/// <param name="Agents">All agents before or after the change, in natural order of names. An agent that moves is in
/// both datacenters.</param>
public sealed record DatacenterChange(string Name, Datacenter? Old, Datacenter? New, ImmutableArray<AgentChange> Agents)
{
    public bool IsLive => Old is { Servers.IsEmpty: false };

    /// <summary>Whether it runs, and still has servers after the change.</summary>
    public bool StaysLive => IsLive && New is { Servers.IsEmpty: false };

    /// <summary>The number of servers that can fail before the change.</summary>
    public int Tolerance => OldQuorum.Tolerance;

    private Quorum OldQuorum => Voters.QuorumOf(Old);

    /// <summary>The word for voters when the numbers before and after are compared.</summary>
    public string Noun => NounOf(Old) == NounOf(New) ? NounOf(New) : "voter";

    /// <summary>
    /// Whether the datacenter stops if these servers are down together. With a single voter, it is only interrupted.
    /// </summary>
    public bool StopsWithout(IEnumerable<AgentChange> servers) =>
        VotersOf(servers).Count > Tolerance && OldQuorum.Voters > 1;

    /// <summary>The servers among these that can vote at the same time before the change.</summary>
    public List<AgentChange> VotersOf(IEnumerable<AgentChange> servers)
    {
        var known = servers.Where(s => OldServer(s) is not null).ToList();
        var voters = Voters
            .Select(known.Select(OldServer).OfType<Agent>())
            .ToHashSet<Agent>(ReferenceEqualityComparer.Instance);
        return known.FindAll(s => OldServer(s) is { } old && voters.Contains(old));
    }

    /// <summary>The agent as a server of this datacenter before the change. Null if it wasn't one.</summary>
    public Agent? OldServer(AgentChange agent) =>
        agent.Old is { IsServer: true } old && old.Datacenter == Name ? old : null;

    /// <summary>The agent as a server of this datacenter after the change. Null if it isn't one.</summary>
    public Agent? NewServer(AgentChange agent) =>
        agent.New is { IsServer: true } next && next.Datacenter == Name ? next : null;

    /// <summary>Servers before and after the change.</summary>
    public IEnumerable<AgentChange> KeptServers =>
        Servers.Where(a => OldServer(a) is not null && NewServer(a) is not null);

    /// <summary>New servers, including clients that become servers.</summary>
    public IEnumerable<AgentChange> AddedServers => Servers.Where(a => OldServer(a) is null);

    /// <summary>Removed servers, including those that become clients.</summary>
    public IEnumerable<AgentChange> RemovedServers => Servers.Where(a => NewServer(a) is null);

    public IEnumerable<AgentChange> Clients => Agents.Where(a => OldServer(a) is null && NewServer(a) is null);

    /// <summary>The inventory's list of servers.</summary>
    public SourceSpan ServersSpan => (New ?? Old)?.ServersSpan ?? SourceSpan.None;

    /// <summary>Servers before or after the change.</summary>
    private List<AgentChange> Servers => field ??= [.. Agents.Where(a => (OldServer(a) ?? NewServer(a)) is not null)];

    private static string NounOf(Datacenter? datacenter) =>
        Voters.QuorumOf(datacenter).VoterNoun(datacenter?.ServerCount ?? 0);
}

/// <summary>The change of one agent. At least one of the two exists.</summary>
/// <param name="Old">Null for a new agent.</param>
/// <param name="New">Null for a removed agent.</param>
public sealed record AgentChange(Agent? Old, Agent? New)
{
    /// <summary>The changed keys, in ordinal order of paths. Empty for a new or removed agent.</summary>
    public ImmutableArray<KeyChange> Keys { get; init; } = [];

    /// <summary>The new agent, or the old one if it is removed.</summary>
    public Agent Agent => New ?? Old ?? throw new InvalidOperationException("an agent changes from nothing to nothing");

    public string Name => Agent.Name;

    public HostUpdate Update { get; init; }

    /// <summary>The generated files that differ. Empty for a new or removed host.</summary>
    public ImmutableArray<ChangedFile> Files { get; init; } = [];

    /// <summary>Whether the running agent stops, and starts again with or without its data.</summary>
    public bool Restarts => Update is HostUpdate.Restart or HostUpdate.Replace;

    /// <summary>Whether the agent stays as it is. Its firewall can change.</summary>
    public bool IsSame => Old is not null && New is not null && Keys is ([] or [{ Path: "firewall" }]);

    /// <summary>The versions before and after. Null if they are equal, or if one isn't known.</summary>
    public (ConsulVersion Old, ConsulVersion New)? VersionChange()
    {
        if (Old is not { HasKnownVersion: true } || New is not { HasKnownVersion: true })
            return null;
        return Old.Version == New.Version ? null : (Old.Version, New.Version);
    }

    /// <summary>The change of a key, or null if the effective value stays the same.</summary>
    public KeyChange? Key(string path) => Keys.FirstOrDefault(k => k.Path == path && !k.KeepsValue);

    /// <summary>The changes at and below a path.</summary>
    public IEnumerable<KeyChange> ChangesUnder(string path) => Keys.Where(key => key.KeyPath.IsAtOrBelow(path));

    /// <summary>The position of the first changed key, or of the host for a derived one.</summary>
    public SourceSpan SpanOf(params ReadOnlySpan<string> paths)
    {
        foreach (var path in paths)
            if (ChangesUnder(path).Select(k => k.Span).FirstOrDefault(s => s.Exists) is { Exists: true } span)
                return span;
        return Agent.Span;
    }
}

/// <summary>The change of one load balancer. At least one of the two exists.</summary>
/// <param name="Keys">In ordinal order of paths, such as <c>address</c>, <c>listeners.servers.http</c> or
/// <c>nginx.…</c>.</param>
public sealed record LoadBalancerChange(LoadBalancer? Old, LoadBalancer? New, ImmutableArray<KeyChange> Keys)
{
    public LoadBalancer Balancer =>
        New ?? Old ?? throw new InvalidOperationException("a load balancer changes from nothing to nothing");

    public HostUpdate Update { get; init; }

    /// <inheritdoc cref="AgentChange.Files"/>
    public ImmutableArray<ChangedFile> Files { get; init; } = [];
}

/// <summary>A changed value of one host.</summary>
/// <param name="Path">As in <c>inspect</c>, but without <c>agent.</c>: <c>ports.http</c>, <c>services.web.port</c>,
/// <c>consul.version</c>, or <c>systemd.Service.LimitNOFILE</c>.</param>
/// <param name="Old">Null if it is new.</param>
/// <param name="New">Null if it is removed.</param>
public sealed record KeyChange(string Path, Value? Old, Value? New, ChangeClass Class)
{
    /// <summary>The path of the change that stands for files which none of the host's own keys explains.</summary>
    public const string FilesPath = "generated files";

    internal KeyPath KeyPath => new(Path);

    internal bool HoldsSecret => Old?.HoldsSecret is true || New?.HoldsSecret is true;

    /// <summary>
    /// Whether the effective value stays, for example if only its key is renamed or a default is written down.
    /// </summary>
    public bool KeepsValue { get; init; }

    /// <summary>Whether the old inventory has the value under another key.</summary>
    public bool IsRename { get; init; }

    /// <summary>
    /// The agent's port before and after, which applies where a port or a join list names none. Off for other keys.
    /// </summary>
    public (Port Old, Port New) Ports { get; init; }

    /// <summary>The ports that a changed firewall newly opens to everyone.</summary>
    public ImmutableArray<string> OpenedToEveryone { get; init; } = [];

    /// <summary>The callers outside the cluster that a changed firewall no longer lets through.</summary>
    internal ImmutableArray<LockedOutCaller> LockedOut { get; init; } = [];

    /// <summary>Why the change has this class, if it isn't obvious.</summary>
    public string? Note { get; init; }

    /// <summary>Its position in the new inventory, or in the old one. None if it is derived.</summary>
    public SourceSpan Span
    {
        get
        {
            if (New is { Span.Exists: true })
                return New.Span;
            if (New is null)
                return Old?.Span ?? SourceSpan.None;
            return SourceSpan.None;
        }
    }

    /// <summary>A change without values, which has only a note about files.</summary>
    internal static KeyChange ForFiles(string note) =>
        new(FilesPath, MapValue.Empty, MapValue.Empty, ChangeClass.NoEffect) { Note = note };

    /// <summary>Writes the start of a message: "`bootstrap_expect` changes from 3 to 5".</summary>
    public string Describe() =>
        (Old, New) switch
        {
            (null, _) => $"`{Path}` is set to {New}",
            (_, null) => $"`{Path}` is removed",
            _ => $"`{Path}` changes from {Old} to {New}",
        };
}

/// <summary>
/// What a running agent needs for the change of one key, from least to most. Only <see cref="HostUpdate"/> says what a
/// deployment does.
/// </summary>
public enum ChangeClass
{
    /// <summary>Nothing. The next start reads the new value.</summary>
    NoEffect,

    /// <summary>SIGHUP or <c>consul reload</c> is enough.</summary>
    Reload,

    Restart,

    /// <summary>A restart that other agents notice.</summary>
    Procedure,

    /// <summary>The agent must leave, lose its data, and join as a new one.</summary>
    NotInPlace,
}
