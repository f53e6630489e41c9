using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Lists how each service instance and each app differs from its predecessor.</summary>
internal static class ServiceDifferences
{
    /// <summary>In a new cluster, nothing depends on a service yet.</summary>
    public static IEnumerable<Difference> List(TopologyChange change) =>
        change.Old.Datacenters.IsEmpty
            ? []
            : change.Pairs.Instances.SelectMany(ForInstance).Concat(change.Pairs.Apps.SelectMany(ForApp));

    private static IEnumerable<Difference> ForInstance(Pair<ServiceInstance> pair)
    {
        // The rules about services and look-ups judge a removal, and an app's services are among its settings.
        if (pair.New is not { IsDerived: false, App: null } instance)
            yield break;
        var predecessor = pair.Old is { IsDerived: false, App: null } ? pair.Old : null;
        var old = predecessor?.Normalize();
        var next = instance.Normalize();
        foreach (var (path, before, after) in Difference.Split("", old, next))
        {
            if (HostDifferences.IsDerived(before, after) || FollowsMachine(before, after, pair))
                continue;
            var key = path
                .Replace(".connect.sidecar_service.", ".", StringComparison.Ordinal)
                .Replace(".checks", ".check", StringComparison.Ordinal);
            var transferred = before is null ? null : Transfer(before, pair);
            var name = instance.IsExternal ? instance.Id : $"services.{instance.Id}{path}";
            yield return new Difference("services" + key, name, transferred, after)
            {
                Type = instance.IsExternal ? ClusterObjects.ExternalService : "",
                OldHost = predecessor is { IsExternal: false } ? predecessor.Agent : null,
                NewHost = instance.IsExternal ? null : instance.Agent,
                OldOwner = old,
                NewOwner = next,
                Relation = pair.Relation,
            };
        }
    }

    private static bool FollowsMachine(Value? before, Value? after, Pair<ServiceInstance> pair) =>
        before is not null && ValueComparison.AreEqual(Transfer(before, pair), after);

    /// <summary>The value that the predecessor would have in the place of the new instance.</summary>
    private static Value Transfer(Value value, Pair<ServiceInstance> pair)
    {
        var old = pair.Old!;
        var next = pair.New!;
        if (pair.Relation != Relation.Same)
            value = HostPairs.ReplaceWord(value, old.Definition.Text("address"), next.Definition.Text("address"));
        return HostPairs.Transfer(value, old.Agent, next.Agent);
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
