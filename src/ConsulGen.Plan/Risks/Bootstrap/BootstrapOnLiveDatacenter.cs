using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Bootstrap a datacenter": a server with <c>bootstrap</c> elects itself, even if the
/// datacenter has a leader.
/// </summary>
internal sealed class BootstrapOnLiveDatacenter : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["agent.bootstrap"];

    protected override bool ClearsAddedHosts => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(d => d.IsLive))
        {
            var servers = datacenter
                .Agents.Where(a =>
                    datacenter.NewServer(a)?.BootstrapsAlone is true
                    && datacenter.OldServer(a)?.Config.Flag("bootstrap") is not true
                )
                .ToList();
            if (servers is not [var first, ..])
                continue;
            var place = first.Agent.Config["bootstrap"]?.Span ?? first.Agent.Span;
            report(
                Severity.Error,
                place.Exists ? place : first.Agent.Span,
                $"`bootstrap` becomes true on {string.Join(", ", servers.Select(s => s.Name))}, but {datacenter.Name} "
                    + "already has servers. The cluster could get two leaders with different data.",
                "Remove `bootstrap`. Only a new cluster needs it.",
                servers.Select(s => s.Name),
                datacenter: datacenter.Name
            );
        }
    }
}
