using ConsulGen.Core.Consul;

namespace ConsulGen.Client;

/// <summary>Compares the catalog of a datacenter with its members, and with what single agents have.</summary>
/// <param name="client">Reaches the catalog.</param>
/// <param name="query">Ends each path for the catalog, such as <c>?dc=dc1&amp;leader</c>.</param>
/// <remarks>All methods throw <see cref="ApiException"/> if an answer is missing.</remarks>
internal sealed class CatalogComparison(ApiClient client, string query, Recheck recheck)
{
    /// <param name="agent">The agent that listed the members.</param>
    public Task<IReadOnlyList<Mismatch>> CompareMembers(
        IReadOnlyList<CatalogNode> nodes,
        IReadOnlyList<Member> members,
        ApiClient agent
    ) =>
        Confirm(FindMismatches(nodes, members), async () =>
            FindMismatches(
                await client.Get<IReadOnlyList<CatalogNode>>("catalog/nodes" + query),
                await agent.Get<IReadOnlyList<Member>>("agent/members")
            )
        );

    /// <summary>Asks for the long list of passing checks only if there is a node without an agent.</summary>
    public async Task<IReadOnlyList<ObservedCheck>> ListAgentlessChecks(
        IReadOnlyList<CatalogNode> nodes,
        IReadOnlyList<Member> members
    )
    {
        var agentless = ListNonMembers(nodes, members).Where(n => !HadAgent(n)).Select(n => n.Node).ToHashSet();
        if (agentless.Count == 0)
            return [];
        var passing = await client.Get<IReadOnlyList<ObservedCheck>>("health/state/passing" + query);
        return [.. passing.Where(c => c.ServiceId.Length > 0 && agentless.Contains(c.Node))];
    }

    /// <summary>Uses the web UI's list of nodes, because the catalog's API needs a request for each service.</summary>
    public async Task<IReadOnlyList<SharedInstance>> ListSharedInstances(IReadOnlyList<CatalogNode> nodes)
    {
        if (nodes.Count < 2)
            return [];
        var dump = await client.Get<IReadOnlyList<NodeDump>>("internal/ui/nodes" + query);
        var nodesByEndpoint =
            from node in dump
            where node.PeerName == ""
            from service in node.Services ?? []
            where Address.IsValid(service.Address) && !Address.IsLoopback(service.Address)
            let namedPorts = string.Join(',', service.Ports ?? [])
            group node.Node by (service.Service, Address.Canonical(service.Address), service.Port, namedPorts);
        var shared = new List<SharedInstance>();
        foreach (var endpoint in nodesByEndpoint)
        {
            var names = endpoint.Distinct().Order(StringComparer.Ordinal).ToList();
            if (names.Count > 1)
                shared.Add(new SharedInstance(endpoint.Key.Service, names));
        }

        return shared;
    }

    /// <summary>Looks again after a difference, because the agent may just be updating the catalog.</summary>
    public async Task<IReadOnlyList<Mismatch>> CompareAgent(ApiClient agent, string node)
    {
        return await Confirm(await Look(), Look);

        async Task<IEnumerable<Mismatch>> Look()
        {
            var path = Uri.EscapeDataString(node) + query;
            var services = agent.Get<IReadOnlyDictionary<string, ServiceInstance>>("agent/services");
            var checks = agent.Get<IReadOnlyDictionary<string, CheckStatus>>("agent/checks");
            var listedServices = client.Get<NodeServices>("catalog/node-services/" + path);
            var listedChecks = client.Get<IReadOnlyList<CheckStatus>>("health/node/" + path);
            await Task.WhenAll(services, checks, listedServices, listedChecks);
            // The service `consul` and the check `serfHealth` are left out, because the leader registers them, and not
            // the agent.
            var agentServices = ((await listedServices).Services ?? []).Where(s => s.Id != "consul");
            var ofServices = Compare(
                (await services).Values.ToLookup(s => s.Id, DescribeEndpoint),
                agentServices.ToLookup(s => s.Id, DescribeEndpoint)
            );
            var ofChecks = Compare(
                (await checks).Values.ToLookup(c => c.CheckId),
                (await listedChecks).Where(c => c.CheckId != "serfHealth").ToLookup(c => c.CheckId)
            );
            // If one side lacks a service, its checks aren't reported too.
            var lacking = ofServices.Where(m => m.Kind != MismatchKind.Outdated).Select(m => m.Name).ToHashSet();
            var implied = (await checks).Values.Concat(await listedChecks).Where(c => lacking.Contains(c.ServiceId));
            return ofServices.Concat(ofChecks.ExceptBy(implied.Select(c => c.CheckId), m => m.Name));
        }
    }

    private async Task<IReadOnlyList<Mismatch>> Confirm(
        IEnumerable<Mismatch> suspects,
        Func<Task<IEnumerable<Mismatch>>> look
    ) => [.. (await recheck.Confirm(suspects, look)).OrderBy(m => m.Name, StringComparer.Ordinal)];

    /// <summary>
    /// The address and port to compare. With several ports, <c>Port</c> is ignored, because the agent and the catalog
    /// then give different values for it (2.1.0-dev).
    /// </summary>
    private static (string Address, int Port) DescribeEndpoint(ServiceInstance service) =>
        (service.Address, service.Ports is [_, ..] ? 0 : service.Port);

    private static List<Mismatch> Compare<T>(ILookup<string, T> own, ILookup<string, T> listed)
    {
        var mismatches = new List<Mismatch>();
        foreach (var id in own.Concat(listed).Select(entries => entries.Key).Distinct())
        {
            if (!listed.Contains(id))
                mismatches.Add(new Mismatch(MismatchKind.NotInCatalog, id));
            else if (!own.Contains(id))
                mismatches.Add(new Mismatch(MismatchKind.OnlyInCatalog, id));
            else if (!own[id].SequenceEqual(listed[id]))
                mismatches.Add(new Mismatch(MismatchKind.Outdated, id));
        }

        return mismatches;
    }

    private static IEnumerable<Mismatch> FindMismatches(IReadOnlyList<CatalogNode> nodes, IReadOnlyList<Member> members)
    {
        // The leader creates the node of each member, but only the agent itself adds its tagged addresses.
        var synced = nodes.Where(n => n.TaggedAddresses is not null).Select(n => n.Node);
        var aliveNames = members.Where(m => m.IsAlive).Select(m => m.Name);
        var neverSynced = aliveNames.Except(synced, StringComparer.OrdinalIgnoreCase);
        var departed = ListNonMembers(nodes, members).Where(HadAgent);
        return
        [
            .. neverSynced.Select(name => new Mismatch(MismatchKind.NeverSynced, name)),
            .. departed.Select(node => new Mismatch(MismatchKind.AgentGone, node.Node)),
        ];
    }

    /// <summary>Returns the nodes that aren't members. Other network segments have their own members.</summary>
    private static IEnumerable<CatalogNode> ListNonMembers(
        IEnumerable<CatalogNode> nodes,
        IEnumerable<Member> members
    ) =>
        nodes
            .Where(n => !n.IsOrchestrated && n.Meta?.Segment is null or "")
            .ExceptBy(members.Select(m => m.Name), n => n.Node, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Whether an agent wrote this node. Each agent sets the segment in the node's metadata. Without metadata, the
    /// tagged LAN address shows it.
    /// </summary>
    private static bool HadAgent(CatalogNode node)
    {
        if (node.IsExternal)
            return false;
        return node.Meta is null ? node.TaggedAddresses?.Lan is not null : node.Meta.Segment is not null;
    }
}
