using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RpcPortScraped : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Neither kind of service has a target at an RPC port if the job selects by a tag, or chooses the address.
        foreach (var job in topology.Monitoring?.Jobs.Where(j => j.Selector.Tags.IsEmpty && !j.SetsAddress) ?? [])
        {
            foreach (var name in job.ServiceNames)
            {
                if (name.Text.Equals(Catalog.ServerService, StringComparison.OrdinalIgnoreCase))
                    report(
                        name.Span,
                        "Prometheus scrapes the RPC port of the servers, which has no metrics. The service `consul` "
                            + "has only that port.",
                        "For the metrics of the servers, set `prometheus.scrape_agents: servers` instead."
                    );
                else if (name.Text == "nomad" && !job.RelabelRules.Any())
                    report(
                        name.Span,
                        "Prometheus also scrapes Nomad's ports for RPC and gossip, which have no metrics.",
                        "Add `tags: [http]` to the job."
                    );
            }
        }
    }
}
