namespace ConsulGen.Plan;

/// <summary>What happens to each host, in the order of the same properties of <see cref="TopologyChange"/>.</summary>
internal sealed record HostChanges(
    ImmutableArray<DatacenterChange> Datacenters,
    ImmutableArray<AgentChange> Agents,
    ImmutableArray<LoadBalancerChange> LoadBalancers
)
{
    public static readonly HostChanges None = new([], [], []);

    /// <summary>Takes the hosts of some datacenters from other changes that have the same new topology.</summary>
    /// <param name="replacements">By the datacenter's name.</param>
    public HostChanges ReplaceDatacenters(ImmutableDictionary<string, TopologyChange> replacements)
    {
        if (replacements.IsEmpty)
            return this;
        return new(
            Merge(Datacenters, other => other.Datacenters, datacenter => datacenter.Name),
            Merge(Agents, other => other.Agents, agent => agent.Agent.Datacenter),
            Merge(LoadBalancers, other => other.LoadBalancers, balancer => balancer.Balancer.Datacenter)
        );

        ImmutableArray<T> Merge<T>(
            IEnumerable<T> own,
            Func<TopologyChange, ImmutableArray<T>> select,
            Func<T, string> datacenter
        ) =>
            [
                .. own.Where(item => !replacements.ContainsKey(datacenter(item)))
                    .Concat(replacements.SelectMany(r => select(r.Value).Where(item => datacenter(item) == r.Key)))
                    .OrderBy(datacenter, StringComparer.Ordinal),
            ];
    }
}
