using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What the emitters say about the keys of the inventory that only some files depend on.</summary>
public static class FileKeys
{
    private static readonly HashSet<string> Named = [.. EmitterCatalog.ForFiles.SelectMany(emitter => emitter.Keys)];

    /// <summary>The <see cref="HostFile.Keys"/> of an <see cref="Agent"/>'s configuration.</summary>
    public static ImmutableArray<string> OfConfiguration => EmitterCatalog.Configuration.Keys;

    /// <summary>Whether the key can change only the files that have it in <see cref="HostFile.Keys"/>.</summary>
    public static bool IsLimited(string key) => Named.Contains(key);
}
