namespace ConsulGen.Plan;

/// <summary>Something that lives in Consul and not in a host's files.</summary>
/// <param name="Type">token, policy, entry or external service.</param>
/// <param name="Name">Unique for its type in its scope.</param>
/// <param name="PruneName">Its name in <c>consulgen_prune</c>.</param>
internal sealed record ClusterObject(string Type, string Scope, string Name, string PruneName)
{
    /// <summary>The agent whose removal also removes it. Null if there is none.</summary>
    public Agent? Owner { get; init; }

    /// <summary>What a token allows, such as <c>service "web": write</c>.</summary>
    public ImmutableArray<string> Rights { get; init; } = [];

    /// <summary>The definition of an entry or service.</summary>
    public MapValue Body { get; init; } = MapValue.Empty;
}

/// <summary>The ACL objects, configuration entries and external services that differ between two topologies.</summary>
internal sealed partial class ClusterObjects(TopologyChange change)
{
    public const string Token = "token";
    public const string Policy = "policy";
    public const string Entry = "entry";
    public const string ExternalService = "external service";

    /// <summary>At least one of the two exists.</summary>
    public ImmutableArray<(ClusterObject? Old, ClusterObject? New)> Changes { get; } = Compare(change);

    /// <summary>Whether the playbook creates or updates objects of this type.</summary>
    public bool Writes(string type) => Changes.Any(c => c.New?.Type == type);

    private static ImmutableArray<(ClusterObject?, ClusterObject?)> Compare(TopologyChange change)
    {
        // Without ACLs, or with the whole cluster gone, nothing is left that could be deleted.
        var remaining = change.New.RequiredSecrets.Acl.Select(a => a.Primary).ToHashSet();
        var old = List(change.Old).Where(o => o.Type is not (Token or Policy) || remaining.Contains(o.Scope));
        var (before, after) = (ById(old), ById(List(change.New)));
        return
        [
            .. from id in before.Keys.Union(after.Keys)
            let pair = (Old: before.GetValueOrDefault(id), New: after.GetValueOrDefault(id))
            where
                pair is not ({ } a, { } b)
                || !a.Rights.SequenceEqual(b.Rights)
                || !ValueComparison.AreEqual(a.Body, b.Body)
            select pair,
        ];
    }

    private static Dictionary<(string, string, string), ClusterObject> ById(IEnumerable<ClusterObject> objects) =>
        objects.GroupBy(o => (o.Type, o.Scope, o.Name)).ToDictionary(g => g.Key, g => g.First());

    private static IEnumerable<ClusterObject> List(Topology topology) =>
        [
            .. topology.RequiredSecrets.Acl.SelectMany(List),
            .. topology.ConfigEntries.Select(entry => new ClusterObject(
                Entry,
                "",
                $"{entry.Kind} {NameOf(entry)}"
                    + string.Concat(Tenancy.Options(entry.Body).Select(o => $", {o[1..].Replace('=', ' ')}")),
                $"entry:{entry.Kind}/{NameOf(entry)}"
            )
            {
                Body = entry.Body,
            }),
            .. topology.ExternalServices.Select(external => new ClusterObject(
                ExternalService,
                external.Agent.Datacenter,
                $"{external.Service.Id} at {external.Agent.Name}",
                "service:" + external.Service.Id
            )
            {
                Owner = external.Agent,
                Body = external.Service.Definition,
            }),
        ];

    private static IEnumerable<ClusterObject> List(AclObjects acl)
    {
        var rules = acl.Policies.ToDictionary(p => p.Name, p => Rule().Matches(p.Rules).Select(Describe).ToList());
        var owners = new Dictionary<string, Agent?>(StringComparer.Ordinal);
        foreach (var token in acl.Tokens)
        {
            var owner =
                token.Users is [var (agent, _)] && token.Name.Contains(agent.Name, StringComparison.Ordinal)
                    ? agent
                    : null;
            var nodes = token.NodeIdentities.Select(n => $"node \"{n.NodeName}\": write");
            var rights = nodes.Concat(token.Policies.SelectMany(p => rules[p])).Distinct();
            foreach (var policy in token.Policies.Where(p => p.StartsWith("agent-", StringComparison.Ordinal)))
                owners[policy] = owner;
            yield return new ClusterObject(Token, acl.Primary, token.Name, "token:" + token.Name)
            {
                Owner = owner,
                // The same words for every host, so that their tokens share one line.
                Rights = [.. rights.Select(r => r == $"node \"{owner?.NodeName}\": write" ? "its own node: write" : r)],
            };
        }

        foreach (var policy in acl.Policies)
            yield return new ClusterObject(Policy, acl.Primary, policy.Name, "policy:" + policy.Name)
            {
                Owner = owners.GetValueOrDefault(policy.Name),
            };
    }

    private static string Describe(Match rule)
    {
        var (resource, name) = (rule.Groups["resource"].Value, rule.Groups["name"].Value);
        var subject =
            name == "\"\"" ? $"all {resource.Replace("_prefix", "s", StringComparison.Ordinal)}"
            : name.Length > 0 ? $"{resource} {name}"
            : resource;
        return $"{subject}: {rule.Groups["level"].Value}";
    }

    /// <summary>Some kinds have a single entry with a fixed name.</summary>
    private static string NameOf(ConfigEntry entry) =>
        entry.Name.Length > 0 ? entry.Name
        : entry.Kind == "mesh" ? "mesh"
        : "global";

    /// <summary><c>acl = "write"</c>, or <c>service "web" { policy = "write"</c>.</summary>
    [GeneratedRegex("""^(?<resource>\w+)( (?<name>".*") \{\s*policy)?\s*= "(?<level>\w+)""", RegexOptions.Multiline)]
    private static partial Regex Rule();
}
