using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>The playbook that runs each <c>install.sh</c> of an export, and its list of machines.</summary>
public static class ExportPlaybook
{
    public const string FileName = "install.yml";

    /// <param name="hosts">The hosts that have a directory in the export.</param>
    public static IEnumerable<BundleFile> ListFiles(List<Host> hosts, HostExport export) =>
        [
            new(FileName, Resources.Text(FileName, typeof(ExportPlaybook).Assembly)),
            new("inventory.yml", FallbackInventory.Write([.. hosts.OrderBy(IsSecondary)], export)),
        ];

    /// <summary>The playbook keeps the order of the list, and a primary datacenter must upgrade first.</summary>
    private static bool IsSecondary(Host host) => host is Agent { IsServer: true, Acl.IsInPrimary: false };
}
