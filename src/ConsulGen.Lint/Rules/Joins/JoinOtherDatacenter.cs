using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/consul/merge.go: LAN gossip rejects members of other datacenters, in all releases.</remarks>
internal sealed class JoinOtherDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            foreach (var key in (ReadOnlySpan<string>)["retry_join", "start_join"])
                if (agent.Config[key] is ListValue { Span.Exists: true } list)
                    foreach (var item in list.Items)
                        if (FindTargets(topology, item) is [var other, ..] targets
                            && !targets.Exists(t => t.Datacenter == agent.Datacenter || HaveSameName(t, agent)))
                            report(
                                list.Span,
                                $"`{key}` in {agent.Datacenter} lists agents of {other.Datacenter}. They reject the "
                                    + $"join with \"part of wrong datacenter\".",
                                $"Remove `{key}`. ConsulGen then lists the servers of each datacenter, and connects "
                                    + $"the datacenters with `retry_join_wan`."
                            );
    }

    /// <summary>Such agents accept the join. The rule datacenter-conflict reports them.</summary>
    private static bool HaveSameName(Agent one, Agent other) =>
        one.Config.Text("datacenter") is { } name && name == other.Config.Text("datacenter");

    /// <summary>Datacenters can use the same private addresses, so an entry can have several targets.</summary>
    private static List<Agent> FindTargets(Topology topology, Value item) =>
        JoinEntry.Parse(item) is { IsLoopback: false } entry
            ? [.. topology.Datacenters.SelectMany(d => d.Addresses.GetValueOrDefault(entry.Host) ?? [])]
            : [];
}
