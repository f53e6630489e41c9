using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>The deployment finds a datacenter through its servers, and new servers copy the data from them.</summary>
internal sealed class AllServersReplaced : RiskRule
{
    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(d => d.StaysLive))
        {
            var old = datacenter.Old!.Servers;
            var kept = datacenter.KeptServers.Where(s => s.Update != HostUpdate.Replace || old.Length > 1);
            if (kept.Any() || !old.Any(s => s.IsManaged))
                continue;
            report(
                Severity.Error,
                datacenter.ServersSpan,
                $"{AgentCount.Servers(old.Sum(s => s.Size), datacenter)} will be removed or replaced. The new servers "
                    + "would start without the data, so the deployment refuses this.",
                (datacenter.Old.ServerPool ?? datacenter.New!.ServerPool) is null
                    ? "Use two changes. First add new servers, and keep the old ones as they are. Then remove the old "
                        + "ones."
                    : "Keep the pool's name and ports. To move to or from a pool, restore a snapshot on new servers.",
                old.Select(s => s.Name)
            );
        }
    }
}
