using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports an upstream that is removed, moves, or gets another target. Upstreams are compared by their local port or
/// socket, because that is all that an application knows.
/// </summary>
internal sealed class UpstreamChanged : RiskRule
{
    private const string Key = "services.proxy.upstreams";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => [Key];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        var upstreams = difference.New.ListItems<MapValue>().ToList();
        return upstreams.TrueForAll(IsLocal) && difference.Old.ListItems<MapValue>().All(IsKeptOrMoved);

        // The rule can't judge other changes of an upstream, such as another `config` or `mesh_gateway`.
        bool IsKeptOrMoved(MapValue old) =>
            upstreams.Find(next => NameListener(next) == NameListener(old)) is not { } kept
            || NameTarget(kept) != NameTarget(old)
            || ValueComparison.AreEqual(old, kept);
    }

    /// <summary>Whether only programs on the same host can call an upstream.</summary>
    public static bool IsLocal(MapValue upstream) =>
        Address.IsLoopback(upstream.Text("local_bind_address") ?? "127.0.0.1");

    public override void Check(TopologyChange change, Report report)
    {
        var losses =
            from difference in change.Differences
            where difference is { Key: Key, OldOwner: not null, NewOwner: not null, NewHost: not null }
            where difference.OldHost is not null
            let caller = DefinitionKeys.SidecarOf(difference.OldOwner!)?.Service ?? difference.Name
            from old in difference.Old.ListItems<MapValue>()
            let loss = DescribeLoss(caller, old, difference, change)
            where loss is not null
            group difference by (User: new ConsulUser(UserKind.Service, caller), Loss: loss);
        foreach (var differences in losses)
            report(
                Severity.Warning,
                differences.First().Span,
                $"{differences.Key.User.ToString().Capitalize()} {differences.Key.Loss}.",
                "Keep the old upstream until the application no longer calls its port. Then remove its intention too.",
                differences.Select(difference => difference.NewHost!.Name),
                users: [differences.Key.User]
            );
    }

    private static string? DescribeLoss(string caller, MapValue old, Difference difference, TopologyChange change)
    {
        var upstreams = difference.New.ListItems<MapValue>().ToList();
        var listener = NameListener(old);
        var target = NameTarget(old);
        var called = old.Text("destination_name") ?? "";
        if (change.RemovesService(called) || change.Pairs.BrokenLookups.Exists(IsThisUpstream))
            return null;
        if (upstreams.Find(next => NameListener(next) == listener) is { } kept)
            return NameTarget(kept) == target
                ? null
                : $"will reach {NameTarget(kept)} instead of {target} on {listener}";
        if (upstreams.Find(next => NameTarget(next) == target) is { } moved)
            return $"can no longer reach {target} on {listener}, because the upstream moves to {NameListener(moved)}";

        var datacenter = change.Datacenter(difference.OldHost!.Datacenter)!;
        var before = change.OldOf(datacenter.Name).Effects.IntentionsIn(datacenter.Old!).For(caller, called);
        var after = change.Result.Effects.IntentionsIn(datacenter.New ?? datacenter.Old!).For(caller, called);

        // If the change also takes away the intention, the upstream is removed on purpose.
        var isRetired = before.Source is not null && after.Allows is false;
        var isPlainService = old["destination_type"] is null && old["destination_peer"] is null;
        return isRetired && isPlainService ? null : $"loses its upstream to {target} on {listener}";

        bool IsThisUpstream(LookupChange lookup) => lookup.Old!.Span == old["destination_name"]?.Span;
    }

    private static string NameListener(MapValue upstream) =>
        upstream.Text("local_bind_socket_path") is { } path
            ? $"the socket `{path.Truncate()}`"
            : $"port {upstream.Number("local_bind_port")}";

    private static string NameTarget(MapValue upstream)
    {
        var name = $"`{upstream.Text("destination_name")?.Truncate()}`";
        var place = upstream.Text("destination_peer") ?? upstream.Text("datacenter");
        return place is null ? name : $"{name} in {place.Truncate()}";
    }
}
