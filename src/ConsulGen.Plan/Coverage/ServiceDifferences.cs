using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Lists how each service instance and each app differs from its predecessor.</summary>
internal static class ServiceDifferences
{
    /// <summary>The key of the difference for a service that reaches another group.</summary>
    public const string OtherGroupKey = "service_in_other_group";

    /// <summary>Lists the differences. A new cluster has none, because nothing depends on its services yet.</summary>
    public static IEnumerable<Difference> List(TopologyChange change)
    {
        if (change.Old.Datacenters.IsEmpty)
            return [];
        var pairs = change.Pairs;
        // An agent's keys cover its services, but not the external ones that it registers.
        var unchanged = change
            .Agents.Where(agent => agent is { Old: not null, New: not null, Keys.IsEmpty: true })
            .Select(agent => agent.Agent.BundlePath)
            .ToHashSet();
        var instances = pairs.Instances.Where(pair =>
            pair is not { Relation: Relation.Same, Old.IsExternal: false, New: { IsExternal: false } next }
            || !unchanged.Contains(next.Agent.BundlePath)
        );
        return
        [
            .. instances.SelectMany(ForInstance),
            .. pairs.Instances.SelectMany(pair => ForOtherGroup(pair, pairs.Hosts)),
            .. pairs.Apps.SelectMany(ForApp),
        ];
    }

    /// <summary>
    /// Reports an instance whose predecessor is in another group, if it moves to a running host or has a script check.
    /// The new hosts may lack the application or the script.
    /// </summary>
    private static IEnumerable<Difference> ForOtherGroup(Pair<ServiceInstance> pair, HostPairs hosts)
    {
        if (pair is not { Old: { } old, New: { IsDerived: false, IsExternal: false, App: null } next })
            yield break;
        if (pair.Relation == Relation.Same || hosts.AreInOneGroup(old.Agent, next.Agent))
            yield break;
        var movesToRunningHost = pair.IsSuccession && hosts.Find(next.Agent).IsSuccession;
        if (movesToRunningHost || next.ListChecks().Exists(check => check.Definition["args"] is not null))
            yield return new Difference(OtherGroupKey, $"services.{next.Id}", null, null)
            {
                NewHost = next.Agent,
                Span = next.Span,
            };
    }

    private static IEnumerable<Difference> ForInstance(Pair<ServiceInstance> pair)
    {
        // The rules about services and look-ups judge a removal, and an app's services are among its settings.
        if (pair.New is not { IsDerived: false, App: null } instance)
            yield break;
        var predecessor = pair.Old is { IsDerived: false, App: null } ? pair.Old : null;
        var old = predecessor?.Normalize();
        var next = instance.Normalize();
        foreach (var (path, before, after) in ListChangedValues(old, next, pair))
        {
            var key = path
                .Replace(".connect.sidecar_service.", ".", StringComparison.Ordinal)
                .Replace(".checks", ".check", StringComparison.Ordinal);
            var name = instance.IsExternal ? instance.Id : $"services.{instance.Id}{path}";
            yield return new Difference("services" + key, name, before, after)
            {
                Span = (after ?? before) is { Span.Exists: true } written ? written.Span : instance.Span,
                Type = instance.IsExternal ? ClusterObjects.ExternalService : "",
                OldHost = predecessor is { IsExternal: false } ? predecessor.Agent : null,
                NewHost = instance.IsExternal ? null : instance.Agent,
                OldOwner = old,
                NewOwner = next,
                Relation = pair.Relation,
            };
        }
    }

    /// <summary>Each old value is the one that the predecessor would have in the place of the new instance.</summary>
    private static IEnumerable<(string Path, Value? Old, Value? New)> ListChangedValues(
        MapValue? old,
        MapValue next,
        Pair<ServiceInstance> pair
    )
    {
        foreach (var (path, before, after) in Difference.Split("", old, next))
        {
            // A changed address or ID counts even if it is derived from the service's key or an external machine.
            var isIdentity = pair.IsSuccession && path is ".address" or ".id";
            if (HostDifferences.IsDerived(before, after) && !isIdentity)
                continue;
            var expected = before;
            if (expected is not null && pair.Relation != Relation.Same && !isIdentity)
                expected = HostPairs.ReplaceWord(expected, old!.Text("address"), next.Text("address"));
            if (expected is not null)
                expected = HostPairs.Transfer(expected, pair.Old!.Agent, pair.New!.Agent);
            if (!ValueComparison.AreEqual(expected, after))
                yield return (path, expected, after);
        }

        if (old is null || pair.New!.IsExternal)
            yield break;
        // A value that keeps the predecessor's address now names another machine.
        var updated = HostPairs.ReplaceWord(next, pair.Old!.Agent.Address, pair.New.Agent.Address);
        foreach (var stale in Difference.Split("", updated, next))
            yield return stale;
    }

    private static IEnumerable<Difference> ForApp(Pair<AppInstance> pair)
    {
        var app = (pair.New ?? pair.Old)!.App;
        var old = pair.Old?.App.HideTexts();
        var next = pair.New?.App.HideTexts();
        if (pair.Old is null || pair.New is null)
            return [Create("", old, next) with { Span = app.Span }];

        var fields =
            from field in Difference.CompareFields(old, next)
            let transferred = field.Old is null ? null : HostPairs.Transfer(field.Old, pair.Old.Agent, pair.New.Agent)
            where !ValueComparison.AreEqual(transferred, field.New)
            select Create("." + field.Key, field.Old, field.New);
        if (pair.Relation != Relation.Same || pair.Old.App.Name == app.Name)
            return fields;
        return fields.Append(Create(".name", pair.Old.App.Name, app.Name) with { Span = app.Span });

        Difference Create(string path, Value? before, Value? after) =>
            new("apps" + path, $"apps.{app.Name}{path}", before, after)
            {
                OldHost = pair.Old?.Agent,
                NewHost = pair.New?.Agent,
                Relation = pair.Relation,
            };
    }
}
