using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Creates a bundle from the files of all emitters, with a part for each host.</summary>
public static class BundleBuilder
{
    /// <summary>Parses the usual templates, which takes a fifth of a small build. Thread-safe.</summary>
    public static void LoadTemplates()
    {
        TemplateSet.LoadBuiltIn("README.md");
        TemplateSet.LoadBuiltIn("consul.service");
        _ = TemplateModels.Default;
    }

    /// <summary>Returns the bundle of a topology without errors. Its files are rendered on demand.</summary>
    /// <param name="source">Null for a bundle that is never deployed.</param>
    /// <param name="vendor">
    /// Adds the engine, its input and all hashes, as <c>deploy.vendor</c> does. Git can't merge those.
    /// </param>
    public static Bundle Build(Topology topology, InventorySource? source = null, bool vendor = false)
    {
        vendor |= topology.Deploy.Vendor;
        var hosts = topology.DeployedHosts.OrderBy(h => h.BundlePath + "/", StringComparer.Ordinal).ToList();
        CheckDistinct(hosts.Select(h => h.BundlePath));
        // Creating these few files takes as long as those of all hosts, so do it only once.
        var shared = new Lazy<List<BundleFile>>(() => ListFirstPart(topology, source, vendor));
        return new Bundle(topology.Name, hosts.Count + 1, CreatePart) { HasHashes = vendor };

        List<BundleFile> CreatePart(int part) => part == 0 ? shared.Value : FilesOf(hosts[part - 1], topology, vendor);
    }

    /// <summary>The files in a host's directory of the bundle. A host with <c>managed: false</c> has none.</summary>
    /// <param name="withHashes">Whether <c>install.conf</c> has the hashes that <c>install.sh</c> requires.</param>
    public static List<BundleFile> FilesOf(Host host, Topology topology, bool withHashes = true)
    {
        if (!host.IsManaged)
            return [];
        if (host is Agent { Pool: not null } pool)
            return new PoolImage(pool, topology).ListBundleFiles();
        host = InlinePlaintextSecrets(host, topology);
        var placed = PlacedFiles(host, topology);
        var secrets = host is Agent secretive ? SecretsTemplate.For(secretive, topology) : null;
        var conf = host is Agent agent
            ? InstallConf.Create(agent, topology, secrets!, placed, withHashes)
            : InstallConf.Create((LoadBalancer)host, topology, placed);
        var directory = host.BundlePath;
        // In ordinal order of paths.
        var files = new List<BundleFile>(placed.Count + 2) { new($"{directory}/install.conf", new Content(conf)) };
        foreach (var file in placed)
            files.Add(new BundleFile($"{directory}/rootfs{file.Path}", file.Content));
        if (secrets?.Content is { } template)
            files.Add(new($"{directory}/secrets.json", template));
        return files;
    }

    /// <summary>The files that <c>install.sh</c> puts on the host's machine, in ordinal order of paths.</summary>
    /// <param name="withCustomFiles">Includes files from the inventory's <c>files</c>.</param>
    public static List<HostFile> PlacedFiles(Host host, Topology topology, bool withCustomFiles = true)
    {
        var files = new List<HostFile>(8);
        var isShared = topology.Templates == TemplateSet.BuiltIn && topology.Alike.GroupOf(host) is not null;
        if (host is LoadBalancer balancer)
        {
            // One proxy serves all load balancers of a machine, so each of their directories has all files.
            ImmutableArray<LoadBalancer> balancers = [.. topology.Managed.MachineOf(balancer).LoadBalancers];
            foreach (var emitter in EmitterCatalog.LoadBalancers)
                files.AddRange(emitter.Emit(balancers, topology.Templates));
            foreach (var one in balancers.Remove(balancer).Insert(0, balancer))
                AddHostFiles(one);
            files = [.. files.DistinctBy(f => f.Path, StringComparer.OrdinalIgnoreCase)];
        }
        else
        {
            var agent = (Agent)host;
            foreach (var file in isShared ? topology.Alike.Share(agent, a => EmitShared(a, topology)) : [])
                files.Add(file with { Content = file.Content.Replace(AlikeAgents.AnyName, agent.Name) });
            foreach (var emitter in EmitterCatalog.Agents)
                if (!isShared || emitter is not ISharedEmitter)
                    files.AddRange(emitter.Emit(agent, topology.Templates));
            AddHostFiles(host);
        }

        files.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
        CheckDistinct(files.Select(f => f.Path));
        return files;

        void AddHostFiles(Host one)
        {
            foreach (var emitter in EmitterCatalog.Hosts)
                if (
                    (withCustomFiles || emitter is not CustomFileEmitter)
                    && (!isShared || emitter is not ISharedEmitter)
                )
                    files.AddRange(emitter.Emit(one, topology));
        }
    }

    private static HostFile[] EmitShared(Agent agent, Topology topology) =>
        [
            .. EmitterCatalog.Agents.Where(e => e is ISharedEmitter).SelectMany(e => e.Emit(agent, topology.Templates)),
            .. EmitterCatalog.Hosts.Where(e => e is ISharedEmitter).SelectMany(e => e.Emit(agent, topology)),
        ];

    /// <summary>The files that belong to no host or pool, except the manifest and the vendored ones.</summary>
    public static IEnumerable<BundleFile> SharedFiles(Topology topology) =>
        EmitterCatalog.Topology.SelectMany(e => e.Emit(topology));

    private static List<BundleFile> ListFirstPart(Topology topology, InventorySource? source, bool vendor)
    {
        var files = SharedFiles(topology).ToList();
        files.AddRange(topology.Pools.SelectMany(pool => FilesOf(pool, topology)));
        if (vendor)
            files.AddRange(EmitterCatalog.Vendored.SelectMany(emitter => emitter.Emit(topology)));
        else if (topology.Pools.Any())
            files.AddRange(new InstallEmitter().Emit(topology));
        if (vendor && source is not null && topology.IsDeployable)
            files.Add(new(InventorySource.FileName, source.Text));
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
