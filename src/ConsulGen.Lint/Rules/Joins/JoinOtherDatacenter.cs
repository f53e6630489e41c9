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
                    CheckList(topology, agent, key, list, report);
    }

    private static void CheckList(Topology topology, Agent agent, string key, ListValue list, Report report)
    {
        foreach (var item in list.Items)
        {
            if (FindTargets(topology, item) is not [var first, ..] targets)
                continue;
            if (targets.Exists(target => target.Datacenter == agent.Datacenter || HaveSameName(target, agent)))
                continue;
            report(
                list.Span,
                $"`{key}` in {agent.Datacenter} lists agents of {first.Datacenter}. They reject the "
                    + $"join with \"part of wrong datacenter\".",
                $"Remove `{key}`. ConsulGen then lists the servers of each datacenter, and connects "
                    + $"the datacenters with `retry_join_wan`.",
                fileHelp: FileHelps.JoinServers
            );
        }
    }

    /// <summary>
    /// Whether both agents set the same <c>datacenter</c>, so that the join works. The rule datacenter-conflict reports
    /// such agents.
    /// </summary>
    private static bool HaveSameName(Agent target, Agent joiner) =>
        target.Config.Text("datacenter") is { } name && name == joiner.Config.Text("datacenter");

    /// <summary>Datacenters can use the same private addresses, so an entry can have several targets.</summary>
    private static List<Agent> FindTargets(Topology topology, Value item) =>
        JoinEntry.Parse(item) is { IsLoopback: false } entry
            ? [.. topology.Datacenters.SelectMany(d => d.Addresses.GetValueOrDefault(entry.Host) ?? [])]
            : [];
}
