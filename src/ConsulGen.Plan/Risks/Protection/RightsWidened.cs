using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class RightsWidened : RiskRule
{
    private const string OwnToken = "Give each user a token in `acl.api_tokens`, with only the rights that it needs.";

    public override void Check(TopologyChange change, Report report)
    {
        var datacenters = change.New.Datacenters.Select(datacenter => datacenter.Name);
        foreach (var (span, message) in FindAclChanges(change).Distinct())
            report(Severity.Warning, span, message, OwnToken, datacenters);
        foreach (var (span, message) in FindIntentionChanges(change).Distinct())
            report(Severity.Warning, span, message, "Allow only the services that need these calls.", datacenters);
    }

    private static IEnumerable<(SourceSpan, string)> FindAclChanges(TopologyChange change)
    {
        foreach (var next in change.New.RequiredSecrets.Acl)
        {
            var earlier = change.Old.RequiredSecrets.Acl;
            if ((earlier.FirstOrDefault(acl => acl.Primary == next.Primary) ?? earlier.FirstOrDefault()) is not { } old)
                continue;
            var gained = FindGained(old.AnonymousGrants, next.AnonymousGrants);
            if (gained.Count > 0 && (next.Definitions.Anonymous ?? old.Definitions.Anonymous) is { } anonymous)
                yield return (anonymous.Span, $"Requests without a token get more rights: {Describe(gained)}.");

            var holders = old.Definitions.GrantsIn(change.Old).ToLookup(holder => holder.Name);
            foreach (var holder in next.Definitions.GrantsIn(change.New).Where(h => h != next.Definitions.Anonymous))
            {
                var before = holders[holder.Name].SelectMany(one => ListGrants(old, one)).ToList();
                var after = ListGrants(next, holder);
                if (!holders.Contains(holder.Name))
                {
                    if (after.FindAclWrite() is not null)
                        yield return (holder.Span, $"`{holder.Name.Truncate()}` can create tokens with all rights.");
                    continue;
                }

                var notable = FindGained(before, after).FindAll(grant => IsBroad(grant) || WasDenied(grant, before));
                if (notable.Count > 0)
                    yield return (holder.Span, $"`{holder.Name.Truncate()}` gets more rights: {Describe(notable)}.");
            }
        }
    }

    private static IEnumerable<Grant> ListGrants(AclObjects acl, AclGrant holder) =>
        acl.GrantsOf(AclToken.FromGrant(holder.Name, holder));

    private static bool WasDenied(Grant grant, List<Grant> before) => FindDeciding(before, grant)?.Access == "deny";

    private static bool IsBroad(Grant grant) =>
        grant.Intentions == "write"
        || (grant.CoversAll && (grant.Access == "write" || grant.Kind is "acl" or "keyring"));

    /// <summary>The rules that allow more than before, also because a narrower rule is gone.</summary>
    private static List<Grant> FindGained(IEnumerable<Grant> old, IEnumerable<Grant> next)
    {
        var before = old.ToList();
        var after = next.ToList();
        var gained = new List<Grant>();
        foreach (var subject in after.Concat(before))
        {
            if (FindDeciding(after, subject) is not { } now)
                continue;
            var then = FindDeciding(before, subject);
            if (Rank(now.Access) > Rank(then?.Access) || Rank(now.Intentions) > Rank(then?.Intentions))
                gained.Add(now with { Label = subject.Label, IsPrefix = subject.IsPrefix });
        }

        return gained;
    }

    /// <summary>An exact name wins over a prefix, a longer prefix over a shorter, and then <c>deny</c>.</summary>
    private static Grant? FindDeciding(List<Grant> grants, Grant subject) =>
        grants
            .Where(grant => grant.Kind == subject.Kind && Includes(grant, subject))
            .OrderBy(grant => grant.IsPrefix)
            .ThenByDescending(grant => grant.Label?.Length)
            .ThenByDescending(grant => grant.Access == "deny")
            .ThenByDescending(grant => Rank(grant.Access))
            .ThenByDescending(grant => Rank(grant.Intentions))
            .FirstOrDefault();

    private static bool Includes(Grant grant, Grant subject) =>
        grant.IsPrefix
            ? subject.Label?.StartsWith(grant.Label ?? "", StringComparison.Ordinal) is true
            : !subject.IsPrefix && grant.Label == subject.Label;

    private static int Rank(string? access) =>
        access switch
        {
            "write" => 3,
            "list" => 2,
            "read" => 1,
            _ => 0,
        };

    private static string Describe(List<Grant> grants) => HostNames.Short(grants.Select(Describe).Distinct());

    private static string Describe(Grant grant)
    {
        var resource = grant.IsPrefix ? grant.Kind + "_prefix" : grant.Kind;
        var label = grant.Label is null ? "" : $" \"{grant.Label.Truncate()}\"";
        return $"`{resource}{label}: {grant.Access}`";
    }

    private static IEnumerable<(SourceSpan, string)> FindIntentionChanges(TopologyChange change)
    {
        if (change.Old.Datacenters.IsEmpty)
            yield break;
        var old = ListIntentions(change.Old);
        var next = ListIntentions(change.New);
        foreach (var (call, span) in next.ExceptBy(old.Select(one => one.Call), one => one.Call))
            if (!call.IsDenied && (call.From == "*" || call.To == "*"))
                yield return (span, $"A new intention allows {call.Description}.");
        foreach (var (call, span) in old.ExceptBy(next.Select(one => one.Call), one => one.Call))
            if (call.IsDenied)
                yield return (span, $"The intention that denies {call.Description} is removed.");
    }

    private static List<(Call Call, SourceSpan Span)> ListIntentions(Topology topology) =>
        [
            .. from entry in topology.AllConfigEntries
            where entry.Kind == "service-intentions"
            from source in new EntryFields(entry.Body).Items("sources")
            select (new Call(source.Text("name"), entry.Name, source.Text("action") == "deny"), source.Map.Span),
        ];

    private sealed record Call(string From, string To, bool IsDenied)
    {
        public string Description => $"calls from `{From.Truncate()}` to `{To.Truncate()}`";
    }
}
