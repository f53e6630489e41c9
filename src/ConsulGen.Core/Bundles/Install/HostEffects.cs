using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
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

    /// <summary>The effect of another text in one file of a host. An empty text stands for a missing file.</summary>
    /// <param name="path">The path on the host, or a name in the host's directory of the bundle.</param>
    public static FileEffect CompareTexts(Host host, Topology topology, string path, string old, string next)
    {
        var file = BundleBuilder.PlacedFiles(host, topology).Find(file => file.Path == path);
        if (file?.UnitHash is not null)
            return HostFile.FindEffect(HostFile.CreateUnit(path, old), HostFile.CreateUnit(path, next));
        if (host is not Agent agent || !IsConfiguration(agent, path))
            return file?.Effect ?? FileEffect.None;
        return ValueComparison.AreEqual(ReadSettings(old), ReadSettings(next)) ? FileEffect.Reload : FileEffect.Restart;

        MapValue ReadSettings(string text)
        {
            var config = ConfigText.Read(new SourceText(path, text), new FindingBag());
            return RestartSettings.Select(agent, config ?? MapValue.Empty);
        }
    }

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

    private static bool IsConfiguration(Agent agent, string path)
    {
        var isInDirectory = path == $"{agent.Install.ConfigDir}/{Path.GetFileName(path)}";
        return path == "secrets.json" || (isInDirectory && Path.GetExtension(path) is ".hcl" or ".json");
    }
}
