using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>Consul can't rename a datacenter: github.com/hashicorp/consul issues 1858 and 727.</summary>
internal sealed class DatacenterRenamed : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["agent.datacenter"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var servers in RenamedDatacenters.Find(change))
            report(
                Severity.Error,
                change.Datacenter(servers.Key.New)?.New?.Span ?? servers.First().Agent.Span,
                $"Consul can't rename the datacenter {servers.Key.Old} to {servers.Key.New}. Agents with the old and "
                    + "the new name reject each other. KV data, tokens and certificates are lost.",
                $"Keep the name. Or add {servers.Key.New} as a new datacenter with its own servers, and move services "
                    + $"and KV data to it. Then remove {servers.Key.Old}. If that is the primary datacenter, accept "
                    + "`primary-datacenter-changed` in this last change.",
                servers.Select(s => s.Name)
            );
    }
}
