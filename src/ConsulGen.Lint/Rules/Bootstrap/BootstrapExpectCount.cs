using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BootstrapExpectCount : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (BootstrapExpect.Differs(datacenter))
            return;
        var voters = BootstrapExpect.ExpectedCount(datacenter);
        if (voters <= 0)
            return;
        var allServersVote = voters == datacenter.ServerCount;
        foreach (var server in datacenter.Servers)
        {
            if (server.Config[BootstrapExpect.Key] is not { } setting)
                continue;
            if (BootstrapExpect.ValueOf(server) is not { } expected || expected <= voters)
                continue;
            report(
                setting.Span.Exists ? setting.Span : datacenter.ServersSpan,
                $"`bootstrap_expect` is {expected}, but {datacenter.Name} has "
                    + $"{Quantity.Format(voters, allServersVote ? "server" : "voter")}. "
                    + $"A new cluster never elects a leader.",
                allServersVote
                    ? "Remove `bootstrap_expect`. ConsulGen then sets it to the number of servers."
                    : $"Set `bootstrap_expect: {voters}` on the servers.",
                fileHelp: FileHelps.ExpectServers
            );
        }
    }
}
