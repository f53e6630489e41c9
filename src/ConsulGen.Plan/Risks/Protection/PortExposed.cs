using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports ports that the change opens to everyone.</summary>
internal sealed class PortExposed : RiskRule
{
    private const string NoFirewall = "have no firewall, so Consul's ports are open to everyone";
    private const string OnlyAllowRules = "have only allow rules, so the host's other rules can admit anyone";

    private static readonly ImmutableArray<string> ClientPorts = ["http", "https", "grpc", "grpc_tls", "dns"];

    public override void Check(TopologyChange change, Report report)
    {
        var hadFirewalls = change.Old.Agents.Any(agent => agent is { IsServer: true, Firewall: not null });
        var added =
            from pair in change.New.Agents.Select(change.Pairs.Hosts.Find)
            where !pair.IsSuccession
            select Describe(pair.Old, pair.New, [], hadFirewalls);
        var agents = change.Pairs.Agents.Select(a => Describe(a.Old, a.New, a.Keys, hadFirewalls)).Concat(added);
        var balancers = change.LoadBalancers.Select(b => Describe(b.Old, b.New, b.Keys, hadFirewalls));
        foreach (var exposed in agents.Concat(balancers).OfType<Exposure>().GroupBy(e => e.Consequence))
            report(
                Severity.Warning,
                exposed.Select(e => e.Span).FirstOrDefault(span => span.Exists, exposed.First().Host.Span),
                $"{PlanText.Describe(exposed.Select(e => e.Host), change)} will {exposed.Key}.",
                "Use `firewall: nftables`, and list only the networks of the callers in `firewall.allow`.",
                exposed.Select(e => e.Host.Name)
            );
    }

    private static Exposure? Describe(Host? old, Host? next, ImmutableArray<KeyChange> keys, bool hadFirewalls)
    {
        if (next is not { IsManaged: true })
            return null;
        if (old?.Firewall is { DeniesOthers: true } && next.Firewall is { DeniesOthers: false } weaker)
            return new Exposure(next, OnlyAllowRules, weaker.Span);
        if (next.Firewall is { } firewall)
            return OpenToEveryone(next, keys.SelectMany(key => key.OpenedToEveryone), firewall.Span);
        if (old is null)
            return hadFirewalls ? new Exposure(next, NoFirewall, next.Span) : null;
        if (old.Firewall is not null)
            return new Exposure(next, NoFirewall, old.Firewall.Span);
        if (keys.IsEmpty || !old.IsManaged)
            return null;
        var span = keys.Select(key => key.Span).FirstOrDefault(place => place.Exists);
        var known = ListReachablePorts(old).ToList();
        // A port with TLS exposes nothing that the plain API didn't.
        if (known.Contains("http"))
            known.AddRange(["https", "grpc_tls"]);
        return OpenToEveryone(next, ListReachablePorts(next).Except(known), span);
    }

    private static Exposure? OpenToEveryone(Host host, IEnumerable<string> ports, SourceSpan span)
    {
        var names = string.Join(", ", ports);
        return names == "" ? null : new Exposure(host, $"accept connections from everyone on port {names}", span);
    }

    private static IEnumerable<string> ListReachablePorts(Host host) =>
        host is Agent agent
            ? ClientPorts.Where(port => Listening.IsOpen(agent, port))
            : ((LoadBalancer)host).Listeners.Select(listener => listener.Name.Name);

    /// <param name="Consequence">Continues "web1 will".</param>
    private sealed record Exposure(Host Host, string Consequence, SourceSpan Span);
}
