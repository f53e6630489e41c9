using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Compares two versions of a host as <c>install.sh</c> does: by the restart hash and the effect of each file, which
/// <c>install.conf</c> lists. Neither inventory may have errors.
/// </summary>
public static class HostEffects
{
    public static bool ChangesRestartHash(Host old, Topology before, Host next, Topology after) =>
        BundleBuilder.InlinePlaintextSecrets(old, before) is Agent oldAgent
        && BundleBuilder.InlinePlaintextSecrets(next, after) is Agent newAgent
        && RestartHash.Compute(oldAgent, before) != RestartHash.Compute(newAgent, after);

    /// <summary>The largest effect of the files that are added, changed or removed. Null if there are none.</summary>
    public static FileEffect? CompareFiles(Host old, Topology before, Host next, Topology after)
    {
        var oldFiles = ListFiles(old, before);
        var newFiles = ListFiles(next, after);
        return oldFiles
            .Keys.Union(newFiles.Keys)
            .Select(path => (Old: oldFiles.GetValueOrDefault(path), New: newFiles.GetValueOrDefault(path)))
            .Where(file => file.Old != file.New)
            .Max(FileEffect? (file) => HostFile.FindEffect(file.Old, file.New));

        static Dictionary<string, HostFile> ListFiles(Host host, Topology topology) =>
            BundleBuilder
                .PlacedFiles(BundleBuilder.InlinePlaintextSecrets(host, topology), topology)
                .ToDictionary(file => file.Path);
    }
}
