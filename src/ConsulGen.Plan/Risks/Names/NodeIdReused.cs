using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>Two nodes with one id cannot both join: github.com/hashicorp/consul issues 13037, 7396 and 9467.</summary>
internal sealed class NodeIdReused : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var names = change.New.Agents.Select(a => (a.Datacenter, a.Name)).ToHashSet();
        foreach (var agent in change.Agents)
        {
            if (agent is not { Old: { } old, New: { } next })
                continue;
            // HostMatching pairs agents by their node ID first. So a pair with two names shares its ID.
            var idMovesToAnotherHost = old.NodeId is not null && old.Name != next.Name;
            var oldHostStays = names.Contains((old.Datacenter, old.Name));
            if (!idMovesToAnotherHost || !oldHostStays)
                continue;
            var id = next.Config["node_id"];
            report(
                Severity.Error,
                id is { Span.Exists: true } ? id.Span : next.Span,
                $"{next.Name} gets the node ID of {old.Name}, which stays in the cluster. Only one of them can join.",
                $"Set another `node_id` for {next.Name}. `uuidgen` creates one.",
                [old.Name, next.Name]
            );
        }
    }
}
