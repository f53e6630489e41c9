using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Neither default is safe: one replaces the team's files, and the other stops renewing ConsulGen's.</remarks>
internal sealed class CertificatesUndecided : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // One line at the top fixes all hosts, so there is only one finding.
        foreach (var agent in topology.Managed.DistinctConfigs)
        {
            if (agent.Tls.FindUndecidedFile() is not { } file)
                continue;
            report(
                agent.SpanOf(file.Value),
                "A deployment would replace this file with one from ConsulGen's CA, and the inventory doesn't say "
                    + "whose file it is.",
                "To keep the files on the hosts, add `tls: { certificates: external }`. To let ConsulGen create and "
                    + "renew them, add `tls: { certificates: generated }`. Check the result with `consulgen plan`."
            );
            return;
        }
    }
}
