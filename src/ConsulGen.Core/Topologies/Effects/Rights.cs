using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A user of Consul with the rights of its token.</summary>
/// <param name="Id">Identifies it in its cluster, also across two inventories.</param>
/// <param name="Primary">The primary datacenter of its cluster, in lower case.</param>
/// <param name="Span">The place that gives it its policies and roles.</param>
public sealed record TokenHolder(ConsulUser User, string Id, string Primary, Authorizer Rights, SourceSpan Span)
{
    /// <summary>Whether it also has a policy or a role whose rules the inventory doesn't show.</summary>
    public bool HasUnknownRights { get; init; }

    /// <summary>Null unless it is an app.</summary>
    public App? App { get; init; }

    /// <summary>The agent of its <see cref="App"/>.</summary>
    public Agent? Agent { get; init; }
}

/// <summary>
/// Who has which rights: apps, API tokens, logins and the anonymous token. It leaves out the tokens of agents and
/// proxies, because ConsulGen derives those from what they need. Immutable.
/// </summary>
public sealed class Rights
{
    private readonly Dictionary<(string Primary, string Id), TokenHolder> _byId = [];

    /// <summary>The rights of those who don't declare which services they register.</summary>
    private readonly List<Authorizer> _undeclaredWriters;

    private readonly bool _hasUnknownWriters;

    internal Rights(Topology topology)
    {
        var clusters = topology.RequiredSecrets.Acl;
        Holders = [.. clusters.SelectMany(acl => ListHolders(acl, topology))];
        foreach (var holder in Holders)
            _byId.TryAdd((holder.Primary, holder.Id), holder);

        var writers = Holders.Where(holder => holder.User.Kind != UserKind.Role && !DeclaresServices(holder.App));
        _undeclaredWriters = [.. writers.Select(holder => holder.Rights).Distinct().Where(WritesAnyService)];
        _hasUnknownWriters =
            writers.Any(holder => holder.HasUnknownRights)
            || topology.AclDefinitions.AuthMethods.Any(IssuesServiceIdentities);
    }

    /// <summary>All holders of all clusters. An app is listed once for each of its hosts.</summary>
    public ImmutableArray<TokenHolder> Holders { get; }

    /// <summary>Finds a holder by its <see cref="TokenHolder.Id"/>. Null if the cluster has none.</summary>
    public TokenHolder? Find(string primary, string id) => _byId.GetValueOrDefault((primary, id));

    /// <summary>The anonymous token of a cluster. Null if ConsulGen doesn't manage the cluster's ACLs.</summary>
    public TokenHolder? FindAnonymous(string primary) => Find(primary, "token:anonymous");

    /// <summary>The token of an app. Null if ConsulGen creates none for it.</summary>
    public TokenHolder? FindForApp(Agent agent, App app) => Find(agent.Acl.Primary, IdentifyApp(agent, app));

    /// <summary>
    /// The anonymous token, if the agent answers DNS queries with it. Otherwise null: a token from ConsulGen can read
    /// all services, and the rights of any other token are unknown.
    /// </summary>
    public TokenHolder? FindForDns(Agent agent) =>
        agent is { IsManaged: true, Acl: { IsOn: true, HasDnsToken: false, GetsTokensFromApi: false } }
            ? FindAnonymous(agent.Acl.Primary)
            : null;

    /// <summary>The anonymous token, if the agent uses it for requests without a token. Otherwise null.</summary>
    public TokenHolder? FindDefault(Agent agent) =>
        agent is { IsManaged: true, Acl: { IsOn: true, HasDefaultToken: false, GetsTokensFromApi: false } }
            ? FindAnonymous(agent.Acl.Primary)
            : null;

    /// <summary>
    /// Whether the inventory's policies keep an app from registering an instance. False for the agent's own services,
    /// and for Nomad's jobs, which have tokens of their own.
    /// </summary>
    /// <param name="orUnknown">Also counts a token with more policies than the inventory shows.</param>
    public bool DeniesRegistration(ServiceInstance instance, bool orUnknown = false)
    {
        if (instance.App is not { Preset.RunsJobs: false } app || FindForApp(instance.Agent, app) is not { } holder)
            return false;
        var isDenied = holder.Rights.GetAccess(new AclResource("service", instance.Name)) < Access.Write;
        return isDenied && (orUnknown || !holder.HasUnknownRights);
    }

    /// <summary>Whether a rule lets a holder register a service, and the holder has no <c>registers</c>.</summary>
    /// <param name="service">Null for any service.</param>
    internal bool CanRegister(string? service) =>
        _hasUnknownWriters
        || _undeclaredWriters.Exists(w => service is null || w.FindRule(new("service", service)) == Access.Write);

    private static bool DeclaresServices(App? app) =>
        app is not null && (!app.Preset.Registers.IsEmpty || app.Settings["registers"] is not null);

    private static bool WritesAnyService(Authorizer rights) =>
        rights.Grants.Any(grant => grant is { Kind: "service", Access: "write" });

    private static bool IssuesServiceIdentities(AuthMethod method) =>
        ListBindingRules(method).Any(rule => rule.Text("bind_type") is "service" or "templated-policy");

    private static IEnumerable<MapValue> ListBindingRules(AuthMethod method) =>
        method.Body.Map("binding_rules").Entries.Select(entry => entry.Value).OfType<MapValue>();

    private static string IdentifyApp(Agent agent, App app) => $"app:{agent.BundlePath}/{app.Name}";

    private static List<TokenHolder> ListHolders(AclObjects acl, Topology topology)
    {
        var definitions = acl.Definitions;
        var resolver = new TokenResolver(acl, topology);
        var holders = new List<TokenHolder>();
        var heldRoles = new HashSet<string>();

        var anonymous = definitions.Anonymous ?? new AclGrant("anonymous", SourceSpan.None, MapValue.Empty);
        holders.Add(FromGrant(UserKind.Token, "token:", anonymous));
        // The anonymous token of an imported cluster can have policies that the inventory doesn't show.
        if (topology.IsImported && definitions.Anonymous is null)
            holders[0] = holders[0] with { HasUnknownRights = true };
        holders.AddRange(definitions.ApiTokens.Select(token => FromGrant(UserKind.Token, "token:", token)));

        foreach (var token in acl.Tokens)
        {
            // Only the tokens of apps are left to add. An Envoy is skipped, because ConsulGen derives its rights.
            if (token is not { App: { } app, Users: [var (agent, _)] } || app.Preset == AppPreset.Envoy)
                continue;
            var holder = Create(new(UserKind.App, app.Name), IdentifyApp(agent, app), token, app.Span);
            holders.Add(holder with { App = app, Agent = agent });
        }

        foreach (var method in definitions.AuthMethods.DistinctBy(method => method.Name))
        {
            var user = new ConsulUser(UserKind.AuthMethod, method.Name);
            foreach (var (name, span, rule) in method.Body.Map("binding_rules").Entries)
                foreach (var token in ListLoginTokens(name, rule as MapValue ?? MapValue.Empty, definitions))
                    holders.Add(Create(user, $"login:{method.Name}/{token.Name}", token, span));
        }

        var unheldRoles = definitions.Roles.Where(role => !heldRoles.Contains(role.Name)).ToList();
        holders.AddRange(unheldRoles.Select(role => FromGrant(UserKind.Role, "role:", role)));
        return holders;

        TokenHolder FromGrant(UserKind kind, string prefix, AclGrant grant) =>
            Create(new(kind, grant.Name), prefix + grant.Name, AclToken.FromGrant(grant.Name, grant), grant.Span);

        TokenHolder Create(ConsulUser user, string id, AclToken token, SourceSpan span)
        {
            heldRoles.UnionWith(token.Roles);
            return new TokenHolder(user, id, acl.Primary, resolver.Resolve(token), span)
            {
                HasUnknownRights = resolver.HasUnknownLinks(token),
            };
        }
    }

    /// <summary>The tokens that a binding rule can issue. A name with a variable can bind to several roles.</summary>
    private static IEnumerable<AclToken> ListLoginTokens(string ruleName, MapValue rule, AclDefinitions definitions)
    {
        var bindType = rule.Text("bind_type");
        var bindsRole = bindType == "role";
        if (bindType is not ("role" or "policy") || rule.Text("bind_name") is not { } pattern)
            return [];
        var variable = pattern.IndexOf("${", StringComparison.Ordinal);
        if (variable < 0)
            return [CreateToken(ruleName, pattern)];

        var names = bindsRole ? definitions.Roles.Select(r => r.Name) : definitions.Policies.Select(p => p.Name);
        return from name in names
               where name.StartsWith(pattern[..variable], StringComparison.Ordinal)
               where name.EndsWith(pattern[(pattern.LastIndexOf('}') + 1)..], StringComparison.Ordinal)
               select CreateToken($"{ruleName}/{name}", name);

        AclToken CreateToken(string name, string link) =>
            bindsRole ? new AclToken(name) { Roles = [link] } : new AclToken(name) { Policies = [link] };
    }
}
