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
        yield return new BundleFile("README.md", new Content(ComposePage.Create(rehearsal, file, whole)));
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
        AssignForAgents("bootstrap_keys", BootstrapKey);
        return new Content(text.Line().Append(Text.Value));

        void AssignForAgents(string name, Func<Agent, string> value) =>
            Shell.AssignList(text, name, topology.Agents, (t, agent) => Shell.Quote(t, value(agent)));

        // The key with which a server creates the management token. Empty if the inventory does that, or nobody.
        string BootstrapKey(Agent agent) =>
            agent is { IsServer: true, Acl: { IsInPrimary: true, FirstToken: null } }
            && secrets.ClusterOf(agent).ManagementToken?.Reference is not null
                ? KeySpellings.For("acl.tokens.initial_management", agent.Version)!.Path.Split('.')[^1]
                : "";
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
internal static class ComposePage
{
    /// <param name="original">The inventory's topology, including hosts without a container.</param>
    public static StringBuilder Create(ComposeTopology compose, ComposeFile file, Topology original)
    {
        var server = Shell.Word(file.NameOf(compose.Topology.Agents.First(a => a.IsServer)));
        var rebuild = compose.IsInstalled ? "a new build and ./start.sh" : "a new build";
        var text = new StringBuilder().Line(
            $"""
            # {compose.Topology.Name}

            {GeneratedComment.Text}

            Use this bundle to try `{original.Name}` in containers on one machine. Each container has the address and
            the files of its host. To update the bundle, run `consulgen build --format compose`.

            """
        );
        WriteStart(text, compose, file);
        text.Line(
            $"""

            ## Try failures and changes

            ```sh
            docker compose stop {server} # simulate a failed server
            docker compose start {server}
            docker compose restart {server} # load changed files after {rebuild}
            docker compose down # stop the cluster; add -v to delete its data
            ```

            """
        );
        WriteDifferences(text, compose, file);
        return text;
    }

    private static void WriteStart(StringBuilder text, ComposeTopology compose, ComposeFile file)
    {
        var topology = compose.Topology;
        var secrets = $"~/{topology.Name}-secrets";
        text.Line("## Start").Line().Line("```sh");
        if (!topology.RequiredSecrets.IsEmpty)
            text.Line($"consulgen secrets INVENTORY -o {secrets} --new-cluster");
        text.Line(compose.IsInstalled ? "./start.sh" : "docker compose up -d");
        var agent = ConsulCommand.FirstWithApi(topology.Agents);
        if (agent is not null)
        {
            // The images have consul in their PATH.
            var inContainer = agent with { Install = agent.Install with { Binary = "consul" } };
            var members = ConsulCommand.Create(inContainer, "members");
            var token = topology.RequiredSecrets.ClusterOf(agent).PathOf(SecretFiles.ManagementToken);
            text.Line(
                AclDomain.In(topology).IsEmpty
                    ? $"docker compose exec {Shell.Word(file.NameOf(agent))} {members}"
                    : $"docker compose exec -T {Shell.Word(file.NameOf(agent))} sh -c "
                        + $"{Shell.Quote($"IFS= read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN && {members}")} "
                        + $"<{secrets}/{Shell.Word(token)}"
            );
        }

        text.Line("```").Line();
        if (agent is not null)
        {
            var members = Tenancy.CountMembers(agent, topology.Agents.Where(a => a.Datacenter == agent.Datacenter));
            text.Line($"The last command lists {Quantity.Format(members, "member")}.");
        }

        if (compose.IsInstalled)
            text.Line(
                $"`start.sh` installs the hosts below `{secrets}`, and starts their containers. "
                    + "It needs Linux and bash."
            );
    }

    private static void WriteDifferences(StringBuilder text, ComposeTopology compose, ComposeFile file)
    {
        text.Line("## Differences from the real hosts").Line();
        text.Line("- Your services don't run here, so their health checks fail.");
        text.Line("- The containers have no systemd, firewall, backups or DNS forwarding.");
        if (compose.Topology.LoadBalancers.Any(b => b.Vip is not null))
            text.Line("- keepalived doesn't run. The first load balancer always has the shared address.");
        if (string.Join(" and ", file.Subnets.Select(Markdown.Code)) is { Length: > 0 } subnets)
            text.Line(
                $"- Until `docker compose down`, this machine can't reach real hosts in {subnets}. "
                    + "Don't start the cluster on a machine that needs them."
            );
        if (!AclDomain.In(compose.Topology).IsEmpty)
            text.Line("- All agents use the management token.");
        foreach (var skipped in compose.OmissionNotes)
            text.Line($"- Left out: {skipped}.");
    }
}
