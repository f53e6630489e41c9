using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A custom file whose path another file of its host has, also as a directory or in another case.</summary>
/// <param name="OtherPath">The path of the file that is in its way.</param>
internal sealed record CustomFileConflict(CustomFile File, string OtherPath)
{
    /// <summary>Finds the conflicts among a host's files, and removes those custom files.</summary>
    /// <param name="files">Their links are resolved.</param>
    public static List<CustomFileConflict> RemoveFrom(List<HostFile> files, Host host, Topology topology)
    {
        if (!topology.HasCustomFiles)
            return [];
        var generated = files.Where(file => file.Kind != FileKind.Custom).Select(file => file.Path).ToList();
        var conflicts = Find(host, topology, [.. generated, .. ListReservedPaths(host)]);
        // A load balancer also has the custom files of the others on its machine, which report their own conflicts.
        if (conflicts.Count > 0 || host is LoadBalancer)
        {
            var paths = conflicts.Select(conflict => host.ResolveLinks(conflict.File.Path)).Concat(generated);
            var refused = paths.ToHashSet(StringComparer.OrdinalIgnoreCase);
            files.RemoveAll(file => file.Kind == FileKind.Custom && refused.Contains(file.Path));
        }

        return conflicts;
    }

    public Finding Describe(Host host)
    {
        var reason = OtherPath == File.Path ? "this file" : $"`{OtherPath}`";
        var message = $"The custom file `{File.Path}` conflicts with another file on {host.Name}, because the bundle "
            + $"already has {reason}.";
        return new(CustomFiles.Rule, Severity.Error, File.Span, message, "Use another `dest`.") { Cause = File.Path };
    }

    private static List<CustomFileConflict> Find(Host host, Topology topology, List<string> taken)
    {
        var conflicts = new List<CustomFileConflict>();
        // A host can have thousands of custom files, so they are found by their paths and their directories.
        var earlier = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var earlierBelow = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (file, _) in topology.GetCustomFiles(host))
        {
            var path = host.ResolveLinks(file.Path);
            var directories = HostPaths.ListDirectories(path);
            var other = taken.Find(generated => HostPaths.Conflict(generated, path))
                ?? directories.Append(path).Select(earlier.GetValueOrDefault).OfType<string>().FirstOrDefault()
                ?? earlierBelow.GetValueOrDefault(path);
            if (other is not null)
                conflicts.Add(new(file, other));
            earlier.TryAdd(path, path);
            directories.ForEach(directory => earlierBelow.TryAdd(directory, path));
        }

        return conflicts;
    }

    /// <summary>The paths that aren't in the bundle, but that install.sh or the boot of a pool writes.</summary>
    private static IEnumerable<string> ListReservedPaths(Host host)
    {
        if (host is not Agent agent)
            return [];
        string[] written = [AgentPaths.SecretsFile(agent), AgentPaths.ManagementTokenFile(agent), agent.Install.Binary];
        var paths = written.Select(host.ResolveLinks);
        return agent.Pool is null ? paths : paths.Concat([Pool.Directory, PoolImage.PathOfMachineConfig(agent)]);
    }
}
