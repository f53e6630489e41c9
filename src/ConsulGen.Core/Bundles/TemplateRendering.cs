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
        var hosts = templates.ReplacesHostFiles ? topology.Hosts : [];
        var variables = MapValue.Derived(hosts.Select(host => (host.BundlePath, (Value)ListVariables(host))));
        return topology.With(templates.WithHosts(variables).WithCache());
    }

    /// <summary>Renders the inventory's templates for each host, so that a build can't fail later.</summary>
    /// <param name="topology">Must have no errors.</param>
    /// <returns>Whether it found a problem.</returns>
    public static bool ReportProblems(Topology topology, FindingBag findings)
    {
        if (!topology.Templates.HasReplacements)
            return false;
        var found = new FindingBag();
        var templates = topology.Templates.ReportingTo(found);
        topology = topology.With(templates);
        if (templates.ReplacesClusterFiles)
            _ = BundleBuilder.ClusterFiles(topology).ToList();
        foreach (var host in templates.ReplacesHostFiles ? topology.Managed.Hosts : [])
        {
            // Consul's configuration has no template, but setup.sh lists its files.
            if (templates.IsReplaced(SetupScript.FileName))
                BundleBuilder.FilesOf(host, topology, isForReview: true);
            else
                BundleBuilder.PlacedFiles(host, topology, withCustomFiles: false, withConfiguration: false);
        }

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
