namespace ConsulGen.Plan;

/// <summary>The commands that apply a change.</summary>
/// <param name="Prune">The names for <c>consulgen_prune</c>: everything that the playbook must remove.</param>
/// <param name="StartsCluster">Whether the playbook needs <c>consulgen_new_cluster=true</c>.</param>
/// <param name="Commands">For a shell. <c>HOSTS</c> and <c>SECRETS</c> stand for the user's paths.</param>
public sealed record Deployment(ImmutableArray<string> Prune, bool StartsCluster, ImmutableArray<string> Commands)
{
    /// <summary>With more names, the command consents to all removals. Nobody could review or paste them.</summary>
    private const int MaxNames = 100;

    public bool NeedsSecrets { get; private init; }

    /// <summary>Ansible's pattern for the hosts that change. Null if the playbook must run on all hosts.</summary>
    public string? Limit { get; private init; }

    internal static Deployment Create(TopologyChange change, ClusterObjects objects, string inventory)
    {
        ImmutableArray<string> prune = [.. FindRemovals(change, objects).Distinct(StringComparer.Ordinal)];
        var starts = change.Datacenters.Any(d => !d.IsLive && d.New?.Servers.Any(s => s.IsManaged) is true);
        var needsSecrets = !change.New.RequiredSecrets.IsEmpty;
        var commands = new List<string>();
        if (needsSecrets)
            commands.Add(
                Shell.Line("consulgen", "secrets", inventory, "-o", "SECRETS")
                    + (change.New.RequiredSecrets.Clusters.Any(c => HasFirstSecrets(c, change)) ? " --new-cluster" : "")
            );
        commands.Add(Shell.Line("consulgen", "build", inventory));
        var playbook = DeployCommand.Create(change.New.Name, needsSecrets ? "SECRETS" : null).ToList();
        var consent = prune.Length > MaxNames ? "true" : string.Join(',', prune);
        if (!prune.IsEmpty)
            playbook.AddRange(["-e", DeployCommand.Variable("consulgen_prune", consent)]);
        if (starts)
            playbook.AddRange(["-e", "consulgen_new_cluster=true"]);
        var limit = prune.IsEmpty && !starts ? HostLimit.Create(change, objects) : null;
        if (limit is not null)
            playbook.AddRange(["--limit", limit]);
        return new Deployment(prune, starts, [.. commands, Shell.Line(playbook)])
        {
            NeedsSecrets = needsSecrets,
            Limit = limit,
        };
    }

    /// <summary>Unmanaged servers have secrets that only their owners can provide.</summary>
    private static bool HasFirstSecrets(ClusterSecrets cluster, TopologyChange change) =>
        !cluster.IsEmpty
        && cluster.Datacenters.Any(d => d.Servers.Any(s => s.IsManaged))
        && !change.Old.RequiredSecrets.Clusters.Any(old =>
            !old.IsEmpty && old.Datacenters.Any(d => cluster.Datacenters.Any(next => next.Name == d.Name))
        );

    /// <summary>The name of a host or datacenter covers what belongs to it.</summary>
    private static IEnumerable<string> FindRemovals(TopologyChange change, ClusterObjects objects)
    {
        var datacenters = change.Datacenters.Where(d => d.New is null).Select(d => d.Name).ToHashSet();
        var hosts = change
            .Agents.Where(a => a.Update is HostUpdate.Remove or HostUpdate.Replace)
            .Select(a => (Host)a.Old!)
            .Concat(
                change.LoadBalancers.Where(b => b.Update is HostUpdate.Remove or HostUpdate.Replace).Select(b => b.Old!)
            )
            .Where(h => h.IsManaged)
            .ToList();
        var paths = hosts.Select(h => h.BundlePath).ToHashSet(StringComparer.Ordinal);
        var namesakes = change.Old.Hosts.ToLookup(h => h.Name, StringComparer.Ordinal);
        return
        [
            .. datacenters.Where(d => !change.IsAbandoned(d)).Select(d => "datacenter:" + d),
            .. hosts
                .Where(h => !datacenters.Contains(h.Datacenter))
                .Select(h => namesakes[h.Name].Count() > 1 ? $"{h.Datacenter}/{h.Name}" : h.Name),
            .. objects
                .Changes.Where(o => o.New is null && !paths.Contains(o.Old!.Owner?.BundlePath ?? ""))
                .Select(o => o.Old!.PruneName),
        ];
    }
}
