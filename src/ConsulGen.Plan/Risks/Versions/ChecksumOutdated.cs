using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Two versions of Consul never have the same archive.</summary>
internal sealed class ChecksumOutdated : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var versions = ListChecksums(change.Old).ToLookup(sum => sum.Text, sum => sum.Agent.Version);
        var outdated = ListChecksums(change.New)
            .Where(checksum => versions.Contains(checksum.Text))
            .Where(checksum => !versions[checksum.Text].Contains(checksum.Agent.Version));
        foreach (var checksums in outdated.GroupBy(checksum => checksum.Agent.Version))
        {
            var first = checksums.First();
            report(
                Severity.Error,
                first.Span,
                $"Consul {checksums.Key} can't be installed, because `consul.sha256` still has the checksum of "
                    + $"Consul {versions[first.Text].First()}.",
                $"Copy the new checksums from HashiCorp's `consul_{checksums.Key}_SHA256SUMS`.",
                checksums.Select(checksum => checksum.Agent.Name)
            );
        }
    }

    private static IEnumerable<Checksum> ListChecksums(Topology topology) =>
        from agent in topology.Agents
        where agent is { IsManaged: true, HasKnownVersion: true, Install.Method: not InstallMethod.External }
        from entry in agent.Install.Source.Map("sha256").Entries
        select new Checksum(agent, $"{entry.Value}".ToLowerInvariant(), entry.Value.Span);

    private sealed record Checksum(Agent Agent, string Text, SourceSpan Span);
}
