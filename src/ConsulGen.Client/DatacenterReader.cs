using System.Net;
using ConsulGen.Core.Consul;

namespace ConsulGen.Client;

/// <summary>
/// Reads one datacenter. The agent at the given address forwards most requests, also to other datacenters. The number
/// of requests grows with servers, and not with nodes, tokens or keys.
/// </summary>
internal sealed class DatacenterReader(ClusterReader.Entry entry, string name)
{
    private const string NoLeader = "There is no leader.";

    /// <summary>
    /// How often to ask for metrics that contain a NaN. Consul shows its last complete interval of 10 seconds, so the
    /// NaN is gone after 20 seconds.
    /// </summary>
    private const int MetricsAttempts = 9;

    private static readonly TimeSpan MetricsPause = TimeSpan.FromSeconds(3);

    private static readonly string[] DisabledFeatureErrors = [" must be enabled", "is required for auth methods"];

    /// <summary>
    /// The kinds of entries that aren't read. Certificates contain private keys, and Consul derives bound gateways from
    /// the other entries.
    /// </summary>
    private static readonly string[] SkippedKinds = ["inline-certificate", "bound-api-gateway"];

    private readonly ApiClient _client = entry.Client;
    private readonly bool _isLocal = name == entry.Self.Datacenter;
    private readonly string _datacenterQuery = "?dc=" + Uri.EscapeDataString(name);
    private readonly Recheck _recheck = new(entry.Context.Clock, entry.Self.MemberCount);
    private string _query = "";
    private bool _hasLeader;
    private CatalogComparison _catalog = null!;
    private TokenRights _rights = TokenRights.Without("");
    private GrantReader _grants = null!;

    /// <summary>Why the answers about ACLs and all lists are unknown, although the token lacks no right.</summary>
    private string? _aclProblem;

    private static IEnumerable<string> Kinds =>
        AllowedValues.ConfigEntryKinds.KnownTo(ConsulVersion.Newest).Except(SkippedKinds);

    /// <summary>Set by <see cref="Read"/>, in the datacenter of the given address.</summary>
    public Observation<IReadOnlyList<JsonObject>> ConfigEntries { get; private set; } = new();

    /// <summary>Whether Consul has said that the token can't read all nodes. Set by <see cref="Read"/>.</summary>
    public bool LacksRights { get; private set; }

    /// <exception cref="ApiException">The connection to the given address failed.</exception>
    public async Task<ObservedDatacenter> Read()
    {
        var leader = await Ask(() => _client.Get<string>($"status/leader{_datacenterQuery}&stale"));
        _hasLeader = leader.Value is { Length: > 0 };
        // Without a leader, other reads would fail after several seconds. With one, `leader` overrides
        // `discovery_max_stale`, which lets any server answer for the catalog.
        _query = _datacenterQuery + (_hasLeader ? "&leader" : "&stale");
        _grants = new GrantReader(_client, name, _query);
        _catalog = new CatalogComparison(_client, _query, _recheck);
        if (leader.Problem is { } unreachable && !_isLocal)
            return ObservedDatacenter.CreateUnknown(name, leader, unreachable);
        var rights = await Ask(() => TokenRights.Read(_client, _grants, _query));
        _rights = rights.Value ?? TokenRights.Without(rights.Problem!);
        LacksRights = rights.Value?.FindProblem(RuleKind.Node) is not null;

        var raft = await Get<RaftConfiguration>("operator/raft/configuration", RuleKind.Operator);
        var peers = raft.Select(configuration => configuration.Servers);
        var balancerProblem = entry.Agents.Count > 1 ? AskedAgent.BehindLoadBalancer : null;
        List<AskedAgent> asked = _isLocal
            ? [.. entry.Agents.Select(a => new AskedAgent(a.Name, a.IsServer, _client, a, balancerProblem))]
            : [];
        try
        {
            var others = (peers.Value ?? []).Where(p => !asked.Exists(a => a.Name == p.Node && a.Problem is null));
            var connecting = Task.WhenAll(others.Select(p => AskedAgent.Connect(entry, name, p)));
            // If the agent has no ACLs, the members must first show whether the servers have them. That decides which
            // lists can be trusted.
            if (!_rights.HasAcls)
                _aclProblem = await FindAclProblem(asked.Concat(await connecting), peers.Problem);
            // The comparisons with the catalog wait only for the nodes, and not for the other lists.
            var readingNodes = GetList<IReadOnlyList<CatalogNode>>("catalog/nodes", RuleKind.Node);
            var lists = ReadLists(leader, peers);
            asked.AddRange((await connecting).OrderBy(r => r.Name, StringComparer.Ordinal));
            // Prefer a server, because it sees members that clients don't, such as a second one with the same ID.
            var nearest = asked.Where(r => r.Self is not null).OrderBy(r => !r.IsServer).FirstOrDefault();
            var members = await ReadMembers(nearest);
            var peerings = ReadPeerings(nearest);
            // A server behind a load balancer may also have answered at its own address. Prefer the attempt without a
            // problem.
            var best = asked.GroupBy(r => r.Name).Select(attempts => attempts.MinBy(r => r.Problem is not null)!);
            var agents = Task.WhenAll(best.Select(r => ReadAgent(r, peers.Value ?? [], members.Value ?? [])));
            var nodes = await readingNodes;
            var listed = members.Value!;
            var unknown = nodes.Problem ?? members.Problem;
            var mismatches = Compare(() => _catalog.CompareMembers(nodes.Value!, listed, nearest!.Client!), unknown);
            var agentless = Compare(() => _catalog.ListAgentlessChecks(nodes.Value!, listed), unknown);
            var atOrigin = Compare(() => FindMembersAtOrigin(listed), unknown);
            var shared = Compare(() => _catalog.ListSharedInstances(nodes.Value!), nodes.Problem);
            var stalled = FindStalledServers((await lists).Autopilot);
            var direct = asked.FindAll(a => a is { IsServer: true, Self: not null, Problem: null });
            var missing = await CompareServers(direct);
            return await lists with
            {
                Members = members,
                Nodes = nodes,
                Agents =
                [
                    .. (await agents).Select(a => a.IsServer && peers.Value?.Count > 1 ? AddMissing(a, missing) : a),
                ],
                Peerings = UnlessDisabled(await peerings),
                Mismatches = await mismatches,
                AgentlessChecks = await agentless,
                MembersAtOrigin = await atOrigin,
                SharedInstances = await shared,
                StalledServers = await stalled,
            };
        }
        finally
        {
            foreach (var agent in asked.Where(r => r.Client != _client))
                agent.Client?.Dispose();
        }
    }

    private async Task<Observation<ILookup<string, string>>> CompareServers(List<AskedAgent> servers)
    {
        if (servers.Count < 2)
            return new(Problem: "No second server answers over verified HTTPS.");
        if (!_hasLeader)
            return new(Problem: NoLeader);
        if (FindListProblem(RuleKind.Service, RuleKind.Operator) is { } problem)
            return new(Problem: problem);
        try
        {
            return new(await new ServerComparison([.. Kinds], entry.Context.Clock).FindMissing(servers));
        }
        catch (ApiException e)
        {
            return new(Problem: e.Message);
        }
    }

    private static ObservedAgent AddMissing(ObservedAgent server, Observation<ILookup<string, string>> missing) =>
        server with
        {
            // The same reasons keep a server out of both comparisons.
            MissingData = (server.Settings.Problem ?? server.Mismatches.Problem) is { } problem
                ? new(Problem: problem)
                : missing.Select<IReadOnlyList<string>>(all => [.. all[server.Name]]),
        };

    private async Task<ObservedDatacenter> ReadLists(
        Observation<string> leader,
        Observation<IReadOnlyList<RaftPeer>> peers
    )
    {
        var tokens = AskAcl(() => _client.Get<IReadOnlyList<ObservedToken>>("acl/tokens" + _query));
        var critical = GetList<IReadOnlyList<ObservedCheck>>(
            "health/state/critical",
            RuleKind.Node,
            RuleKind.Service
        );
        var services = GetList<IReadOnlyDictionary<string, JsonElement>>("catalog/services", RuleKind.Service);
        var methods = AskAcl(ReadAuthMethods);
        var anonymous = AskAcl(_grants.ReadAnonymous);
        var replication = AskAcl(() => _client.Get<AclReplication>("acl/replication" + _query));
        var autopilot = _hasLeader
            ? Get<AutopilotHealth>("operator/autopilot/health", RuleKind.Operator)
            : Task.FromResult(new Observation<AutopilotHealth>(Problem: leader.Problem ?? NoLeader));
        var mesh = Ask(
            async () => ServedCertificates.DescribeMeshCa(await _client.Get<CaRoots>("connect/ca/roots" + _query))!,
            leader.Problem
        );
        var intentions = GetList<IReadOnlyList<ObservedIntention>>("connect/intentions", RuleKind.Service);
        if (_isLocal)
            ConfigEntries = await Ask(ReadConfigEntries, FindListProblem(RuleKind.Service, RuleKind.Operator));
        var isPrimary = (await replication).Value?.Enabled is not true;
        var own = (await tokens).Select(all => all.Where(t => isPrimary || t.Local));
        return ObservedDatacenter.CreateUnknown(name, leader, "It wasn't read.") with
        {
            RaftPeers = peers,
            Autopilot = await autopilot,
            Services = (await services).Select<IReadOnlyList<string>>(all =>
                [.. all.Keys.Order(StringComparer.Ordinal)]
            ),
            CriticalChecks = await critical,
            Tokens = own.Select(Summarize),
            PrivilegedTokens = await FindPrivilegedTokens(own),
            AuthMethods = UnlessDisabled(await methods),
            AnonymousGrants = await anonymous,
            Replication = await replication,
            MeshCertificates = UnlessDisabled(await mesh),
            Intentions = UnlessDisabled(await intentions),
        };
    }

    private async Task<Observation<IReadOnlyList<PrivilegedToken>>> FindPrivilegedTokens(
        Observation<IEnumerable<ObservedToken>> tokens
    )
    {
        if (tokens.Value is not { } all || !entry.IsForAudit)
            return new(Problem: tokens.Problem);
        var roles = await Get<IReadOnlyList<ObservedRole>>("acl/roles", RuleKind.Acl);
        var secrets = new SecretGuess(entry.Settings.Token is { } token ? [token] : []);
        return roles.Value is null
            ? new(Problem: roles.Problem)
            : await new PrivilegedTokenFinder(_grants, roles.Value, secrets).Find(all);
    }

    private async Task<IReadOnlyList<ObservedAuthMethod>> ReadAuthMethods()
    {
        var listed = await _client.Get<IReadOnlyList<AuthMethodInfo>>("acl/auth-methods" + _query);
        var methods = await Task.WhenAll(
            from method in listed
            where method.Type == "jwt"
            select _client.Get<AuthMethodInfo>($"acl/auth-method/{Uri.EscapeDataString(method.Name)}{_query}")
        );
        return
        [
            .. methods.Select(m => new ObservedAuthMethod(
                m.Name,
                GoDuration.Seconds(m.MaxTokenTtl ?? "0s") > 0,
                [.. m.Config?.ClaimMappings?.Keys ?? []]
            )),
        ];
    }

    /// <summary>
    /// Finds servers that don't reach the leader's current index. Autopilot calls them healthy until 250 entries are
    /// missing, which can take an hour in a quiet datacenter.
    /// </summary>
    private async Task<Observation<IReadOnlyList<string>>> FindStalledServers(Observation<AutopilotHealth> autopilot)
    {
        if (autopilot.Value is not { } first || !entry.IsForAudit)
            return new(Problem: autopilot.Problem);
        var index = first.Servers.FirstOrDefault(s => s.Leader)?.LastIndex;
        var path = "operator/autopilot/health" + _query;
        return await Ask(() =>
            _recheck.Confirm(
                ListBehind(first.Servers.Where(s => s.Healthy)),
                async () => ListBehind((await _client.Get<AutopilotHealth>(path)).Servers)
            )
        );

        IEnumerable<string> ListBehind(IEnumerable<ServerHealth> servers) =>
            servers.Where(s => s.SerfStatus == "alive" && s.LastIndex < index).Select(s => s.Name);
    }

    /// <summary>
    /// Finds the members whose network coordinate stays at zero. Only the answer to a UDP probe moves a coordinate. A
    /// member has no coordinate while it is new, or with <c>disable_coordinates</c>. A member that was alone until now
    /// reports its next coordinate within 35 seconds, so this checks several times.
    /// </summary>
    private async Task<IReadOnlyList<string>> FindMembersAtOrigin(IReadOnlyList<Member> members)
    {
        const int Rounds = 3;
        var alive = members.Where(m => m.IsAlive).Select(m => m.Name).ToHashSet();
        IReadOnlyList<string> suspects = alive.Count < 2 ? [] : [.. await Look()];
        for (var round = 0; round < Rounds; round++)
            suspects = await _recheck.Confirm(suspects, Look);
        return suspects;

        async Task<IEnumerable<string>> Look()
        {
            var all = await _client.Get<IReadOnlyList<NodeCoordinate>>("coordinate/nodes" + _query);
            var known = all.Where(c => alive.Contains(c.Node)).ToList();
            return known.Count < 2 ? [] : known.Where(c => c.Coord.Vec.All(x => x == 0)).Select(c => c.Node);
        }
    }

    /// <summary>Runs a comparison with the catalog, unless its answers would be incomplete.</summary>
    private async Task<Observation<T>> Compare<T>(Func<Task<T>> compare, string? problem)
        where T : class
    {
        problem ??= _hasLeader ? FindListProblem(RuleKind.Node, RuleKind.Service) : NoLeader;
        if (problem is not null)
            return new(Problem: problem);
        try
        {
            return new(entry.IsForAudit ? await compare() : null);
        }
        catch (ApiException e)
        {
            return new(Problem: e.Message);
        }
    }

    /// <summary>
    /// Reads the metrics, and retries if a gauge is NaN. Consul can't encode that value, which some gauges have after a
    /// start or an election.
    /// </summary>
    private async Task<AgentMetrics> ReadMetrics(ApiClient client)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await client.Get<AgentMetrics>("agent/metrics");
            }
            catch (ApiException e) when (e.Says("NaN") && attempt < MetricsAttempts && entry.IsForAudit)
            {
                await Task.Delay(MetricsPause, entry.Context.Clock);
            }
        }
    }

    /// <summary>
    /// Turns the error about a disabled feature into an empty observation. Servers without the service mesh, peering or
    /// token replication answer with such an error.
    /// </summary>
    private static Observation<T> UnlessDisabled<T>(Observation<T> answer)
        where T : class =>
        Array.Exists(DisabledFeatureErrors, text => answer.Problem?.Contains(text, StringComparison.Ordinal) is true)
            ? new()
            : answer;

    private static TokenList Summarize(IEnumerable<ObservedToken> tokens)
    {
        var ofLogins = tokens.Where(IsFromLogin);
        var nonExpiring = ofLogins.Where(t => t.ExpirationTime is null).CountBy(t => t.AuthMethod!).ToDictionary();
        var created = tokens.Where(token => !IsFromLogin(token)).ToList();
        var managed = created.Where(t => $"{t.Description}".Contains("(consulgen ", StringComparison.Ordinal));
        return new TokenList(
            [.. created.Select(token => token with { Description = null })],
            new SortedDictionary<string, int>(nonExpiring, StringComparer.Ordinal),
            managed.SelectMany(token => token.Policies ?? []).Any(policy => policy.Name == "dns")
        );

        static bool IsFromLogin(ObservedToken token) => !string.IsNullOrEmpty(token.AuthMethod);
    }

    /// <summary>
    /// For an agent without ACLs: why lists can't be trusted, because its servers may have ACLs. Null if no server has
    /// them.
    /// </summary>
    /// <param name="refusal">Why the Raft peers are unknown. Servers that deny by default refuse to list them.</param>
    private async Task<string?> FindAclProblem(IEnumerable<AskedAgent> asked, string? refusal)
    {
        if ((await ReadMembers(asked.FirstOrDefault(r => r.Self is not null))).Value is not { } members)
            return refusal;
        return members.Any(m => m is { IsServer: true, IsAlive: true, Tags.Acls: not "0" })
            ? $"ACLs are off on {entry.Self.Name}, but not on all servers. Set CONSUL_HTTP_ADDR to an agent with ACLs."
            : null;
    }

    private async Task<Observation<IReadOnlyList<Member>>> ReadMembers(AskedAgent? agent)
    {
        if (agent is not { Client: { } client, Self: { } self })
            return new(Problem: _rights.FindProblem(RuleKind.Operator) ?? AskedAgent.NoServerAnswers);
        var members = await Ask(
            () => client.Get<IReadOnlyList<Member>>("agent/members"),
            _rights.FindProblem(RuleKind.Node),
            client
        );
        // The agent's count of members is older than the list, so it is used only if the token's rules are unknown.
        // Otherwise, the list must at least have the agent itself.
        var knowsRules = (_rights.UnknownRules ?? _aclProblem) is null;
        var minimumCount = knowsRules ? 1 : self.MemberCount;
        return members.Value?.Count < minimumCount
            ? new(Problem: "The token's rules hide some nodes.")
            : members.Select<IReadOnlyList<Member>>(all => [.. all.OrderBy(m => m.Name, StringComparer.Ordinal)]);
    }

    /// <remarks>Consul ignores <c>dc</c> for peerings (agent/peering_endpoint.go).</remarks>
    private async Task<Observation<IReadOnlyList<Peering>>> ReadPeerings(AskedAgent? agent)
    {
        if (agent is not { Client: { } client, Self: { } self })
            return new(Problem: _rights.FindProblem(RuleKind.Operator) ?? AskedAgent.NoServerAnswers);
        if (self.Settings["peering.enabled"] is null)
            return new();
        var problem = _rights.FindProblem(RuleKind.Operator) ?? (_hasLeader ? null : NoLeader);
        return await Ask<IReadOnlyList<Peering>>(
            async () => await Task.WhenAll((await client.Get<IReadOnlyList<Peering>>("peerings")).Select(CountImports)),
            problem,
            client
        );

        async Task<Peering> CountImports(Peering peering)
        {
            if (peering.State == "ACTIVE" && !peering.IsSilent(entry.Context.Clock.GetUtcNow()))
                return peering;
            var path = "internal/ui/services?peer=" + Uri.EscapeDataString(peering.Name);
            var imports = await Ask(
                () => client.Get<IReadOnlyList<ServiceSummary>>(path),
                FindListProblem(RuleKind.Node, RuleKind.Service)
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
        var rpc = ReadRpcCertificates();
        var client = agent.Client!;
        var grants = ReadDefaultGrants();
        var gauges = AskServer(() => ReadMetrics(client), RuleKind.Agent);
        var mismatches = Compare(() => _catalog.CompareAgent(client, agent.Name), agent.Problem);
        var host = AskServer(() => client.Get<HostInfo>("agent/host"), RuleKind.Operator);
        var https = agent.Problem is not null ? [] : client.Certificates;
        var served = await rpc;
        return new ObservedAgent(agent.Name, agent.IsServer)
        {
            Settings = new(agent.Self?.Settings, agent.Self is null ? agent.Problem : null),
            Mismatches = await mismatches,
            DefaultGrants = await grants,
            Certificates = https.Count == 0 ? served : new([.. https.Union(served.Value ?? [])], served.Problem),
            Gauges = (await gauges).Select(m => new ServerGauges(
                Find(m, "state.kv_entries"),
                Find(m, "raft.boltdb.freePageBytes")
            )),
            Disk = (await host).Select(h => h.Disk),
        };

        async Task<Observation<IReadOnlyList<Certificate>>> ReadRpcCertificates()
        {
            if (!agent.IsServer || !hasTls)
                return new();
            if (!IPEndPoint.TryParse(peers.FirstOrDefault(p => p.Node == agent.Name)?.Address ?? "", out var address))
                return new(Problem: _rights.FindProblem(RuleKind.Operator) ?? "It is no Raft peer.");
            return await ServedCertificates.ReadRpcPort(address, entry.Settings);
        }

        async Task<Observation<IReadOnlyList<Grant>>> ReadDefaultGrants()
        {
            if (agent.Self?.Settings["acl.enabled"] == "false")
                return new();
            var problem = agent.Problem ?? _aclProblem ?? _rights.FindProblem(RuleKind.Acl);
            return await Ask(() => _grants.ReadDefault(client), problem, client);
        }

        async Task<Observation<T>> AskServer<T>(Func<Task<T>> read, string right)
            where T : class =>
            agent.IsServer ? await Ask(read, agent.Problem ?? _rights.FindProblem(right), client) : new();

        // The name starts with a prefix that users choose, and can contain the host's name.
        static double? Find(AgentMetrics metrics, string name) =>
            metrics.Gauges.FirstOrDefault(g => g.Name.EndsWith("." + name, StringComparison.Ordinal))?.Value;
    }

    /// <summary>Why a list that Consul filters could be incomplete. Null if it can't.</summary>
    private string? FindListProblem(params string[] resources) =>
        _aclProblem ?? _rights.FindProblem(resources) ?? _rights.UnknownRules;

    private Task<Observation<T>> Get<T>(string path, string resource)
        where T : class => Ask(() => _client.Get<T>(path + _query), _rights.FindProblem(resource));

    private Task<Observation<T>> GetList<T>(string path, params string[] resources)
        where T : class => Ask(() => _client.Get<T>(path + _query), FindListProblem(resources));

    private async Task<Observation<T>> AskAcl<T>(Func<Task<T>> read)
        where T : class =>
        _rights.HasAcls ? await Ask(read, _rights.FindProblem(RuleKind.Acl)) : new(Problem: _aclProblem);

    /// <param name="problem">Why the answer would be missing or incomplete. Nothing is asked then.</param>
    /// <param name="client">The one that <paramref name="read"/> uses, if it isn't that of the given address.</param>
    /// <exception cref="ApiException">The connection to the given address failed, for its own datacenter.</exception>
    private async Task<Observation<T>> Ask<T>(Func<Task<T>> read, string? problem = null, ApiClient? client = null)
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
