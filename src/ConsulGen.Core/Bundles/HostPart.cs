using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The one way to the files of a host or a pool. It renders them when they are first read. For one thread.
/// </summary>
/// <param name="isForReview">Leaves out what only <c>install.sh</c> reads, unless the inventory vendors it.</param>
public sealed class HostPart(Host host, Topology topology, bool isForReview = false)
{
    private readonly bool _hasInstallerFiles = !isForReview || topology.Deploy.Vendor;

    /// <summary>Lets tests count how often a command renders a host.</summary>
    internal static event Action<Host>? Rendering;

    /// <summary>The host as it is in the topology.</summary>
    public Host Host => host;

    /// <summary>The files of all emitters for the host's machine, in ordinal order of paths.</summary>
    /// <remarks>It lacks the files of <see cref="Conflicts"/>, so that each path is there once.</remarks>
    public List<HostFile> Placed => Rendered.Files;

    /// <summary>The host's directory of the bundle, with the inventory's <c>header</c>. Empty if unmanaged.</summary>
    public List<BundleFile> Files => field ??= host.IsManaged ? List().ConvertAll(ToBundleFile) : [];

    /// <summary>The custom files that another file of this host is in the way of.</summary>
    internal List<CustomFileConflict> Conflicts => Rendered.Conflicts;

    /// <summary>The host with the secrets whose value is in the inventory.</summary>
    internal Host Revealed => field ??= RevealPlaintextSecrets();

    private RenderedFiles Rendered => field ??= Render();

    /// <summary>The files without a header. A path is absolute on the host, or a name in its directory.</summary>
    internal List<HostFile> List() => [.. ListDescriptions(), .. ListContent()];

    /// <summary>The files for the host itself. For an unmanaged host, those that it would get.</summary>
    internal List<HostFile> ListContent()
    {
        if (Revealed is not Agent { IsManaged: true } agent)
            return Placed;
        if (agent.Pool is not null)
            return new PoolImage(this, topology).ListDirectory();
        // A service with a secret has no file of its own, so a reviewer sees it only in the template.
        var isShown = _hasInstallerFiles || SecretSplit.HasSecretService(agent);
        if (!isShown || SecretsTemplate.Render(agent) is not { } template)
            return Placed;
        var file = new HostFile(SecretsTemplate.FileName, template) { Effect = FileEffect.Reload };
        return [.. Placed, file.From(EmitterCatalog.Configuration)];
    }

    /// <summary><c>install.conf</c> and <c>setup.sh</c> of a deployed host, which describe its other files.</summary>
    internal IEnumerable<HostFile> ListDescriptions()
    {
        if (!host.IsDeployed)
            yield break;
        if (_hasInstallerFiles)
            yield return new HostFile(InstallConf.FileName, CreateInstallConf());
        var script = new SetupScript(Revealed, Placed, CopiedFile.ListSecrets(Revealed, topology));
        yield return script.Render(topology.TemplatesFor(host));
    }

    private RenderedFiles Render()
    {
        Rendering?.Invoke(host);
        var files = Revealed is Agent agent ? RenderAgent(agent) : RenderBalancer((LoadBalancer)Revealed);
        for (var i = 0; i < files.Count; i++)
            if (host.ResolveLinks(files[i].Path) is var path && path != files[i].Path)
                files[i] = files[i] with { Path = path };
        var conflicts = CustomFileConflict.RemoveFrom(files, host, topology);
        files.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
        BundleBuilder.CheckDistinct(files.Select(file => file.Path));
        return new(files, conflicts);
    }

    private List<HostFile> RenderAgent(Agent agent)
    {
        var templates = topology.TemplatesFor(agent);
        var files = new List<HostFile>();
        foreach (var emitter in EmitterCatalog.Agents)
            foreach (var file in emitter.Emit(agent, templates))
                files.Add(file.From(emitter));
        AddHostFiles(files, agent);
        return files;
    }

    /// <summary>One proxy serves all load balancers of a machine, so each of their directories has all files.</summary>
    private List<HostFile> RenderBalancer(LoadBalancer balancer)
    {
        ImmutableArray<LoadBalancer> balancers = [.. topology.Managed.MachineOf(balancer).LoadBalancers];
        var templates = topology.TemplatesFor(balancers[0]);
        var files = new List<HostFile>();
        foreach (var group in balancers.GroupBy(member => member.Kind))
        {
            var proxy = EmitterCatalog.FindProxy(group.Key);
            files.AddRange(proxy.Emit([.. group], templates).Select(file => file.From(proxy)));
        }

        foreach (var member in balancers.Remove(balancer).Prepend(balancer))
            AddHostFiles(files, member);
        return [.. files.DistinctBy(file => (file.Path.ToUpperInvariant(), file.Kind == FileKind.Custom))];
    }

    private void AddHostFiles(List<HostFile> files, Host member)
    {
        foreach (var emitter in EmitterCatalog.Hosts)
            foreach (var file in emitter.Emit(member, topology))
                files.Add(file.From(emitter));
    }

    private BundleFile ToBundleFile(HostFile file)
    {
        var path = $"{host.BundlePath}/{file.PathInBundle}";
        return FileHeader.AddTo(new BundleFile(path, file.Content) { HostMode = file.Mode }, topology);
    }

    private string CreateInstallConf() =>
        Revealed switch
        {
            Agent agent => InstallConf.Create(
                agent,
                ClusterFacts.ForAgent(agent, topology),
                topology.TemplatesFor(agent),
                Placed
            ),
            LoadBalancer balancer => InstallConf.Create(balancer, topology, Placed),
        };

    private Host RevealPlaintextSecrets()
    {
        if (host is not Agent agent || !topology.HasPlaintextSecrets)
            return host;
        return agent with
        {
            Config = Reveal(agent.Config),
            Services = [.. agent.Services.Select(service => service with { Definition = Reveal(service.Definition) })],
        };

        MapValue Reveal(MapValue settings) => (MapValue)SecretSplit.Reveal(settings, topology.Secrets);
    }

    private sealed record RenderedFiles(List<HostFile> Files, List<CustomFileConflict> Conflicts);
}
