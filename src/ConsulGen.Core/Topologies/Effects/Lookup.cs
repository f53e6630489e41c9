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
    public Answer Answer { get; init; } = Answer.Unknown;

    /// <summary>The hosts that ask. Empty if any host can.</summary>
    public IReadOnlyList<Host> Hosts { get; init; } = [];

    /// <summary>An upstream's own port, or the port that follows a name in a key. Null if there is none.</summary>
    public int? Port { get; init; }

    /// <summary>In the mesh, the service that the user names. Its entries can lead to another target.</summary>
    public string? Destination { get; init; }

    /// <summary>The part of the user's calls that splitters send to this target, above 0 and up to 1.</summary>
    public double Share { get; init; } = 1;
}

/// <summary>What a <see cref="LookupTarget"/> names.</summary>
public enum TargetKind
{
    Service,

    /// <summary>The proxies of a service, after routers, splitters and resolvers have applied.</summary>
    Mesh,
    Query,

    /// <summary>All services with a tag.</summary>
    Tag,

    /// <summary>One key, or all keys below a name that ends with a slash.</summary>
    Key,
    Node,
}

/// <summary>What a user asks for. Each text is empty if the user doesn't set it.</summary>
/// <param name="Datacenter">The datacenter that answers, or that imports the service from <see cref="Peer"/>.</param>
public sealed record LookupTarget(TargetKind Kind, string Name, string Datacenter)
{
    public string Tag { get; init; } = "";

    public string Subset { get; init; } = "";

    public string Peer { get; init; } = "";

    /// <summary>Whether a proxy asks for a prepared query, which then returns only proxies.</summary>
    public bool IsForProxy { get; init; }

    /// <summary>Parses <c>[TAG.]NAME[@DATACENTER]</c>. Only a service has a tag, and that can contain dots.</summary>
    /// <param name="datacenter">The default.</param>
    public static LookupTarget Parse(TargetKind kind, string text, string datacenter)
    {
        var at = kind == TargetKind.Key ? -1 : text.LastIndexOf('@');
        var name = at < 0 ? text : text[..at];
        var target = new LookupTarget(kind, name, at < 0 ? datacenter : text[(at + 1)..]);
        var dot = kind == TargetKind.Service ? name.LastIndexOf('.') : -1;
        return dot < 0 ? target : target with { Tag = name[..dot], Name = name[(dot + 1)..] };
    }

    /// <summary>Parses a DNS name without its domain, such as <c>primary.db.service.dc2</c>.</summary>
    /// <returns>Null unless it names a service, a prepared query or a node.</returns>
    /// <remarks>Consul's documentation "Perform static DNS queries".</remarks>
    public static LookupTarget? ParseDnsName(string name, string datacenter)
    {
        var labels = name.ToLowerInvariant().Split('.');
        var marker = Array.FindLastIndex(labels, label => label is "service" or "query" or "node");
        if (marker < 1 || labels[(marker + 1)..] is not ([] or [_] or [_, "dc"]))
            return null;
        datacenter = labels.ElementAtOrDefault(marker + 1) ?? datacenter;
        var kind = Enum.Parse<TargetKind>(labels[marker], ignoreCase: true);
        // The form of RFC 2782 is _NAME._TAG, where _tcp stands for no tag.
        if (labels[..marker] is [['_', .. var service], ['_', .. var tag]])
            return new LookupTarget(kind, service, datacenter) { Tag = tag == "tcp" ? "" : tag };
        return Parse(kind, string.Join('.', labels[..marker]), datacenter);
    }

    /// <summary>Names the look-up in the middle of a sentence, such as "`primary.db.service.consul`".</summary>
    public string Describe(Topology topology)
    {
        var domain = topology.Agents.IsEmpty ? "consul" : DnsService.DomainOf(topology.Agents[0]);
        var name = (Tag == "" ? Name : $"{Tag}.{Name}").Truncate();
        var peer = Peer == "" ? "" : $" of the peer `{Peer.Truncate()}`";
        return Kind switch
        {
            TargetKind.Mesh when Subset != "" => $"the subset `{Subset.Truncate()}` of `{name}`",
            TargetKind.Mesh => $"the upstream `{name}`{peer}",
            TargetKind.Tag => $"the search for the tag `{name}`",
            TargetKind.Key => $"a request for the key `{name}`",
            _ => $"`{name}.{Kind.ToString().ToLowerInvariant()}.{domain}`",
        };
    }
}
