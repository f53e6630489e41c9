using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The parts of the new bundle that are known to be as before, so that a plan needn't render them.</summary>
/// <param name="changedPaths">The files of the new bundle that differ from the old one. Null if unknown.</param>
internal sealed class EqualFiles(IEnumerable<string>? changedPaths)
{
    public static readonly EqualFiles None = new(null);

    private readonly HashSet<string>? _changed = changedPaths?.Select(BundleDifference.GetHostDirectory).ToHashSet();

    public bool IncludePrometheus =>
        _changed?.Any(path => path.StartsWith("prometheus/", StringComparison.Ordinal)) is false;

    /// <remarks>If a host loses a file, its <c>install.conf</c> changes.</remarks>
    public bool Include(Host host) => host.IsDeployed && _changed?.Contains(host.BundlePath) is false;
}
