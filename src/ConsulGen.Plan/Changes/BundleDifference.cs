using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The bundle that was committed with the old inventory. A stranger can have written it.</summary>
public interface ICommittedBundle
{
    /// <summary>The paths of its files, relative to the bundle.</summary>
    IEnumerable<string> Paths { get; }

    /// <summary>Whether it has this file with the same content. Several threads can call it.</summary>
    bool Contains(BundleFile file);

    /// <summary>The text by path. It leaves out files that are missing or too large, and links.</summary>
    Dictionary<string, string> Read(IEnumerable<string> paths);
}

/// <summary>A generated file that differs, although no change of the inventory says why.</summary>
/// <param name="Path">For a file on a host, its path there. Otherwise, its path in the bundle.</param>
/// <param name="Host">Null if the file belongs to no host or pool.</param>
/// <param name="Old">Empty if the file is new, or can't be read.</param>
/// <param name="New">Empty if the file is removed.</param>
internal sealed record UnexplainedFile(string Path, Host? Host, string Old, string New)
{
    /// <summary>Whether it belongs to the programs that install a bundle, or to their input.</summary>
    public bool IsForEngine => Path.Split('/')[0] is "deploy" or "install.sh";
}

/// <summary>
/// What changes in a bundle without a cause in the inventory, as after an update of ConsulGen. It builds the old
/// inventory again, and compares that with what was committed.
/// </summary>
internal sealed class BundleDifference
{
    /// <summary>No deployment reads these.</summary>
    private static readonly string[] SkippedPaths = [".gitattributes", "README.md", "prometheus/README.md"];

    private readonly Topology _built;

    /// <param name="next">Has no errors.</param>
    /// <param name="changedPaths">See <see cref="PlanSettings.ChangedPaths"/>.</param>
    public BundleDifference(
        ICommittedBundle committed,
        CompiledInventory old,
        CompiledInventory next,
        IDeployEmitter? deploy,
        IReadOnlyCollection<string>? changedPaths
    )
    {
        // A new rule can keep the old inventory from building. Then nothing explains any difference.
        var inventory = old.HasErrors ? next : old;
        _built = inventory.Topology;
        var bundle = inventory.Build(deploy)!;
        if (changedPaths is not null && AreExplained(changedPaths, bundle, committed))
            return;
        var (newTexts, builtPaths) = Compare(bundle, committed);
        // The manifest is equal too, so this version has written the bundle, with no other files.
        if (newTexts.IsEmpty)
            return;

        var manifest = Manifest.Parse(committed.Read([Manifest.FileName]).GetValueOrDefault(Manifest.FileName, ""));
        OldVersion = manifest?.Header.Version ?? "of an unknown version";
        var written = manifest is null ? committed.Paths : committed.Paths.Intersect(manifest.Paths);
        newTexts.TryRemove(Manifest.FileName, out _);
        foreach (var removed in written.Except(builtPaths))
            newTexts[removed] = "";
        if (newTexts.IsEmpty)
            return;

        // The new inventory can make up for a difference, such as for a new default.
        var (nextTexts, nextPaths) = Compare(next.Build(deploy)!, committed);
        var remaining = nextTexts.Keys.Concat(written.Except(nextPaths));
        var paths = remaining.Where(newTexts.ContainsKey).Order(StringComparer.Ordinal).ToList();
        var oldTexts = committed.Read(paths);
        var hosts = _built.Hosts.ToLookup(host => host.BundlePath);
        foreach (var path in paths)
        {
            var host = hosts[GetHostDirectory(path)].FirstOrDefault();
            var name = host is null ? path : path[host.BundlePath.Length..].TrimStart('/');
            if (host is not null && name.Split('/', 2) is ["rootfs" or HostFile.TemplateDirectory, var onHost])
                name = "/" + onHost;
            // `export` and `apply` still write these files.
            if (host is not null && newTexts[path] == "" && HostEffects.IsForInstaller(name))
                continue;
            Files.Add(new UnexplainedFile(name, host, oldTexts.GetValueOrDefault(path, ""), newTexts[path]));
        }

        Files = [.. JoinMovedFiles(Files)];
    }

    /// <summary>The version of the ConsulGen that has written the committed bundle.</summary>
    public string OldVersion { get; } = Manifest.OwnVersion;

    /// <summary>In ordinal order of their paths in the bundle.</summary>
    public List<UnexplainedFile> Files { get; } = [];

    /// <summary>What the <see cref="Files"/> change for their programs.</summary>
    public FileMeanings Meanings => field ??= new(Files, isUpdate: OldVersion != Manifest.OwnVersion);

    /// <summary>
    /// Compares the files of two inventories that belong to no host. That takes long for a large cluster, so it is only
    /// the last step before a plan says that nothing changes. Neither inventory may have errors.
    /// </summary>
    public static List<UnexplainedFile> CompareClusterFiles(
        CompiledInventory old,
        CompiledInventory next,
        IDeployEmitter? deploy
    )
    {
        // The same inventory gives the same bytes. Its source has the files that it names, but not each of its keys.
        var hasSameYaml = old.YamlFiles.Select(f => f.Text).SequenceEqual(next.YamlFiles.Select(f => f.Text));
        if (old.Source == next.Source || (hasSameYaml && old.Source.Text == next.Source.Text))
            return [];
        var readingOld = Task.Run(() => ReadTexts(old.Topology.WithName(next.Topology.Name), old));
        var newTexts = ReadTexts(next.Topology, next);
        var oldTexts = readingOld.GetAwaiter().GetResult();
        return
        [
            .. from path in oldTexts.Keys.Union(newTexts.Keys).Except(SkippedPaths).Order(StringComparer.Ordinal)
            let file = new UnexplainedFile(path, null, Find(oldTexts, path), Find(newTexts, path))
            where file.Old != file.New
            select file,
        ];

        Dictionary<string, Content> ReadTexts(Topology topology, CompiledInventory inventory) =>
            BundleBuilder
                .Build(topology, deploy, inventory.Source)
                .Part(BundleBuilder.PartWithoutHost)
                .ToDictionary(file => file.Path, file => file.Content);

        static string Find(Dictionary<string, Content> texts, string path) => texts.GetValueOrDefault(path)?.Text ?? "";
    }

    /// <summary>Returns the changes with the restarts and reloads that these files cause.</summary>
    public HostChanges AddTo(HostChanges change)
    {
        var files = Files.Where(file => file.Host is not null).ToLookup(file => file.Host!.BundlePath, Describe);
        var key = KeyChange.ForFiles("differ from the committed bundle");
        return change with
        {
            Agents = [.. change.Agents.Select(UpdateAgent)],
            Datacenters = [.. change.Datacenters.Select(UpdateDatacenter)],
            LoadBalancers = [.. change.LoadBalancers.Select(UpdateBalancer)],
        };

        DatacenterChange UpdateDatacenter(DatacenterChange datacenter) =>
            new(datacenter.Name, datacenter.Old, datacenter.New, [.. datacenter.Agents.Select(UpdateAgent)]);

        AgentChange UpdateAgent(AgentChange agent)
        {
            var update = FindUpdate(agent.Agent);
            agent = agent with { Files = AddFiles(agent.Agent, agent.Files) };
            return update > agent.Update ? agent with { Update = update, Keys = agent.Keys.Add(key) } : agent;
        }

        LoadBalancerChange UpdateBalancer(LoadBalancerChange host)
        {
            var update = FindUpdate(host.Balancer);
            host = host with { Files = AddFiles(host.Balancer, host.Files) };
            return update > host.Update ? host with { Update = update, Keys = host.Keys.Add(key) } : host;
        }

        HostUpdate FindUpdate(Host host) =>
            files[host.BundlePath].Select(file => HostUpdates.FromEffect(file.Effect)).DefaultIfEmpty().Max();

        ImmutableArray<ChangedFile> AddFiles(Host host, ImmutableArray<ChangedFile> own) =>
            files.Contains(host.BundlePath) ? [.. own.UnionBy(files[host.BundlePath], file => file.Path)] : own;
    }

    /// <summary>A file that moves within its host's directory of the bundle stays in its place on the host.</summary>
    private static IEnumerable<UnexplainedFile> JoinMovedFiles(List<UnexplainedFile> files) =>
        from file in files
        group file by (file.Host?.BundlePath, file.Path) into places
        let joined = places.Aggregate((a, b) => a with { Old = a.Old + b.Old, New = a.New + b.New })
        where places.Count() == 1 || joined.Old != joined.New
        select joined;

    /// <summary>The <see cref="Host.BundlePath"/> of the host that has this file, if a host has it.</summary>
    private static string GetHostDirectory(string path) => string.Join('/', path.Split('/').Take(3));

    /// <summary>
    /// Whether the old inventory gives each changed file as it was committed. This renders only the hosts with such
    /// files, because a file that doesn't change needs no explanation.
    /// </summary>
    private bool AreExplained(IReadOnlyCollection<string> changedPaths, Bundle oldBundle, ICommittedBundle committed)
    {
        // With another manifest, files can be gone, or another version can have written them.
        if (changedPaths.Contains(Manifest.FileName))
            return false;
        var unexplained = changedPaths.Except(SkippedPaths).ToHashSet();
        var directories = unexplained.Select(GetHostDirectory).ToHashSet();
        var hosts = _built.DeployedHosts.Where(host => directories.Contains(host.BundlePath)).ToList();
        ParallelWork.ForEach(hosts, host => Explain(new HostPart(host, _built, isForReview: true).Files));
        if (unexplained.Count > 0)
            Explain(oldBundle.Part(BundleBuilder.PartWithoutHost));
        return unexplained.Count == 0;

        void Explain(IEnumerable<BundleFile> oldFiles)
        {
            var paths = oldFiles.Where(committed.Contains).Select(file => file.Path).ToList();
            lock (unexplained)
                unexplained.ExceptWith(paths);
        }
    }

    /// <summary>Returns the new text of each file that differs by its path, and the paths of all files.</summary>
    private static (ConcurrentDictionary<string, string> Texts, IReadOnlyList<string> Paths) Compare(
        Bundle bundle,
        ICommittedBundle committed
    )
    {
        var texts = new ConcurrentDictionary<string, string>();
        var paths = bundle.Render(file =>
        {
            if (!SkippedPaths.Contains(file.Path) && !committed.Contains(file))
                texts[file.Path] = file.Text;
        });
        return (texts, paths);
    }

    private ChangedFile Describe(UnexplainedFile file)
    {
        var effect = file.Host!.Pool is null
            ? HostEffects.CompareTexts(file.Host, _built, file.Path, file.Old, file.New)
            : FileEffect.Restart;
        return new ChangedFile(file.Path, FileKind.Installation, effect) { IsRemoved = file.New == "" };
    }
}
