using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports addresses and ports at which no load balancer answers any more. It doesn't matter which load balancer
/// answers.
/// </summary>
internal sealed class LoadBalancerMoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["listeners", "load_balancers", "shares_machine_with", "shares_vip_with", "software", "vip"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        ReportLastSpare(change, report);
        var offered = change.New.LoadBalancers.SelectMany(Endpoints).ToHashSet();
        // Several load balancers can share a virtual IP, which is reported for the first one.
        var reported = new HashSet<Endpoint>();
        foreach (var moved in change.LoadBalancers)
        {
            if (moved.Old is not { } old)
                continue;
            if (moved.New is { IsManaged: true } next && next.Software != old.Software && next.Address == old.Address)
                report(
                    Severity.Warning,
                    next.Sources.Software?.Span ?? next.Span,
                    $"{old.Name} in {old.Datacenter} will switch from {old.Software} to {next.Software}. Open "
                        + $"connections can close, and new ones fail until {next.Software} has started.",
                    $"Install {next.Software} first, and check that programs reconnect.",
                    [old.Name]
                );
            var gone = Endpoints(old).Except(offered).Except(reported).ToList();
            reported.UnionWith(gone);
            if (gone.Count == 0)
                continue;
            report(
                Severity.Warning,
                moved.Balancer.Span,
                $"{old.Name} in {old.Datacenter} will no longer answer at "
                    + string.Join(", ", gone.Take(3).Select(d => d.Words))
                    + (gone.Count > 3 ? $" and {gone.Count - 3} more" : "")
                    + ". Programs that connect there will fail.",
                WriteHelp(old, moved.New, gone),
                [old.Name]
            );
        }
    }

    private static string WriteHelp(LoadBalancer old, LoadBalancer? next, List<Endpoint> gone)
    {
        const string Move = "Before you deploy, point these programs to a load balancer address that stays.";
        if (next is not null && gone.TrueForAll(endpoint => next.Addresses.Contains(endpoint.Address)))
            return "Keep the listener and its port, until no program connects there.";
        if (old.Vip is null && next?.Vip is null)
            return $"{Move} To keep one address when hosts change, give the load balancers a virtual IP with `vip`.";
        if (old.Vip is not null && next?.Vip is { } vip && vip.Text != old.Vip.Text)
            return $"Keep the old `vip`. Or first point these programs to {next.Address}, and later to {vip.Text}.";
        return Move;
    }

    private static void ReportLastSpare(TopologyChange change, Report report)
    {
        foreach (var last in change.New.LoadBalancers.Where(balancer => change.New.SharingVip(balancer).Length == 1))
        {
            var running = change.OldOf(last.Datacenter);
            var sharing = running.LoadBalancers.Where(balancer =>
                balancer.Datacenter == last.Datacenter && balancer.Vip?.Text == last.Vip!.Text
            );
            if (sharing.Any(balancer => running.SharingVip(balancer).Length > 1))
                report(
                    Severity.Warning,
                    last.Span,
                    $"Only {last.Name} will answer at {last.Vip}. If it fails, no other load balancer takes over.",
                    "Keep two load balancers with this `vip`.",
                    [last.Name]
                );
        }
    }

    private static IEnumerable<Endpoint> Endpoints(LoadBalancer balancer) =>
        from address in balancer.Addresses
        from listener in balancer.Listeners
        where listener.Binds.Any(bind => bind == address || Core.Consul.Address.IsAny(bind))
        where !listener.Backends.IsEmpty
        from transport in balancer.AnswersUdp(listener) ? (string[])["tcp", "udp"] : ["tcp"]
        select new Endpoint(
            address,
            listener.Port,
            transport,
            $"the `{listener.Name.Name}` listener for {listener.Role.Key}"
        );

    /// <param name="What">For the message: "http of the servers".</param>
    private readonly record struct Endpoint(string Address, int Port, string Transport, string What)
    {
        public string Words =>
            $"{Core.Consul.Address.WithPort(Address, Port)}{(Transport == "udp" ? " over UDP" : "")} " + $"({What})";
    }
}
