using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Computes the rights of one cluster's tokens. Tokens with the same policies share the result. Not thread-safe.
/// </summary>
public sealed class TokenResolver(AclObjects acl, Topology topology)
{
    private readonly Dictionary<string, AclPolicy> _policies = acl.Policies.ToDictionary(policy => policy.Name);
    private readonly ILookup<string, AclGrant> _roles = acl.Definitions.Roles.ToLookup(role => role.Name);
    private readonly Dictionary<string, List<Grant>?> _parsed = [];
    private readonly Dictionary<string, Authorizer> _resolved = [];

    /// <summary>The servers' policy decides about the cluster's data. A client stands in if there are none.</summary>
    private readonly bool _allowsByDefault =
        topology.Agents.Where(agent => agent.Acl.IsOn && agent.Acl.Primary == acl.Primary).MaxBy(a => a.IsServer)
            is { Acl.DeniesByDefault: false };

    /// <summary>The rights from a token's policies, roles and node identities. It skips undefined names.</summary>
    public Authorizer Resolve(AclToken token)
    {
        var policies = ListPolicies(token).ToList();
        var grants = policies.SelectMany(name => FindGrants(name) ?? []);
        if (!token.NodeIdentities.IsEmpty)
            return new Authorizer(grants.Concat(token.NodeIdentities.SelectMany(ListGrants)), _allowsByDefault);
        return _resolved.GetOrAdd(string.Join(' ', policies), _ => new Authorizer(grants, _allowsByDefault));
    }

    /// <summary>Whether a token has a policy or a role that the inventory doesn't define.</summary>
    public bool HasUnknownLinks(AclToken token) =>
        !token.Roles.All(_roles.Contains) || ListPolicies(token).Any(name => FindGrants(name) is null);

    /// <remarks>Consul's documentation "Node identities". They apply only in the node's datacenter.</remarks>
    private static Grant[] ListGrants(AclToken.NodeIdentity identity) =>
        [new("node identity", "node", "write", identity.NodeName), new("node identity", "service", "read", "", true)];

    /// <summary>The names of a token's own policies, and of those of its roles.</summary>
    public ImmutableSortedSet<string> ListPolicies(AclToken token)
    {
        var roles = token.Roles.SelectMany(name => _roles[name]);
        return token.Policies.Union(roles.SelectMany(role => role.Policies, (_, policy) => policy.Text));
    }

    /// <summary>The rules of a policy. Null if the inventory doesn't define it.</summary>
    public List<Grant>? FindGrants(string policy) => _parsed.GetOrAdd(policy, Parse);

    private List<Grant>? Parse(string name)
    {
        foreach (var (builtIn, access) in AclDefinitions.BuiltInPolicies)
            if (builtIn == name)
                return [.. Grants.ForEverything(name, access).Select(grant => grant with { Intentions = access })];
        if (!_policies.TryGetValue(name, out var policy))
            return null;
        return [.. Grants.Parse(name, policy.Rules) ?? Grants.FromRules(name, policy.Written)];
    }
}
