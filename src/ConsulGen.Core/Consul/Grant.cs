using System.Text.Json.Serialization;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Consul;

/// <summary>
/// One rule that applies to a token. The text of a policy isn't kept, because comments can have secrets.
/// </summary>
/// <param name="Source">The name of the policy, or of the identity.</param>
/// <param name="Kind">Such as <c>key</c> or <c>operator</c>.</param>
/// <param name="Label">Null for a kind without names.</param>
/// <param name="Access"><c>deny</c>, <c>read</c>, <c>list</c> or <c>write</c>.</param>
/// <param name="Intentions">Only for services. Null if it follows from <paramref name="Access"/>.</param>
public sealed record Grant(
    string Source,
    string Kind,
    string Access,
    string? Label = null,
    bool IsPrefix = false,
    string? Intentions = null
)
{
    /// <summary>Whether the rule is about all objects of its kind.</summary>
    [JsonIgnore]
    public bool CoversAll => Label is null || (IsPrefix && Label.Length == 0);
}

/// <summary>Works out what the rules of a token allow. Source: Consul's documentation "ACL rules".</summary>
public static class Grants
{
    private static readonly string[] Unlabeled = ["acl", "keyring", "operator"];

    /// <summary>The rules of a built-in policy, which gives the same access to everything.</summary>
    public static IEnumerable<Grant> ForEverything(string policy, string access) =>
        AclRuleReader
            .Kinds.Select(kind => new Grant(policy, kind, access, "", IsPrefix: true))
            .Concat(Unlabeled.Select(kind => new Grant(policy, kind, access)));

    /// <summary>Parses a policy's HCL or JSON. Null if it has something unknown, such as a namespace.</summary>
    public static IEnumerable<Grant>? Parse(string policy, string rules)
    {
        var findings = new FindingBag();
        var read = AclRuleReader.ReadFile(new SourceText("policy.hcl", rules), findings);
        return findings.Findings.Count > 0 ? null : FromRules(policy, read);
    }

    internal static IEnumerable<Grant> FromRules(string policy, IEnumerable<AclRule> rules) =>
        rules.Select(rule => new Grant(policy, rule.Kind, rule.Access, rule.Label, rule.IsPrefix, rule.Intentions));

    /// <summary>The rules that give access. For the same objects, a <c>deny</c> wins over all others.</summary>
    public static IEnumerable<Grant> Allowing(this IEnumerable<Grant> grants) =>
        grants
            .GroupBy(g => (g.Kind, g.Label, g.IsPrefix))
            .Where(forObject => forObject.All(g => g.Access != "deny"))
            .SelectMany(forObject => forObject);

    /// <summary>Whether a token can read some nodes and some services, as DNS lookups require.</summary>
    public static bool AllowLookups(this IEnumerable<Grant> grants) =>
        grants.Allowing().Select(grant => grant.Kind).ToHashSet().IsSupersetOf(["node", "service"]);

    /// <summary>The rule with which a token can create a management token, or null if it has none.</summary>
    public static Grant? FindAclWrite(this IEnumerable<Grant> grants) =>
        grants.Allowing().FirstOrDefault(grant => grant is { Kind: "acl", Access: "write" });
}
