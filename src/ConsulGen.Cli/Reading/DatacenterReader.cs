using System.Net;

namespace ConsulGen.Cli;

/// <summary>
/// Reads one datacenter. The agent at the given address forwards most requests, also to other datacenters. The number
/// of requests grows with servers, and not with nodes, tokens or keys.
/// </summary>
internal sealed class DatacenterReader(ClusterReader.Entry entry, string name)
{
    private const string NoLeader = "There is no leader.";

    /// <summary>Certificates have private keys, and Consul derives bound gateways from the other entries.</summary>
    private static readonly string[] SkippedKinds = ["inline-certificate", "bound-api-gateway"];

    private readonly ApiClient _client = entry.Client;
    private readonly bool _isLocal = name == entry.Self.Datacenter;
    private readonly string _datacenterQuery = "?dc=" + Uri.EscapeDataString(name);
    private string _query = "";
    private bool _hasLeader;
    private TokenRights _rights = TokenRights.Without("");
    private GrantReader _grants = null!;

    /// <summary>Why the answers about ACLs and all lists are unknown, although the token lacks no right.</summary>
    private string? _aclProblem;

    private static IEnumerable<string> Kinds =>
        AllowedValues.ConfigEntryKinds.KnownTo(ConsulVersion.Newest).Except(SkippedKinds);

    /// <summary>Set by <see cref="Read"/>, in the datacenter of the given address.</summary>
    public Answer<IReadOnlyList<JsonObject>> ConfigEntries { get; private set; } = new();

    /// <exception cref="ApiException">The connection to the given address failed.</exception>
    public async Task<ObservedDatacenter> Read()
    {
        var leader = await Ask(() => _client.Get<string>($"status/leader{_datacenterQuery}&stale"));
        _hasLeader = leader.Value is { Length: > 0 };
        // Without a leader, other reads would fail after several seconds.
        _query = _datacenterQuery + (_hasLeader ? "" : "&stale");
        _grants = new GrantReader(_client, name, _query);
        var rights =
            leader.Problem is { } unreachable && !_isLocal
                ? new(Problem: unreachable)
                : await Ask(() => TokenRights.Read(_client, _grants, _query));
        _rights = rights.Value ?? TokenRights.Without(rights.Problem!);

        var peers = (await Get<RaftConfiguration>("operator/raft/configuration", AclResource.Operator)).Select(c =>
            c.Servers
        );
        List<AskedAgent> asked = _isLocal
            ? [new AskedAgent(entry.Self.Name, entry.Self.IsServer, _client, entry.Self)]
            : [];
        try
        {
            var others = (peers.Value ?? []).Where(p => !_isLocal || p.Node != entry.Self.Name);
            var connecting = Task.WhenAll(others.Select(p => AskedAgent.Connect(entry, name, p)));
            // Only an agent without ACLs needs the members to know what to ask for.
            if (!_rights.HasAcls)
                _aclProblem = await FindAclProblem(asked.Concat(await connecting), peers.Problem);
            var lists = ReadLists(leader, peers);
            asked.AddRange((await connecting).OrderBy(r => r.Name, StringComparer.Ordinal));
            // A server sees members that clients don't, such as the second one with the same ID.
            var nearest = asked.Where(r => r.Self is not null).OrderBy(r => !r.IsServer).FirstOrDefault();
            var members = await ReadMembers(nearest);
            var peerings = ReadPeerings(nearest);
            var agents = Task.WhenAll(asked.Select(r => ReadAgent(r, peers.Value ?? [], members.Value ?? [])));
            var missing = await CompareServers(asked.FindAll(a => a is { IsServer: true, Self: not null }));
            return await lists with
            {
                Members = members,
                Agents =
                [
                    .. (await agents).Select(a => a.IsServer && peers.Value?.Count > 1 ? AddMissing(a, missing) : a),
                ],
                Peerings = UnlessDisabled(await peerings),
            };
        }
        finally
        {
            foreach (var agent in asked.Where(r => r.Client != _client))
                agent.Client?.Dispose();
        }
    }

    private async Task<Answer<ILookup<string, string>>> CompareServers(List<AskedAgent> servers)
    {
        var problem =
            servers.Count < 2 ? "No second server answers over verified HTTPS."
            : !_hasLeader ? NoLeader
            : FindListProblem(AclResource.Service, AclResource.Operator);
        try
        {
            var comparison = new ServerComparison([.. Kinds], entry.Context.Clock);
            return problem is null ? new(await comparison.FindMissing(servers)) : new(Problem: problem);
        }
        catch (ApiException e)
        {
            return new(Problem: e.Message);
        }
    }

    private static ObservedAgent AddMissing(ObservedAgent server, Answer<ILookup<string, string>> missing) =>
        server with
        {
            MissingData = server.Settings.Problem is { } problem
                ? new(Problem: problem)
                : missing.Select<IReadOnlyList<string>>(all => [.. all[server.Name]]),
        };

    private async Task<ObservedDatacenter> ReadLists(Answer<string> leader, Answer<IReadOnlyList<RaftPeer>> peers)
    {
        var tokens = AskAcl(() => _client.Get<IReadOnlyList<ObservedToken>>("acl/tokens" + _query));
        var nodes = GetList<IReadOnlyList<CatalogNode>>("catalog/nodes", AclResource.Node);
        var critical = GetList<IReadOnlyList<CriticalCheck>>(
            "health/state/critical",
            AclResource.Node,
            AclResource.Service
        );
        var services = GetList<IReadOnlyDictionary<string, JsonElement>>("catalog/services", AclResource.Service);
        var roles = AskAcl(() => _client.Get<IReadOnlyList<ObservedRole>>("acl/roles" + _query));
        var anonymous = AskAcl(_grants.ReadAnonymous);
        var replication = AskAcl(() => _client.Get<AclReplication>("acl/replication" + _query));
        var autopilot = _hasLeader
            ? Get<AutopilotHealth>("operator/autopilot/health", AclResource.Operator)
            : Task.FromResult(new Answer<AutopilotHealth>(Problem: leader.Problem ?? NoLeader));
        var mesh = Ask(
            async () => ServedCertificates.DescribeMeshCa(await _client.Get<CaRoots>("connect/ca/roots" + _query))!,
            leader.Problem
        );
        var intentions = GetList<IReadOnlyList<ObservedIntention>>("connect/intentions", AclResource.Service);
        if (_isLocal)
            ConfigEntries = await Ask(ReadConfigEntries, FindListProblem(AclResource.Service, AclResource.Operator));
        var isPrimary = (await replication).Value?.Enabled is not true;
        return new ObservedDatacenter(name)
        {
            Leader = leader,
            Members = new(),
            RaftPeers = peers,
            Agents = [],
            Autopilot = await autopilot,
            Nodes = await nodes,
            Services = (await services).Select<IReadOnlyList<string>>(all =>
                [.. all.Keys.Order(StringComparer.Ordinal)]
            ),
            CriticalChecks = await critical,
            Tokens = (await tokens).Select(all => Summarize(all.Where(t => isPrimary || t.Local))),
            Roles = await roles,
            AnonymousGrants = await anonymous,
            Replication = await replication,
            MeshCertificates = UnlessDisabled(await mesh),
            Intentions = UnlessDisabled(await intentions),
            Peerings = new(),
        };
    }

    /// <summary>Servers without the service mesh or without peering answer with an error.</summary>
    private static Answer<T> UnlessDisabled<T>(Answer<T> answer)
        where T : class =>
        answer.Problem?.Contains(" must be enabled", StringComparison.Ordinal) is true ? new() : answer;

    private static TokenList Summarize(IEnumerable<ObservedToken> tokens)
    {
        var byLogin = tokens.ToLookup(t => t.AuthMethod is { Length: > 0 });
        var lasting = byLogin[true].Where(t => t.ExpirationTime is null).CountBy(t => t.AuthMethod!).ToDictionary();
        return new TokenList([.. byLogin[false]], new SortedDictionary<string, int>(lasting, StringComparer.Ordinal));
    }

    /// <summary>The agent has no ACLs, but the servers behind it can have them. Null if they don't.</summary>
    /// <param name="refusal">Why the Raft peers are unknown. Servers that deny by default refuse to list them.</param>
    private async Task<string?> FindAclProblem(IEnumerable<AskedAgent> asked, string? refusal)
    {
        if ((await ReadMembers(asked.FirstOrDefault(r => r.Self is not null))).Value is not { } members)
            return refusal;
        return members.Any(m => m is { IsServer: true, IsAlive: true, Tags.Acls: not "0" })
            ? $"ACLs are off on {entry.Self.Name}, but not on all servers. Set CONSUL_HTTP_ADDR to an agent with ACLs."
            : null;
    }

    private async Task<Answer<IReadOnlyList<Member>>> ReadMembers(AskedAgent? agent)
    {
        if (agent is not { Client: { } client, Self: { } self })
            return new(Problem: _rights.FindProblem(AclResource.Operator) ?? AskedAgent.NoServerAnswers);
        var members = await Ask(
            () => client.Get<IReadOnlyList<Member>>("agent/members"),
            _rights.FindProblem(AclResource.Node),
            client
        );
        // The count is older than the list, so it decides only if the token's rules are unknown. Otherwise, the list
        // must at least have the agent itself.
        return members.Value?.Count < ((_rights.UnknownRules ?? _aclProblem) is null ? 1 : self.MemberCount)
            ? new(Problem: "The token's rules hide some nodes.")
            : members.Select<IReadOnlyList<Member>>(all => [.. all.OrderBy(m => m.Name, StringComparer.Ordinal)]);
    }

    /// <remarks>Consul ignores <c>dc</c> for peerings (agent/peering_endpoint.go).</remarks>
    private async Task<Answer<IReadOnlyList<Peering>>> ReadPeerings(AskedAgent? agent)
    {
        if (agent is not { Client: { } client, Self: { } self })
            return new(Problem: _rights.FindProblem(AclResource.Operator) ?? AskedAgent.NoServerAnswers);
        if (self.Settings["peering.enabled"] is null)
            return new();
        var problem = _rights.FindProblem(AclResource.Operator) ?? (_hasLeader ? null : NoLeader);
        return await Ask<IReadOnlyList<Peering>>(
            async () => await Task.WhenAll((await client.Get<IReadOnlyList<Peering>>("peerings")).Select(CountImports)),
            problem,
            client
        );

        async Task<Peering> CountImports(Peering peering)
        {
            if (peering.State == "ACTIVE")
                return peering;
            var path = "internal/ui/services?peer=" + Uri.EscapeDataString(peering.Name);
            var imports = await Ask(
                () => client.Get<IReadOnlyList<ServiceSummary>>(path),
                FindListProblem(AclResource.Node, AclResource.Service)
            );
            return peering with
            {
                PassingImports = imports.Value?.Count(s => s.PeerName == peering.Name && s.ChecksCritical == 0),
            };
        }
    }

    private async Task<IReadOnlyList<JsonObject>> ReadConfigEntries()
    {
        return [.. (await Task.WhenAll(Kinds.Select(ReadKind))).SelectMany(entries => entries)];

        async Task<JsonObject[]> ReadKind(string kind)
        {
            try
            {
                return await _client.Get<IReadOnlyList<JsonElement>, JsonObject[]>($"config/{kind}{_query}", entries =>
                    [.. entries.Select(ObservedEntries.WithoutSecrets)]
                );
            }
            catch (ApiException e) when (e.Says("invalid config entry kind"))
            {
                return [];
            }
        }
    }

    private async Task<ObservedAgent> ReadAgent(
        AskedAgent agent,
        IReadOnlyList<RaftPeer> peers,
        IReadOnlyList<Member> members
    )
    {
        var hasTls = members.FirstOrDefault(m => m.Name == agent.Name) is not { Tags.UseTls: null };
        var rpc =
            !agent.IsServer || !hasTls ? Task.FromResult(new Answer<IReadOnlyList<Certificate>>())
            : IPEndPoint.TryParse(peers.FirstOrDefault(p => p.Node == agent.Name)?.Address ?? "", out var address)
                ? ServedCertificates.ReadRpcPort(address, entry.Settings)
            : Task.FromResult(
                new Answer<IReadOnlyList<Certificate>>(
                    Problem: _rights.FindProblem(AclResource.Operator) ?? "It is no Raft peer."
                )
            );
        var client = agent.Client!;
        var grants =
            agent.Self?.Settings["acl.enabled"] == "false"
                ? Task.FromResult(new Answer<IReadOnlyList<Grant>>())
                : Ask(
                    () => _grants.ReadDefault(client),
                    agent.Problem ?? _aclProblem ?? _rights.FindProblem(AclResource.Acl),
                    client
                );
        var gauges = AskServer(() => client.Get<AgentMetrics>("agent/metrics"), AclResource.Agent);
        var host = AskServer(() => client.Get<HostInfo>("agent/host"), AclResource.Operator);
        var https = agent.Self is null ? [] : client.Certificates;
        var served = await rpc;
        return new ObservedAgent(agent.Name, agent.IsServer)
        {
            Settings = new(agent.Self?.Settings, agent.Problem),
            DefaultGrants = await grants,
            Certificates = https.Count == 0 ? served : new([.. https.Union(served.Value ?? [])], served.Problem),
            Gauges = (await gauges).Select(m => new ServerGauges(
                Find(m, "state.kv_entries"),
                Find(m, "raft.boltdb.freePageBytes")
            )),
            Disk = (await host).Select(h => h.Disk),
        };

        async Task<Answer<T>> AskServer<T>(Func<Task<T>> read, string right)
            where T : class =>
            agent.IsServer ? await Ask(read, agent.Problem ?? _rights.FindProblem(right), client) : new();

        // The name starts with a prefix that users choose, and can contain the host's name.
        static double? Find(AgentMetrics metrics, string name) =>
            metrics.Gauges.FirstOrDefault(g => g.Name.EndsWith("." + name, StringComparison.Ordinal))?.Value;
    }

    /// <summary>Why a list that Consul filters could be incomplete. Null if it can't.</summary>
    private string? FindListProblem(params string[] resources) =>
        _aclProblem ?? _rights.FindProblem(resources) ?? _rights.UnknownRules;

    private Task<Answer<T>> Get<T>(string path, string resource)
        where T : class => Ask(() => _client.Get<T>(path + _query), _rights.FindProblem(resource));

    private Task<Answer<T>> GetList<T>(string path, params string[] resources)
        where T : class => Ask(() => _client.Get<T>(path + _query), FindListProblem(resources));

    private async Task<Answer<T>> AskAcl<T>(Func<Task<T>> read)
        where T : class =>
        _rights.HasAcls ? await Ask(read, _rights.FindProblem(AclResource.Acl)) : new(Problem: _aclProblem);

    /// <param name="problem">Why the answer would be missing or incomplete. Nothing is asked then.</param>
    /// <param name="client">The one that <paramref name="read"/> uses, if it isn't that of the given address.</param>
    /// <exception cref="ApiException">The connection to the given address failed, for its own datacenter.</exception>
    private async Task<Answer<T>> Ask<T>(Func<Task<T>> read, string? problem = null, ApiClient? client = null)
        where T : class
    {
        try
        {
            return problem is null ? new(await read()) : new(Problem: problem);
        }
        catch (ApiException e) when (e.Status is not null || !_isLocal || (client ?? _client) != _client)
        {
            return new(Problem: e.Message);
        }
    }
}
