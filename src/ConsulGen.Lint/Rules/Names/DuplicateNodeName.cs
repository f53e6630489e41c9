using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DuplicateNodeName() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Datacenters.Length > 1)
            CheckQualifiedNames(topology, report);
        foreach (var datacenter in topology.Datacenters)
        {
            if (AreUnique(datacenter))
                continue;
            // Consul ignores case in node names, and so do file systems of Windows and macOS.
            var directories = new Dictionary<string, Host>(StringComparer.OrdinalIgnoreCase);
            var nodes = new Dictionary<string, SourceSpan>(StringComparer.OrdinalIgnoreCase);
            var hosts = datacenter.Agents.Concat<Host>(datacenter.LoadBalancers);
            foreach (var host in hosts.OrderBy(h => h.Span, SourceOrder.Instance))
            {
                if (!directories.TryAdd(host.Name, host))
                {
                    var first = directories[host.Name];
                    if (host.Address.Length == 0 || host.Address == first.Address)
                        ReportSeveralGroups(host, first.Span, datacenter, report);
                    else
                        ReportDuplicate(host.Name, host.Span, first.Span, datacenter, report);
                    continue;
                }

                // The machines of a pool get their names at boot.
                if (host is not Agent { Pool: null } agent)
                    continue;
                var span = agent.Config["node_name"] is { Span.Exists: true } name ? name.Span : host.Span;
                if (!nodes.TryAdd(agent.NodeName, span))
                    ReportDuplicate(agent.NodeName, span, nodes[agent.NodeName], datacenter, report);
            }
        }
    }

    /// <summary>Exports and Ansible know a host as NAME.DATACENTER if another datacenter has its name too.</summary>
    private static void CheckQualifiedNames(Topology topology, Report report)
    {
        var byName = topology.DeployedHosts.ToLookup(host => host.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var host in byName.Where(namesakes => namesakes.Count() > 1).SelectMany(namesakes => namesakes))
            foreach (var other in byName[$"{host.Name}.{host.Datacenter}"])
                report(
                    other.Span,
                    $"Several datacenters have a host {host.Name}, so exports and Ansible already use the name "
                        + $"{other.Name} for the one in {host.Datacenter}.",
                    "Rename one of them.",
                    condition: "datacenters"
                );
    }

    /// <summary>A fast check for the usual case, without sorting.</summary>
    private static bool AreUnique(Datacenter datacenter)
    {
        var hostNames = datacenter.Agents.Select(a => a.Name).Concat(datacenter.LoadBalancers.Select(b => b.Name));
        return AreUnique(hostNames) && AreUnique(datacenter.Agents.Select(agent => agent.NodeName));
    }

    private static bool AreUnique(IEnumerable<string> names)
    {
        List<string> all = [.. names];
        return all.ToHashSet(StringComparer.OrdinalIgnoreCase).Count == all.Count;
    }

    /// <summary>
    /// Reports a host that is in several groups. Users expect this to work, because Ansible allows it.
    /// </summary>
    private static void ReportSeveralGroups(Host host, SourceSpan first, Datacenter datacenter, Report report) =>
        report(
            host.Span,
            $"{host.Name} in {datacenter.Name} is already defined at {first.Describe(host.Span)}. A host can be in "
                + $"only one group.",
            "Keep the host in one group. To share settings between groups, define them under `traits` at the top of "
                + "the inventory, and add `traits: [NAME]` to the hosts that need them.",
            condition: "groups"
        );

    private static void ReportDuplicate(
        string name,
        SourceSpan span,
        SourceSpan first,
        Datacenter datacenter,
        Report report
    ) =>
        report(
            span,
            span == first
                ? $"Only one of these hosts in {datacenter.Name} can join, because all have the node name `{name}`."
                : $"Another host in {datacenter.Name} already has the name {name} (at {first.Describe(span)}). Only "
                    + "one of them can join.",
            span == first ? "Remove `node_name`. Each host then uses its own name." : "Rename one of them.",
            condition: "node-name"
        );
}
