using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Something that the bundle runs on hosts, or that changes their whole machine.</summary>
/// <param name="Hosts">Such as <c>server[1:3], group web</c>.</param>
/// <inheritdoc cref="ReadmeLine" path="/param"/>
internal sealed record HostProgram(string Name, string Hosts, string Purpose) : ITemplateModel
{
    /// <summary>Returns the programs of the managed hosts.</summary>
    public static IEnumerable<HostProgram> List(Topology topology) =>
        from host in topology.Managed.Hosts
        from emitter in EmitterCatalog.ForFiles
        from line in emitter.Describe(host, topology.Managed)
        group host by line into hosts
        select new HostProgram(hosts.Key.Name, HostSelection.Describe(hosts, topology), hosts.Key.Purpose);
}
