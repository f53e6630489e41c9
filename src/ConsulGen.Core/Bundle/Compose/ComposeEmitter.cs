namespace ConsulGen.Core;

/// <summary>Adds the Compose file, its README, and a start script if secrets must be created first.</summary>
internal static class ComposeEmitter
{
    private const string Nginx = $$"""
        # {{GeneratedComment.Text}}
        # Includes the load balancer's files, as nginx.conf does on real hosts.

        events {
        }

        include /etc/nginx/modules-enabled/90-consul-stream.conf;

        """;

    public static IEnumerable<BundleFile> Emit(ComposeTopology rehearsal, Topology whole)
    {
        var file = new ComposeFile(rehearsal);
        yield return new BundleFile("compose.yml", file.Write());
        var page = new ComposeReadmeModel(rehearsal, file, whole);
        yield return new BundleFile("README.md", whole.Templates.Render("compose-README.md", Escapes.Markdown, page));
        if (rehearsal.Topology.LoadBalancers.Any(b => !b.IsHaproxy))
            yield return new BundleFile("nginx.conf", Nginx);
        if (rehearsal.IsInstalled)
            yield return new BundleFile("start.sh", StartScript.Create(rehearsal.Topology), Executable: true);
    }
}

/// <summary><c>start.sh</c>: creates secrets, installs the hosts' files and starts the containers.</summary>
internal static class StartScript
{
    private static readonly Lazy<string> Text = new(() => Resources.Text("emitters/start.sh"));

    /// <summary>The path of the secrets, for <see cref="ComposeWriter"/>.</summary>
    public static string SecretsOf(Topology topology) => $"{ComposeWriter.Home}/{topology.Name}-secrets";

    /// <summary>The path of a host's installed files, for <see cref="ComposeWriter"/>.</summary>
    public static string RootOf(Topology topology, Agent agent) =>
        $"{SecretsOf(topology)}/containers/{agent.Datacenter}/{agent.Name}";

    public static Content Create(Topology topology)
    {
        var text = new StringBuilder().Line("#!/usr/bin/env bash").Line($"# {GeneratedComment.Text}");
        text.Line("set -euo pipefail").Line("umask 077").Line();
        text.Append("secrets=$HOME/").Line(Shell.Word(topology.Name + "-secrets"));
        var secrets = topology.RequiredSecrets;
        AssignForAgents("hosts", a => $"{a.Datacenter}/{a.Name}");
        AssignForAgents("clusters", a => secrets.ClusterOf(a).Directory);
        return new Content(text.Line().Append(Text.Value));

        void AssignForAgents(string name, Func<Agent, string> value) =>
            Shell.AssignList(text, name, topology.Agents, (t, agent) => Shell.Quote(t, value(agent)));
    }
}

/// <summary>The files that Prometheus needs besides its configuration.</summary>
/// <param name="Secrets">The path of each file in the directory of secrets and in the container.</param>
internal sealed record ScrapeFiles(ImmutableArray<(string Source, string Path)> Secrets)
{
    /// <summary>Null if Prometheus scrapes nothing, or if it would need several tokens.</summary>
    public static ScrapeFiles? Create(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            return null;
        var domains = AclDomain.In(topology);
        if (monitoring.TokenFile is not null && (domains.IsEmpty || ScrapeToken.IsUnknownToSome(monitoring, domains)))
            return null;
        // Nothing else creates a token in this cluster.
        var files =
            from cluster in topology.RequiredSecrets.Clusters
            from copy in cluster.Prometheus
            let isToken = copy.Reference.StartsWith(SecretFiles.Tokens, StringComparison.Ordinal)
            select (Source: cluster.PathOf(isToken ? SecretFiles.ManagementToken : copy.Reference), Path: copy.Path!);
        return new ScrapeFiles([.. files.DistinctBy(f => f.Path)]);
    }
}

/// <summary>The README of a Compose bundle: how to start it, what to try, and how it differs from real hosts.</summary>
/// <param name="original">The inventory's topology, including hosts without a container.</param>
internal sealed class ComposeReadmeModel(ComposeTopology compose, ComposeFile file, Topology original)
{
    private readonly Topology _topology = compose.Topology;
    private readonly Agent? _agent = ConsulCommand.FirstWithApi(compose.Topology.Agents);

    public string Name => _topology.Name;

    public string InventoryName => original.Name;

    public bool HasSecrets => !_topology.RequiredSecrets.IsEmpty;

    public bool HasAcls => !AclDomain.In(_topology).IsEmpty;

    public bool HasStartScript => compose.IsInstalled;

    public bool HasSharedAddress => _topology.LoadBalancers.Any(b => b.Vip is not null);

    /// <summary>The container of a server.</summary>
    public string Server => file.NameOf(_topology.Agents.First(a => a.IsServer));

    /// <summary>The container of an agent with an HTTP API. Null if there is none.</summary>
    public string? Agent => _agent is null ? null : file.NameOf(_agent);

    /// <summary>The path of its management token in the directory of secrets.</summary>
    public string? TokenFile =>
        _agent is null ? null : _topology.RequiredSecrets.ClusterOf(_agent).PathOf(SecretFiles.ManagementToken);

    /// <summary>The command that lists the members. The images have <c>consul</c> in their PATH.</summary>
    public string? ListMembers =>
        _agent is null
            ? null
            : ConsulCommand.Create(_agent with { Install = _agent.Install with { Binary = "consul" } }, "members");

    public int Members =>
        _agent is null
            ? 0
            : Tenancy.CountMembers(_agent, _topology.Agents.Where(a => a.Datacenter == _agent.Datacenter));

    public IEnumerable<string> Subnets => file.Subnets;

    /// <summary>Markdown that says what has no container, and why.</summary>
    public IEnumerable<string> Omissions => compose.OmissionNotes;
}
