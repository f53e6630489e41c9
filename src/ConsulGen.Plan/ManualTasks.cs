using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>When a person must act.</summary>
public enum Timing
{
    Before,
    After,
}

/// <summary>Finds what the deployment can't do. Each task is in words, not a command.</summary>
internal static class ManualTasks
{
    /// <param name="canBuild">False if one of the inventories has errors.</param>
    public static IEnumerable<(Timing Timing, string Text)> Find(
        TopologyChange change,
        List<Risk> risks,
        bool canBuild
    )
    {
        var tasks = new List<(Timing, string)>();
        foreach (var risk in risks)
            if (RiskCatalog.All[risk.Rule].ManualTask is { } timing)
                tasks.Add((timing, $"{risk.Message} {risk.Help}"));
        Add(Timing.Before, [.. ForManagementToken(change), .. ForGossipKey(change), .. ForExternalBinaries(change)]);
        Add(Timing.Before, ForApiAddresses(change));
        if (!change.IsTakeover)
            tasks.AddRange(ForUnmanagedHosts(change));
        tasks.AddRange(ForPools(change));
        Add(Timing.After, ForDatacenters(change));
        if (canBuild)
        {
            Add(Timing.After, [.. ForApps(change), .. ForPermissions(change), .. ForPrometheus(change)]);
            Add(Timing.After, ForFirewalld(change));
        }

        return tasks;

        void Add(Timing timing, IEnumerable<string> texts) => tasks.AddRange(texts.Select(text => (timing, text)));
    }

    /// <summary>
    /// Asks for the management token of a running cluster whose secrets lack it, as they do before Consul 1.5.0.
    /// </summary>
    private static IEnumerable<string> ForManagementToken(TopologyChange change) =>
        from cluster in change.New.RequiredSecrets.Clusters
        where cluster.SharedValues.Any(v => v is { Kind: SecretKind.ManagementToken, Definition: null })
        let server = cluster.Datacenters.SelectMany(d => change.Datacenter(d.Name)?.Old?.Servers ?? []).FirstOrDefault()
        where server is { Acl.IsOn: true }
        where change.OldOf(server.Datacenter).RequiredSecrets.ClusterOf(server).ManagementToken?.Reference is null
        select $"Save the cluster's management token as `{cluster.PathOf(SecretFiles.ManagementToken)}` in the "
            + "directory of secrets.";

    /// <summary>
    /// Asks for <c>--rotate</c>, because <c>consulgen secrets</c> refuses another gossip key without that option.
    /// </summary>
    private static IEnumerable<string> ForGossipKey(TopologyChange change) =>
        from agent in change.Agents
        where agent.Key("encrypt") is { Old: SecretValue, New: SecretValue } && change.RotatesGossipKey(agent)
        group agent by change.New.RequiredSecrets.ClusterOf(agent.Agent).PathOf(SecretFiles.GossipKey) into cluster
        select $"If the new source has another gossip key, add `--rotate {cluster.Key}` to `consulgen secrets` once.";

    /// <summary>With <c>install: external</c>, the deployment restarts agents, but keeps their binary.</summary>
    private static IEnumerable<string> ForExternalBinaries(TopologyChange change) =>
        from agent in change.Agents
        where agent is { Old: not null, New: { IsDeployed: true, Install.Method: InstallMethod.External } }
        where agent.Old!.Version != agent.New!.Version
        group agent.Name by (agent.Agent.Version, agent.Agent.IsRedHat) into hosts
        select $"Install Consul {hosts.Key.Version} on {HostNames.Short(hosts)} (`install: external`), without "
            + "restarting the agents. HashiCorp's package restarts them, unless root runs "
            + $"`{FormatPackageCommand(hosts.Key.Version, hosts.Key.IsRedHat)}`.";

    /// <summary>
    /// The package's script restarts consul.service, and ignores policy-rc.d (.release/linux/postremove in Consul's
    /// repository). With this variable, systemctl ignores that request.
    /// </summary>
    private static string FormatPackageCommand(ConsulVersion version, bool isRedHat)
    {
        var name = version.IsEnterprise ? (version.IsFips ? "consul-enterprise-fips" : "consul-enterprise") : "consul";
        return "SYSTEMD_OFFLINE=1 "
            + (
                isRedHat
                    ? Shell.Line("dnf", "install", $"{name}-{version}")
                    : Shell.Line("apt-get", "install", $"{name}={version}-*")
            );
    }

    /// <summary>Servers change before their clients, but leave after their replacements have joined.</summary>
    private static IEnumerable<(Timing, string)> ForUnmanagedHosts(TopologyChange change) =>
        from host in change.Hosts
        where !host.Host.IsManaged && host.Update > HostUpdate.Files
        group host.Host.Name by (host.Update, IsServer: host.Host is Agent { IsServer: true }) into hosts
        let task = hosts.Key.Update switch
        {
            HostUpdate.Add => "add",
            HostUpdate.Remove => "remove",
            HostUpdate.Replace => "remove, clear and start",
            HostUpdate.Restart => "update and restart",
            _ => "update and reload",
        }
        let goesFirst = hosts.Key is { IsServer: true, Update: not HostUpdate.Remove }
        let pace = hosts.Key.IsServer && hosts.Count() > 1 ? ", one at a time" : ""
        let pronoun = hosts.Count() > 1 ? "them" : "it"
        select (
            goesFirst ? Timing.Before : Timing.After,
            $"Ask the owner to {task} {HostNames.Short(hosts)}{pace}. ConsulGen doesn't manage {pronoun}."
        );

    /// <summary>
    /// Machines need the tokens that the deployment writes, and servers go first. But the deployment needs running
    /// servers, and must not upgrade hosts before them.
    /// </summary>
    private static IEnumerable<(Timing, string)> ForPools(TopologyChange change) =>
        from host in change.Hosts
        where host is { Host.Pool: not null, Update: not HostUpdate.None }
        let pool = host.Host
        let upgradesHosts = change.New.DeployedHosts.Any() && host.Keys.Any(k => k.Path == "consul.version")
        let goesFirst = pool.Role == Role.Server && (host.Update == HostUpdate.Add || upgradesHosts)
        let name = $"the {host.Role} `{pool.BundlePath}`"
        select (
            goesFirst || host.Update == HostUpdate.Remove ? Timing.Before : Timing.After,
            host.Update switch
            {
                HostUpdate.Add => $"Build an image for {name}, put its secrets into your store, and start it.",
                HostUpdate.Files => $"Update the security groups of {name}, because the ports in `pool.json` change.",
                HostUpdate.Remove => $"Delete the machines of {name}. Without its token, they no longer report health.",
                _ => $"Build a new image for {name}, and replace its machines. Wait for `consul-ready` on each new "
                    + "one, and run `consul-retire` on each old one.",
            }
        );

    private static IEnumerable<string> ForDatacenters(TopologyChange change)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (change.IsAbandoned(datacenter.Name))
                yield return $"Stop the agents of {datacenter.Name}. A deployment can't find them, because no "
                    + "server stays that has recorded them.";
            if (HasGateways(datacenter.New) && !HasGateways(datacenter.Old))
                yield return $"Start Envoy for the mesh gateways of {datacenter.Name}, unless it runs. Other "
                    + "datacenters can't reach its servers before that.";
        }

        static bool HasGateways(Datacenter? datacenter) =>
            datacenter?.Servers.Any(s => s.Mesh.FederatesThroughGateways) is true;
    }

    /// <summary>
    /// Asks to stop the apps whose agent gets another address. An app's health check can use the old address, and the
    /// deployment would then roll back.
    /// </summary>
    private static IEnumerable<string> ForApiAddresses(TopologyChange change) =>
        from app in change.Pairs.Apps.Where(AppInterrupted.LosesApiAddress)
        where app.New!.Agent.IsDeployed
        group app.Old!.Agent.Name by app.Old!.App.Name into hosts
        select $"Stop {hosts.Key} on {HostNames.Short(hosts)}, and wait until it has left DNS. The address of its "
            + "agent changes."
            + (hosts.Count() > 1 ? " To keep it up, take all steps for one host at a time, with `--limit`." : "");

    /// <summary>
    /// Asks to restart or reload the apps whose files change, because the deployment restarts only Envoy. An app that
    /// needs both is only restarted.
    /// </summary>
    private static IEnumerable<string> ForApps(TopologyChange change)
    {
        var stoppedBefore = change
            .Pairs.Apps.Where(AppInterrupted.LosesApiAddress)
            .Select(app => (app.New!.Agent.BundlePath, app.New.App.Name))
            .ToHashSet();
        var tasks =
            from agent in change.Agents
            where agent.New is { IsDeployed: true } && agent.Files.Any(file => file.Kind == FileKind.App)
            let old = change.OldOf(agent.Agent.Datacenter)
            let changed = AppFile.FindChanged(agent.Old!, old, agent.Agent, change.New).Where(f => f.Action != "none")
            from files in changed.GroupBy(f => f.App.Name)
            let restartOrReload = files.Any(f => f.Action == "restart") ? "Restart" : "Reload"
            let action = stoppedBefore.Contains((agent.Agent.BundlePath, files.Key)) ? "Start" : restartOrReload
            let directory = files.First().App.DirectoryOn(agent.Agent)
            let oldDirectory = files.First().App.DirectoryOn(agent.Old!)
            let reason = directory == oldDirectory
                ? $"Its files in `{directory}` change."
                : $"Point it to `{directory}` first, because its files move there from `{oldDirectory}`."
            group agent.Name by (action, App: files.Key, reason);
        return tasks.Select(hosts =>
            $"{hosts.Key.action} {hosts.Key.App} on {HostNames.Short(hosts)}"
            + (hosts.Count() > 1 ? ", one at a time" : "")
            + $". {hosts.Key.reason}"
        );
    }

    /// <summary>Asks for the reload that a deployment avoids, if the team's own files for firewalld change.</summary>
    private static IEnumerable<string> ForFirewalld(TopologyChange change)
    {
        var hosts = change
            .Hosts.Where(host => host.Host.IsDeployed && host.Keys.Any(IsForFirewalld))
            .Select(host => host.Host.Name)
            .ToList();
        if (hosts.Count > 0)
            yield return $"Run `firewall-cmd --reload` on {HostNames.Short(hosts)}, because your files for firewalld "
                + "change. That deletes the rules that others have added at run time, such as those of containers.";

        static bool IsForFirewalld(KeyChange key) =>
            key.Path.StartsWith("files./etc/firewalld/", StringComparison.Ordinal);
    }

    private static IEnumerable<string> ForPermissions(TopologyChange change) =>
        from holder in RightsChange.Find(change)
        where holder is { Relation: Relation.Same, New.App.Preset.ReloadsForPermissions: true }
        group holder.Place by holder.New.App!.Name into hosts
        select $"Reload {hosts.Key} on {HostNames.Short(hosts)}. Its permissions change.";

    private static IEnumerable<string> ForPrometheus(TopologyChange change)
    {
        if (change.Old == change.New)
            yield break;
        var old = ListPrometheusFiles(change.Old);
        var next = ListPrometheusFiles(change.New);
        var changed = next.Except(old).Select(file => file.Path).ToList();
        if (old.Count > 0 && next.Count == 0)
            yield return "Remove the cluster's jobs and alerts from Prometheus.";
        else if (changed.Count > 0)
        {
            List<string> parts = [.. changed.Select(path => $"`{path["prometheus/".Length..]}`")];
            if (NeedsNewCredentials(change))
                parts.Add("its secrets");
            yield return $"Copy {Sentences.List(parts)} to Prometheus as the bundle's README shows, and reload it.";
        }

        // A main file that several inventories share would go on loading the old rules.
        if (change is { Old.Monitoring: { Alerts: true, Cluster: var cluster }, New.Monitoring.Alerts: false })
            yield return $"Delete `rules/consul-{cluster}.rules.yml` on the Prometheus machine, and reload Prometheus.";
    }

    private static bool NeedsNewCredentials(TopologyChange change)
    {
        var old = PrometheusEmitter.ListCredentialFiles(change.Old);
        return PrometheusEmitter.ListCredentialFiles(change.New).Except(old).Any();
    }

    /// <summary>The files that Prometheus reads: not the description of the alerts, and not their test.</summary>
    private static List<BundleFile> ListPrometheusFiles(Topology topology) =>
        [
            .. from file in BundleBuilder.PrometheusFiles(topology)
            where Path.GetExtension(file.Path) == ".yml" && !file.Path.EndsWith(".test.yml", StringComparison.Ordinal)
            select file,
        ];
}
