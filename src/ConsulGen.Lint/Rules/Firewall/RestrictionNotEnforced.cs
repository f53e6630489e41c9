using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen doesn't add a firewall by itself, because that would close the host's other ports too.</remarks>
internal sealed class RestrictionNotEnforced : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        var hosts = topology.Hosts.Where(host => host.IsManaged).ToList();
        var enforced = hosts.SelectMany(host => host.Firewall?.Allowed ?? []).Select(a => a.Span).ToHashSet();
        foreach (var host in hosts.Where(host => host.Firewall is null))
            foreach (var (key, port, entry) in ListRestrictions(host))
                // A list for all hosts is fine if those without a firewall don't have the port.
                if (Restricts(entry.Value) && (!enforced.Contains(entry.KeySpan) || IsOnNetwork(host, port)))
                    report(
                        entry.KeySpan,
                        $"`{key}` restricts nothing on {host.Name}, because that host has no firewall.",
                        $"Set `firewall.tool` to nftables. With firewalld or ufw, the list only opens the port, and "
                            + $"your own rules must keep others out. If your own firewall restricts the port, remove "
                            + $"`{key}`."
                    );
    }

    private static IEnumerable<(string Key, string Port, Entry Entry)> ListRestrictions(Host host)
    {
        foreach (var entry in host.UnenforcedAllow.Entries)
            yield return ($"firewall.allow.{entry.Key}", entry.Key, entry);
        if (host is Agent agent && agent.Security.Ui?.Find("allow") is { } allow)
            yield return ("ui.allow", WebUi.PortOf(agent), allow);
    }

    private static bool Restricts(Value sources) =>
        sources is not ScalarValue { Kind: ScalarKind.Null } && !sources.Texts().Contains(AllowedSources.Anyone);

    private static bool IsOnNetwork(Host host, string port) =>
        host switch
        {
            LoadBalancer balancer => balancer.Listeners.Any(listener => listener.Name.Name == port),
            Agent agent when port == OpenPort.Proxies => agent.Mesh.HasServices,
            Agent agent => PortName.Find(port) is not null
                && agent.Ports[port].IsOpen
                && !Listening.IsLocalOnly(agent, port),
        };
}
