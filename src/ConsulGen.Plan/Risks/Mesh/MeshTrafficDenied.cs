using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>See <see cref="Intentions"/>.</summary>
internal sealed class MeshTrafficDenied : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var running = change.OldOf(datacenter.Name);
            if (!running.UsesMesh || datacenter is not { IsLive: true, Old: { } old, New: { } next })
                continue;
            var were = new Intentions(running, old);
            var are = new Intentions(change.New, next);
            // Configuration entries are written after the agents have restarted.
            var meanwhile = new Intentions(running, next);
            var mesh = MeshServices.Find(change.New, datacenter.Name);
            var before = MeshServices
                .Find(running, datacenter.Name)
                .Calls.Where(c => were.For(c).Allows is true)
                .ToLookup(Pair);
            var denied = mesh
                .Calls.Where(c => before.Contains(Pair(c)) && !mesh.IsRouted(c.Destination))
                .Select(c =>
                    (Call: c, Now: are.For(c), IsLate: are.For(c).Allows is true && meanwhile.For(c).Allows is false)
                )
                .Where(c => c.Now.Allows is false || c.IsLate)
                .GroupBy(c => (c.Call.Destination, c.Now.Source, c.IsLate));
            foreach (var calls in denied)
                ReportCalls(
                    datacenter,
                    [.. calls.Select(c => c.Call)],
                    calls.Key.IsLate ? null : calls.Key.Source,
                    were.For(before[Pair(calls.First().Call)].First()).Source,
                    calls.Key.IsLate,
                    report
                );
        }
    }

    private static (string Caller, string Destination) Pair(MeshCall call) => (call.Caller, call.Destination);

    /// <param name="denying">The intention that denies the calls. Null for the default policy.</param>
    /// <param name="allowing">The intention that allowed them before.</param>
    private static void ReportCalls(
        DatacenterChange datacenter,
        List<MeshCall> calls,
        MapValue? denying,
        MapValue? allowing,
        bool isLate,
        Report report
    )
    {
        var called = calls[0].Destination;
        var callers = calls.Select(c => c.Caller).Distinct().ToList();
        var place = (denying ?? allowing)?.Span is { Exists: true } span
            ? span
            : datacenter.KeptServers.FirstOrDefault()?.SpanOf("default_intention_policy", "acl", "acl_default_policy")
                ?? calls[0].Upstream.Span;
        var reason = ", because no intention allows these calls.";
        if (denying is not null)
            reason = ", because an intention denies these calls.";
        else if (isLate)
            reason = " for a while, because agents restart before the new intention is written.";
        report(
            Severity.Warning,
            place,
            $"{string.Join(", ", callers)} will lose access to {called} in {datacenter.Name}{reason}",
            denying is not null
                ? "If the calls are still needed, allow them in the intention. Otherwise, remove the upstream first."
                : (allowing is null ? "First add the intention in a separate change: " : "Keep the intention: ")
                    + $"`{SuggestIntention(callers[0], called, calls[0].Agent.Version)}`."
                    + (callers.Count == 1 ? "" : " Do the same for each caller."),
            calls.Select(c => c.Agent.Name)
        );
    }

    private static string SuggestIntention(string caller, string called, ConsulVersion version) =>
        AllowedValues.ConfigEntryKinds.KnownTo(version).Contains("service-intentions")
            ? $"config_entries: [{{ kind: service-intentions, name: {called}, sources: [{{ name: {caller}, action: "
                + "allow }] }]"
            : $"consul intention create {caller} {called}";
}
