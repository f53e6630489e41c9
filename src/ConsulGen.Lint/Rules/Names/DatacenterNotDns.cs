using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DatacenterNotDns : LintRule
{
    private const int LongestLabel = 63;

    public override void Check(Topology topology, Report report)
    {
        // Consul warns about such a name since 1.21.2.
        var warned = topology.Datacenters.Where(d => d.Agents.Any(a => a.Version.Has(Feature.DatacenterNameWarned)));
        foreach (var datacenter in warned)
            if (FindProblem(datacenter.Name) is { } problem)
                report(
                    datacenter.Span,
                    $"Some DNS resolvers can't look up names in the datacenter "
                        + $"{datacenter.Name.Truncate()}, because its name {problem}.",
                    "If the datacenter isn't deployed yet, use only lower-case letters, digits and hyphens in its "
                        + "name. If it already runs, you can't rename it, so add `datacenter-not-dns: \"your reason\"` "
                        + "to `lint.ignore`.",
                    fileHelp: "If the datacenter isn't deployed yet, use only lower-case letters, digits and hyphens "
                        + "in its name."
                );
    }

    private static string? FindProblem(string name)
    {
        if (name.Length > LongestLabel)
            return "is longer than 63 characters";
        if (name.Contains('_', StringComparison.Ordinal))
            return "contains `_`";
        if (name.StartsWith('-') || name.EndsWith('-'))
            return "begins or ends with a hyphen";
        return null;
    }
}
