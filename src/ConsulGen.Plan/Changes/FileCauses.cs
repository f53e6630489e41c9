using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Says which keys can explain a changed file. It never decides whether a file changes. A missing cause only makes a
/// change "Not checked".
/// </summary>
internal static class FileCauses
{
    /// <summary>Whether the change of a host's key, such as <c>ports.http</c>, can alter any of its files.</summary>
    public static bool CanChangeFiles(KeyPath key) =>
        key.Root != KeyChange.FilesPath && LevelKey.Find(key.Root) is not { IsInNoFile: true };

    /// <summary>Whether it can alter one of these files.</summary>
    /// <param name="keys">The file's <see cref="HostFile.Keys"/>.</param>
    public static bool CanChange(KeyPath key, FileKind kind, ImmutableArray<string> keys)
    {
        if (!CanChangeFiles(key) || kind == FileKind.Installation)
            return CanChangeFiles(key);
        if (FileKeys.IsLimited(key.Root))
            return keys.Contains(key.Root);
        if (key.Root == "templates")
            return kind is not (FileKind.Agent or FileKind.Custom);
        var isTuning = TuningKey.Find($"agent.{key}") is not null;
        return isTuning ? kind is FileKind.Agent or FileKind.Unit : kind != FileKind.Custom;
    }

    public static bool ComesFromTemplate(ChangedFile file) =>
        file.Kind is not (FileKind.Agent or FileKind.Custom or FileKind.Installation or FileKind.PoolPorts);

    /// <summary>The changed files of a managed host that none of its own keys can explain.</summary>
    public static List<ChangedFile> ListWithoutKey(
        Host host,
        IReadOnlyCollection<KeyChange> keys,
        ImmutableArray<ChangedFile> files
    )
    {
        if (!host.IsManaged)
            return [];
        // Several files of a pool have a hash of all its settings.
        var others = files.Where(file => !keys.Any(key => Explains(key.KeyPath, file))).ToList();
        // install.conf and setup.sh list the other files, so they need their own cause only if they change alone.
        if (files.Any(file => file.Kind != FileKind.Installation))
            others.RemoveAll(file => file.Kind == FileKind.Installation);
        return others;

        bool Explains(KeyPath key, ChangedFile file) =>
            host.Pool is null ? CanChange(key, file.Kind, file.Keys) : CanChangeFiles(key);
    }

    /// <summary>Finds the files of hosts that differ, although no key of any host or object says why.</summary>
    public static IEnumerable<UnexplainedFile> FindUnexplained(TopologyChange change, ClusterObjects objects)
    {
        var hosts = change.Hosts.Where(host => host.Keys.Any(key => key.Path == KeyChange.FilesPath)).ToList();
        if (hosts.Count == 0)
            yield break;
        var withKeys = change.Hosts.Where(host => host.Keys.Any(key => key.Path != KeyChange.FilesPath));
        var changedHosts = withKeys.Select(host => host.Host.BundlePath).ToHashSet();
        var changedTypes = objects.Changes.Select(pair => (pair.New ?? pair.Old)!.Type).ToHashSet();
        foreach (var host in hosts)
        {
            var files = ListWithoutKey(host.Host, host.Keys, host.Files);
            files.RemoveAll(file => FollowsFromOthers(host.Host, file.Kind));
            if (files.Count == 0)
                continue;
            var oldFiles = HostEffects.ListFiles(host.Old!, change.OldOf(host.Host.Datacenter));
            var newFiles = HostEffects.ListFiles(host.Host, change.New);
            // A file that only differs from the committed one is reported by BundleDifference.
            files.RemoveAll(file => oldFiles.GetValueOrDefault(file.Path) == newFiles.GetValueOrDefault(file.Path));
            foreach (var path in files.Select(file => file.Path))
                yield return new UnexplainedFile(path, host.Host, ReadText(oldFiles, path), ReadText(newFiles, path));
        }

        bool FollowsFromOthers(Host host, FileKind kind)
        {
            // install.conf has the ports that entries and peerings give to a proxy.
            if (host is Agent { HasEnvoy: true } && kind == FileKind.Installation)
                return changedTypes.Overlaps([ClusterObjects.Entry, ClusterObjects.Peer]);
            // The timeout of a site depends on the settings of the servers.
            if (kind == FileKind.Site && change.New.Agents.Any(a => a.IsServer && changedHosts.Contains(a.BundlePath)))
                return true;
            if (host is Agent)
                return kind == FileKind.PoolPorts;
            // The load balancers of a machine share their files, and those depend on the settings of the backends.
            var balancers = change.New.MachineOf(host).LoadBalancers;
            var backends = balancers.SelectMany(balancer => balancer.Routes).SelectMany(one => one.Backends);
            IEnumerable<Host> others = balancers.Where(other => other.BundlePath != host.BundlePath);
            if (kind is FileKind.Proxy or FileKind.Site or FileKind.Installation)
                others = others.Concat(backends);
            return others.Any(other => changedHosts.Contains(other.BundlePath));
        }

        static string ReadText(Dictionary<string, HostFile> files, string path) =>
            files.GetValueOrDefault(path)?.Content.Text ?? "";
    }
}
