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
        // Only the app has its token, so the inventory shows all that it loses, unless a name is defined elsewhere.
        if (difference.Key is "apps.policies" or "apps.roles")
            return Defines(change.Old, difference.RemovedTexts) && Defines(change.New, difference.AddedTexts);
        // An imported cluster has tokens and policies that the inventory doesn't show.
        if (!InventoryScope.ShowsAllObjects(change.New) && difference.Old is not null)
            return false;
        return difference is not { Key: "acl.api_tokens", New: null } || !LeavesUnusedPolicy(difference.Name, change);
    }

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var holders in GroupByLoss(change))
        {
            var users = holders.Select(holder => holder.New.User).Distinct().ToList();
            var (old, next, _) = holders.First();
            var subject = Sentences.List(users).Capitalize();
            var message = holders.Key.Replaced is { } replaced
                ? $"{subject} will lack {holders.Key.Rights}, unlike {replaced}, which is removed."
                : $"{subject} will lose {holders.Key.Rights}.";
            var help = "Check that these rights are no longer used. The rule with the longest prefix wins, and a list "
                + "of policies replaces an inherited one.";
            if (holders.Key.IsAnonymous)
            {
                message += " That affects requests without a token, and DNS on agents that have no token for it.";
                help = "First give these clients their own tokens. If you remove `acl.anonymous`, and want to keep its "
                    + "rights, apply with `--release token:anonymous`.";
            }

            var span = next.Span.Exists ? next.Span : old!.Span;
            var resources = holders.SelectMany(holder => holder.ListChangedResources());
            var places = holders.Select(holder => holder.Place);
            report(Severity.Warning, span, message, help, places, users: users, objects: resources);
        }

        ReportRemovedLogins(change, report);
    }

    /// <summary>Finds the holders that lose rights, and groups those that can share one warning.</summary>
    private static ILookup<Loss, RightsChange> GroupByLoss(TopologyChange change)
    {
        var blocked = ListBlockedRights(change).ToLookup(right => right.User);
        var losses = new List<(Loss Loss, RightsChange Holder)>();
        foreach (var holder in RightsChange.Find(change))
        {
            if (holder.Old is null)
                continue;

            var user = holder.New.User;
            var lostRights = Sentences.List(ListLost(holder, blocked[user], change));
            if (lostRights == "")
                continue;

            var replacedUser = holder.Old.User == user ? null : holder.Old.User;
            losses.Add((new Loss(lostRights, replacedUser, IsAnonymous: user == ConsulUser.Anonymous), holder));
        }

        return losses.ToLookup(item => item.Loss, item => item.Holder);
    }

    /// <summary>The losses that other rules block, because something declared needs them.</summary>
    private static IEnumerable<BlockedRight> ListBlockedRights(TopologyChange change)
    {
        var toRead =
            from lookup in change.Pairs.BrokenLookups
            where lookup.LostRight is not null
            select new BlockedRight(lookup.New.User, lookup.LostRight!.DeniedResource!, Access.Read);
        var toRegister =
            from instance in RegistrationRightLost.Find(change)
            let app = new ConsulUser(UserKind.App, instance.App!.Name)
            select new BlockedRight(app, new AclResource("service", instance.Name), Access.Write);
        return toRead.Union(toRegister);
    }

    private static IEnumerable<string> ListLost(
        RightsChange holder,
        IEnumerable<BlockedRight> blocked,
        TopologyChange change
    )
    {
        var old = holder.Old!;
        var after = holder.New.Rights;

        // Compare both with the new default policy, because the rule acl-enforced reports a change of the default.
        var before = new Authorizer(old.Rights.Grants, after.AllowsByDefault);
        foreach (var resource in before.Resources.Union(after.Resources))
        {
            var access = before.GetAccess(resource);

            // Skip rights that only follow from the rule of a service, or from the old name of the holder's node.
            var followsService = resource.Kind == "intention" && before.FindRule(resource) != Access.Write;
            var followsNodeName =
                RightsChange.IsOwnNode(resource, old) && !RightsChange.IsOwnNode(resource, holder.New);
            if (after.GetAccess(resource) >= access || followsService || followsNodeName)
                continue;
            var isBlocked = blocked.Any(right => right.Access == access && resource.Includes(right.Resource));
            var isUnused = access == Access.Read && IsNarrowedToUses(resource, holder.New, change.New);
            if (!isBlocked && !isUnused)
                yield return holder.Describe(resource, access);
        }
    }

    /// <summary>Whether an app declares single keys below a prefix, and can still read each known key there.</summary>
    private static bool IsNarrowedToUses(AclResource prefix, TokenHolder holder, Topology topology)
    {
        var declared = (holder.App?.Settings.At("uses", "keys")?.Texts() ?? []).ToList();
        if (!declared.Exists(IsBelow) || declared.Exists(key => key.EndsWith('/')))
            return false;
        var known = declared.Concat(topology.KvPairs.Select(pair => pair.Key));
        return known.Where(IsBelow).All(key => holder.Rights.CanRead("key", key));

        bool IsBelow(string key) => prefix.Includes(new AclResource("key", key));
    }

    private static bool Defines(Topology topology, IEnumerable<string> policiesOrRoles)
    {
        var definitions = topology.AclDefinitions;
        var policies = definitions.Policies.Select(policy => policy.Name);
        var builtIn = AclDefinitions.BuiltInPolicies.Select(policy => policy.Name);
        return !policiesOrRoles.Except([.. policies, .. builtIn, .. definitions.Roles.Select(role => role.Name)]).Any();
    }

    /// <summary>
    /// Reports removed binding rules. Their users are outside the inventory, and may still need to log in.
    /// </summary>
    private static void ReportRemovedLogins(TopologyChange change, Report report)
    {
        var removed =
            from pair in change.Pairs.Holders
            where pair is { Old.User.Kind: UserKind.AuthMethod, New: null }
            group pair.Old! by pair.Old!.User;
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
    }

    /// <summary>
    /// People share roles and policies. If a removed token leaves a policy of its own behind, it probably belonged to
    /// a program that still runs.
    /// </summary>
    private static bool LeavesUnusedPolicy(string token, TopologyChange change)
    {
        var policies = change.Old.AclDefinitions.ApiTokens.First(t => t.Name == token).Policies.Select(p => p.Text);
        var others = change.Old.AclDefinitions.GrantsIn(change.Old).Where(grant => grant.Name != token);
        var own = policies.Except(others.SelectMany(grant => grant.Policies, (_, policy) => policy.Text));
        return own.Intersect(change.New.AclDefinitions.Policies.Select(policy => policy.Name)).Any();
    }

    /// <param name="Rights">The lost rights, in words.</param>
    /// <param name="Replaced">The removed user whose place the holder takes. Null if the user stays the same.</param>
    private sealed record Loss(string Rights, ConsulUser? Replaced, bool IsAnonymous);

    private sealed record BlockedRight(ConsulUser User, AclResource Resource, Access Access);
}
