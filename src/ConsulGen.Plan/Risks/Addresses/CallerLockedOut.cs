using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Compares which callers the generated firewalls and nginx's access rules let through. See <see cref="Connections"/>.
/// </summary>
internal sealed class CallerLockedOut : RiskRule
{
    private const string FirstRule = $"nginx.{Nginx.FirstRule}";

    private static readonly string[] ClientPorts = ["http", "https", "grpc", "grpc_tls", "dns"];

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys =>
        ["firewall", "networks", FirstRule, "prometheus.address"];

    /// <summary>
    /// Leaves a public or a widened network unjudged, because the inventory doesn't show who is in it.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        // This key comes and goes with nginx's access rules, which have their own differences.
        if (difference.KeyPath.Root == "nginx")
            return difference.Old is null || difference.New is null;
        if (difference.Key != "firewall")
            return change.Old.Hosts.All(host => host.Firewall is null) || !difference.AddedTexts.Any(IsPublic);
        if (difference is not { OldHost.Firewall: { } old, NewHost.Firewall: { } next })
            return true;
        foreach (var allowed in next.Allowed)
        {
            var sources = old.Allowed.Where(a => a.Port == allowed.Port).SelectMany(a => a.Sources).ToList();
            foreach (var added in allowed.Sources.Except(sources).Where(Network.IsValid))
            {
                var widensSource = sources.Where(Network.IsValid).Any(new AddressSet([added]).Contains);
                if (IsPublic(added) || widensSource)
                    return false;
            }
        }

        return true;

        static bool IsPublic(string source) => Network.IsValid(source) && !Network.IsPrivate(source);
    }

    public override void Check(TopologyChange change, Report report)
    {
        var addresses = change.New.Hosts.Select(host => host.Address).ToHashSet();
        var vacated = change.Old.Hosts.Where(host => !addresses.Contains(host.Address)).ToLookup(host => host.Address);
        ReportClosedPorts(change, vacated, report);
        ReportNewListeners(change, report);
        ReportAccessRules(change, report);
        foreach (var host in (change.New.Monitoring?.Addresses ?? []).SelectMany(address => vacated[address]))
            report(
                Severity.Warning,
                change.New.Monitoring!.Source["address"]!.Span,
                $"Prometheus runs on {host.Name}, but no host will have its address {host.Address}.",
                "Keep the host, or set `prometheus.address` to the new address of Prometheus.",
                [host.Name],
                users: [new(UserKind.Network, host.Address)]
            );
    }

    /// <param name="vacated">The old hosts whose address no host has afterwards.</param>
    private static void ReportClosedPorts(TopologyChange change, ILookup<string, Host> vacated, Report report)
    {
        var closed =
            from host in change.Hosts.Concat(ListReplacements(change))
            from caller in host.Keys.SelectMany(key => key.LockedOut)
            where !vacated.Contains(caller.Source)
            group (host.Host, caller.Port) by (caller.Source, caller.IsPrometheus);
        foreach (var ports in closed)
        {
            var (source, isPrometheus) = ports.Key;
            // If Prometheus keeps its address, it no longer connects to these ports.
            var prometheusLeavesAddress = change.New.Monitoring?.Addresses.Contains(source) is false;
            if (isPrometheus && !prometheusLeavesAddress)
                continue;
            var hosts = ports.Select(port => port.Host).DistinctBy(host => host.BundlePath).ToList();
            var caller = isPrometheus ? $"Prometheus at {source}" : $"Callers from `{source}`";
            if (source == AllowedSources.Anyone)
                caller = "Callers outside of `firewall.allow`";
            var names = Sentences.List(ports.Select(port => $"`{port.Port}`"));
            var isDropped = hosts.TrueForAll(host => host.Firewall!.DeniesOthers);
            var setting = isPrometheus ? change.New.Monitoring!.Source["address"] : hosts[0].Firewall!.Source["allow"];
            report(
                Severity.Warning,
                setting is { Span.Exists: true } ? setting.Span : hosts[0].Firewall!.Span,
                $"{caller} {(isDropped ? "can" : "may")} no longer reach the port {names} of "
                    + $"{PlanText.Describe(hosts, change)}, because the firewall "
                    + $"{(isDropped ? "drops" : "has no rule for")} these connections.",
                isPrometheus
                    ? "Check `prometheus.address`. While Prometheus moves, list both addresses."
                    : "Keep these callers in `firewall.allow` or `ui.allow`, until they no longer connect.",
                hosts.Select(host => host.Name),
                users: [new(UserKind.Network, source)]
            );
        }
    }

    /// <summary>Reports a new <c>deny</c> of nginx, and an <c>allow</c> that no longer comes before one.</summary>
    private static void ReportAccessRules(TopologyChange change, Report report)
    {
        var restrictions =
            from difference in change.Differences
            where difference.Key is "nginx.allow" or "nginx.deny" or FirstRule
            where difference is { OldHost: not null, NewHost: not null }
            from source in ListRejected(difference)
            group difference by source;
        foreach (var differences in restrictions)
        {
            var source = differences.Key.Truncate();
            var hosts = differences.Select(difference => difference.NewHost!).DistinctBy(h => h.BundlePath).ToList();
            var callers = source == "all" ? "each caller that no earlier `allow` lists" : $"callers from `{source}`";
            report(
                Severity.Warning,
                differences.First().Span,
                $"nginx on {PlanText.Describe(hosts, change)} will reject {callers}.",
                "List the networks of all callers in `allow`, and write that before `deny`.",
                hosts.Select(host => host.Name),
                users: [new(UserKind.Network, source)]
            );
        }

        static IEnumerable<string> ListRejected(Difference rule)
        {
            if (rule.Key == "nginx.deny")
                return rule.New?.HoldsNull is false ? rule.AddedTexts : [];
            var directives = NginxOverrides.All(rule.NewHost!.Settings.Map("nginx")).Select(one => one.Directive);
            var denials = directives.Where(one => one is { Key: "deny", Value.HoldsNull: false }).ToList();
            if (denials.Count == 0)
                return [];
            // nginx follows the first rule that matches, so a `deny` that moves to the front wins.
            if (rule.Key == FirstRule)
            {
                var movesDenyFirst = rule is { Old: ScalarValue { Text: "allow" }, New: ScalarValue { Text: "deny" } };
                return movesDenyFirst ? denials.SelectMany(one => one.Value.Texts()) : [];
            }

            var allowed = new AddressSet((rule.New?.Texts() ?? []).Where(Network.IsValid));
            return rule.RemovedTexts.Where(source => !Network.IsValid(source) || !allowed.Contains(source));
        }
    }

    private static IEnumerable<HostChange> ListReplacements(TopologyChange change) =>
        from agent in change.Pairs.Agents
        where agent.Update == HostUpdate.Add
        select new HostChange(agent.Agent, agent.Update, agent.Keys);

    private static void ReportNewListeners(TopologyChange change, Report report)
    {
        var agents = change.Pairs.Agents.Where(agent => agent is { IsSame: false, New.Firewall: not null });
        foreach (var affected in agents.GroupBy(agent => Sentences.List(ListUselessListeners(agent, change.New))))
            if (affected.Key != "")
                report(
                    Severity.Warning,
                    affected.First().SpanOf("addresses", "client_addr", "ports"),
                    $"{PlanText.Describe(affected.Select(a => a.Agent), change)} will offer {affected.Key} on the "
                        + "network, but the firewall has no rule for another machine or container.",
                    "Add the networks of the callers to `firewall.allow`. For local callers, listen on 127.0.0.1.",
                    affected.Select(agent => agent.Name)
                );
    }

    /// <summary>
    /// Lists the newly opened listeners that the firewall lets nobody reach. One setting can open several listeners, so
    /// the list is empty if any of them has a caller.
    /// </summary>
    private static IEnumerable<string> ListUselessListeners(AgentChange change, Topology topology)
    {
        var agent = change.Agent;
        var opened = ClientPorts
            .Where(p => Listening.IsOpen(agent, p) && !Listening.IsOpen(change.Old!, p) && IsSet(p))
            .ToList();
        var reached = topology.Effects.Reach.OpenPortsOf(agent).Where(port => !port.From.IsEmpty);
        if (opened.Count == 0 || reached.Any(port => opened.Contains(port.Name)))
            return [];
        return opened.Select(port => $"`{port}`");

        // Only ports that the inventory opens count. A new version can also open a port by default.
        bool IsSet(string port) =>
            (change.Key("addresses." + port) ?? change.Key("client_addr") ?? change.Key("ports." + port)) is not null;
    }
}
