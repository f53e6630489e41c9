using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <remarks>Run with nginx 1.22, HAProxy 2.6, Spring Cloud Consul 4.3.0 and Consul 1.22.7.</remarks>
internal sealed class CallersChangeAgent : RiskRule
{
    private const string Headers = "http_config.response_headers";

    private const string Consequence =
        "If they have registered a service, its heartbeats and its deregistration then fail.";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["agent." + Headers];

    /// <summary>Judges only the header <c>Connection: close</c>.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        IsConnectionClose(difference.KeyPath.Name, difference.New ?? difference.Old);

    public override void Check(TopologyChange change, Report report)
    {
        var pinned =
            from balancer in change.LoadBalancers
            from old in balancer.Old?.Listeners ?? []
            where balancer.Old!.PinsCallers(old)
            from next in balancer.New?.Listeners ?? []
            where next.Name == old.Name && next.Port == old.Port
            select new ListenerChange(balancer, old, next);
        var listeners = pinned.ToList();

        ReportAll(
            listeners.FindAll(listener => listener.EndsPinning),
            Severity.Warning,
            "can reach another agent with each connection",
            "Keep the default method for `http` and `https`, unless nobody registers services there."
        );
        ReportAll(
            listeners.FindAll(listener => listener.StopsClosingConnections),
            Severity.Warning,
            "can stay connected to another agent after theirs has restarted",
            $"Keep `Connection: close` in `{Headers}`, unless nobody registers services there."
        );
        ReportAll(
            listeners.FindAll(listener => listener.MovesCallers),
            Severity.Info,
            "can move to another agent",
            "Afterwards, register such services again, and deregister them on their old agents."
        );

        void ReportAll(List<ListenerChange> affected, Severity severity, string cause, string help)
        {
            var balancers = affected.Select(l => l.Change.Balancer).DistinctBy(b => b.BundlePath).ToList();
            if (balancers.Count == 0)
                return;
            var message = $"API callers of {PlanText.Describe(balancers, change)} {cause}. {Consequence}";
            report(severity, balancers[0].Span, message, help, balancers.Select(balancer => balancer.Name));
        }
    }

    private static bool IsConnectionClose(string header, Value? value) =>
        header.Equals("Connection", StringComparison.OrdinalIgnoreCase)
        && string.Equals((value as ScalarValue)?.Text, "close", StringComparison.OrdinalIgnoreCase);

    /// <summary>A listener that stays, and that has kept each caller with one agent so far.</summary>
    private sealed record ListenerChange(LoadBalancerChange Change, Listener Old, Listener New)
    {
        public bool EndsPinning => New.Backends.Length > 1 && !Change.Balancer.PinsCallers(New) && !HasOwnHash;

        public bool StopsClosingConnections =>
            New.Backends.Length > 1 && Old.Backends.Any(ClosesConnections) && CountKeeping(New) > CountKeeping(Old);

        /// <summary>
        /// Whether the backends or the proxy change. nginx and HAProxy have different hash functions.
        /// </summary>
        public bool MovesCallers =>
            !ListEndpoints(Old).SequenceEqual(ListEndpoints(New))
            || (New.Backends.Length > 1 && Change.Old!.Kind != Change.Balancer.Kind);

        /// <summary>
        /// Whether nginx has a custom <c>hash</c> directive. The plan lists that as not checked instead.
        /// </summary>
        private bool HasOwnHash =>
            NginxOverrides.Find(Change.Balancer.Nginx, New.Name, upstream: true)["hash"]
                is ScalarValue { Kind: ScalarKind.String };

        private static IEnumerable<string> ListEndpoints(Listener listener) =>
            listener.Backends.Select(agent => Listening.EndpointFromOutside(agent, listener.Name.Name));

        private static int CountKeeping(Listener listener) => listener.Backends.Count(a => !ClosesConnections(a));

        private static bool ClosesConnections(Agent agent)
        {
            var headers = agent.Config.Map("http_config").Map("response_headers");
            return headers.Entries.Any(header => IsConnectionClose(header.Key, header.Value));
        }
    }
}
