using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidSocketMode : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // agent/util.go, setFilePermissions. Tried with 1.8.4 and 1.21.4.
        foreach (var agent in topology.DistinctConfigs.Where(Listening.HasSocket))
            if (
                agent.Config.At("unix_sockets", "group") is ScalarValue { HasPlaceholders: false } group
                && !group.Text.All(char.IsAsciiDigit)
            )
                report(
                    agent.SpanOf(group),
                    "`unix_sockets.group` is a name, but must be the number of a group. Consul refuses to start.",
                    "Use the number that `getent group NAME` shows, in quotes."
                );
        // Consul reads the mode only if it opens a socket (tried with 1.1.0 to 1.10.11).
        foreach (var agent in topology.DistinctConfigs.Where(Listening.HasSocket))
            if (
                agent.Config.At("unix_sockets", "mode") is ScalarValue { Text.Length: > 0, HasPlaceholders: false } mode
                && !mode.Text.All(c => c is >= '0' and <= '7')
            )
                report(
                    agent.SpanOf(mode),
                    $"`unix_sockets.mode` is \"{mode.Text.Truncate()}\", but must contain only the digits "
                        + $"0 to 7. Consul refuses to start.",
                    "Use a value such as \"0770\"."
                );
    }
}
