using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The part of an inventory that makes a <see cref="Lookup"/>.</summary>
public enum LookupKind
{
    Query,

    /// <summary>An upstream of a sidecar, or a service of a gateway.</summary>
    Upstream,

    /// <summary>A subset to which a router, a splitter or a resolver sends calls.</summary>
    Subset,

    /// <summary>An entry of <c>uses</c>.</summary>
    Use,

    /// <summary>An item of <c>looks_up</c> in an app's preset.</summary>
    Preset,
    ScrapeJob,

    /// <summary>A DNS name in the value of a key.</summary>
    KeyValue,
    Watch,
}

/// <summary>A question that a user asks Consul, with its answer.</summary>
/// <param name="Datacenter">Where the user asks.</param>
/// <param name="Span">The place that names the target.</param>
public sealed record Lookup(LookupKind Kind, ConsulUser User, string Datacenter, LookupTarget Target, SourceSpan Span)
{
    public LookupResult Answer { get; init; } = LookupResult.Unknown;

    /// <summary>
    /// The denial that follows from the token's policies in the inventory, or null if they allow the look-up. It isn't
    /// the <see cref="Answer"/> if the token also has policies that the inventory doesn't show.
    /// </summary>
    public LookupResult? Denial { get; init; }

    /// <summary>The hosts that ask. Empty if any host can.</summary>
    public IReadOnlyList<Host> Hosts { get; init; } = [];

    /// <summary>An upstream's own port, or the port that follows a name in a key. Null if there is none.</summary>
    public int? Port { get; init; }

    /// <summary>In the mesh, what the user names. Entries can lead from there to another target.</summary>
    public MeshTarget? Call { get; init; }

    /// <summary>The name in <see cref="Call"/>.</summary>
    public string? Destination => Call?.Name;

    internal GatewayModes GatewayModes { get; init; } = GatewayModes.None;

    /// <summary>The part of the user's calls that splitters send to this target, above 0 and up to 1.</summary>
    public double Share { get; init; } = 1;

    /// <summary>Whether its user asks through DNS: a program on a host, or the reader of a key with a name.</summary>
    public bool UsesDns => User.Kind is UserKind.Hosts or UserKind.Key;

    /// <summary>Names it in the middle of a sentence, such as "`primary.db.service.consul`".</summary>
    public string Describe(Topology topology) =>
        Target.Describe(topology, viaApi: User.Kind is UserKind.App or UserKind.Watch);

    /// <summary>The best way to ask that the inventory gives its user on a host.</summary>
    public WayToAsk FindWayToAsk(Host host)
    {
        if (host is not Agent { IsManaged: true } agent)
            return WayToAsk.Unknown;
        if (User.Kind == UserKind.App)
            return HttpApi.FromAgent(agent) is null ? WayToAsk.None : WayToAsk.Port;
        if (!UsesDns)
            return WayToAsk.Unknown;
        if (!agent.Ports.Dns.IsOpen)
            return WayToAsk.None;
        var isResolver = agent.Ports.Dns.Number == DnsService.StandardPort;
        return isResolver || agent.DnsForward is not null ? WayToAsk.Resolver : WayToAsk.Port;
    }
}

/// <summary>How a program reaches the agent of its host.</summary>
public enum WayToAsk
{
    /// <summary>The inventory doesn't configure the host's agent, or the agent itself asks.</summary>
    Unknown,
    None,

    /// <summary>The agent's port is open. For DNS, the team can have its own resolver in front of it.</summary>
    Port,

    /// <summary>The host's resolver leads to the agent.</summary>
    Resolver,
}

/// <summary>What a <see cref="LookupTarget"/> names.</summary>
public enum TargetKind
{
    Service,

    /// <summary>The proxies of a service, after routers, splitters and resolvers have applied.</summary>
    Mesh,
    Query,

    /// <summary>All services that a <see cref="ServiceSelector"/> selects.</summary>
    Search,

    /// <summary>One key, or all keys with a prefix.</summary>
    Key,
    Node,
}

/// <summary>What a user asks for. Each text is empty if the user doesn't set it.</summary>
/// <param name="Datacenter">The datacenter that answers, or that imports the service from <see cref="Peer"/>.</param>
public sealed record LookupTarget(TargetKind Kind, string Name, string Datacenter)
{
    /// <summary>An instance must have all of them. Only a watch can ask for more than one.</summary>
    public NameSet Tags { get; init; } = NameSet.Empty;

    /// <summary>Null unless it is a <see cref="TargetKind.Search"/>, which has no name.</summary>
    public ServiceSelector? Selector { get; private init; }

    /// <summary>Whether it asks for all keys that start with its name.</summary>
    public bool IsPrefix { get; init; }

    public string Subset { get; init; } = "";

    public string Peer { get; init; } = "";

    /// <summary>Whether a proxy asks for a prepared query, which then returns only proxies.</summary>
    public bool IsForProxy { get; init; }

    /// <summary>Whether it asks for a key, alone or among others.</summary>
    public bool Includes(KvPair pair)
    {
        if (Kind != TargetKind.Key || Datacenter != pair.Datacenter)
            return false;
        return IsPrefix ? pair.Key.StartsWith(Name, StringComparison.Ordinal) : pair.Key == Name;
    }

    internal static LookupTarget FromSelector(ServiceSelector selector, string datacenter) =>
        new(TargetKind.Search, "", datacenter) { Selector = selector };

    internal static LookupTarget FromMesh(MeshTarget end) =>
        end.IsQuery
            ? new LookupTarget(TargetKind.Query, end.Name, end.Datacenter) { IsForProxy = true }
            : new LookupTarget(TargetKind.Mesh, end.Name, end.Datacenter) { Subset = end.Subset, Peer = end.Peer };

    /// <summary>Parses <c>[TAG.]NAME[@DATACENTER]</c>. Only a service has a tag, and that can contain dots.</summary>
    /// <param name="datacenter">The default.</param>
    public static LookupTarget Parse(TargetKind kind, string text, string datacenter)
    {
        if (kind == TargetKind.Key)
            return new LookupTarget(kind, text, datacenter) { IsPrefix = text.EndsWith('/') };
        var at = text.LastIndexOf('@');
        var name = at < 0 ? text : text[..at];
        var target = new LookupTarget(kind, name, at < 0 ? datacenter : text[(at + 1)..]);
        var dot = kind == TargetKind.Service ? name.LastIndexOf('.') : -1;
        return dot < 0 ? target : target with { Tags = new([name[..dot]]), Name = name[(dot + 1)..] };
    }

    /// <summary>Parses a DNS name without its domain, such as <c>primary.db.service.dc2</c>.</summary>
    /// <returns>Null unless it names a service, a prepared query or a node.</returns>
    /// <remarks>Consul's documentation "Perform static DNS queries".</remarks>
    public static LookupTarget? ParseDnsName(string name, string datacenter)
    {
        var labels = name.ToLowerInvariant().Split('.');
        var marker = Array.FindLastIndex(labels, label => label is "service" or "query" or "node");
        // A name must precede the marker. After it, there can be nothing, `DATACENTER`, or `DATACENTER.dc`.
        if (marker < 1 || labels[(marker + 1)..] is not ([] or [_] or [_, "dc"]))
            return null;
        datacenter = labels.ElementAtOrDefault(marker + 1) ?? datacenter;
        var kind = Enum.Parse<TargetKind>(labels[marker], ignoreCase: true);
        // The form of RFC 2782 is _NAME._TAG, where _tcp stands for no tag.
        if (labels[..marker] is [['_', .. var service], ['_', .. var tag]])
            return new LookupTarget(kind, service, datacenter) { Tags = tag == "tcp" ? NameSet.Empty : new([tag]) };
        return Parse(kind, string.Join('.', labels[..marker]), datacenter);
    }

    /// <summary>Names the look-up in the middle of a sentence, such as "`primary.db.service.consul`".</summary>
    /// <param name="viaApi">Whether the user asks through the API, so that a DNS name would mislead.</param>
    internal string Describe(Topology topology, bool viaApi)
    {
        var domain = topology.Agents.IsEmpty ? "consul" : DnsService.DomainOf(topology.Agents[0]);
        var name = FullName.Truncate();
        var peer = Peer == "" ? "" : $" of the peer `{Peer.Truncate()}`";
        return Kind switch
        {
            TargetKind.Mesh when Subset != "" => $"the subset `{Subset.Truncate()}` of `{name}`",
            TargetKind.Mesh => $"the upstream `{name}`{peer}",
            TargetKind.Search => $"the search for {Selector}",
            TargetKind.Key => $"a request for the key `{name}`",
            TargetKind.Service when viaApi => $"a request for the service `{name}`",
            TargetKind.Query when viaApi => $"a request for the prepared query `{name}`",
            _ => $"`{name}.{Kind.ToString().ToLowerInvariant()}.{domain}`",
        };
    }

    /// <summary>The name after its tags, such as <c>primary.db</c>. For a search, what it selects.</summary>
    public string FullName => Selector?.ToString() ?? string.Join('.', [.. Tags.Items, Name]);
}

/// <summary>Names or tags without an order. Two sets are equal if they have the same items.</summary>
public sealed record NameSet
{
    public NameSet(IEnumerable<string> names) =>
        Items = [.. names.Where(name => name != "").Distinct().Order(StringComparer.Ordinal)];

    public static NameSet Empty { get; } = new([]);

    public ImmutableArray<string> Items { get; }

    public bool IsEmpty => Items.IsEmpty;

    /// <summary>Such as "the tags `a` and `b`", for the noun "tag".</summary>
    public string Describe(string noun) =>
        $"the {noun}{(Items.Length > 1 ? "s" : "")} {Sentences.List(Items.Select(item => $"`{item.Truncate()}`"))}";

    public bool Equals(NameSet? other) => other is not null && Items.SequenceEqual(other.Items);

    public override int GetHashCode() => HashCode.Combine(Items.FirstOrDefault());

    public override string ToString() => string.Join(", ", Items);
}
