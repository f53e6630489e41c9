using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The ACL policies and tokens that one primary datacenter needs.</summary>
/// <param name="Primary">In lower case.</param>
/// <param name="Policies">In ordinal order of names.</param>
/// <param name="Tokens">In the order of agents.</param>
public sealed record AclObjects(string Primary, ImmutableArray<AclPolicy> Policies, ImmutableArray<AclToken> Tokens)
{
    /// <summary>The inventory's roles, anonymous token and auth methods. Its other objects are in the lists.</summary>
    public AclDefinitions Definitions { get; init; } = AclDefinitions.None;

    /// <summary>The tokens that somebody else creates for managed hosts. A deployment only installs them.</summary>
    public ImmutableArray<AclToken> GivenTokens { get; init; } = [];

    public bool IsEmpty =>
        Policies.IsEmpty && Tokens.IsEmpty && Definitions is { Roles: [], AuthMethods: [], Anonymous: null };

    /// <summary>
    /// The objects of each primary datacenter with ACLs, unless one of its agents runs a Consul version that can't
    /// create tokens with a chosen secret.
    /// </summary>
    public static ImmutableArray<AclObjects> In(Topology topology) =>
        [
            // An inventory can have no agents, and manage ACL objects through `deploy.api`.
            .. from domain in topology is { Agents: [], Deploy.Api: not null, Datacenters: [var first, ..] }
                ? [new AclDomain(first.Name.ToLowerInvariant(), [])]
                : AclDomain.In(topology)
            where domain.Agents.All(a => a.Version.Has(Feature.ChosenTokenSecrets))
            let given = For(domain, topology, a => a.IsManaged && !GetsIssuedTokens(a)).Tokens
            select For(domain, topology, GetsIssuedTokens) with { GivenTokens = given.RemoveAll(t => t.Users.IsEmpty) },
        ];

    /// <summary>
    /// Whether ConsulGen creates the agent's tokens. By default, an unmanaged host gets them only if the inventory has
    /// their source, because nobody would install a generated token there.
    /// </summary>
    private static bool GetsIssuedTokens(Agent agent)
    {
        if (agent.IssuesTokens is { } isChosen)
            return isChosen;
        if (agent.IsManaged)
            return true;
        return agent.Acl.TokenFor("agent") is SecretValue token
            && agent.Secrets.GetValueOrDefault(token.Name) is { Source: not SecretSource.Generated };
    }

    private static AclObjects For(AclDomain domain, Topology topology, Func<Agent, bool> includes)
    {
        var policies = new SortedDictionary<string, AclPolicy>(StringComparer.Ordinal);
        var tokens = new OrderedDictionary<string, AclToken>();
        var management = AclDomain.FirstToken(domain.Primary, topology);
        var external = topology.ExternalServices.ToLookup(s => s.Agent.BundlePath, s => s.Service.Name);
        var linked = FindLinkedServices(topology);
        var agents = domain.Agents.Where(includes).ToList();
        var rulesOfApps = ParallelWork.Select(agents, agent => agent.Apps.Select(a => a.RenderPolicy(agent)).ToList());
        foreach (var (agent, needed, ofApps) in agents.Zip(ParallelWork.Select(agents, ListRights), rulesOfApps))
        {
            foreach (var rights in needed)
                AddToken(agent, rights);
            foreach (var (app, rules) in agent.Apps.Zip(ofApps))
                AddApp(agent, app, rules);
            if (agent is { IsServer: true, Pool: not null })
                AddPoolManagement(agent);
        }

        if (topology.Monitoring is { TokenFile: not null } monitoring)
        {
            // The job for backups also discovers a pool of servers.
            var findsPools = topology.Pools.Any(pool => pool.IsServer || monitoring.Scrapes(pool));
            AddShared(AclPolicies.ForPrometheus(monitoring, findsPools));
        }

        if (domain.Agents.Any(a => a is { Pool: null, ActiveBackup.TokenFile: not null }))
            AddShared(AclPolicies.ForSnapshots());
        var definitions = topology.AclDefinitions;
        foreach (var policy in definitions.Policies)
            policies.TryAdd(policy.Name, policy);
        foreach (var token in definitions.ApiTokens)
            tokens.TryAdd(token.Name, AclToken.FromGrant(token.Name, token));
        var datacenters = domain.Agents.Select(a => a.Datacenter).ToHashSet();
        var methods = definitions.AuthMethods.RemoveAll(m =>
            datacenters.Count > 0 && !datacenters.Contains(m.Datacenter)
        );
        return new AclObjects(domain.Primary, [.. policies.Values], [.. tokens.Values])
        {
            Definitions = definitions with { AuthMethods = methods },
        };

        void AddApp(Agent agent, App app, string rules)
        {
            var name = $"{agent.Datacenter}.{agent.Name}.app-{app.Name}";
            var token = AclToken.FromGrant(name, app.Grant) with { Users = [(agent, app.SecretName)], App = app };
            if (rules.Length > 0)
                token = token with { Policies = token.Policies.Add(Add(AclPolicies.ForApp(agent, app, name, rules))) };
            tokens[name] = token;
        }

        // A pool's servers get their own management token, so that nobody else can bootstrap the ACLs first. That is no
        // new risk, because their disks have all tokens anyway.
        void AddPoolManagement(Agent pool)
        {
            var name = $"{pool.Datacenter}.{pool.Name}.management";
            tokens[name] = new(name) { Users = [(pool, Pool.ManagementSecret)], Policies = ["global-management"] };
        }

        List<TokenRights> ListRights(Agent agent) =>
            [
                .. from needed in AgentToken.FromAgent(agent, management)
                where needed.Secret is not null
                select FindRights(needed, agent),
            ];

        TokenRights FindRights(AgentToken needed, Agent agent)
        {
            var services = needed.Services.Concat(needed.Services.SelectMany(s => linked[s]));
            var allowed = services.Select(AclPolicies.ForService).ToList();
            if (needed.ReadsNames)
                allowed.Add(AclPolicies.ForDns());
            else if (needed.FindsUpstreams)
                allowed.Add(AclPolicies.ForUpstreams());
            // Never give mesh:write to the default token. Requests without a token could then reconfigure all proxies.
            if (needed.RunsMeshGateway && !needed.IsDefault)
                allowed.Add(AclPolicies.ForMeshGateway());
            if (needed.EnvoyJson is not null && agent.GrantsMeshWrite && !needed.IsDefault)
                allowed.Add(AclPolicies.ForEnvoyJson());
            allowed.AddRange(needed.Watches.Select(AclPolicies.ForWatch).OfType<AclPolicy>());
            if (needed.RunsApiGateway)
                allowed.Add(AclPolicies.ForApiGateway());
            if (needed.Replicates)
                allowed.Add(AclPolicies.ForReplication(domain));
            return new(needed, allowed, allowed.Select(p => p.Name).ToImmutableSortedSet(StringComparer.Ordinal));
        }

        void AddToken(Agent agent, TokenRights rights)
        {
            var needed = rights.Token;
            var allowed = rights.Names;
            var secret = rights.Token.Secret!;
            foreach (var policy in rights.Policies)
                Add(policy);
            // A variable, command or literal has one value: all agents that use it share a token.
            var name = agent.Secrets.GetValueOrDefault(secret) switch
            {
                { Source: SecretSource.Environment, Text: var variable } => variable,
                { Source: SecretSource.Command or SecretSource.Literal } => secret,
                _ => $"{agent.Datacenter}.{agent.Name}.{needed.Name}",
            };
            // An agent registers the services of machines without an agent over its API, with its own token.
            if (needed.Name == "agent" && external.Count > 0)
                allowed = allowed.Union(external[agent.BundlePath].Select(s => Add(AclPolicies.ForService(s))));
            if (needed.Name == "agent" && agent.IsDeployed && topology.Deploy.HasExternalHosts)
                allowed = allowed.Add(Add(AclPolicies.ForRestart(agent)));
            var hasIdentity = domain.HasNodeIdentities && agent.Pool is null;
            if (needed.WritesNode && !hasIdentity)
                allowed = allowed.Add(Add(AclPolicies.ForNode(agent)));
            var token = tokens.GetValueOrDefault(name) ?? new AclToken(name);
            tokens[name] = token with
            {
                Users = token.Users.Add((agent, secret)),
                Policies = token.Policies.Union(allowed),
                NodeIdentities =
                    needed.WritesNode && hasIdentity
                        ? token.NodeIdentities.Add(new(agent.NodeName, agent.Datacenter.ToLowerInvariant()))
                        : token.NodeIdentities,
            };
        }

        // A token of its own for a job that no agent does.
        void AddShared(AclPolicy policy) =>
            tokens[policy.Name] = new AclToken(policy.Name) { Policies = [Add(policy)] };

        string Add(AclPolicy policy)
        {
            policies[policy.Name] = policy;
            return policy.Name;
        }
    }

    /// <summary>
    /// The services of each terminating gateway. It needs service:write to get their certificates
    /// (agent/consul/leader_connect_ca.go). <c>*</c> is left out, because the token could then act as any service.
    /// </summary>
    private static ILookup<string, string> FindLinkedServices(Topology topology) =>
        (
            from entry in topology.ConfigEntries
            where entry.Kind == "terminating-gateway" && Tenancy.IsDefault(entry.Body)
            from service in new EntryFields(entry.Body).Items("services")
            where service.Text("name") is not ("" or "*") && Tenancy.IsDefault(service.Map)
            select (Gateway: entry.Name, Service: service.Text("name"))
        ).ToLookup(link => link.Gateway, link => link.Service);

    /// <summary>The policies of a token that don't depend on its host's name.</summary>
    private sealed record TokenRights(AgentToken Token, List<AclPolicy> Policies, ImmutableSortedSet<string> Names);
}

/// <summary>An ACL policy that the cluster needs.</summary>
/// <param name="Purpose">One short sentence without a full stop.</param>
/// <param name="Rules">HCL, with a line feed at the end.</param>
public sealed record AclPolicy(string Name, string Purpose, string Rules)
{
    /// <summary>Its name in the inventory. None if ConsulGen derives it.</summary>
    public SourceSpan Span { get; init; }

    /// <summary>The rules with their positions. Empty if ConsulGen derives it.</summary>
    public ImmutableArray<AclRule> Written { get; init; } = [];
}

/// <summary>
/// The policies of the tokens that <c>consulgen secrets</c> creates. Each allows only what one job needs. See
/// "ACL rules" and "Create ACL tokens" in Consul's documentation.
/// </summary>
internal static class AclPolicies
{
    public const string Dns = "dns";
    public const string Prometheus = "prometheus";
    public const string Replication = "replication";
    public const string Snapshots = "snapshots";

    private static readonly string ReadNodesAndServices =
        Rule("node_prefix", "", "read") + Rule("service_prefix", "", "read");

    /// <summary>For pools, and for servers that don't know node identities: Consul 1.8.0 and earlier.</summary>
    public static AclPolicy ForNode(Agent agent) =>
        new(
            agent.Pool is null ? "agent-" + NameFrom(agent.NodeName) : "pool-" + NameFrom(agent.Name),
            "Register a node and its checks",
            (agent.Pool is { } pool ? Rule("node_prefix", pool.Prefix, "write") : Rule("node", agent.NodeName, "write"))
                + Rule("service_prefix", "", "read")
        );

    /// <remarks>The playbook reads the token's name from the purpose, to remove the policy with its host.</remarks>
    public static AclPolicy ForApp(Agent agent, App app, string token, string rules) =>
        new(
            $"app-{app.Name}-" + NameFrom($"{agent.Name}_{agent.Datacenter}"),
            "For the token " + token,
            agent.Pool?.ApplyToPrefix(rules) ?? rules
        );

    public static AclPolicy ForService(string service) =>
        new("service-" + NameFrom(service), "Register a service", Rule("service", service, "write"));

    /// <summary>The key that an agent holds during <c>install.sh apply --restart-when-safe</c>.</summary>
    public static string RestartLockOf(Agent agent) => $"consulgen/restart/{agent.Role.Name}s";

    /// <summary>The clients' key for a server, and the servers' key for a client. The agent only reads it.</summary>
    public static string OtherRestartLockOf(Agent agent) =>
        $"consulgen/restart/{(agent.IsServer ? "client" : "server")}s";

    /// <remarks>The nodes show the servers' versions, and the other instances of a service.</remarks>
    public static AclPolicy ForRestart(Agent agent) =>
        new(
            $"restart-{agent.Role.Name}s",
            $"Restart one {agent.Role.Name} at a time",
            Rule("key", RestartLockOf(agent), "write")
                + Rule("key", OtherRestartLockOf(agent), "read")
                + Rule("node_prefix", "", "read")
                + (agent.IsServer ? "operator = \"read\"\n" : "")
        );

    /// <returns>Null if the watch needs no right.</returns>
    /// <remarks>The endpoints are in api/watch/funcs.go. The right <c>list</c> includes <c>read</c>.</remarks>
    public static AclPolicy? ForWatch(Watch watch)
    {
        var readNodes = Rule("node_prefix", "", "read");
        var (name, rules) = watch.Type switch
        {
            "key" => (Text("key"), Rule("key", Text("key").TrimStart('/'), "read")),
            "keyprefix" => (Text("prefix"), Rule("key_prefix", Text("prefix").TrimStart('/'), "list")),
            "service" or "checks" => (Text("service"), Read("service", Text("service")) + readNodes),
            "services" => ("", ReadNodesAndServices),
            "agent_service" => ("", Read("service", "")),
            "nodes" => ("", readNodes),
            "event" => (Text("name"), Read("event", Text("name"))),
            "connect_leaf" => (Text("service"), Rule("service", Text("service"), "write")),
            _ => ("", ""),
        };
        var suffix = name == "" ? "" : "-" + NameFrom(name);
        return rules == "" ? null : new($"watch-{watch.Type}{suffix}", "Read what a watch watches", rules);

        string Text(string key) => watch.Definition.Text(key) ?? "";

        static string Read(string kind, string label) => Rule(label == "" ? kind + "_prefix" : kind, label, "read");
    }

    public static AclPolicy ForDns() => new(Dns, "Answer DNS queries", ReadNodesAndServices);

    public static AclPolicy ForUpstreams() =>
        new("upstreams", "Find the services that a proxy calls", ReadNodesAndServices);

    /// <remarks>agent/consul/leader_connect_ca.go and agent/proxycfg/mesh_gateway.go.</remarks>
    public static AclPolicy ForMeshGateway() =>
        new(
            "mesh-gateway",
            "Get the certificate of a mesh gateway, and find peered clusters",
            "mesh = \"write\"\npeering = \"read\"\n"
        );

    /// <remarks>See <see cref="Feature.EnvoyJsonNeedsMeshWrite"/>.</remarks>
    public static AclPolicy ForEnvoyJson() =>
        new("envoy-json", "Register a proxy with raw JSON for Envoy", "mesh = \"write\"\n");

    /// <remarks>agent/proxycfg/api_gateway.go and agent/structs/config_entry_routes.go.</remarks>
    public static AclPolicy ForApiGateway() =>
        new("api-gateway", "Read the routes and certificates of an API gateway", "mesh = \"read\"\n");

    /// <remarks>The backup asks its agent whether it is the leader, which needs agent:read.</remarks>
    public static AclPolicy ForSnapshots() =>
        new(
            Snapshots,
            "Save snapshots, which contain every token: keep it as safe as a management token",
            "acl = \"write\"\n" + Rule("agent_prefix", "", "read")
        );

    public static AclPolicy ForPrometheus(Monitoring monitoring, bool findsPools) =>
        new(
            Prometheus,
            "Read metrics and find services",
            (monitoring.ScrapesAgents ? Rule("agent_prefix", "", "read") : "")
                + (monitoring.Jobs.IsEmpty && !findsPools ? "" : ReadNodesAndServices)
        );

    public static AclPolicy ForReplication(AclDomain domain) =>
        new(
            Replication,
            $"Copy policies {(domain.ReplicatesTokens ? "and tokens " : "")}to other datacenters",
            $"acl = \"{(domain.ReplicatesTokens ? "write" : "read")}\"\n"
                // A secondary datacenter asks the primary to sign its mesh CA. Since Consul 1.8 it also reports its
                // gateways, even if it has none, and logs an error if it may not. A token that can write ACLs gains
                // nothing by this.
                + $"operator = \"{(domain.HasMesh || domain.ReplicatesTokens ? "write" : "read")}\"\n"
                + "service_prefix \"\" {\n  policy     = \"read\"\n  intentions = \"read\"\n}\n"
        );

    private static string Rule(string resource, string name, string policy) =>
        $"{resource} {HclWriter.Quote(name)} {{\n  policy = \"{policy}\"\n}}\n";

    /// <summary>Consul allows only letters, digits, hyphens and underscores in the name of a policy.</summary>
    public static string NameFrom(string name) => Slug.CreateCaseSafe(name.Replace('.', '/'));
}

/// <summary>An ACL token that the cluster needs: who uses it, and what it allows.</summary>
/// <param name="Name">Also its key in <c>tokens.json</c>: <c>dc1.server1.agent</c>.</param>
public sealed record AclToken(string Name)
{
    private static readonly ImmutableSortedSet<string> None = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The secrets of the inventory that stand for it, with the agents that use them.</summary>
    public ImmutableList<(Agent Agent, string Secret)> Users { get; init; } = [];

    /// <summary>Names of policies.</summary>
    public ImmutableSortedSet<string> Policies { get; init; } = None;

    /// <summary>Names of roles.</summary>
    public ImmutableSortedSet<string> Roles { get; init; } = None;

    public ImmutableList<NodeIdentity> NodeIdentities { get; init; } = [];

    /// <summary>The app that uses the token. Null unless it is the token of an app.</summary>
    public App? App { get; init; }

    /// <summary>A token with the grant's policies and roles, sorted by name.</summary>
    public static AclToken FromGrant(string name, AclGrant grant) =>
        new(name)
        {
            Policies = grant.Policies.Select(p => p.Text).ToImmutableSortedSet(StringComparer.Ordinal),
            Roles = grant.Roles.Select(r => r.Text).ToImmutableSortedSet(StringComparer.Ordinal),
        };

    /// <summary>Consul's built-in rights for the agent of one node.</summary>
    /// <param name="Datacenter">In lower case, as Consul stores it.</param>
    public readonly record struct NodeIdentity(string NodeName, string Datacenter);
}
