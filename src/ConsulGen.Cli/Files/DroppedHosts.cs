using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The hosts that an earlier export has, and the inventory no longer. Their agents can still run, so the export keeps
/// the two files that remove each. They have no secrets.
/// </summary>
internal sealed class DroppedHosts
{
    /// <summary>With the dot, <c>export/*/</c> still matches only the hosts of the inventory.</summary>
    private const string Parent = ".removed";

    private const string Conf = "install.conf";
    private const string Script = "install.sh";
    private const int MaxCommands = 10;

    /// <summary>All that <c>install.sh remove</c> needs beside the host's own record, as in the engine.</summary>
    private static readonly string[] IdentityKeys =
        ["cluster", "datacenter", "node", "identity", "role", "unit", "service_manager"];

    private readonly List<(string Directory, string Address)> _hosts = [];
    private readonly Dictionary<string, string> _confs = [];

    public DroppedHosts(ExportDirectory export, Topology topology)
    {
        var current = topology.Hosts.Select(host => (host.Datacenter, host.Name)).ToHashSet();
        foreach (var path in export.EarlierPaths.Order(NaturalOrder.Instance))
        {
            var parts = path.Split('/');
            if (parts is not ([_, Conf] or [Parent, _, Conf]) || export.FindEarlier(path) is not { } conf)
                continue;
            if (current.Contains((Read(conf, "datacenter"), Read(conf, "node"))))
                continue;
            _confs[parts[^2]] = string.Concat(IdentityKeys.Select(key => $"{key}={Read(conf, key)}\n"));
            if (parts[0] != Parent)
                _hosts.Add((parts[0], Read(conf, "address")));
        }
    }

    /// <summary>The files that remove each host that this export or an earlier one has dropped.</summary>
    public IEnumerable<BundleFile> Files =>
        from host in _confs
        from file in new[] { new BundleFile(Conf, host.Value), InstallScript.File }
        select file with { Path = $"{Parent}/{host.Key}/{file.Path}" };

    /// <summary>The lines that name the hosts which this export drops, and how to remove them.</summary>
    /// <param name="output">The directory of the export.</param>
    public IEnumerable<string> Describe(string output)
    {
        if (_hosts.Count == 0)
            yield break;
        yield return $"The inventory no longer has {HostNames.Short(_hosts.Select(host => host.Directory))}. The "
            + "playbook removes no host. Unless you have done so, run this, on one server at a time:";
        foreach (var (directory, address) in _hosts.Take(MaxCommands))
            yield return "  "
                + Shell.Line("tar", "-C", LocalPath.Join(output, $"{Parent}/{directory}"), "-cf", "-", Script, Conf)
                + $" | {Shell.Line("ssh", $"root@{address}", HostExport.RemoveCommand)}";
        if (_hosts.Count > MaxCommands)
            yield return $"  Do the same for the other hosts in {LocalPath.Join(output, Parent)}.";
    }

    private static string Read(Content conf, string key) =>
        conf.Text.Split('\n').FirstOrDefault(line => line.StartsWith(key + "=", StringComparison.Ordinal))
            ?[(key.Length + 1)..] ?? "";
}
