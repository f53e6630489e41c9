using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Single objects of Consul as the bundle has them. A plan compares these to find what changes.</summary>
public static class ObjectTexts
{
    /// <summary>The file of a configuration entry.</summary>
    public static string Write(ConfigEntry entry) => JsonWriter.Write(BodyOf(entry));

    /// <summary>The file of an external service.</summary>
    public static string Write(ExternalService external) =>
        JsonWriter.Write(RegistrationKeys.Rename(external.Service.Definition));

    /// <summary>What <c>acl.json</c> has about a policy. Its rules are in a file of their own.</summary>
    public static JsonObject Describe(AclPolicy policy, Agent? owner) =>
        JsonLines.Map(
            ("description", policy.Purpose),
            ("owner", DescribeOwner(owner)),
            ("declared", policy.Span.Exists ? true : null)
        );

    /// <summary>A role or the anonymous token in <c>acl.json</c>.</summary>
    public static JsonObject Describe(AclGrant grant)
    {
        var links = AclToken.FromGrant(grant.Name, grant);
        return JsonLines.Map(
            ("description", grant.Description is "" ? null : grant.Description),
            ("policies", JsonLines.List(links.Policies)),
            ("roles", links.Roles.IsEmpty ? null : JsonLines.List(links.Roles))
        );
    }

    /// <summary>A token in <c>acl.json</c>.</summary>
    /// <param name="isDeclared">False if ConsulGen derives it. The engine repairs those without a question.</param>
    public static JsonObject Describe(AclToken token, bool isDeclared)
    {
        var description = ClusterSecrets.Locate(token).ToJson();
        if (isDeclared)
            description["declared"] = true;
        if (DescribeOwner(ObjectOwners.FindOwner(token)) is { } owner)
            description["owner"] = owner;
        description["policies"] = JsonLines.List(token.Policies);
        if (!token.Roles.IsEmpty)
            description["roles"] = JsonLines.List(token.Roles);
        if (token is { App: { Preset.ReloadsForPermissions: true } app, Users: [var (agent, _)] })
            description["reload"] = JsonLines.Map(("app", app.Name), ("host", agent.Name));
        if (!token.NodeIdentities.IsEmpty)
            description["node_identities"] = JsonLines.List(
                token.NodeIdentities.Select(n => JsonLines.Map(("NodeName", n.NodeName), ("Datacenter", n.Datacenter)))
            );
        return description;
    }

    private static string? DescribeOwner(Agent? owner) => owner is null ? null : $"{owner.Datacenter}/{owner.Name}";

    /// <summary>The entry with the keys <c>Kind</c> and <c>Name</c> in the spelling that the playbook needs.</summary>
    private static MapValue BodyOf(ConfigEntry entry)
    {
        return MapValue.Sorted(entry.Body.Entries.Select(e => e with { Key = SpellingOf(e.Key) }), entry.Body.Origin);

        static string SpellingOf(string key) =>
            ((string[])["Kind", "Name"]).FirstOrDefault(k => EntryKeys.IsSpelling(key, k)) ?? key;
    }
}
