using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports calls in the mesh that find their instances, but lack a proxy on the way to them.</summary>
internal sealed class MeshProxyMissing : RiskRule
{
    /// <summary>What the inventory shows of the proxies at one hop, from least to most.</summary>
    private enum Presence
    {
        Missing,

        /// <summary>They are registered, but the team's own tools must start them.</summary>
        Registered,
        Running,
    }

    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var calls = change.Pairs.Lookups.Where(lookup => IsAnsweredCall(lookup.New));
        var problems = calls
            .SelectMany(call => SplitOffAddedHosts(call, change))
            .SelectMany(call => FindProblems(call, change), (call, problem) => (call.New, problem));
        foreach (var alike in problems.GroupBy(found => found.problem, found => found.New))
        {
            var (isLost, reason, help) = alike.Key;
            var first = alike.First();
            var callers = alike.GroupBy(call => call.User, call => call.Hosts).Select(DescribeCaller);
            var targets = Sentences.List(alike.Select(call => $"`{call.Destination!.Truncate()}`"));
            var verb = isLost ? "can no longer call" : "can't call";
            report(
                isLost ? Severity.Error : Severity.Warning,
                first.Span,
                $"{Sentences.List(callers).Capitalize()} {verb} {targets}, because {reason}.",
                help,
                alike.SelectMany(call => call.Hosts, (_, host) => host.Name),
                users: alike.Select(call => call.User)
            );
        }

        static string DescribeCaller(IGrouping<ConsulUser, IReadOnlyList<Host>> calls)
        {
            var hosts = calls.SelectMany(hosts => hosts, (_, host) => host.Name).Distinct();
            return $"{calls.Key} on {HostNames.Short(hosts, maxNames: 3)}";
        }
    }

    private static bool IsAnsweredCall(Lookup? lookup) =>
        lookup is { Kind: LookupKind.Upstream, Answer: { Outcome: Outcome.Found, Instances.Count: > 0 } };

    /// <summary>A host that joins the callers loses nothing, so its call is a new one.</summary>
    private static IEnumerable<LookupChange> SplitOffAddedHosts(LookupChange call, TopologyChange change) =>
        from host in call.New.Hosts
        group host by change.Pairs.Hosts.Find(host).Relation == Relation.Addition into hosts
        select new LookupChange(hosts.Key ? null : call.Old, call.New with { Hosts = [.. hosts] });

    private static IEnumerable<Problem> FindProblems(LookupChange call, TopologyChange change)
    {
        var hops = MeshPath.ListHops(call.New, change.Result);
        var hadCall = IsAnsweredCall(call.Old);
        var oldHops = hadCall ? MeshPath.ListHops(call.Old!, change.OldOf(call.New.Datacenter)) : [];
        var usesEnvoy = hops.Exists(hop => hop.Hosts.Any(host => host.HasEnvoy));
        foreach (var hop in hops)
        {
            var presence = FindPresence(hop);
            if (oldHops.Find(old => old.Role == hop.Role && old.Datacenter == hop.Datacenter) is { } oldHop)
            {
                if (presence < FindPresence(oldHop))
                    yield return Describe(hop, change.New, isLost: true);
            }
            else if (presence == Presence.Missing && !MayRunElsewhere(hop))
                yield return Describe(hop, change.New, isLost: hadCall);
            else if (presence == Presence.Registered && usesEnvoy)
                yield return Describe(hop, change.New, isLost: false);
        }

        // Nomad, or the owner of an unmanaged host, can run a gateway.
        bool MayRunElsewhere(ProxyHop hop) =>
            change.Datacenter(hop.Datacenter)!.New!.Agents.Any(Catalog.CanRunAnyService);
    }

    /// <summary>Each caller needs its own proxy. At the other hops, one is enough.</summary>
    private static Presence FindPresence(ProxyHop hop)
    {
        if (hop.Hosts.Count == 0)
            return Presence.Missing;
        var runs = hop.Role == ProxyRole.Caller ? hop.Hosts.All(RunsProxies) : hop.Hosts.Any(RunsProxies);
        return runs ? Presence.Running : Presence.Registered;
    }

    /// <summary>The owner of an unmanaged host is trusted to run its proxies.</summary>
    private static bool RunsProxies(Agent host) => host.HasEnvoy || !host.IsManaged;

    private static Problem Describe(ProxyHop hop, Topology topology, bool isLost)
    {
        if (hop.Hosts.Count == 0)
        {
            var help = $"Give a host of {hop.Datacenter} a service with `kind: mesh-gateway`.";
            // The only way into a peer is its gateway.
            if (!topology.AreSeparate)
                help += " Or, if the sidecars reach each other directly, first set `mesh_gateway.mode: none`.";
            return new Problem(isLost, $"{hop.Datacenter} has no mesh gateway", help);
        }

        var hosts = HostNames.Short(hop.Hosts.Where(host => !RunsProxies(host)).Select(h => h.Name).Distinct(), 3);
        var proxy = hop.IsMeshGateway ? "mesh gateway" : "proxy";
        return new Problem(
            isLost,
            $"nothing runs the {proxy} on {hosts}",
            $"Set `envoy: true` for {hosts}. If your own tools start Envoy there, accept this risk."
        );
    }

    /// <param name="IsLost">Whether the call has worked until now.</param>
    /// <param name="Reason">To follow "because".</param>
    private sealed record Problem(bool IsLost, string Reason, string Help);
}
