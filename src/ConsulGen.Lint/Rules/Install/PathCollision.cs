using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Compares what two agents use while they run. The files that a bundle places on a machine are compared by
/// <see cref="Core.Bundles.PathCheck"/>.
/// </summary>
internal sealed class PathCollision : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var machine in topology.SharedMachines)
        {
            var owners = new Dictionary<(string Kind, string Path), Agent>();
            var inSourceOrder = machine.Agents.OrderBy(a => a.Span, SourceOrder.Instance);
            foreach (var agent in inSourceOrder.ThenBy(a => a.Name, NaturalOrder.Instance))
            {
                var shared = new List<(string Kind, string Path, Agent Owner)>();
                foreach (var (kind, path) in Paths(agent))
                    if (!owners.TryAdd((kind, path), agent))
                        shared.Add((kind, path, owners[(kind, path)]));
                foreach (var pair in shared.GroupBy(s => s.Owner))
                    if (!agent.IsDuplicateOf(pair.Key))
                        ReportPair(agent, pair.Key, [.. pair], report);
            }

            CheckProxies(machine, report);
        }
    }

    /// <summary>The load balancers of a machine share one proxy, which install.sh tests and reloads.</summary>
    private static void CheckProxies(Machine machine, Report report)
    {
        if (machine.LoadBalancers.DistinctBy(b => b.Software).ToList() is [var first, var second, ..])
            report(
                second.Sources.Software?.Span ?? second.Span,
                $"{second.Name} and {first.Name} are on one machine, but one uses {second.Software} and the other "
                    + $"{first.Software}. Load balancers on one machine must use the same program.",
                $"Set `software: {first.Software}` for both.",
                condition: "other-software"
            );
    }

    private static void ReportPair(
        Agent agent,
        Agent owner,
        List<(string Kind, string Path, Agent Owner)> shared,
        Report report
    )
    {
        var (placeholder, meaning) =
            agent.Name == owner.Name ? ("${datacenter}", "datacenter") : ("${node_name}", "name");
        var paths = string.Join(", ", shared.Select(s => $"`{s.Kind}: {s.Path}`"));
        var hosts =
            agent.DescribeWith(owner) + (owner.Span == agent.Span ? "" : $" ({owner.Span.Describe(agent.Span)})");
        var settings = SuggestSettings(shared.Select(s => (s.Kind, s.Path)), placeholder);
        // With the same address and gossip port, the hosts probably aren't meant to share a machine. So the message
        // suggests that the address is wrong.
        if (agent.GossipEndpoint == owner.GossipEndpoint)
        {
            report(
                agent.Span,
                $"{hosts} have the same address, {agent.Address}. On one machine, they overwrite each other's files.",
                $"Correct the address. If they do share a machine, give one of them `port_offset: 10000`, and set "
                    + $"{settings}.",
                fileHelp: "Give each agent its own address, or its own paths.",
                condition: "same-address"
            );
            return;
        }

        report(
            agent.Span,
            $"{hosts} are on one machine, and overwrite each other's files. Both use {paths}.",
            $"Set {settings}. `{placeholder}` stands for each host's {meaning}.",
            fileHelp: "Give each agent its own address, or its own paths.",
            condition: "same-files"
        );
    }

    /// <summary>Such as <c>`consul: { unit: "consul-${node_name}" }`</c>, for the keys with these paths.</summary>
    private static string SuggestSettings(IEnumerable<(string Kind, string Path)> shared, string placeholder) =>
        Sentences.List(
            from setting in shared
            let extension = setting.Kind is "log_file" or "pid_file" ? Path.GetExtension(setting.Path) : ""
            let path = $"{setting.Path[..^extension.Length]}-{placeholder}{extension}"
            group $"{setting.Kind}: \"{path}\"" by setting.Kind is "unit" or "config_dir" ? "consul" : "agent" into keys
            select $"`{keys.Key}: {{ {string.Join(", ", keys)} }}`"
        );

    private static IEnumerable<(string Kind, string Path)> Paths(Agent agent)
    {
        yield return ("unit", agent.Install.Unit);
        yield return ("config_dir", agent.Install.ConfigDir);
        foreach (var key in new[] { "data_dir", "log_file", "pid_file" })
            if (agent.Config.Text(key) is { Length: > 0 } path)
                yield return (key, path.Length > 1 ? path.TrimEnd('/') : path);
    }
}
