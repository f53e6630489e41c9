using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>How to apply a change.</summary>
/// <param name="Prune">The names for <c>--prune</c>: everything that the deployment must remove.</param>
/// <param name="StartsCluster">Whether servers start a datacenter that never ran.</param>
/// <param name="CreatesSecrets">Whether a cluster gets its first secrets.</param>
/// <param name="Command">The <c>consulgen apply</c> command, for a shell.</param>
public sealed record Deployment(ImmutableArray<string> Prune, bool StartsCluster, bool CreatesSecrets, string Command)
{
    /// <summary>
    /// The shell lines that come before <see cref="Command"/> with <c>deploy.hosts: external</c>. Comments stand for
    /// what the team's own tools do.
    /// </summary>
    public ImmutableArray<string> ExportCommands { get; private init; } = [];

    /// <summary>With more names, the command confirms all removals. Nobody could review or paste them.</summary>
    private const int MaxNames = 100;

    internal static Deployment Create(TopologyChange change, ClusterObjects objects, PlanSettings settings)
    {
        var inventory = settings.InventoryPath;
        List<string> words = ["consulgen", "apply", inventory];
        if (settings.OutputPath != Core.Inventories.Inventory.UsualOutput)
            words.AddRange("-o", settings.OutputPath);
        if (change.IsTakeover)
            return new Deployment([], StartsCluster: false, CreatesSecrets: false, Shell.Line(words));

        ImmutableArray<string> prune = [.. FindRemovals(change, objects).Distinct()];
        var starts = change.Datacenters.Any(d => !d.IsLive && d.New is not null && HasManagedServers(d.New));
        var createsSecrets = change.New.RequiredSecrets.Clusters.Any(c => HasFirstSecrets(c, change));
        var installsHosts = !change.New.Deploy.HasExternalHosts;
        if (prune.Length > MaxNames)
            words.Add("--prune-all");
        else if (!prune.IsEmpty)
            words.AddRange(["--prune", NameList.Format(prune)]);
        if (installsHosts && (starts || createsSecrets))
            words.Add("--new-cluster");
        else if (installsHosts && prune.IsEmpty && LeavesMostHostsAlone(change))
            words.Add("--changed");
        var deployment = new Deployment(prune, starts, createsSecrets, Shell.Line(words));
        return deployment with { ExportCommands = [.. deployment.ListExportCommands(change, inventory)] };
    }

    private IEnumerable<string> ListExportCommands(TopologyChange change, string inventory)
    {
        if (!change.New.Deploy.HasExternalHosts)
            yield break;
        var updates = change.Hosts.Where(h => h.Host.IsDeployed).Select(h => h.Update).ToHashSet();
        var adds = updates.Contains(HostUpdate.Add);
        var removes = updates.Contains(HostUpdate.Remove);
        if (!change.ReplacesSecrets && updates.IsSubsetOf([HostUpdate.None, HostUpdate.Remove]))
        {
            if (removes)
                yield return "# Run `install.sh remove` on the removed hosts, on one server at a time.";
            yield break;
        }

        // The first leader with ACLs creates the management token from a file.
        var needsToken = change.New.Agents.Any(HasAcls) && !change.Old.Agents.Any(HasAcls);
        if (!change.New.RequiredSecrets.IsEmpty)
            yield return Shell.Line("consulgen", "secrets", inventory) + (CreatesSecrets ? " --new-cluster" : "");
        var canWriteTokens = !needsToken && !CreatesSecrets && change.Datacenters.All(d => d.IsLive);
        // Hosts may still use what the command prunes, but a new host can't work without its token.
        if (canWriteTokens && (Prune.IsEmpty || adds))
            yield return Command + " # creates the tokens that the new files use";
        else // `export` refuses an outdated bundle.
            yield return Shell.Line("consulgen", "build", inventory);
        var export = Shell.Line("consulgen", "export", inventory, "-o", "export");
        yield return needsToken ? export + " --new-cluster" : export;
        yield return removes
            ? "# In the order of this plan, install the changed hosts, and run `install.sh remove` on the removed ones."
            : "# Install the changed hosts, in the order of this plan.";

        static bool HasAcls(Agent agent) => agent.IsServer && agent.Acl.IsOn;
    }

    /// <summary>
    /// Whether more than half of the hosts stay as they are. Only then is <c>--changed</c> suggested, because that
    /// option doesn't look for drift.
    /// </summary>
    private static bool LeavesMostHostsAlone(TopologyChange change)
    {
        var hosts = change.Hosts.Where(h => h.Host.IsDeployed).ToList();
        return !change.ReplacesSecrets && hosts.Count(h => h.Update == HostUpdate.None) > hosts.Count / 2;
    }

    /// <summary>
    /// Whether the deployment creates the cluster's first secrets. It doesn't if all servers are unmanaged, because
    /// only their owners can provide the secrets.
    /// </summary>
    private static bool HasFirstSecrets(ClusterSecrets cluster, TopologyChange change)
    {
        if (cluster.IsEmpty || !cluster.Datacenters.Any(HasManagedServers))
            return false;
        var hadSecrets = change.Old.RequiredSecrets.Clusters.Where(old => !old.IsEmpty).SelectMany(NameDatacenters);
        return !hadSecrets.Intersect(NameDatacenters(cluster)).Any();

        static IEnumerable<string> NameDatacenters(ClusterSecrets secrets) => secrets.Datacenters.Select(d => d.Name);
    }

    private static bool HasManagedServers(Datacenter datacenter) => datacenter.Servers.Any(server => server.IsManaged);

    /// <summary>
    /// Lists the names for <c>--prune</c>. It leaves out what belongs to a listed host or datacenter.
    /// </summary>
    private static IEnumerable<string> FindRemovals(TopologyChange change, ClusterObjects objects)
    {
        var datacenters = change.Datacenters.Where(d => d.New is null).Select(d => d.Name).ToHashSet();
        var agents = change.Agents.Where(a => RemovesOldHost(a.Update)).Select(a => (Host)a.Old!);
        var balancers = change.LoadBalancers.Where(b => RemovesOldHost(b.Update)).Select(b => b.Old!);
        var hosts = agents.Concat(balancers).Where(host => host.IsDeployed).ToList();
        var paths = hosts.Select(host => host.BundlePath).ToHashSet();
        var removedObjects = objects.Changes.Where(o => o.New is null).Select(o => o.Old!);
        var hostsByName = change.Old.Hosts.ToLookup(host => host.Name);
        return
        [
            .. datacenters.Where(name => !change.IsAbandoned(name)).Select(name => "datacenter:" + name),
            .. hosts.Where(host => !datacenters.Contains(host.Datacenter)).Select(NameUniquely),
            .. removedObjects.Where(o => !paths.Contains(o.Owner?.BundlePath ?? "")).Select(o => o.PruneName),
        ];

        static bool RemovesOldHost(HostUpdate update) => update is HostUpdate.Remove or HostUpdate.Replace;

        string NameUniquely(Host host) =>
            hostsByName[host.Name].Count() > 1 ? $"{host.Datacenter}/{host.Name}" : host.Name;
    }
}
