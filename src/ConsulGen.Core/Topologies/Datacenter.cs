using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A datacenter, with one gossip pool and one Raft cluster.</summary>
/// <param name="Servers">In natural order of names, like all hosts.</param>
public sealed record Datacenter(
    string Name,
    SourceSpan Span,
    ImmutableArray<Agent> Servers,
    ImmutableArray<Agent> Clients,
    ImmutableArray<LoadBalancer> LoadBalancers
)
{
    private readonly Lazy<Dictionary<string, List<Agent>>> _addresses = new(() =>
        AgentsByAddress.Create([.. Servers, .. Clients])
    );

    /// <summary>The agents by the addresses that others use for them.</summary>
    public IReadOnlyDictionary<string, List<Agent>> Addresses => _addresses.Value;

    /// <summary>Servers first.</summary>
    public ImmutableArray<Agent> Agents { get; } = [.. Servers, .. Clients];

    /// <summary>The agent that stands for its pool of servers. Null if its servers are single hosts.</summary>
    public Agent? ServerPool => Servers.FirstOrDefault(s => s.Pool is not null);

    /// <summary>The number of machines that run a server. A pool counts with its size.</summary>
    public int ServerCount => Servers.Sum(s => s.Size);

    /// <summary>Servers, clients, and then load balancers.</summary>
    public IEnumerable<Host> Hosts => Agents.Concat<Host>(LoadBalancers);

    /// <summary>The inventory's list of servers.</summary>
    public SourceSpan ServersSpan { get; init; } = Span;

    /// <inheritdoc cref="DatacenterEntry.Networks"/>
    public ImmutableArray<string> Networks { get; init; } = [];

    /// <summary>The services of machines without an agent, in the order of the machines' names.</summary>
    public ImmutableArray<ExternalService> External { get; init; } = [];

    /// <summary>Replaces agents everywhere, also behind load balancers and for their external services.</summary>
    /// <param name="change">Called once per agent. Null removes it and the external services that it registers.</param>
    public Datacenter With(Func<Agent, Agent?> change)
    {
        var changed = new Dictionary<Agent, Agent?>(Agents.Length, ReferenceEqualityComparer.Instance);
        foreach (var agent in Agents)
            changed[agent] = change(agent);
        return new(
            Name,
            Span,
            All(Servers),
            All(Clients),
            [
                .. LoadBalancers.Select(b =>
                    b with
                    {
                        Listeners = [.. b.Listeners.Select(l => l with { Backends = All(l.Backends) })],
                        SiteRoute = b.SiteRoute is { } route ? route with { Backends = All(route.Backends) } : null,
                    }
                ),
            ]
        )
        {
            ServersSpan = ServersSpan,
            Networks = Networks,
            External =
            [
                .. External
                    .Select(s => Next(s.Agent) is { } agent ? s with { Agent = agent } : null)
                    .OfType<ExternalService>(),
            ],
        };

        ImmutableArray<Agent> All(ImmutableArray<Agent> agents) => [.. agents.Select(Next).OfType<Agent>()];

        // A load balancer can have unmanaged backends that aren't among the agents. Those stay as they are.
        Agent? Next(Agent agent) => changed.TryGetValue(agent, out var next) ? next : agent;
    }

    /// <summary>The datacenter in which each agent also has the external services that it registers.</summary>
    public Datacenter AsRegistered()
    {
        var external = External.ToLookup(s => s.Agent.Name, s => s.Service);
        return With(Registered);

        Agent Registered(Agent agent) =>
            !external.Contains(agent.Name)
                ? agent
                : agent with
                {
                    Services = [.. agent.Services, .. external[agent.Name]],
                    DeclaredServices = MapValue.Sorted(
                        [
                            .. agent.DeclaredServices.Entries,
                            .. external[agent.Name].Select(s => new Entry(s.Id, SourceSpan.None, s.Definition)),
                        ],
                        agent.DeclaredServices.Origin
                    ),
                };
    }

    /// <summary>The datacenter with unmanaged hosts, even if it comes from <see cref="Topology.Managed"/>.</summary>
    public Datacenter Whole
    {
        get => field ?? this;
        init;
    }
}
