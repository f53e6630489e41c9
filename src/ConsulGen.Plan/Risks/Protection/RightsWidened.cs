using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports new rights that are broad or reach others' data, and auth methods that admit more users.</summary>
internal sealed class RightsWidened : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        ReportHolders(change, report);
        foreach (var bound in change.Differences.Where(IsRemovedBound).DistinctBy(d => d.Span))
            report(
                Severity.Warning,
                bound.Span,
                $"The auth method {bound.Name} loses `{bound.KeyPath.Name}`, which has limited who can log in.",
                "Keep this key.",
                change.New.Datacenters.Select(datacenter => datacenter.Name)
            );
        foreach (var selector in change.Differences.Where(IsRemovedSelector).DistinctBy(d => d.Span))
            report(
                Severity.Warning,
                selector.Span,
                $"A binding rule of the auth method {selector.Name} has no selector that names who may use it. "
                    + "Others who can log in get its rights too.",
                "Give the rule a `selector` that matches only those who need these rights.",
                change.New.Datacenters.Select(datacenter => datacenter.Name)
            );
    }

    private static bool IsRemovedBound(Difference difference) =>
        difference is { New: null, NewOwner: not null }
        && difference.Key.StartsWith("acl.auth_methods.config.Bound", StringComparison.Ordinal);

    /// <summary>Whether a binding rule loses its selector, or a running method gets a rule without one.</summary>
    private static bool IsRemovedSelector(Difference difference)
    {
        if (difference.KeyPath.Names is not ["acl", "auth_methods", "binding_rules", var name, var field])
            return false;
        var isNewRule =
            field == "bind_name" && difference is { OldOwner: not null, Old: null, New.HasPlaceholders: false };
        if (field != "selector" && !isNewRule)
            return false;
        if (difference.NewOwner?.At("binding_rules", name) is not MapValue rule)
            return false;
        var admittedStrangers = difference.Old is not null && AdmitsStrangers($"{difference.Old}");
        return !admittedStrangers && AdmitsStrangers(rule.Text("selector") ?? "");
    }

    /// <summary>Whether a selector is empty, or only says who may not log in.</summary>
    private static bool AdmitsStrangers(string selector)
    {
        var words = selector.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var isNegated = selector.Contains("!=", StringComparison.Ordinal) || words.Contains("not");
        // With `"CLAIM" not in value`, Nomad's rules only tell its kinds of workloads apart.
        return words.Length == 0 || (isNegated && words[^1] != "value" && !words.Contains("and"));
    }

    private static void ReportHolders(TopologyChange change, Report report)
    {
        var changed = RightsChange.Find(change).ToList();
        if (changed.Count == 0)
            return;
        var data = OwnedData.Find(change);
        var oldHolders = change.Old.Effects.Rights.Holders;
        var running = oldHolders.DistinctBy(holder => (holder.User, holder.Rights)).ToLookup(GroupWithPeers);
        var gains =
            from holder in changed
            let gained = Sentences.List(ListNotable(holder, running[GroupWithPeers(holder.New)], data))
            where gained != ""
            group holder by gained;
        foreach (var holders in gains)
        {
            var users = holders.Select(holder => holder.New.User);
            var (old, next, _) = holders.First();
            report(
                Severity.Warning,
                next.Span.Exists ? next.Span : old!.Span,
                $"{Sentences.List(users).Capitalize()} will get {holders.Key}.",
                "Give each user its own token, with only the rights that it needs.",
                holders.Select(holder => holder.Place),
                users: users,
                objects: holders.SelectMany(holder => holder.ListChangedResources())
            );
        }
    }

    /// <summary>An app is like the same app on other hosts. A token or a role is like all others.</summary>
    private static string GroupWithPeers(TokenHolder holder) => holder.App?.Name ?? "";

    /// <param name="peers">Similar holders of the old inventory.</param>
    private static IEnumerable<string> ListNotable(
        RightsChange holder,
        IEnumerable<TokenHolder> peers,
        List<OwnedData> data
    )
    {
        var next = holder.New;
        var before = holder.MayBeOtherUser ? null : holder.Old?.Rights;
        // One more person in a role is routine. A peer with more rights, such as an administrator, is no precedent.
        var isRoutine = before is null && peers.Any(peer => HaveSameRights(peer, next));
        var foreign = data.FindAll(owned => owned.IsForeignTo(next));
        var broad = new List<AclResource>();
        foreach (var (resource, access) in ListGains(before, next, foreign.Select(owned => owned.Resource)))
        {
            var createsTokens = resource.Kind == "acl" && access == Access.Write;
            if ((isRoutine && !createsTokens) || broad.Exists(wider => wider.Includes(resource)))
                continue;
            var right = holder.Describe(resource, access);
            if (IsBroad(resource, access))
            {
                broad.Add(resource);
                yield return createsTokens ? $"{right} (it can create tokens with all rights)" : right;
            }
            else if (foreign.Find(d => d.Resource.Includes(resource) && access >= d.Harmful) is { } owned)
                yield return $"{right} (which belongs to {owned.Owner})";
            else if (next.User == ConsulUser.Anonymous || before?.FindRule(resource) == Access.Deny)
                yield return right;
        }
    }

    private static bool HaveSameRights(TokenHolder a, TokenHolder b) =>
        ListGains(a.Rights, b, []).Count == 0 && ListGains(b.Rights, a, []).Count == 0;

    /// <summary>The rights that are higher than before, without those that the holder needs to run at all.</summary>
    /// <param name="probes">More resources to compare, besides those that have a rule.</param>
    private static List<(AclResource Resource, Access Access)> ListGains(
        Authorizer? before,
        TokenHolder next,
        IEnumerable<AclResource> probes
    )
    {
        var gains = new List<(AclResource, Access)>();
        foreach (var resource in next.Rights.Resources.Union(before?.Resources ?? []).Union(probes))
        {
            var was = before?.FindRule(resource);
            // Without an old `deny`, the default policy grants nothing new.
            var access = was == Access.Deny ? next.Rights.GetAccess(resource) : next.Rights.FindRule(resource);
            if (access > (was ?? Access.Deny) && !IsBasicNeed(resource, access.Value, next))
                gains.Add((resource, access.Value));
        }

        return gains;
    }

    private static bool IsBasicNeed(AclResource resource, Access access, TokenHolder holder) =>
        resource.Kind switch
        {
            "intention" => access != Access.Write,
            "service" => holder.App?.Preset.RunsJobs is true,
            _ => RightsChange.IsOwnNode(resource, holder),
        };

    /// <summary>
    /// Whether a right gives wide access. Sessions don't count, because each application with a lock needs them.
    /// </summary>
    private static bool IsBroad(AclResource resource, Access access) =>
        resource.Kind switch
        {
            "acl" or "intention" or "keyring" => true,
            "session" => false,
            _ => resource.CoversAll && access == Access.Write,
        };
}
