namespace ConsulGen.Lint;

internal sealed class FirewallAllowUnused()
    : LintRule("firewall-allow-unused", Severity.Warning, "A firewall rule is for a port that is not open")
{
    public override void Check(Topology topology, Report report)
    {
        var connections = Connections.ForTopology(topology);
        var allowed =
            from host in topology.Hosts.Where(h => h.Firewall is { Allowed.IsEmpty: false })
            let open = connections.OpenPortsOf(host).Select(o => o.Name).ToHashSet(StringComparer.Ordinal)
            from entry in host.Firewall?.Allowed ?? []
            group (Host: host, IsOpen: open.Contains(entry.Port)) by (entry.Span, entry.Port);
        foreach (var entry in allowed.Where(e => !e.Any(h => h.IsOpen)))
            report(
                entry.Key.Span,
                $"`{entry.Key.Port}` in `firewall.allow` has no effect, because {entry.First().Host.Name} doesn't open "
                    + $"this port to other hosts.",
                $"Remove `{entry.Key.Port}` from `firewall.allow`. If other hosts need the port, set "
                    + $"`ports.{entry.Key.Port}` to a port number, and listen on the host's address instead of "
                    + $"localhost."
            );
    }
}
