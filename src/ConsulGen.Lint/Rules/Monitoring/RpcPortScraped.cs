using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RpcPortScraped : LintRule
{
    private const string Nomad = "nomad";

    public override void Check(Topology topology, Report report)
    {
        // The generated rules of a job for all services drop these ports.
        foreach (var job in topology.Monitoring?.Jobs.Where(j => !j.Selector.SelectsAll && !j.SetsAddress) ?? [])
        {
            var searched = topology.Datacenters.Where(job.Searches).ToList();
            var servers = searched.SelectMany(d => d.Servers.IsEmpty ? d.Agents.Take(1) : d.Servers).ToList();
            var relabeler = new Relabeler(job);
            if (servers.Exists(server => Scrapes(new(Catalog.ServerService, server, MapValue.Empty))))
                report(
                    FindName(Catalog.ServerService)?.Span ?? job.Span,
                    "Prometheus scrapes the RPC port of the servers, which has no metrics. The service `consul` "
                        + "has only that port.",
                    "For the metrics of the servers, set `prometheus.scrape_agents: servers` instead.",
                    condition: "consul"
                );

            var nomads = searched.SelectMany(d => topology.Effects.Catalog.Find(d.Name, Nomad), (_, i) => i.Agent);
            // If the inventory doesn't say where Nomad runs, it can be on any host.
            if (FindName(Nomad) is not null && !nomads.Any())
                nomads = searched.SelectMany(d => d.Agents);
            if (nomads.SelectMany(ListNomadPorts).Any(Scrapes))
                report(
                    FindName(Nomad)?.Span ?? job.Span,
                    "Prometheus scrapes Nomad's ports for RPC or gossip, which have no metrics.",
                    FindName(Nomad) is null ? "List the job's `services`." : "Set `tags: [http]` in the job.",
                    condition: "nomad"
                );

            bool Scrapes(ServiceInstance instance) =>
                job.Selector.Selects(instance) is true && relabeler.Keeps(instance) is true;

            ScalarValue? FindName(string service) =>
                job.ServiceNames.FirstOrDefault(name => job.Selector.NameComparer.Equals(name.Text, service));
        }
    }

    /// <summary>A server of Nomad registers one instance for each port.</summary>
    private static IEnumerable<ServiceInstance> ListNomadPorts(Agent agent) =>
        from port in ((string Tag, string Number)[])[("rpc", "4647"), ("serf", "4648")]
        let definition = MapValue.Derived(("port", port.Number), ("tags", ListValue.From([port.Tag])))
        select new ServiceInstance(Nomad, agent, definition);
}
