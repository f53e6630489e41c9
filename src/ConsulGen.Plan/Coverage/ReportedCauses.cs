using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>What the errors and warnings of a plan are about, so that "Not checked" doesn't repeat it.</summary>
internal sealed class ReportedCauses
{
    private readonly HashSet<SourceSpan> _spans;
    private readonly HashSet<ConsulUser> _users;
    private readonly List<LookupTarget> _brokenTargets;
    private readonly HashSet<string> _policies;
    private readonly HashSet<string> _roles;
    private readonly HashSet<string> _servicesWithBadChecks;

    public ReportedCauses(TopologyChange change, ImmutableArray<Risk> risks, ImmutableArray<Finding> warnings)
    {
        var causes = risks.Where(Decision.IsLastingCause).ToList();
        _spans = [.. causes.Select(risk => risk.Span), .. warnings.Select(warning => warning.Span)];
        _users = [.. causes.SelectMany(risk => risk.Users)];

        _brokenTargets = change.Pairs.BrokenLookups.ConvertAll(lookup => lookup.New.Target);

        var holders = RightsChange.Find(change).Where(holder => _users.Contains(holder.New.User));
        var grants = holders.SelectMany(holder => holder.New.Rights.Grants.Concat(holder.Old?.Rights.Grants ?? []));
        _policies = [.. grants.Select(grant => grant.Source)];
        var roles = change.Old.AclDefinitions.Roles.Where(role => role.Policies.Any());
        var reportedRoles = roles.Where(role => role.Policies.All(policy => _policies.Contains(policy.Text)));
        _roles = [.. reportedRoles.Select(role => role.Name)];

        var aboutChecks = causes.Where(risk => RiskCatalog.All[risk.Rule] is CheckMismatched or ChecksStartCritical);
        _servicesWithBadChecks = [.. aboutChecks.SelectMany(risk => risk.Users, (_, user) => user.Name)];
    }

    public bool Includes(SourceSpan span) => span.Exists && _spans.Contains(span);

    public bool Includes(Difference difference)
    {
        if (Includes(difference.Span))
            return true;
        var name = difference.ObjectName;
        return difference.KeyPath.Names switch
        {
            ["acl", "api_tokens"] => _users.Contains(new(UserKind.Token, name)),
            ["acl", "auth_methods", ..] => _users.Contains(new(UserKind.AuthMethod, name)),
            ["kv"] => _brokenTargets.Exists(target => target.Includes(difference.KvPair!)),
            ["prepared_queries", ..] => _brokenTargets.Exists(IsAnsweredByQuery),
            ["agent", "check", _] => ListNodeChecks().Any(check => Includes(check.Span)),
            ["acl", "roles"] => _roles.Contains(name),
            ["acl", "policies"] => _policies.Contains(name),
            ["apps", not ("files" or "name")] => _users.Contains(new(UserKind.App, new KeyPath(name).Names[1])),
            ["services", "address" or "check" or "port", ..] =>
                _servicesWithBadChecks.Contains(difference.NewOwner?.Text("name") ?? ""),
            _ => false,
        };

        // A template answers for all names that start with its own.
        bool IsAnsweredByQuery(LookupTarget target) =>
            difference.OldOwner?["template"] is null
                ? target.Name == name
                : target.Name.StartsWith(name, StringComparison.Ordinal);

        IEnumerable<ServiceCheck> ListNodeChecks() =>
            from check in ServiceCheck.FromAgent((Agent)difference.NewHost!, serviceId: null)
            where check.Definition.Entries.Any(entry => entry.Value == difference.New)
            select check;
    }
}
