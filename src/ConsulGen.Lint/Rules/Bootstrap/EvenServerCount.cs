using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EvenServerCount : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var quorum = Voters.QuorumOf(datacenter);
        var count = quorum.Voters;
        if (count == 0 || count % 2 != 0)
            return;
        var fewer = count - 1;
        var hasZones = !datacenter.Servers.Any(Voters.AlwaysVotes);
        var voter = hasZones ? "redundancy zone" : quorum.VoterNoun(datacenter.ServerCount);
        var change =
            fewer == 1
                ? $"Use 3 {voter}s to tolerate 1 failure."
                : $"Use {fewer} {voter}s, or {count + 1} to tolerate {new Quorum(count + 1).Tolerance} failures.";
        report(
            datacenter.ServersSpan,
            $"{datacenter.Name} has {count} {(hasZones ? "voters (one in each redundancy zone)" : voter + "s")}, "
                + $"but tolerates {Failures(quorum.Tolerance)}, the same as "
                + $"{Quantity.Format(fewer, hasZones ? "voter" : voter)}.",
            change + " If the cluster already runs, add `even-server-count: \"your reason\"` to `lint.ignore`.",
            fileHelp: change
        );
    }

    private static string Failures(int count) =>
        count == 0 ? "no failure" : "only " + Quantity.Format(count, "failure");
}
