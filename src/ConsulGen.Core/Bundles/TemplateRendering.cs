using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Connects the inventory's templates with its hosts.</summary>
public static class TemplateRendering
{
    /// <summary>Adds the inventory's templates to the topology, with the variables of each host.</summary>
    public static Topology AddTo(Topology topology, TemplateSet templates)
    {
        if (templates == TemplateSet.BuiltIn)
            return topology;
        if (!templates.ReplacesHostFiles)
            return topology.With(templates);
        var hosts = MapValue.Derived(topology.Hosts.Select(host => (host.BundlePath, (Value)ListVariables(host))));
        return topology.With(templates.WithHosts(hosts));
    }

    /// <summary>Renders all files with the inventory's templates, so that a build can't fail later.</summary>
    /// <param name="topology">Must have no errors.</param>
    /// <returns>Whether it found a problem.</returns>
    public static bool ReportProblems(Topology topology, FindingBag findings)
    {
        if (!topology.Templates.HasReplacements)
            return false;
        var found = new FindingBag();
        var templates = topology.Templates.ReportingTo(found);
        var bundle = BundleBuilder.Build(topology.With(templates), isForReview: true);
        var parts = templates.ReplacesHostFiles ? bundle.Parts : BundleBuilder.PartWithoutHost + 1;
        for (var part = 0; part < parts; part++)
            bundle.Part(part);
        templates.ReportUnused();
        findings.Add(found);
        return found.Findings.Count > 0;
    }

    /// <summary>The templates for a host's files.</summary>
    internal static TemplateSet TemplatesFor(this Topology topology, Host host) =>
        topology.Templates.ReplacesHostFiles ? topology.Templates.ForHost(host.BundlePath) : topology.Templates;

    private static MapValue ListVariables(Host host) =>
        MapValue.Derived(
            ("address", host.Address),
            ("datacenter", host.Datacenter),
            ("node_name", host.Pool?.NodeName ?? host.Name),
            ("role", host.Role.Name),
            ("vars", host.Vars()),
            ("zone", host.Sources.Zone ?? new ScalarValue(ScalarKind.Null, "null"))
        );
}
