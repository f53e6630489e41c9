using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports calls in the mesh that the change newly denies. See <see cref="Intentions"/>.</summary>
internal sealed class MeshTrafficDenied : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.default_intention_policy", "config_entries.service-intentions.sources"];

    /// <summary>Together with mesh-traffic-allowed, it judges the sources that decide by path and method.</summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        var old = difference.Old.ListItems<MapValue>().ToList();
        var next = difference.New.ListItems<MapValue>().ToList();
        var changed = old.Where(source => !Contains(next, source)).Concat(next.Where(source => !Contains(old, source)));
        var entry = new EntryFields(difference.NewOwner ?? difference.OldOwner ?? MapValue.Empty);
        return !entry.Has("jwt") && Tenancy.IsDefault(entry.Map) && changed.All(source => IsSimple(new(source)));

        static bool Contains(List<MapValue> sources, MapValue item) =>
            sources.Exists(s => ValueComparison.AreEqual(s, item));

        static bool IsSimple(EntryFields source) =>
            source.Count("peer", "sameness_group", "namespace", "partition") == 0
            && source.Items("permissions").All(p => !p.Has("jwt") && p.In("http").Count("header", "path_regex") == 0);
    }

    public override void Check(TopologyChange change, Report report)
    {
        var denials =
            from datacenter in change.Datacenters
            where datacenter is { IsLive: true, New: not null } && change.OldOf(datacenter.Name).UsesMesh
            from denial in FindDenials(datacenter, change)
            group denial by (denial.Call.Called, denial.Requests, denial.Reason);
        foreach (var similar in denials)
        {
            var first = similar.First();
            var users = similar.Select(d => new ConsulUser(UserKind.Service, d.Call.Caller)).Distinct().ToList();
            var callers = users.Select(u => u.Name == MeshTarget.AnyService ? "services without an upstream" : $"{u}");
            report(
                similar.Any(denial => denial.IsCertain) ? Severity.Error : Severity.Warning,
                first.Span,
                $"{Sentences.List(callers).Capitalize()} will lose access to "
                    + $"{first.Requests}`{first.Call.Called.Truncate()}` "
                    + $"in {Sentences.List(similar.Select(denial => denial.Datacenter))}{first.Reason}.",
                first.Help + (users.Count == 1 ? "" : " Do the same for each caller."),
                similar.SelectMany(d => d.Call.Hosts.Select(host => host.Name).DefaultIfEmpty(d.Datacenter)),
                users: users,
                objects: [new(ObjectKind.Service, first.Call.Called), .. users.Select(ToCaller)]
            );
        }
    }

    private static NamedObject ToCaller(ConsulUser user) => new(ObjectKind.Caller, user.Name);

    private static IEnumerable<Denial> FindDenials(DatacenterChange datacenter, TopologyChange change)
    {
        var running = change.OldOf(datacenter.Name);
        var oldIntentions = running.Effects.IntentionsIn(datacenter.Old!);
        var newIntentions = change.Result.Effects.IntentionsIn(datacenter.New!);
        // The deployment writes entries after the agents have restarted. The leader writes bootstrap entries earlier.
        var meanwhile = new Intentions(running, datacenter.New!);
        var bootstrapped = change.Result.AllConfigEntries.Except(change.New.ConfigEntries)
            .SelectMany(entry => new EntryFields(entry.Body).Items("sources"), (_, source) => source.Map);
        foreach (var call in ListCalls(datacenter, change, oldIntentions.Pairs.Union(newIntentions.Pairs)))
        {
            var before = oldIntentions.For(call.WasCaller, call.WasCalled);
            var after = newIntentions.For(call.Caller, call.Called);
            var allowed = SampleRequest.ListFor(before, after).FindAll(request => before.Decide(request) is true);
            var lost = allowed.FindAll(request => after.Decide(request) is false);

            // A call is interrupted if only a new entry allows it, and the restarted agents deny it until then.
            var isWritten = after.Allows is true && !bootstrapped.Contains(after.Source);
            var isLate = isWritten && meanwhile.For(call.WasCaller, call.WasCalled).Allows is false;
            var isInterrupted = isLate && allowed.Count > 0;
            if (lost.Count == 0 && !isInterrupted)
                continue;

            var intention = SuggestIntention(call, datacenter.Old!.Servers[0].Version);
            var reason = ", because no intention allows these calls";
            var help = before.Source is null || call.Called != call.WasCalled
                ? $"First add the intention in a separate change: `{intention}`."
                : $"Keep the intention: `{intention}`.";
            // The suggested intention would allow what the old permissions deny.
            if (!before.Permissions.IsEmpty)
                help = $"Keep the intention from `{call.Caller}` to `{call.Called}`, with its `permissions`.";
            if (isLate)
                reason = " for a while, because agents restart before the new intention is written";
            else if (after.Source is not null)
            {
                reason = after.Permissions.IsEmpty ? ", because an intention denies these calls" : "";
                help = "If the calls are still needed, allow them in the intention. Otherwise, remove the "
                    + "upstream first.";
            }

            var span = (isLate ? before.Source : after.Source ?? before.Source)?.Span ?? LocateDefault(datacenter);
            var requests = after.Permissions.IsEmpty ? "" : $"{SampleRequest.Describe(lost)} of ";
            // If the inventory has no intention for a call, the team may keep one elsewhere.
            var hasIntention = (before.Source ?? after.Source) is not null;
            var isCertain = call.Hosts.Count > 0 && after.Allows is false && hasIntention;
            yield return new Denial(call, datacenter.Name, requests, reason, help, span, isCertain);
        }
    }

    /// <summary>The calls of the upstreams that stay, and of the services that need no upstream.</summary>
    private static IEnumerable<Call> ListCalls(
        DatacenterChange datacenter,
        TopologyChange change,
        IEnumerable<(string Called, string Caller)> intentions
    )
    {
        var answered = change.Pairs.Lookups.Where(lookup => lookup.Impact != LookupImpact.Broken);
        foreach (var (old, next) in answered.Where(lookup => lookup.New.Kind == LookupKind.Upstream))
            if (old is not null && next.Target.Peer == "" && next.Target.Datacenter == datacenter.Name)
                yield return new(next.User.Name, NameService(next), old.User.Name, NameService(old), next.Hosts);

        var directCallers = FindDirectCallers(datacenter.New!, change.New);
        var catalog = change.New.Effects.Catalog;
        foreach (var (called, caller) in intentions)
        {
            var needsNoUpstream = caller == MeshTarget.AnyService
                ? directCallers.Count > 0 || datacenter.New!.Agents.Any(Catalog.CanRunAnyService)
                : directCallers.Contains(caller) || !catalog.Declares(caller);
            if (needsNoUpstream && !change.RemovesService(caller) && !change.RemovesService(called))
                yield return new Call(caller, called, caller, called, []);
        }

        static string NameService(Lookup lookup) =>
            lookup.Target.Kind == TargetKind.Query ? lookup.Answer.Service : lookup.Target.Name;
    }

    /// <summary>Native services and transparent proxies can call any service, and so can a gateway with `*`.</summary>
    private static HashSet<string> FindDirectCallers(Datacenter datacenter, Topology topology)
    {
        var mesh = ServiceMesh.ForTopology(topology);
        var services = topology.Effects.Catalog.ListServices(datacenter.Name).Select(all => all.First()).ToList();
        var native = services.Where(s => s.App is not null || s.Definition.Map("connect").Flag("native") is true);
        var proxies = services.Select(s => s.Agent).DistinctBy(agent => agent.Name).SelectMany(mesh.ProxiesOf);
        var transparent = proxies.Where(proxy => proxy.Targets.Any(target => target.Name == MeshTarget.AnyService));
        return [.. native.Select(service => service.Name), .. transparent.Select(proxy => proxy.ServiceName)];
    }

    private static SourceSpan LocateDefault(DatacenterChange datacenter) =>
        datacenter.KeptServers.FirstOrDefault()?.SpanOf("default_intention_policy", "acl", "acl_default_policy")
        ?? datacenter.ServersSpan;

    private static string SuggestIntention(Call call, ConsulVersion version)
    {
        var caller = call.Caller == MeshTarget.AnyService ? "'*'" : call.Caller.Truncate();
        var called = call.Called == MeshTarget.AnyService ? "'*'" : call.Called.Truncate();
        return AllowedValues.ConfigEntryKinds.KnownTo(version).Contains("service-intentions")
            ? $"config_entries: [{{ kind: service-intentions, name: {called}, sources: [{{ name: {caller}, action: "
                + "allow }] }]"
            : $"consul intention create {caller} {called}";
    }

    /// <param name="WasCaller">The old name of the caller.</param>
    /// <param name="WasCalled">The service that got the calls before. It differs if a route changes.</param>
    private sealed record Call(
        string Caller,
        string Called,
        string WasCaller,
        string WasCalled,
        IReadOnlyList<Host> Hosts
    );

    /// <param name="Requests">Such as "`POST /v1/*` of ". Empty for all requests.</param>
    /// <param name="Reason">The end of the sentence. Can be empty.</param>
    /// <param name="IsCertain">Whether an upstream of the inventory loses all of its calls.</param>
    private sealed record Denial(
        Call Call,
        string Datacenter,
        string Requests,
        string Reason,
        string Help,
        SourceSpan Span,
        bool IsCertain
    );
}
