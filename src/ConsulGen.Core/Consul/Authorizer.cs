namespace ConsulGen.Core.Consul;

/// <summary>An access level of an ACL rule. Each level includes those before it.</summary>
public enum Access
{
    Deny,
    Read,
    List,
    Write,
}

/// <summary>What an ACL rule is about.</summary>
/// <param name="Kind">Such as <c>key</c>, <c>operator</c> or <c>intention</c>.</param>
/// <param name="Label">Null for a kind without names.</param>
/// <param name="IsPrefix">Whether it stands for the names below the label that have no rule of their own.</param>
public sealed record AclResource(string Kind, string? Label = null, bool IsPrefix = false)
{
    /// <summary>Whether it stands for all objects of its kind.</summary>
    public bool CoversAll => Label is null || (IsPrefix && Label.Length == 0);

    /// <summary>Whether each name of the other resource also belongs to this one.</summary>
    public bool Includes(AclResource other)
    {
        if (!IsPrefix)
            return this == other;
        return Kind == other.Kind && other.Label?.StartsWith(Label!, StringComparison.Ordinal) is true;
    }

    /// <summary>The resource as in a policy, such as <c>key_prefix "shop/"</c>.</summary>
    public override string ToString() => Label is null ? Kind : $"{Kind}{(IsPrefix ? "_prefix" : "")} \"{Label}\"";
}

/// <summary>The effective rights of a token. Immutable.</summary>
/// <remarks>acl/policy_merger.go and acl/policy_authorizer.go of Consul 1.22.7.</remarks>
public sealed class Authorizer
{
    private readonly Dictionary<AclResource, Access> _rules = [];

    /// <summary>The lengths of the prefixes that have a rule, the longest first.</summary>
    private readonly int[] _prefixLengths;

    /// <param name="grants">The rules of all policies, roles and identities of the token.</param>
    /// <param name="allowsByDefault">Whether the cluster's <c>default_policy</c> is <c>allow</c>.</param>
    public Authorizer(IEnumerable<Grant> grants, bool allowsByDefault)
    {
        Grants = [.. grants];
        AllowsByDefault = allowsByDefault;
        foreach (var rules in Grants.GroupBy(grant => new AclResource(grant.Kind, grant.Label, grant.IsPrefix)))
        {
            var access = Merge(rules.Select(rule => rule.Access)) ?? Access.Deny;
            _rules[rules.Key] = access;
            if (rules.Key.Kind != "service")
                continue;
            var implied = access == Access.Deny ? Access.Deny : Access.Read;
            _rules[rules.Key with { Kind = "intention" }] = Merge(rules.Select(rule => rule.Intentions)) ?? implied;
        }

        var prefixes = Resources.Where(resource => resource.IsPrefix);
        _prefixLengths = [.. prefixes.Select(prefix => prefix.Label!.Length).Distinct().OrderDescending()];
    }

    public ImmutableArray<Grant> Grants { get; }

    public bool AllowsByDefault { get; }

    /// <summary>The resources that have a rule. Two tokens differ only if they differ on one of theirs.</summary>
    public IEnumerable<AclResource> Resources => _rules.Keys;

    /// <summary>Whether the token can read the service, node or key with this name.</summary>
    public bool CanRead(string kind, string name) => GetAccess(new AclResource(kind, name)) >= Access.Read;

    /// <summary>The access from the token's rules, or else from the default policy, which never covers ACLs.</summary>
    public Access GetAccess(AclResource resource) =>
        FindRule(resource) ?? (AllowsByDefault && resource.Kind != "acl" ? Access.Write : Access.Deny);

    /// <summary>The access from the rule for the exact name, or else the longest prefix. Null without a rule.</summary>
    public Access? FindRule(AclResource resource)
    {
        if (_rules.TryGetValue(resource, out var access))
            return access;
        if (resource.Label is not { } label)
            return resource.Kind is "mesh" or "peering" ? FindRule(new AclResource("operator")) : null;
        foreach (var length in _prefixLengths)
            if (length <= label.Length && _rules.TryGetValue(new(resource.Kind, label[..length], true), out access))
                return access;
        return null;
    }

    /// <summary>Among rules for the same resource, <c>deny</c> wins, and otherwise the highest level.</summary>
    private static Access? Merge(IEnumerable<string?> words)
    {
        Access? merged = null;
        foreach (var word in words)
        {
            if (!Enum.TryParse<Access>(word, ignoreCase: true, out var access))
                continue;
            if (access == Access.Deny)
                return Access.Deny;
            if (merged is null || access > merged)
                merged = access;
        }

        return merged;
    }
}
