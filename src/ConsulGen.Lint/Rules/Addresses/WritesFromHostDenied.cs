namespace ConsulGen.Lint;

/// <remarks>Source: checkWriteAccess in agent/http.go.</remarks>
internal sealed class WritesFromHostDenied()
    : LintRule("writes-from-host-denied", Severity.Warning, "An agent denies writes from its own host")
{
    public override void Check(Topology topology, Report report)
    {
        // Hosts of a group share the list.
        foreach (
            var group in topology
                .Agents.Where(a => a.Config.At("http_config", "allow_write_http_from") is ListValue)
                .GroupBy(a => (ListValue)a.Config.Map("http_config")["allow_write_http_from"]!)
        )
        {
            var networks = group.Key.Items.OfType<ScalarValue>().Select(i => i.Text.Trim()).ToList();
            // invalid-cidr reports the others.
            if (networks.Count == 0 || !networks.TrueForAll(Network.IsCidr))
                continue;
            var denied = group
                .Select(a => (Agent: a, Address: Listening.LocalAddressOf(a, a.Ports.Http.IsOpen ? "http" : "https")))
                .Where(a => a.Address is { } address && !networks.Exists(n => Network.Contains(n, address)))
                .ToList();
            if (denied.Count > 0)
                report(
                    denied[0].Agent.SpanOf(group.Key),
                    $"{HostList.Summarize([.. denied.Select(d => d.Agent)])} "
                        + $"{(denied.Count == 1 ? "denies" : "deny")} API writes from local programs. These programs "
                        + $"can't register services, and `consul leave` fails.",
                    $"Add {denied[0].Address}/{(Address.IsIPv4(denied[0].Address!) ? "32" : "128")} to "
                        + $"`allow_write_http_from`. Local programs on {denied[0].Agent.Name} connect from this "
                        + $"address."
                );
        }
    }
}
