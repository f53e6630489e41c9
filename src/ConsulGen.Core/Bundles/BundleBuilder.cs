using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Creates a bundle from the files of all emitters: one part for each host, and one for the rest.</summary>
public static class BundleBuilder
{
    /// <summary>The number of the <see cref="Bundle.Part"/> that has the files of pools and of the cluster.</summary>
    public const int PartWithoutHost = 0;

    /// <summary>Parses the usual templates, which takes a fifth of a small build. Thread-safe.</summary>
    public static void LoadTemplates()
    {
        TemplateSet.LoadBuiltIn("README.md");
        TemplateSet.LoadBuiltIn("consul.service");
        TemplateSet.LoadBuiltIn(SetupScript.FileName);
    }

    /// <summary>Returns the bundle of a topology without errors. Its files are rendered on demand.</summary>
    /// <param name="deploy">Null for only the generated files, without the programs that install them.</param>
    /// <param name="source">Null for a bundle that is never deployed.</param>
    /// <param name="vendor">
    /// Adds the engine, its input and all hashes, as <c>deploy.vendor</c> does. Git can't merge those.
    /// </param>
    /// <param name="isForReview">Leaves out what only <c>install.sh</c> reads, unless it is vendored.</param>
    public static Bundle Build(
        Topology topology,
        IDeployEmitter? deploy = null,
        InventorySource? source = null,
        bool vendor = false,
        bool isForReview = false
    )
    {
        vendor |= topology.Deploy.Vendor;
        var hosts = topology.DeployedHosts.OrderBy(h => h.BundlePath + "/", StringComparer.Ordinal).ToList();
        CheckDistinct(hosts.Select(h => h.BundlePath));
        // Creating these few files takes as long as those of all hosts, so do it only once.
        var withoutHost = new Lazy<List<BundleFile>>(() => ListFilesWithoutHost(topology, deploy, source, vendor));
        return new Bundle(topology.Name, hosts.Count + 1, CreatePart)
        {
            HasHashes = vendor,
            Header = new ManifestHeader
            {
                Inventory = topology.InventoryPath,
                InventoryId = topology.Identity.Id,
                Servers = ServerEndpoints.List(topology.Datacenters),
            },
        };

        List<BundleFile> CreatePart(int part) =>
            part == PartWithoutHost ? withoutHost.Value : FilesOf(hosts[part - 1], topology, isForReview && !vendor);
    }

    /// <summary>The files in a host's directory of the bundle. A host with <c>managed: false</c> has none.</summary>
    /// <param name="isForReview">Leaves out what only <c>install.sh</c> reads.</param>
    public static List<BundleFile> FilesOf(Host host, Topology topology, bool isForReview = false)
    {
        if (!host.IsManaged)
            return [];
        return new HostPart(host, topology).List(isForReview).ConvertAll(file =>
        {
            var name = file.Path.StartsWith('/') ? "rootfs" + file.Path : file.Path;
            var bundled = new BundleFile($"{host.BundlePath}/{name}", file.Content) { HostMode = file.Mode };
            return FileHeader.AddTo(bundled, topology);
        });
    }

    /// <summary>The files of all emitters for the host's machine, in ordinal order of paths.</summary>
    /// <param name="withCustomFiles">Includes files from the inventory's <c>files</c>.</param>
    /// <param name="withConfiguration">Includes those of an agent in its <c>config_dir</c>.</param>
    public static List<HostFile> PlacedFiles(
        Host host,
        Topology topology,
        bool withCustomFiles = true,
        bool withConfiguration = true
    )
    {
        var hostEmitters = EmitterCatalog.Hosts.Where(emitter => withCustomFiles || emitter is not CustomFileEmitter);
        var files = host is Agent agent
            ? RenderAgentFiles(agent, topology, hostEmitters, withConfiguration)
            : RenderBalancerFiles((LoadBalancer)host, topology, hostEmitters);
        for (var i = 0; i < files.Count; i++)
            if (host.ResolveLinks(files[i].Path) is var path && path != files[i].Path)
                files[i] = files[i] with { Path = path };
        files.Sort(ByPath);
        CheckDistinct(files.Select(f => f.Path));
        return files;
    }

    private static int ByPath(HostFile a, HostFile b) => string.CompareOrdinal(a.Path, b.Path);

    private static List<HostFile> RenderAgentFiles(
        Agent agent,
        Topology topology,
        IEnumerable<IHostEmitter> emitters,
        bool withConfiguration
    )
    {
        var templates = topology.TemplatesFor(agent);
        var files = new List<HostFile>();
        foreach (var emitter in EmitterCatalog.Agents.Where(e => withConfiguration || e.Kind != FileKind.Agent))
            foreach (var file in emitter.Emit(agent, templates))
                files.Add(AddKind(emitter, file));
        foreach (var emitter in emitters)
            foreach (var file in emitter.Emit(agent, topology))
                files.Add(AddKind(emitter, file));
        return files;
    }

    private static HostFile AddKind(IFileEmitter emitter, HostFile file) => file with { Kind = emitter.Kind };

    /// <summary>One proxy serves all load balancers of a machine, so each of their directories has all files.</summary>
    private static List<HostFile> RenderBalancerFiles(
        LoadBalancer balancer,
        Topology topology,
        IEnumerable<IHostEmitter> emitters
    )
    {
        ImmutableArray<LoadBalancer> balancers = [.. topology.Managed.MachineOf(balancer).LoadBalancers];
        var templates = topology.TemplatesFor(balancers[0]);
        var files = new List<HostFile>();
        foreach (var group in balancers.GroupBy(member => member.Kind))
        {
            var proxy = EmitterCatalog.LoadBalancers.Single(emitter => emitter.Software == group.Key);
            files.AddRange(proxy.Emit([.. group], templates).Select(file => file with { Kind = FileKind.Proxy }));
        }

        foreach (var member in balancers.Remove(balancer).Prepend(balancer))
            files.AddRange(emitters.SelectMany(emitter => emitter.Emit(member, topology), AddKind));
        return [.. files.DistinctBy(file => file.Path, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>The files that belong to no host or pool, except the manifest and the vendored ones.</summary>
    public static IEnumerable<BundleFile> ClusterFiles(Topology topology) =>
        EmitterCatalog.Topology.SelectMany(e => e.Emit(topology));

    /// <summary>Those of <see cref="ClusterFiles"/> that are in <c>prometheus/</c>.</summary>
    public static IEnumerable<BundleFile> PrometheusFiles(Topology topology) =>
        EmitterCatalog.Prometheus.SelectMany(e => e.Emit(topology));

    private static List<BundleFile> ListFilesWithoutHost(
        Topology topology,
        IDeployEmitter? deploy,
        InventorySource? source,
        bool vendor
    )
    {
        var files = ClusterFiles(topology).Select(file => FileHeader.AddTo(file, topology)).ToList();
        files.AddRange(topology.Pools.SelectMany(pool => FilesOf(pool, topology)));
        if (deploy is not null)
            files.AddRange(deploy.Emit(topology, source, vendor));
        CheckDistinct(files.Select(f => f.Path));
        return files;
    }

    /// <summary>Replaces secrets whose value is in the inventory.</summary>
    internal static Host InlinePlaintextSecrets(Host host, Topology topology) =>
        host is not Agent agent || topology.Secrets.All(s => s.Value.Source != SecretSource.Literal)
            ? host
            : agent with
            {
                Config = (MapValue)SecretSplit.Reveal(agent.Config, topology.Secrets),
                Services =
                [
                    .. agent.Services.Select(s =>
                        s with
                        {
                            Definition = (MapValue)SecretSplit.Reveal(s.Definition, topology.Secrets),
                        }
                    ),
                ],
            };

    /// <summary>Some file systems ignore case.</summary>
    private static void CheckDistinct(IEnumerable<string> paths)
    {
        var seen = new HashSet<string>(capacity: 8, StringComparer.OrdinalIgnoreCase);
        foreach (var path in paths)
            if (!seen.Add(path))
                throw new InvalidOperationException($"two emitters made {path}");
    }
}
