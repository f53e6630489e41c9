namespace ConsulGen.Lint;

internal sealed class BootstrapExpectCount()
    : LintRule(
        "bootstrap-expect-count",
        Severity.Warning,
        "The value of `bootstrap_expect` is not the number of " + "servers"
    )
{
    public override void Check(Topology topology, Report report)
    {
        foreach (
            var datacenter in topology.Datacenters.Where(d =>
                !BootstrapExpect.Differs(d) && BootstrapExpect.ExpectedCount(d) > 0
            )
        )
        {
            var (count, awaited) = (datacenter.Servers.Length, BootstrapExpect.ExpectedCount(datacenter));
            var alone = datacenter.Servers.Count(s => BootstrapExpect.ValueOf(s) == 1);
            foreach (var server in datacenter.Servers)
                if (
                    server.Config[BootstrapExpect.Key] is { } value
                    && BootstrapExpect.ValueOf(server) is > 0 and var expect
                    && (expect > awaited || (value.Span.Exists && expect * 2 <= awaited && !(expect == 1 && alone > 1)))
                )
                    report(
                        value.Span.Exists ? value.Span : datacenter.ServersSpan,
                        $"`bootstrap_expect` is {expect}, but {datacenter.Name} has "
                            + $"{Quantity.Format(awaited, awaited == count ? "server" : "voter")}. "
                            + $"{Effect(expect, awaited)}",
                        awaited == count
                            ? "Remove `bootstrap_expect`. ConsulGen then sets it to the number of servers."
                            : string.Create(
                                CultureInfo.InvariantCulture,
                                $"Set `bootstrap_expect: {awaited}` on the servers."
                            )
                    );
        }
    }

    private static string Effect(int expect, int awaited) =>
        expect > awaited ? "A new cluster never elects a leader."
        : expect == 1 ? "In a new cluster, one server elects itself without the other servers."
        : "If the network is split at the first start, two clusters can form.";
}
