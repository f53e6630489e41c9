using ConsulGen.Core.Consul;

namespace ConsulGen.Import;

/// <summary>Turns what a token links to into rules. Source: Consul's documentation "ACL rules".</summary>
public static class PolicyGrants
{
    private const string ReadOnlyPolicy = "00000000-0000-0000-0000-000000000002";

    /// <summary>
    /// The rights of a built-in policy. Null for a policy that isn't built in. The rules of the others differ between
    /// versions.
    /// </summary>
    public static IEnumerable<Grant>? FromBuiltIn(AclLink policy)
    {
        if (policy.Id is not (AclLink.Management or ReadOnlyPolicy))
            return null;
        return Grants.ForEverything(policy.Name, policy.Id == ReadOnlyPolicy ? "read" : "write");
    }

    /// <summary>The write access of an identity. It can also read services and nodes.</summary>
    /// <param name="kind"><c>service</c> or <c>node</c>.</param>
    public static Grant FromIdentity(string kind, string name) => new($"{kind} identity {name}", kind, "write", name);
}
