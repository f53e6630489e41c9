namespace ConsulGen.Lint;

/// <remarks>Consul's documentation "Bootstrap a datacenter"; <c>setupRaft</c> in agent/consul/server.go.</remarks>
internal sealed class BootstrapNotAutomatic()
    : LintRule("bootstrap-not-automatic", Severity.Info, "Servers don't elect their first leader together")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var servers = datacenter.Servers.RemoveAll(s => !BootstrapExpect.IsCounted(s));
            if (servers.IsEmpty || !servers.All(s => s.IsManaged))
                continue;
            // role-conflict reports several servers that elect themselves.
            var alone = servers.RemoveAll(s => BootstrapExpect.SelfElectionKey(s) is null);
            if (servers.Length > 1 && alone is [var server] && BootstrapExpect.SelfElectionKey(server) == "bootstrap")
                report(
                    server.PlaceOf(server.Config["bootstrap"]),
                    $"If {server.Name} loses its data directory, `bootstrap: true` makes it start a second, empty "
                        + $"cluster.",
                    "Remove `bootstrap`, and any `bootstrap_expect`. The servers then elect a leader together."
                );
            else if (alone.IsEmpty && !servers.Any(s => BootstrapExpect.ValueOf(s) > 0))
                report(
                    servers[0].PlaceOf(servers[0].DeclaredConfig[BootstrapExpect.Key]),
                    $"No server in {datacenter.Name} has `bootstrap_expect`. A running cluster doesn't need it, but a "
                        + $"new one never elects a leader.",
                    "Remove `bootstrap_expect` from the inventory. ConsulGen then sets it to the number of servers."
                );
        }
    }
}
