using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Turns what a token links to into rules. Source: Consul's documentation "ACL rules".</summary>
public static class PolicyGrants
{
    private const string ReadOnlyPolicy = "00000000-0000-0000-0000-000000000002";

    private static readonly string[] Unlabeled = ["acl", "keyring", "operator"];

    /// <summary>
    /// The rights of a built-in policy. Null for a policy that isn't built in. The rules of the others differ between
    /// versions.
    /// </summary>
    public static IEnumerable<Grant>? FromBuiltIn(AclLink policy)
    {
        if (policy.Id is not (AclLink.Management or ReadOnlyPolicy))
            return null;
        var access = policy.Id == ReadOnlyPolicy ? "read" : "write";
        return AclRuleReader
            .Kinds.Select(kind => new Grant(policy.Name, kind, access, "", IsPrefix: true))
            .Concat(Unlabeled.Select(kind => new Grant(policy.Name, kind, access)));
    }

    /// <summary>
    /// Parses a policy's rules into rights. Null if the rules have something that ConsulGen doesn't know, such as a
    /// namespace.
    /// </summary>
    public static IEnumerable<Grant>? FromPolicy(AclLink policy, string rules)
    {
        var findings = new FindingBag();
        var read = AclRuleReader.ReadFile(new SourceText("policy.hcl", rules), findings);
        return findings.Findings.Count > 0
            ? null
            : read.Select(r => new Grant(policy.Name, r.Kind, r.Access, r.Label, r.IsPrefix, r.Intentions));
    }

    /// <summary>The write access of an identity. It can also read services and nodes.</summary>
    /// <param name="kind"><c>service</c> or <c>node</c>.</param>
    public static Grant FromIdentity(string kind, string name) => new($"{kind} identity {name}", kind, "write", name);

    /// <summary>The rules that give access. For the same objects, a <c>deny</c> wins over all others.</summary>
    public static IEnumerable<Grant> Allowing(this IEnumerable<Grant> grants) =>
        grants
            .GroupBy(g => (g.Kind, g.Label, g.IsPrefix))
            .Where(same => same.All(g => g.Access != "deny"))
            .SelectMany(same => same);
}
