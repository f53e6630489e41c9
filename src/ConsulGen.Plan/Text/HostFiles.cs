using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The paths that change on a host that stays, for teams that copy the bundle with their own tools.</summary>
/// <param name="Changed">The files that are new, or get another content, owner or mode.</param>
public sealed record HostFiles(Host Host, List<string> Changed, List<string> Removed)
{
    private const int MaxLines = 10;

    public static IEnumerable<HostFiles> List(ChangePlan plan) =>
        from change in plan.Change?.Hosts ?? []
        where change.Host.IsDeployed && !change.Files.IsDefaultOrEmpty
        let files = Compare(change, plan.Change!)
        where files.Changed.Count + files.Removed.Count > 0
        select files;

    /// <summary>A line for each file that hosts lose, such as <c>/etc/app.conf on web[1:3]</c>.</summary>
    public static IEnumerable<string> DescribeRemoved(ChangePlan plan)
    {
        var hosts = List(plan).SelectMany(files => files.Removed, (files, path) => (files.Host, Path: path));
        var paths = hosts.GroupBy(one => one.Path, one => one.Host).ToList();
        foreach (var path in paths.OrderBy(path => path.Key, StringComparer.Ordinal).Take(MaxLines))
            yield return $"{path.Key.Truncate(200)} on {PlanText.Describe(path, plan.Change!)}";
        if (paths.Count > MaxLines)
            yield return $"and {paths.Count - MaxLines} more, which `plan --format json` lists";
    }

    private static HostFiles Compare(HostChange change, TopologyChange whole)
    {
        var (old, next) = (change.Old ?? change.Host, change.Host);
        var paths = change.Files.ToLookup(file => file.IsRemoved, file => file.FindPathOn(file.IsRemoved ? old : next));
        var oldSecrets = old.IsDeployed ? ListSecrets(old, whole.OldOf(old.Datacenter)) : [];
        var changed = paths[false].Concat(ListSecrets(next, whole.New).Except(oldSecrets).Select(file => file.Path));
        // A team can take over a secret's file, such as a certificate, and the agent still reads it.
        var removed = oldSecrets
            .Select(file => file.Path)
            .Concat(paths[true])
            .Except(CopiedFile.ListReadSecrets(next, whole.New).Concat(paths[false]));
        return new(next, Sort(changed), Sort(removed));

        static List<CopiedFile> ListSecrets(Host host, Topology topology) =>
            [.. CopiedFile.ListSecrets(host, topology).Where(file => !file.IsOptional)];

        static List<string> Sort(IEnumerable<string?> paths) =>
            [.. paths.OfType<string>().Distinct().Order(StringComparer.Ordinal)];
    }
}
