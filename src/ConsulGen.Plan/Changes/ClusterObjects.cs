using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Something that lives in Consul and not in a host's files.</summary>
/// <param name="Type">One of the constants of <see cref="ClusterObjects"/>.</param>
/// <param name="Name">Unique for its type in its scope.</param>
/// <param name="PruneName">Its name for <c>--prune</c>.</param>
internal sealed record ClusterObject(string Type, string Scope, string Name, string PruneName)
{
    /// <summary>The agent whose removal also removes it. Null if there is none.</summary>
    public Agent? Owner { get; init; }

    /// <summary>Whether it is a policy that the inventory doesn't define.</summary>
    public bool IsDerived { get; init; }

    /// <summary>Whether it is a key that a deployment only creates.</summary>
    public bool IsCreatedOnce => KvPair is { IsCreatedOnce: true };

    /// <summary>What an ACL object allows, such as <c>service "web": write</c>.</summary>
    public ImmutableArray<string> Rights { get; init; } = [];

    /// <summary>The names of the policies and roles of a token or role. Others can give the same rights.</summary>
    public ImmutableArray<string> Links { get; init; } = [];

    /// <summary>The definition of an entry, service, query or auth method, or the value of a key.</summary>
    public MapValue Body { get; init; } = MapValue.Empty;

    /// <summary>An entry in the author's spelling, as the bundle has it. Null for other types.</summary>
    public MapValue? WrittenBody { get; init; }

    /// <summary>Null unless it is the token of an app.</summary>
    public App? App { get; init; }

    /// <summary>Null unless it is a key.</summary>
    public KvPair? KvPair { get; init; }

    /// <summary>Computes what a token, a role or a policy allows in effect. Null for other types.</summary>
    public Func<Authorizer>? ResolveRights { get; init; }
}

/// <summary>The objects in Consul that differ between two topologies.</summary>
internal sealed partial class ClusterObjects(TopologyChange change)
{
    public const string Token = "token";
    public const string Policy = "policy";
    public const string Role = "role";
    public const string AuthMethod = "auth method";
    public const string Entry = "entry";
    public const string ExternalService = "external service";
    public const string Key = "key";
    public const string Query = "prepared query";
    public const string Peer = "peering";

    public static readonly ImmutableArray<string> AclTypes = [Token, Policy, Role, AuthMethod];

    /// <summary>At least one of the two exists.</summary>
    public ImmutableArray<(ClusterObject? Old, ClusterObject? New)> Changes { get; } =
    [.. CompareWithReplacements(change)];

    /// <summary>Whether the deployment creates or updates objects of this type.</summary>
    public bool Writes(string type) => Changes.Any(c => c.New?.Type == type);

    /// <summary>Names an entry, such as <c>service-defaults web in dc2</c>.</summary>
    public static string Describe(ConfigEntry entry) =>
        $"{entry.Kind} {NameOf(entry)}"
        + string.Concat(Tenancy.Options(entry.Body).Select(option => $", {option[1..].Replace('=', ' ')}"))
        + (entry.Datacenter is { } own ? $" in {own}" : "");

    /// <summary>A datacenter in <see cref="TopologyChange.Replacements"/> takes its objects from there.</summary>
    private static List<(ClusterObject? Old, ClusterObject? New)> CompareWithReplacements(TopologyChange change)
    {
        var pairs = Compare(change).Where(pair => !change.Replacements.ContainsKey(FindScope(pair))).ToList();
        foreach (var (datacenter, replacement) in change.Replacements.OrderBy(r => r.Key, StringComparer.Ordinal))
            pairs.AddRange(Compare(replacement).Where(pair => FindScope(pair) == datacenter));

        return pairs;
    }

    private static string FindScope((ClusterObject? Old, ClusterObject? New) pair) => (pair.New ?? pair.Old)!.Scope;

    private static ImmutableArray<(ClusterObject?, ClusterObject?)> Compare(TopologyChange change)
    {
        // Without ACLs, or with the whole cluster gone, nothing is left that could be deleted.
        var remaining = change.New.RequiredSecrets.Acl.Select(a => a.Primary).ToHashSet();
        var unchangedTokens = FindUnchangedTokens(change);
        var old = List(change.Old, unchangedTokens).Select(o => MoveToNewPrimary(o, change));
        old = old.Where(o => !AclTypes.Contains(o.Type) || remaining.Contains(o.Scope));
        old = old.Where(o => o.Type is not (Key or Query or Peer or Entry) || IsKept(o.Scope));
        var before = ById(old);
        var after = ById(List(change.New, unchangedTokens));
        var ids = before.Keys.Union(after.Keys);
        var pairs = ids.Select(id => (Old: before.GetValueOrDefault(id), New: after.GetValueOrDefault(id)));
        return [.. pairs.Where(pair => NeedsWrite(pair.Old, pair.New))];

        bool IsKept(string datacenter) => datacenter.Length == 0 || change.Datacenter(datacenter)?.New is not null;
    }

    /// <summary>Whether a deployment creates, updates or deletes the object.</summary>
    private static bool NeedsWrite(ClusterObject? old, ClusterObject? next)
    {
        if (old is null)
            return true;
        // A deployment neither deletes nor updates a key with `once`.
        if (next is null)
            return !old.IsCreatedOnce;
        if (next.IsCreatedOnce)
            return false;
        return !old.Rights.SequenceEqual(next.Rights)
            || !old.Links.SequenceEqual(next.Links)
            || !ValueComparison.AreEqual(old.WrittenBody ?? old.Body, next.WrittenBody ?? next.Body);
    }

    /// <summary>
    /// Moves an old ACL object to the scope of a promoted datacenter. That datacenter keeps its copies, so they must
    /// not count as new.
    /// </summary>
    private static ClusterObject MoveToNewPrimary(ClusterObject old, TopologyChange change)
    {
        if (old.Type is not (Token or Policy or Role) || change.New.RequiredSecrets.Acl is not [var onlyAcl])
            return old;
        var server = change.Datacenter(onlyAcl.Primary)?.Old?.Servers.FirstOrDefault();
        var hasCopy = server is not null && server.Acl.Primary == old.Scope;
        return hasCopy ? old with { Scope = onlyAcl.Primary } : old;
    }

    /// <summary>
    /// Finds the old and new tokens of single agents that have the same policies and no roles. The comparison skips
    /// these tokens, because describing the rights of every agent would take long.
    /// </summary>
    private static HashSet<AclToken> FindUnchangedTokens(TopologyChange change)
    {
        var unchanged = new HashSet<AclToken>(ReferenceEqualityComparer.Instance);
        foreach (var next in change.New.RequiredSecrets.Acl)
        {
            if (change.Old.RequiredSecrets.Acl.FirstOrDefault(a => a.Primary == next.Primary) is not { } old)
                continue;
            var kept = old.Policies.IntersectBy(next.Policies.Select(p => (p.Name, p.Rules)), p => (p.Name, p.Rules));
            var keptPolicies = kept.Select(p => p.Name).ToHashSet();
            var oldTokens = old.Tokens.ToDictionary(t => t.Name);
            foreach (var token in next.Tokens)
            {
                if (!oldTokens.TryGetValue(token.Name, out var oldToken))
                    continue;
                if (IsSameAgentToken(oldToken, token) && keptPolicies.IsSupersetOf(token.Policies))
                    unchanged.UnionWith([oldToken, token]);
            }
        }

        return unchanged;
    }

    private static bool IsSameAgentToken(AclToken old, AclToken next)
    {
        if (old.Users is not [var (oldAgent, _)] || next.Users is not [var (newAgent, _)])
            return false;
        if (oldAgent.Name != newAgent.Name || oldAgent.NodeName != newAgent.NodeName)
            return false;
        if (!old.Roles.IsEmpty || !next.Roles.IsEmpty)
            return false;
        return old.NodeIdentities.SequenceEqual(next.NodeIdentities) && old.Policies.SequenceEqual(next.Policies);
    }

    private static Dictionary<(string, string, string), ClusterObject> ById(IEnumerable<ClusterObject> objects) =>
        objects
            .GroupBy(o => (o.Type, o.Scope, o.Type is Key or Query ? o.PruneName : o.Name))
            .ToDictionary(g => g.Key, g => g.First());

    private static IEnumerable<ClusterObject> List(Topology topology, HashSet<AclToken> skipped) =>
        [
            .. topology.RequiredSecrets.Acl.SelectMany(acl => List(acl, new TokenResolver(acl, topology), skipped)),
            .. topology.ConfigEntries.Select(FromEntry),
            .. topology.ExternalServices.Select(FromExternalService),
            .. topology.KvPairs.Select(pair => FromKey(pair, topology)),
            .. topology.PreparedQueries.Select(query => FromQuery(query, topology)),
            .. PeeringSide.Find(topology).Select(FromPeering),
        ];

    private static ClusterObject FromEntry(ConfigEntry entry) =>
        new(Entry, entry.Datacenter ?? "", Describe(entry), $"entry:{entry.Kind}/{NameOf(entry)}")
        {
            Body = entry.Normalize(),
            WrittenBody = entry.Body,
        };

    private static ClusterObject FromExternalService(ExternalService external)
    {
        var (agent, service) = (external.Agent, external.Service);
        return new(ExternalService, agent.Datacenter, $"{service.Id} at {agent.Name}", "service:" + service.Id)
        {
            Owner = agent,
            Body = service.Definition,
        };
    }

    private static ClusterObject FromKey(KvPair pair, Topology topology)
    {
        var body = MapValue.Derived(("value", pair.Value));
        return new(Key, pair.Datacenter, AddDatacenter(pair.Key, pair.Datacenter, topology), "key:" + pair.Key)
        {
            Body = pair.IsCreatedOnce ? body.With("once", true) : body,
            KvPair = pair,
        };
    }

    private static ClusterObject FromQuery(PreparedQuery query, Topology topology) =>
        new(Query, query.Datacenter, AddDatacenter(query.Name, query.Datacenter, topology), "query:" + query.Name)
        {
            Body = query.Definition,
        };

    private static ClusterObject FromPeering(PeeringSide side) =>
        new(Peer, side.Local.Name, $"{side.Peer.Name} in {side.Local.Name}", "peering:" + side.Peer.Name);

    private static string AddDatacenter(string name, string datacenter, Topology topology) =>
        topology.Datacenters.Length > 1 ? $"{name} in {datacenter}" : name;

    private static IEnumerable<ClusterObject> List(AclObjects acl, TokenResolver resolver, HashSet<AclToken> skipped)
    {
        var rules = acl.Policies.ToDictionary(p => p.Name, p => Rule().Matches(p.Rules).Select(Describe).ToList());
        foreach (var (name, access) in AclDefinitions.BuiltInPolicies)
            rules[name] = ["everything: " + access];
        var definitions = acl.Definitions;
        var roles = definitions.Roles.Select(r => AclToken.FromGrant(r.Name, r)).ToDictionary(r => r.Name);
        AclToken[] anonymous = definitions.Anonymous is { } grant ? [AclToken.FromGrant(grant.Name, grant)] : [];
        var owners = ObjectOwners.FindPolicyOwners(acl);
        foreach (var token in acl.Tokens.Concat(anonymous))
        {
            if (skipped.Contains(token))
                continue;
            var owner = ObjectOwners.FindOwner(token);
            var nodes = token.NodeIdentities.Select(n => $"node \"{n.NodeName}\": write");
            var rights = nodes.Concat(RightsOf(token)).Distinct();
            yield return new ClusterObject(Token, acl.Primary, token.Name, "token:" + token.Name)
            {
                Owner = owner,
                App = token.App,
                ResolveRights = () => resolver.Resolve(token),
                Links = [.. token.Policies, .. token.Roles],
                // The same words for every host, so that their tokens share one line.
                Rights = [.. rights.Select(r => owner is null ? r : NameOwnNode(r, owner))],
            };
        }

        foreach (var policy in acl.Policies)
            yield return new ClusterObject(Policy, acl.Primary, policy.Name, "policy:" + policy.Name)
            {
                IsDerived = !policy.Span.Exists,
                Owner = owners.GetValueOrDefault(policy.Name),
                Rights = [.. rules[policy.Name]],
                ResolveRights = () => resolver.Resolve(new AclToken(policy.Name) { Policies = [policy.Name] }),
                Body = Description(policy.Span.Exists ? policy.Purpose : ""),
            };
        foreach (var role in definitions.Roles)
            yield return new ClusterObject(Role, acl.Primary, role.Name, "role:" + role.Name)
            {
                Rights = [.. RightsOf(roles[role.Name])],
                Links = [.. roles[role.Name].Policies],
                ResolveRights = () => resolver.Resolve(roles[role.Name]),
                Body = Description(role.Description),
            };
        foreach (var (datacenter, name, _, body) in definitions.AuthMethods)
            yield return new ClusterObject(AuthMethod, acl.Primary, $"{name} in {datacenter}", "auth-method:" + name)
            {
                Body = body,
            };

        // An inventory with errors can name objects that don't exist.
        IEnumerable<string> RightsOf(AclToken token) =>
            token
                .Policies.Concat(token.Roles.SelectMany(r => roles.GetValueOrDefault(r)?.Policies ?? []))
                .SelectMany(policy => rules.GetValueOrDefault(policy) ?? [])
                .Distinct();
    }

    /// <summary>The rights that one object has in effect, and that another lacks.</summary>
    public static IEnumerable<string> ListExtraRights(ClusterObject item, ClusterObject other)
    {
        if (item.ResolveRights?.Invoke() is not { } rights || other.ResolveRights?.Invoke() is not { } otherRights)
            yield break;
        foreach (var resource in rights.Resources.Union(otherRights.Resources))
        {
            var access = rights.FindRule(resource) ?? Access.Deny;
            var otherAccess = otherRights.FindRule(resource);
            if (otherAccess == Access.Deny)
                access = rights.GetAccess(resource);

            // The right to read intentions follows from the service's rule, so it isn't listed again.
            var followsService = resource.Kind == "intention" && access != Access.Write;
            if (followsService || access <= (otherAccess ?? Access.Deny))
                continue;
            var subject = resource is { IsPrefix: true, Label: "" } ? DescribeAll(resource.Kind) : $"{resource}";
            var right = $"{subject}: {PlanText.Describe(access)}";
            yield return item.Owner is null ? right : NameOwnNode(right, item.Owner);
        }
    }

    /// <param name="kind">Of an ACL rule, such as <c>service</c>.</param>
    private static string DescribeAll(string kind) => kind == "query" ? "all queries" : $"all {kind}s";

    private static string NameOwnNode(string right, Agent owner) =>
        right.Split($" \"{owner.NodeName}\"") is [var resource, var access]
        && resource is "agent" or "node" or "session"
            ? $"its own {resource}{access}"
            : right;

    private static MapValue Description(string text) =>
        text.Length == 0 ? MapValue.Empty : MapValue.Derived(("description", ScalarValue.From(text)));

    private static string Describe(Match rule)
    {
        var resource = rule.Groups["kind"].Value;
        var name = rule.Groups["name"].Value;
        var subject = name.Length > 0 ? $"{resource} {name}" : resource;
        if (name == "\"\"" && resource.EndsWith("_prefix", StringComparison.Ordinal))
            subject = DescribeAll(resource.Replace("_prefix", "", StringComparison.Ordinal));
        var intentions = rule.Groups["calls"] is { Success: true } access ? $" (intentions: {access.Value})" : "";
        return $"{subject}: {rule.Groups["level"].Value}{intentions}";
    }

    /// <summary>Returns the entry's name, or the fixed name of a kind that has only a single entry.</summary>
    private static string NameOf(ConfigEntry entry)
    {
        if (entry.Name.Length > 0)
            return entry.Name;
        if (entry.Kind == "mesh")
            return "mesh";
        return "global";
    }

    /// <summary><c>acl = "write"</c>, or <c>service "web" { policy = "write"</c>.</summary>
    [GeneratedRegex(
        """^(?<kind>\w+)( (?<name>".*?") \{\s*policy)?\s*= "(?<level>\w+)("\s*intentions = "(?<calls>\w+))?""",
        RegexOptions.Multiline
    )]
    private static partial Regex Rule();
}
