using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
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

    /// <summary>The templates for a host's files. A team's own needn't work for an unmanaged host.</summary>
    internal static TemplateSet TemplatesFor(this Topology topology, Host host) =>
        !topology.Templates.ReplacesHostFiles ? topology.Templates
        : host.IsManaged ? topology.Templates.ForHost(host.BundlePath)
        : TemplateSet.BuiltIn;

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
