using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BootstrapExpectCount : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (
            var datacenter in topology.Datacenters.Where(d =>
                !BootstrapExpect.Differs(d) && BootstrapExpect.ExpectedCount(d) > 0
            )
        )
        {
            var count = datacenter.ServerCount;
            var expectedCount = BootstrapExpect.ExpectedCount(datacenter);
            foreach (var server in datacenter.Servers)
                if (
                    server.Config[BootstrapExpect.Key] is { } value
                    && BootstrapExpect.ValueOf(server) is { } expect
                    && expect > expectedCount
                )
                    report(
                        value.Span.Exists ? value.Span : datacenter.ServersSpan,
                        $"`bootstrap_expect` is {expect}, but {datacenter.Name} has "
                            + $"{Quantity.Format(expectedCount, expectedCount == count ? "server" : "voter")}. "
                            + $"A new cluster never elects a leader.",
                        expectedCount == count
                            ? "Remove `bootstrap_expect`. ConsulGen then sets it to the number of servers."
                            : $"Set `bootstrap_expect: {expectedCount}` on the servers."
                    );
        }
    }
}
