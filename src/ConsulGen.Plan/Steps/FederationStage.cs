namespace ConsulGen.Plan;

/// <summary>Steps for running datacenters that change how they reach each other.</summary>
internal static class FederationStage
{
    /// <summary>
    /// Comes after the datacenter's agents, which register the gateways, and before the next datacenter's servers,
    /// which connect through them. Source: Consul's documentation "WAN federation via mesh gateways".
    /// </summary>
    public static IEnumerable<Stage> StartGateways(DatacenterChange datacenter)
    {
        var needsGateways = SwitchingServers(datacenter).Any(s => s.Agent.Mesh.FederatesThroughGateways);
        if (!needsGateways || datacenter.New is not { } next)
            yield break;
        var hosts = next.Agents.Where(a => a.Services.Any(MeshGateways.LeadsToServers));
        ImmutableArray<string> names = [.. hosts.Select(a => a.Name)];
        var instruction = names.IsEmpty
            ? $"start a mesh gateway in {datacenter.Name} with `-register -expose-servers`, unless one runs"
            : "start Envoy for the mesh gateway as the bundle's README shows, unless it runs";
        var title = $"Start the mesh gateways of {datacenter.Name}";
        yield return new Stage(datacenter.Name, title, [new Step(title, names, [new Instruction(instruction)])])
        {
            IsOrdered = true,
        };
    }

    /// <summary>
    /// A datacenter's only server can't leave before it moves. WAN gossip accepts a new address for its name only 30 s
    /// after the old one has failed (<c>DeadNodeReclaimTime</c>; tried with 1.21.4).
    /// </summary>
    /// <param name="done">The datacenters whose servers have their new settings.</param>
    public static IEnumerable<Stage> WaitForOnlyServer(
        TopologyChange change,
        DatacenterChange datacenter,
        IReadOnlySet<string> done
    )
    {
        if (datacenter is not { Old: { Servers: [_] } before, New.Servers: [_] } || change.New.AreSeparate)
            yield break;
        if (datacenter.KeptServers.FirstOrDefault() is not { Old: { } old, New: { } next })
            yield break;
        if (WanAddressOf(next) is not { } address || address == WanAddressOf(old) || old.NodeName != next.NodeName)
            yield break;
        var other = WanPool
            .Find(change.Old)
            .Where(p => p.Members.Contains(before))
            .SelectMany(p => p.Members, (_, d) => change.Datacenter(d.Name))
            .FirstOrDefault(d => d?.Name != datacenter.Name && d?.KeptServers.Any() is true);
        if (other is null || HealthCommands.ForDatacenter(other, !done.Contains(other.Name)) is not { } health)
            yield break;
        var step = new Step($"Wait until {other.Name} accepts the new address of {next.Name}", [health.Name], [])
        {
            Notes =
            [
                "This takes some minutes, also after a rollback. Until then, other datacenters can't reach "
                    + $"{datacenter.Name}.",
            ],
            WaitFor = [health.SeesAtWanAddress(next, address) with { Timeout = 600 }],
        };
        yield return new Stage(other.Name, step.Title, [step]);

        static string? WanAddressOf(Agent server) =>
            AdvertisedAddress.FindWan(server) is var host
            && Address.IsIP(host)
            && server.Ports.SerfWan is { IsOpen: true, Number: var port }
                ? Address.WithPort(Address.Canonical(host), port)
                : null;
    }

    /// <summary>All other checks of a plan also pass if the datacenters have lost each other.</summary>
    public static IEnumerable<Stage> Check(TopologyChange change)
    {
        var switching = change.Datacenters.Where(d => SwitchingServers(d).Any()).ToList();
        if (change.New.AreSeparate || switching.Count < 2)
            yield break;
        if (HealthCommands.ForDatacenter(switching[0], before: false) is not { } health)
            yield break;
        var step = new Step("Check that the datacenters reach each other", [health.Name], [])
        {
            WaitFor = [health.SeesDatacenters([.. switching.Select(d => d.Name)])],
        };
        yield return new Stage(switching[0].Name, step.Title, [step]);
    }

    private static IEnumerable<AgentChange> SwitchingServers(DatacenterChange datacenter) =>
        datacenter.KeptServers.Where(s => s.Old?.Mesh.FederatesThroughGateways != s.New?.Mesh.FederatesThroughGateways);
}
