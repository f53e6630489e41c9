using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <remarks>A patch can close security holes, so an unknown one gets no warning. It is "Not checked".</remarks>
internal sealed class UpgradeToUnknownRelease : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var changed = change.Agents.FindKept((old, next) =>
            next.Version.IsInNewerLine && !next.Version.IsSameLine(old.Version)
        );
        foreach (var agents in changed.GroupBy(a => a.Agent.Version))
            report(
                Severity.Warning,
                agents.First().SpanOf("consul.version"),
                $"ConsulGen doesn't know Consul {agents.Key}. It can't tell which upgrades lead there, or what has "
                    + $"changed since Consul {ConsulVersion.Newest}.",
                "Read HashiCorp's upgrade instructions for that release, and try the change on a test cluster.",
                agents.Select(a => a.Name)
            );
    }
}
