using System.Net;

namespace ConsulGen.Client;

/// <summary>
/// What our token may read in one datacenter. Consul leaves objects out of a list without saying so, if the token lacks
/// a right. So the reader asks for a list only if it will be complete.
/// </summary>
public sealed class TokenRights
{
    private static readonly string[] Resources =
    [
        RuleKind.Acl,
        RuleKind.Operator,
        RuleKind.Agent,
        RuleKind.Node,
        RuleKind.Service,
    ];

    private readonly Dictionary<string, string> _problems = [];

    /// <summary>The smallest policy with which the reader sees everything, in HCL.</summary>
    public static string Policy => string.Concat(Resources.Select(resource => RuleFor(resource) + "\n"));

    /// <summary>
    /// Whether ACLs are on. False only if the asked agent has no ACLs. Its servers can still have them.
    /// </summary>
    internal bool HasAcls { get; private set; } = true;

    /// <summary>
    /// Why a narrower <c>deny</c> rule could hide nodes or services. Null if the token's rules were read.
    /// </summary>
    internal string? UnknownRules { get; private set; }

    /// <summary>Rights for a datacenter in which nothing can be read.</summary>
    internal static TokenRights Without(string problem)
    {
        var rights = new TokenRights { UnknownRules = problem };
        foreach (var resource in Resources)
            rights._problems[resource] = problem;
        return rights;
    }

    /// <exception cref="ApiException">Consul doesn't answer, or rejects the token.</exception>
    internal static async Task<TokenRights> Read(ApiClient client, GrantReader grants, string query)
    {
        var rights = new TokenRights();
        IReadOnlyList<Authorization> answers;
        try
        {
            answers = await client.Authorize(Resources, query);
        }
        catch (ApiException e) when (e.Says("ACL support disabled"))
        {
            rights.HasAcls = false;
            return rights;
        }

        foreach (var resource in Resources.Except(answers.Where(a => a.Allow).Select(a => a.Resource)))
            rights._problems[resource] = DescribeMissing(resource);
        var own = rights.FindProblem(RuleKind.Acl) is { } problem ? new(Problem: problem) : await grants.ReadOwn();
        rights.UnknownRules = own.Problem;
        foreach (var rule in own.Value ?? [])
        {
            var denies = rule.Access == "deny" || rule.Intentions == "deny";
            if (denies && rule.Kind is RuleKind.Node or RuleKind.Service)
                rights._problems.TryAdd(rule.Kind, $"The token's policy \"{rule.Source}\" hides some {rule.Kind}s.");
        }

        return rights;
    }

    public static string DescribeMissing(string resource) => $"The token lacks `{RuleFor(resource)}`.";

    /// <summary>Whether an error says that Consul doesn't know the token.</summary>
    internal static bool IsUnknownToken(ApiException error) =>
        error.Status == HttpStatusCode.Forbidden && error.Says("ACL not found");

    /// <summary>Why the token can't read all objects of these kinds. Null if nothing speaks against it.</summary>
    internal string? FindProblem(params string[] resources) =>
        resources.Select(_problems.GetValueOrDefault).FirstOrDefault(problem => problem is not null);

    private static string RuleFor(string resource) =>
        resource is RuleKind.Acl or RuleKind.Operator
            ? $"{resource} = \"read\""
            : $"{resource}_prefix \"\" {{ policy = \"read\" }}";
}

/// <summary>The kinds of ACL rules that the reader needs.</summary>
internal static class RuleKind
{
    public const string Acl = "acl";
    public const string Agent = "agent";
    public const string Node = "node";
    public const string Operator = "operator";
    public const string Service = "service";
}
