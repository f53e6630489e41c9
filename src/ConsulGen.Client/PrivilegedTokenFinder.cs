using System.Collections.Concurrent;
using System.Net;
using ConsulGen.Core.Consul;

namespace ConsulGen.Client;

/// <summary>Finds the tokens that never expire, and whose rules let them give themselves any right.</summary>
internal sealed class PrivilegedTokenFinder(GrantReader reader, IEnumerable<ObservedRole> roles, SecretGuess secrets)
{
    /// <summary>The most policies to read. Each needs a request, and many teams have a policy for each agent.</summary>
    private const int MaxPolicies = 200;

    /// <summary>The limit for policies whose names differ only in digits.</summary>
    private const int MaxSimilarPolicies = 20;

    /// <summary>The only templated policy with <c>acl = "write"</c>.</summary>
    private const string NomadServer = "builtin/nomad-server";

    private readonly ILookup<string, ObservedRole> _roles = roles.ToLookup(role => role.Id);
    private readonly ConcurrentDictionary<AclLink, Grant[]> _rules = [];

    /// <summary>Returns a problem beside the tokens if some policies weren't read.</summary>
    public async Task<Observation<IReadOnlyList<PrivilegedToken>>> Find(IEnumerable<ObservedToken> tokens)
    {
        var nonExpiring = tokens.Where(t => t.ExpirationTime is null).ToList();
        var linked = nonExpiring
            .SelectMany(ListPolicies)
            .Distinct()
            .OrderBy(p => p.Name, StringComparer.Ordinal)
            .ToList();
        var chosen = ChoosePolicies(linked);
        var problems = await Task.WhenAll(chosen.Select(ReadRules));
        // Skip the tokens that can't have a rule about ACLs. Evaluating all would take a tenth of the audit's time.
        var aboutAcls = _rules.Where(p => p.Value.Any(g => g.Kind == RuleKind.Acl)).Select(p => p.Key).ToHashSet();
        var suspects = nonExpiring.Where(token => HasIndirectPolicies(token) || HasPolicyAboutAcls(token));
        var found = suspects.Select(Describe).OfType<PrivilegedToken>();
        var problem = chosen.Count < linked.Count
            ? $"Tokens use {linked.Count:N0} policies. Only the {chosen.Count} with the rarest names were read."
            : problems.OfType<string>().FirstOrDefault();
        return new([.. found.OrderBy(t => t.AccessorId, StringComparer.Ordinal)], problem);

        static bool HasIndirectPolicies(ObservedToken token) =>
            token.Roles?.Count > 0 || token.TemplatedPolicies?.Count > 0;

        bool HasPolicyAboutAcls(ObservedToken token) => (token.Policies ?? []).Any(aboutAcls.Contains);
    }

    /// <summary>Policies whose names differ only in digits are probably alike, so rare names go first.</summary>
    private static List<AclLink> ChoosePolicies(List<AclLink> policies)
    {
        var groups = policies.GroupBy(policy => string.Concat(policy.Name.Where(c => !char.IsAsciiDigit(c))));
        var sorted = groups
            .OrderByDescending(similar => similar.Any(policy => policy.Id == AclLink.Management))
            .ThenBy(similar => similar.Count());
        return [.. sorted.SelectMany(similar => similar.Take(MaxSimilarPolicies)).Take(MaxPolicies)];
    }

    /// <summary>Returns why the rules are unknown, or null.</summary>
    private async Task<string?> ReadRules(AclLink policy)
    {
        try
        {
            _rules[policy] = [.. (await reader.ReadPolicy(policy)).Where(g => g.Kind is RuleKind.Acl or "key")];
            return null;
        }
        catch (ApiException e)
        {
            // A policy that somebody has just deleted grants nothing.
            return e.Status == HttpStatusCode.NotFound || TokenRights.IsUnknownToken(e) ? null : e.Message;
        }
    }

    /// <summary>Returns null for a token that can't write ACLs.</summary>
    private PrivilegedToken? Describe(ObservedToken token)
    {
        var rules = ListPolicies(token).SelectMany(policy => _rules.GetValueOrDefault(policy, []));
        var writes = rules.Allowing().Where(g => g.Access == "write").ToList();
        var inherited = ListRoles(token).SelectMany(role => role.TemplatedPolicies ?? []);
        var templates = inherited.Concat(token.TemplatedPolicies ?? []);
        if (!writes.Exists(g => g.Kind == RuleKind.Acl) && templates.All(t => t.TemplateName != NomadServer))
            return null;
        var description = token.Description is { } text && !secrets.IsInDescription(text) ? text : "";
        return new(token.AccessorId, description, writes.Exists(g => g is { Kind: "key", CoversAll: true }));
    }

    private IEnumerable<ObservedRole> ListRoles(ObservedToken token) =>
        (token.Roles ?? []).SelectMany(link => _roles[link.Id]);

    private IEnumerable<AclLink> ListPolicies(ObservedToken token) =>
        (token.Policies ?? []).Concat(ListRoles(token).SelectMany(role => role.Policies ?? []));
}
