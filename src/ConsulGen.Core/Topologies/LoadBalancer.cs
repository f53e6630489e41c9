using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A proxy in front of a datacenter's agents.</summary>
public sealed record LoadBalancer(string Name, string Datacenter, string Address, SourceSpan Span)
    : Host(Name, Datacenter, Address, Span)
{
    public override Role Role => Role.LoadBalancer;

    /// <summary>The ports that it forwards, in the order of Consul's ports, servers before clients.</summary>
    public ImmutableArray<Listener> Listeners { get; init; } = [];

    /// <summary>
    /// The agents behind its site if it has no listener for the API. Nothing listens for this route. Otherwise null.
    /// </summary>
    public Listener? SiteRoute { get; init; }

    /// <summary>All ports of agents that it connects to: those of its listeners, and that of its site.</summary>
    public ImmutableArray<Listener> Routes => SiteRoute is null ? Listeners : Listeners.Add(SiteRoute);

    /// <summary>Additional nginx directives. Empty for other software.</summary>
    public MapValue Nginx => Settings.Map("nginx");

    public required BalancerSoftware Kind { get; init; }

    /// <inheritdoc cref="BalancerSoftware.Name"/>
    public string Software => Kind.Name;

    /// <summary>The IP address that it shares with other load balancers. Null if there is none.</summary>
    public ScalarValue? Vip { get; init; }

    /// <summary>The address that clients use.</summary>
    public string PublicAddress => Vip?.Text ?? Address;

    /// <summary>All addresses at which it listens.</summary>
    public ImmutableArray<string> Addresses => Vip is null ? [Address] : [Address, Vip.Text];

    /// <summary>Whether it accepts UDP too.</summary>
    public bool AnswersUdp(Listener listener) => listener.Name.Name == "dns" && Kind.ForwardsUdp;

    /// <summary>
    /// Whether ConsulGen sends all connections of a caller to one agent, because only that agent knows the services
    /// that the caller has registered. False if the inventory chooses another method, or sets <c>hash</c> itself.
    /// </summary>
    public bool PinsCallers(Listener listener)
    {
        if (listener.Name.Name is not ("http" or "https"))
            return false;
        var directives = NginxOverrides.Find(Nginx, listener.Name, upstream: true);
        return directives.Find("hash") is null && !directives.Entries.Any(TurnsOnMethod);

        static bool TurnsOnMethod(Entry directive) =>
            NginxDirectives.IsBalancing(directive.Key)
            && directive.Value is not (ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Text: "false" });
    }
}

/// <summary>A port of a load balancer, with the agents to which it forwards connections.</summary>
/// <param name="Port">The load balancer's own port, with its offset, or the one in nginx's <c>listen</c>.</param>
/// <param name="Backends">The agents of this role with an open port. If there are none, a rule reports it.</param>
public sealed record Listener(PortName Name, int Port, Role Role, ImmutableArray<Agent> Backends, SourceSpan Span)
{
    /// <summary>Enough for Consul's default of 10 minutes, and its random delay.</summary>
    public const int DefaultTimeoutMinutes = 11;

    /// <summary>haproxy rejects timeouts of 25 days.</summary>
    private const int MaxTimeoutMinutes = 24 * 24 * 60;

    /// <summary>How long a blocking query through it can take. 0 if it isn't for the HTTP API.</summary>
    public double LongestQuerySeconds { get; init; }

    /// <summary>How long the load balancer keeps an idle connection.</summary>
    public int TimeoutMinutes => ComputeTimeoutMinutes(LongestQuerySeconds);

    /// <summary>The addresses that it listens on. With nginx's <c>listen</c>, they can be 0.0.0.0 or ::.</summary>
    public required ImmutableArray<string> Binds { get; init; }

    /// <summary>A proxy's timeout that doesn't interrupt a blocking query of this length.</summary>
    public static int ComputeTimeoutMinutes(double querySeconds) =>
        (int)Math.Clamp(Math.Floor(querySeconds / 60) + 1, DefaultTimeoutMinutes, MaxTimeoutMinutes);
}

/// <summary>The password that load balancers with a shared address use between them.</summary>
public static class VipPassword
{
    public const string Name = "vip_password";

    /// <summary>
    /// Its path on each load balancer. Null if the inventory has no such file. keepalived can't read environment
    /// variables.
    /// </summary>
    public static string? FileOf(Topology topology) =>
        topology.Secrets.GetValueOrDefault(Name) is { Source: SecretSource.File } secret ? secret.Text : null;
}

/// <summary>
/// Directives in the inventory's <c>nginx</c> block. At the top, they apply to all listeners except DNS. Below a
/// listener's name, they apply to that one. Those below <c>upstream</c> apply to the upstream.
/// </summary>
public static class NginxOverrides
{
    public const string Upstream = "upstream";

    /// <summary>The directives of a listener's server or upstream.</summary>
    public static MapValue Find(MapValue nginx, PortName listener, bool upstream)
    {
        var general = listener.Name == "dns" ? MapValue.Empty : nginx;
        return Merge.Maps(Part(general, upstream), Part(nginx.Map(listener.Name), upstream));
    }

    /// <summary>The TCP sockets in a listener's <c>listen</c>. Empty if the inventory doesn't replace ours.</summary>
    public static List<(string Address, int Port)> ListSockets(MapValue nginx, PortName listener)
    {
        var sockets = new List<(string Address, int Port)>();
        foreach (var words in Find(nginx, listener, upstream: false)["listen"]?.Texts().Select(t => t.Split(' ')) ?? [])
        {
            var colon = words[0].LastIndexOf(':');
            var address = colon < 0 || words[0][..colon] == "*" ? "0.0.0.0" : words[0][..colon].Trim('[', ']');
            var hasPort = ushort.TryParse(words[0][(colon + 1)..], CultureInfo.InvariantCulture, out var port);
            if (hasPort && Address.IsValid(address) && !words.Contains("udp"))
                sockets.Add((Address.Canonical(address), port));
        }

        return sockets;
    }

    /// <summary>All directives that belong to a listener, and whether they are for its upstream.</summary>
    public static IEnumerable<(Entry Directive, bool OfUpstream)> All(MapValue nginx)
    {
        foreach (var block in PortName.All.Select(listener => nginx.Map(listener.Name)).Prepend(nginx))
        {
            foreach (var directive in Part(block, upstream: false).Without(Nginx.FirstRule).Entries)
                yield return (directive, false);
            foreach (var directive in Part(block, upstream: true).Without(Nginx.FirstRule).Entries)
                yield return (directive, true);
        }
    }

    private static MapValue Part(MapValue directives, bool upstream) =>
        upstream ? directives.Map(Upstream) : MapValue.Sorted(directives.Entries.Where(e => e.Value is not MapValue));
}
