using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports calls in the mesh that the change newly allows. See <see cref="Intentions"/>.</summary>
internal sealed class MeshTrafficAllowed : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var gains =
            from datacenter in change.Datacenters
            where datacenter is { IsLive: true, New: not null }
            from gain in FindGains(datacenter, change)
            group datacenter.Name by gain;
        foreach (var datacenters in gains)
        {
            var (caller, called, requests, span) = datacenters.Key;
            var user = new ConsulUser(UserKind.Service, called);
            var subject = called == MeshTarget.AnyService ? "Each service" : user.ToString().Capitalize();
            var source = caller == MeshTarget.AnyService ? "any service" : $"`{caller.Truncate()}`";
            report(
                Severity.Warning,
                span,
                $"{subject} will accept {requests} from {source}.",
                "Allow only the services and the requests that need it. The first permission that matches decides.",
                datacenters,
                users: [user]
            );
        }
    }

    private static IEnumerable<Gain> FindGains(DatacenterChange datacenter, TopologyChange change)
    {
        // Compare both with the new default, because the rule protection-removed reports a change of the default.
        var were = new Intentions(change.OldOf(datacenter.Name), datacenter.New!);
        var are = change.Result.Effects.IntentionsIn(datacenter.New!);
        foreach (var (called, caller) in are.Pairs.Union(were.Pairs))
        {
            if (change.RemovesService(called) || change.RemovesService(caller))
                continue;
            var before = were.For(caller, called);
            var after = are.For(caller, called);
            var samples = SampleRequest.ListFor(before, after);
            var gained = samples.FindAll(request => before.Decide(request) is false && after.Decide(request) is true);
            var isWildcard = caller == MeshTarget.AnyService || called == MeshTarget.AnyService;
            var hadIntention = were.FindExact(caller, called) is not null;

            // For two named services, report only the requests that their old intention had ruled out.
            if (!isWildcard)
                gained.RemoveAll(request => !hadIntention || !WasRuledOut(request, before));
            var requests = gained.Contains(SampleRequest.Other) ? "all calls" : SampleRequest.Describe(gained);
            if (gained.Count > 0)
                yield return new Gain(caller, called, requests, (after.Source ?? before.Source)!.Span);
        }
    }

    /// <summary>False if the old permissions only hadn't listed this path or method yet.</summary>
    private static bool WasRuledOut(SampleRequest request, Intention before)
    {
        if (before.Permissions.IsEmpty)
            return true;
        var denial = before.FindPermission(request);
        if (denial is not null && SampleRequest.Other.Matches(denial.Value) is false)
            return true;
        // It lifts the limit of a permission, if that had allowed only some of its methods or longer paths.
        var allowed = SampleRequest.ListFor(before, before).Where(sample => before.Decide(sample) is true);
        return allowed.Any(sample =>
            sample.Path == request.Path
                ? request.Method is null
                : request.IsPrefix && sample.Path.StartsWith(request.Path, StringComparison.Ordinal)
        );
    }

    private sealed record Gain(string Caller, string Called, string Requests, SourceSpan Span);
}
