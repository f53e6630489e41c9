using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>The playbook that runs each <c>install.sh</c> of an export, and its list of machines.</summary>
public static class ExportPlaybook
{
    public const string FileName = "install.yml";

    /// <summary>The Ansible inventory, for a team that has none.</summary>
    public const string InventoryName = "inventory.yml";

    /// <param name="hosts">The hosts that have a directory in the export.</param>
    /// <param name="outdated">Whether that directory is left from an export of other files.</param>
    public static IEnumerable<BundleFile> ListFiles(
        List<Host> hosts,
        HostExport export,
        ExportOrigin origin,
        Func<Host, bool> outdated
    ) =>
        [
            new(FileName, Resources.Text(FileName, typeof(ExportPlaybook).Assembly)),
            new(InventoryName, FallbackInventory.Write([.. hosts.OrderBy(IsSecondary)], export, outdated)),
            new("export.json", origin.ToJson()),
        ];

    /// <summary>The value of <c>--limit</c> that selects some of the hosts of <see cref="ListFiles"/>.</summary>
    public static string FormatLimit(List<Host> hosts, Func<Host, bool> isChosen) =>
        string.Join(',', FallbackInventory.ListNames([.. hosts.OrderBy(IsSecondary)], isChosen));

    /// <summary>The playbook keeps the order of the list, and a primary datacenter must upgrade first.</summary>
    private static bool IsSecondary(Host host) => host is Agent { IsServer: true, Acl.IsInPrimary: false };
}
