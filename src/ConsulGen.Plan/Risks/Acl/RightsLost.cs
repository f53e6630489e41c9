using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class RightsLost : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["acl.api_tokens", "acl.policies", "acl.roles", "apps.policies", "apps.policy", "apps.roles"];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        // An imported cluster has tokens and policies that the inventory doesn't show.
        if (!InventoryScope.ShowsAllObjects(change.New) && difference.Old is not null)
            return false;
        return difference is not { Key: "acl.api_tokens", New: null } || !LeavesUnusedPolicy(difference.Name, change);
    }

    public override void Check(TopologyChange change, Report report)
    {
        var losses =
            from holder in RightsChange.Find(change)
            where holder.Old is not null && !holder.New.HasUnknownRights
            let lost = Sentences.List(ListLost(holder))
            where lost != ""
            group holder by (Rights: lost, IsAnonymous: holder.New.User == ConsulUser.Anonymous);
        foreach (var holders in losses)
        {
            var users = holders.Select(holder => holder.New.User).Distinct().ToList();
            var (old, next) = holders.First();
            var message = $"{Sentences.List(users).Capitalize()} will lose {holders.Key.Rights}.";
            var help = "Check that these rights are no longer used. The rule with the longest prefix wins, and a list "
                + "of policies replaces an inherited one.";
            if (holders.Key.IsAnonymous)
            {
                message += " That affects requests without a token, and DNS on agents that have no token for it.";
                help = "First give these clients their own tokens. If you remove `acl.anonymous`, and want to keep its "
                    + "rights, apply with `--release token:anonymous`.";
            }

            var span = next.Span.Exists ? next.Span : old!.Span;
            report(Severity.Warning, span, message, help, holders.Select(holder => holder.Place), users: users);
        }

        ReportRemovedLogins(change, report);
    }

    private static IEnumerable<string> ListLost(RightsChange holder)
    {
        var old = holder.Old!;
        var after = holder.New.Rights;
        // acl-enforced reports a new default policy.
        var before = new Authorizer(old.Rights.Grants, after.AllowsByDefault);
        foreach (var resource in before.Resources.Union(after.Resources))
        {
            var access = before.GetAccess(resource);
            var followsService = resource.Kind == "intention" && before.FindRule(resource) != Access.Write;
            var followsNodeName =
                RightsChange.IsOwnNode(resource, old) && !RightsChange.IsOwnNode(resource, holder.New);
            if (after.GetAccess(resource) < access && !followsService && !followsNodeName)
                yield return holder.Describe(resource, access);
        }
    }

    /// <summary>Those who log in are outside the inventory, so they remain when their binding rule is gone.</summary>
    private static void ReportRemovedLogins(TopologyChange change, Report report)
    {
        var rights = change.New.Effects.Rights;
        var remaining = rights.Holders.Where(holder => holder.User.Kind == UserKind.AuthMethod).ToList();
        var removed =
            from login in change.Old.Effects.Rights.Holders
            where login.User.Kind == UserKind.AuthMethod && rights.FindAnonymous(login.Primary) is not null
            where !remaining.Exists(other => other.Id == login.Id || IsRenamed(login, other))
            group login by login.User;
        foreach (var logins in removed)
        {
            var grants = logins.SelectMany(login => login.Rights.Grants);
            var policies = grants.Select(grant => $"`{grant.Source.Truncate()}`").DefaultIfEmpty("its role");
            report(
                Severity.Warning,
                logins.First().Span,
                $"{logins.Key.ToString().Capitalize()} will no longer get {Sentences.List(policies)}.",
                "Keep the auth method, its binding rule and its role, until nobody logs in with them.",
                logins.Select(login => login.Primary),
                users: [logins.Key]
            );
        }

        static bool IsRenamed(TokenHolder old, TokenHolder next) =>
            old.User == next.User && old.Rights.Grants.SequenceEqual(next.Rights.Grants);
    }

    /// <summary>
    /// People share roles and policies. If a removed token leaves a policy of its own behind, it probably belonged to
    /// a program that still runs.
    /// </summary>
    private static bool LeavesUnusedPolicy(string token, TopologyChange change)
    {
        var policies = change.Old.AclDefinitions.ApiTokens.First(one => one.Name == token).Policies.Select(p => p.Text);
        var others = change.Old.AclDefinitions.GrantsIn(change.Old).Where(grant => grant.Name != token);
        var own = policies.Except(others.SelectMany(grant => grant.Policies, (_, policy) => policy.Text));
        return own.Intersect(change.New.AclDefinitions.Policies.Select(policy => policy.Name)).Any();
    }
}
