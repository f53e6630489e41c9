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

    /// <summary>Writes what the bundle has about it. Only an inventory without errors can.</summary>
    public Func<string> WriteText { get; init; } = () => "";

    /// <summary>Lists what an ACL object allows, such as <c>service "web": write</c>.</summary>
    public Func<IEnumerable<string>> ListRights { get; init; } = () => [];

    /// <summary>The texts of the policies that give it its rights. If they stay, so do the rights.</summary>
    public IEnumerable<string> Rules { get; init; } = [];

    /// <summary>Those of <see cref="Rules"/> that have namespaces, partitions or unknown resources.</summary>
    public IEnumerable<string> UnmodeledRules { get; init; } = [];

    /// <summary>The definition of an entry, service, query or auth method, or the value of a key.</summary>
    public MapValue Body { get; init; } = MapValue.Empty;

    /// <summary>Null unless it is the token of an app.</summary>
    public App? App { get; init; }

    /// <summary>Null unless it is a key.</summary>
    public KvPair? KvPair { get; init; }

    /// <summary>Computes what a token, a role or a policy allows in effect. Null for other types.</summary>
    public Func<Authorizer>? ResolveRights { get; init; }
}

/// <summary>The objects in Consul that differ between two topologies.</summary>
internal sealed class ClusterObjects(TopologyChange change)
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
        var old = List(change.Old).Select(o => MoveToNewPrimary(o, change));
        old = old.Where(o => !AclTypes.Contains(o.Type) || remaining.Contains(o.Scope));
        old = old.Where(o => o.Type is not (Key or Query or Peer or Entry) || IsKept(o.Scope));
        var before = old.DistinctBy(IdOf).ToDictionary(IdOf);
        // Each host has a token, and few of them change. So keep only the new objects that differ.
        var after = new Dictionary<(string, string, string), ClusterObject>();
        foreach (var item in List(change.New).DistinctBy(IdOf))
        {
            if (Differs(before.GetValueOrDefault(IdOf(item)), item, change.HasFiles))
                after[IdOf(item)] = item;
            else
                before.Remove(IdOf(item));
        }

        var ids = before.Keys.Union(after.Keys);
        var pairs = ids.Select(id => (Old: before.GetValueOrDefault(id), New: after.GetValueOrDefault(id)));
        // A deployment never deletes a key with `once`.
        return [.. pairs.Where(pair => pair.New is not null || !pair.Old!.IsCreatedOnce)];

        bool IsKept(string datacenter) => datacenter.Length == 0 || change.Datacenter(datacenter)?.New is not null;
    }

    /// <summary>Whether a deployment writes the object, or a policy gives it other rights.</summary>
    private static bool Differs(ClusterObject? old, ClusterObject next, bool hasTexts)
    {
        if (old is null)
            return true;
        // A deployment never updates a key with `once`.
        if (next.IsCreatedOnce)
            return false;
        if (hasTexts ? old.WriteText() != next.WriteText() : !ValueComparison.AreEqual(old.Body, next.Body))
            return true;
        return !old.Rules.SequenceEqual(next.Rules) && !old.ListRights().SequenceEqual(next.ListRights());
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

    private static (string, string, string) IdOf(ClusterObject item) =>
        (item.Type, item.Scope, item.Type is Key or Query ? item.PruneName : item.Name);

    private static IEnumerable<ClusterObject> List(Topology topology) =>
        topology
            .RequiredSecrets.Acl.SelectMany(acl => List(acl, new TokenResolver(acl, topology)))
            .Concat(topology.ConfigEntries.Select(FromEntry))
            .Concat(topology.ExternalServices.Select(FromExternalService))
            .Concat(topology.KvPairs.Select(pair => FromKey(pair, topology)))
            .Concat(topology.PreparedQueries.Select(query => FromQuery(query, topology)))
            .Concat(PeeringSide.Find(topology).Select(FromPeering));

    private static ClusterObject FromEntry(ConfigEntry entry) =>
        new(Entry, entry.Datacenter ?? "", Describe(entry), $"entry:{entry.Kind}/{NameOf(entry)}")
        {
            Body = entry.Normalize(),
            WriteText = () => ObjectTexts.Write(entry),
        };

    private static ClusterObject FromExternalService(ExternalService external)
    {
        var (agent, service) = (external.Agent, external.Service);
        return new(ExternalService, agent.Datacenter, $"{service.Id} at {agent.Name}", "service:" + service.Id)
        {
            Owner = agent,
            Body = service.Definition,
            WriteText = () => ObjectTexts.Write(external),
        };
    }

    private static ClusterObject FromKey(KvPair pair, Topology topology)
    {
        var body = MapValue.Derived(("value", pair.Value));
        return new(Key, pair.Datacenter, AddDatacenter(pair.Key, pair.Datacenter, topology), "key:" + pair.Key)
        {
            Body = pair.IsCreatedOnce ? body.With("once", true) : body,
            KvPair = pair,
            WriteText = () => $"{pair.IsCreatedOnce} {pair.Value}",
        };
    }

    private static ClusterObject FromQuery(PreparedQuery query, Topology topology) =>
        new(Query, query.Datacenter, AddDatacenter(query.Name, query.Datacenter, topology), "query:" + query.Name)
        {
            Body = query.Definition,
            WriteText = () => JsonWriter.Write(query.ToApi()),
        };

    private static ClusterObject FromPeering(PeeringSide side) =>
        new(Peer, side.Local.Name, $"{side.Peer.Name} in {side.Local.Name}", "peering:" + side.Peer.Name)
        {
            WriteText = () => side.Dials ? "dial" : "accept",
        };

    private static string AddDatacenter(string name, string datacenter, Topology topology) =>
        topology.Datacenters.Length > 1 ? $"{name} in {datacenter}" : name;

    private static IEnumerable<ClusterObject> List(AclObjects acl, TokenResolver resolver)
    {
        var rules = acl.Policies.ToDictionary(policy => policy.Name, policy => policy.Rules);
        var unmodeled = acl.Policies.Where(HasUnmodeledRules).Select(policy => policy.Name).ToHashSet();
        var definitions = acl.Definitions;
        var declared = definitions.ApiTokens.Select(token => token.Name).ToHashSet();
        foreach (var token in acl.Tokens)
            yield return Create(Token, token, ObjectOwners.FindOwner(token)) with
            {
                WriteText = () => ObjectTexts.Describe(token, declared.Contains(token.Name)).ToJsonString(),
            };
        if (definitions.Anonymous is { } anonymous)
            yield return FromGrant(Token, anonymous);

        var owners = ObjectOwners.FindPolicyOwners(acl);
        foreach (var policy in acl.Policies)
        {
            var owner = owners.GetValueOrDefault(policy.Name);
            var body = Description(policy.Span.Exists ? policy.Purpose : "");
            yield return Create(Policy, new AclToken(policy.Name) { Policies = [policy.Name] }, owner) with
            {
                IsDerived = !policy.Span.Exists,
                Body = unmodeled.Contains(policy.Name) ? body.With("rules", policy.Rules) : body,
                WriteText = () => ObjectTexts.Describe(policy, owner).ToJsonString() + policy.Rules,
            };
        }

        foreach (var role in definitions.Roles)
            yield return FromGrant(Role, role) with { Body = Description(role.Description) };
        foreach (var (datacenter, name, _, body) in definitions.AuthMethods)
            yield return new ClusterObject(AuthMethod, acl.Primary, $"{name} in {datacenter}", "auth-method:" + name)
            {
                Body = body,
                WriteText = () => JsonWriter.Write(body),
            };

        ClusterObject FromGrant(string type, AclGrant grant) =>
            Create(type, AclToken.FromGrant(grant.Name, grant), owner: null) with
            {
                WriteText = () => ObjectTexts.Describe(grant).ToJsonString(),
            };

        // A token stands for anything that has rights. It can name a policy that the inventory doesn't define.
        ClusterObject Create(string type, AclToken token, Agent? owner) =>
            new(type, acl.Primary, token.Name, $"{type}:{token.Name}")
            {
                Owner = owner,
                App = token.App,
                Rules = resolver.ListPolicies(token).Select(name => rules.GetValueOrDefault(name, name)),
                UnmodeledRules = unmodeled.Count == 0
                    ? []
                    : resolver.ListPolicies(token).Where(unmodeled.Contains).Select(name => rules[name]),
                ResolveRights = () => resolver.Resolve(token),
                // The same words for every host, so that their tokens share one line.
                ListRights = () => ListRights(token, resolver).Select(r => owner is null ? r : NameOwnNode(r, owner)),
            };
    }

    private static bool HasUnmodeledRules(AclPolicy policy) =>
        policy.Written.Any(rule => !AclRuleReader.Resources.Contains(rule.Resource));

    /// <summary>Whether an object that stays or is new gets other rules whose effect the plan can't compute.</summary>
    public static bool ChangesUnmodeledRules(ClusterObject? old, ClusterObject? next) =>
        next is not null && !next.UnmodeledRules.ToHashSet().SetEquals(old?.UnmodeledRules ?? []);

    private static IEnumerable<string> ListRights(AclToken token, TokenResolver resolver)
    {
        var nodes = token.NodeIdentities.Select(identity => $"node \"{identity.NodeName}\": write");
        return nodes.Concat(resolver.ListPolicies(token).SelectMany(DescribePolicy)).Distinct();

        IEnumerable<string> DescribePolicy(string name)
        {
            foreach (var (builtIn, access) in AclDefinitions.BuiltInPolicies)
                if (builtIn == name)
                    return ["everything: " + access];
            return (resolver.FindGrants(name) ?? []).Select(Describe);
        }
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

    private static string Describe(Grant rule)
    {
        var subject = rule switch
        {
            { Label: null } => rule.Kind,
            { CoversAll: true } => DescribeAll(rule.Kind),
            _ => $"{new AclResource(rule.Kind, rule.Label, rule.IsPrefix)}",
        };
        return $"{subject}: {rule.Access}" + (rule.Intentions is null ? "" : $" (intentions: {rule.Intentions})");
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
}
