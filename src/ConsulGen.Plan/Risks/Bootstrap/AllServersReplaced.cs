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

            // A replaced server counts as kept, unless it is the only one and so has nobody to copy the data from.
            var kept = datacenter.KeptServers.Where(s => s.Update != HostUpdate.Replace || old.Length > 1);
            if (kept.Any() || !old.Any(s => s.IsManaged))
                continue;
            report(
                Severity.Error,
                datacenter.ServersSpan,
                $"{AgentCount.Servers(old.Sum(s => s.Size), datacenter)} will be removed or replaced. The new servers "
                    + "would start without the data, so the deployment refuses this.",
                SuggestSteps(datacenter),
                old.Select(s => s.Name),
                datacenter: datacenter.Name
            );
        }
    }

    /// <summary>Each step keeps an odd number of servers, and removes no more than one.</summary>
    private static string SuggestSteps(DatacenterChange datacenter)
    {
        if ((datacenter.Old!.ServerPool ?? datacenter.New!.ServerPool) is not null)
            return "Keep the servers as they are, and a pool with its name and ports. To move to or from a pool, "
                + "start a second cluster from another inventory, and restore a snapshot there.";
        if (datacenter.Old.ServerCount > 2)
            return "Replace one server per change: add a new one, and remove an old one.";
        var last = datacenter.New!.ServerCount < 3
            ? "Then remove those that you don't need, and accept `failure-tolerance-lowered`."
            : "Then replace one old server per change.";
        return $"First add new servers until there are three, and keep the old ones as they are. {last}";
    }
}
