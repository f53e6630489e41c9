using System.Collections.Concurrent;
using System.Net;
using ConsulGen.Core.Consul;

namespace ConsulGen.Client;

/// <summary>Reads the rules that apply to a token in one datacenter. It asks once for each policy and role.</summary>
internal sealed class GrantReader(ApiClient client, string datacenter, string query)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<PolicyText>>> _policies = [];
    private readonly ConcurrentDictionary<string, Lazy<Task<AclLinks>>> _roles = [];

    /// <summary>
    /// Reads the rules of the token in use. If the user gave none, that is the agent's default token, or else the
    /// anonymous one.
    /// </summary>
    public async Task<Observation<IReadOnlyList<Grant>>> ReadOwn()
    {
        try
        {
            return new(await Resolve(await FindSelf(client, query, sendsToken: true) ?? await GetAnonymous()));
        }
        catch (ApiException e) when (e.Status is not null)
        {
            return new(Problem: "The token's own rules are unknown, so lists may be incomplete. " + e.Message);
        }
    }

    public async Task<IReadOnlyList<Grant>> ReadAnonymous() => await Resolve(await GetAnonymous());

    /// <summary>Reads the rights of the agent's default token. Empty if the agent has no default token.</summary>
    public async Task<IReadOnlyList<Grant>> ReadDefault(ApiClient agent) =>
        await FindSelf(agent, "?stale", sendsToken: false) is { AccessorId: not ObservedToken.Anonymous } token
            ? await Resolve(token)
            : [];

    /// <exception cref="ApiException">The policy can't be read or interpreted.</exception>
    public async Task<IEnumerable<Grant>> ReadPolicy(AclLink link)
    {
        if (PolicyGrants.FromBuiltIn(link) is { } builtIn)
            return builtIn;
        var policy = await GetOnce(_policies, "policy", link);
        if (policy.Datacenters is [_, ..] only && !only.Contains(datacenter))
            return [];
        return Grants.Parse(link.Name, policy.Rules) ?? throw Unknown($"the policy \"{link.Name}\"");
    }

    /// <summary>
    /// Reads the policies and roles of a request's token. Null if the request has no token, not even the agent's
    /// default token.
    /// </summary>
    private static async Task<AclLinks?> FindSelf(ApiClient agent, string query, bool sendsToken)
    {
        try
        {
            return await agent.Get<AclLinks>("acl/token/self" + query, sendsToken);
        }
        catch (ApiException e) when (TokenRights.IsUnknownToken(e))
        {
            return null;
        }
    }

    private static ApiException Unknown(string what) => new($"ConsulGen can't interpret {what}.", HttpStatusCode.OK);

    private Task<AclLinks> GetAnonymous() => client.Get<AclLinks>($"acl/token/{ObservedToken.Anonymous}{query}");

    private Task<T> GetOnce<T>(ConcurrentDictionary<string, Lazy<Task<T>>> known, string kind, AclLink link) =>
        known.GetOrAdd(link.Id, id => new(() => client.Get<T>($"acl/{kind}/{Uri.EscapeDataString(id)}{query}"))).Value;

    /// <exception cref="ApiException">A policy can't be read or interpreted.</exception>
    private async Task<IReadOnlyList<Grant>> Resolve(AclLinks token)
    {
        if (token.Rules is { Length: > 0 })
            throw Unknown("the rules of a legacy token");
        var roles = await Task.WhenAll((token.Roles ?? []).Select(role => GetOnce(_roles, "role", role)));
        AclLinks[] all = [token, .. roles];
        var grants = new List<Grant>();
        foreach (var link in all.SelectMany(links => links.Policies ?? []).Distinct())
            grants.AddRange(await ReadPolicy(link));
        foreach (var identity in all.SelectMany(a => (a.ServiceIdentities ?? []).Concat(a.NodeIdentities ?? [])))
            grants.Add(
                identity.ServiceName is { } service
                    ? PolicyGrants.FromIdentity(RuleKind.Service, service)
                    : PolicyGrants.FromIdentity(RuleKind.Node, identity.NodeName ?? "")
            );
        // The policy for DNS only reads services, nodes and queries. The identity of a service reads the first two.
        var templates = all.SelectMany(links => links.TemplatedPolicies ?? []).ToList();
        var readsCatalog = templates.Exists(template => template.TemplateName is "builtin/dns" or "builtin/service")
            || all.Any(links => links.ServiceIdentities?.Count > 0);
        if (readsCatalog)
            grants.AddRange(Grants.ForEverything("identity", "read").Where(g => g.Kind is "node" or "service"));
        foreach (var template in templates.Where(t => t.TemplateName != "builtin/dns"))
        {
            if (template is not { TemplateName: "builtin/service" or "builtin/node", TemplateVariables.Name: var name })
                throw Unknown($"the templated policy \"{template.TemplateName}\"");
            grants.Add(PolicyGrants.FromIdentity(template.TemplateName.Split('/')[1], name));
        }

        return grants;
    }
}
