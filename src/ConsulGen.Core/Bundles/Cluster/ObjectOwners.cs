using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The agents that own ACL objects. If you confirm the removal of an agent, that covers its tokens and policies too.
/// </summary>
public static class ObjectOwners
{
    /// <summary>
    /// The one agent that uses the token, or null if the token is shared, as in a pool, or if the inventory defines it.
    /// </summary>
    public static Agent? FindOwner(AclToken token) =>
        // The name of a token that ConsulGen derives for one agent contains the name of that agent.
        token.Users is [({ Pool: null } agent, _)] && token.Name.Contains(agent.Name, StringComparison.Ordinal)
            ? agent
            : null;

    /// <summary>The owner of each policy that ConsulGen derives for one agent, by the policy's name.</summary>
    public static Dictionary<string, Agent> FindPolicyOwners(AclObjects acl)
    {
        var owners = new Dictionary<string, Agent>(StringComparer.Ordinal);
        foreach (var token in acl.Tokens)
        {
            if (FindOwner(token) is not { } owner)
                continue;
            var prefix = token.App is { } app ? $"app-{app.Name}-" : "agent-";
            foreach (var policy in token.Policies)
                if (policy.StartsWith(prefix, StringComparison.Ordinal))
                    owners[policy] = owner;
        }

        foreach (var policy in acl.Definitions.Policies)
            owners.Remove(policy.Name);
        return owners;
    }
}
