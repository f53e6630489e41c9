using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BootstrapExpectDiffers : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(BootstrapExpect.Differs))
        {
            // Servers without the key use the number of servers. So a different value is always a written one.
            var correctCount = BootstrapExpect.ExpectedCount(datacenter);
            // Servers with the correct value come first, so that a message compares with one of them if possible.
            var expecting = BootstrapExpect
                .ServersWithValue(datacenter)
                .OrderBy(s => BootstrapExpect.ValueOf(s) != correctCount)
                .ToList();
            foreach (var server in expecting.Where(s => BootstrapExpect.ValueOf(s) != correctCount))
            {
                var other = expecting.First(s => BootstrapExpect.ValueOf(s) != BootstrapExpect.ValueOf(server));
                var span = server.SpanOf(server.Config[BootstrapExpect.Key]);
                var place = other.SpanOf(other.Config[BootstrapExpect.Key]);
                report(
                    span,
                    $"`bootstrap_expect` is {BootstrapExpect.ValueOf(server)} on {server.Name}, but "
                        + $"{BootstrapExpect.ValueOf(other)} on "
                        + $"{other.Name}{(place == span ? "" : $" (see {place.Describe(span)})")}. The servers in "
                        + $"{datacenter.Name} never elect a leader.",
                    "Remove `bootstrap_expect`. ConsulGen then sets it to the number of servers.",
                    fileHelp: FileHelps.ExpectServers
                );
            }
        }
    }
}
