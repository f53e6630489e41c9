using System.Collections.Concurrent;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// A check of rendered files. It keeps only what it has found. Several threads call it, in any order. Files are
/// rendered when something reads them, so it should read only those that it needs.
/// </summary>
public interface IFileCheck
{
    /// <summary>Gets each managed host and pool once.</summary>
    void Check(HostPart part);

    /// <summary>Gets the files that belong to no host.</summary>
    void Check(Lazy<List<BundleFile>> clusterFiles);

    /// <summary>Is called last, on one thread.</summary>
    void Report(FindingBag findings);
}

/// <summary>
/// Gives each part of a bundle to all checks of files, once. A command that writes or compares the bundle renders it
/// through this pass, so that the checks read the same files. Thread-safe.
/// </summary>
public sealed class FilePass(Topology topology, ImmutableArray<IFileCheck> checks)
{
    private const string ClusterPart = "";

    private readonly ConcurrentDictionary<string, bool> _checked = [];

    /// <summary>Checks the parts that no bundle has rendered, and reports what all checks have found.</summary>
    public void Finish(FindingBag findings)
    {
        List<Host> hosts = [.. topology.Managed.Hosts.Where(host => !_checked.ContainsKey(host.BundlePath))];
        ParallelWork.ForEach(hosts, host => Check(new HostPart(host, topology, isForReview: true)));
        Check(new Lazy<List<BundleFile>>(() => BundleBuilder.ListClusterFiles(topology)));
        foreach (var check in checks)
            check.Report(findings);
    }

    internal void Check(HostPart part)
    {
        if (_checked.TryAdd(part.Host.BundlePath, true))
            foreach (var check in checks)
                check.Check(part);
    }

    internal void Check(Lazy<List<BundleFile>> clusterFiles)
    {
        if (_checked.TryAdd(ClusterPart, true))
            foreach (var check in checks)
                check.Check(clusterFiles);
    }
}
