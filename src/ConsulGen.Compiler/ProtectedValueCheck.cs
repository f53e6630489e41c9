using System.Buffers;
using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>
/// Keeps a value that the team protects from each file with less protection. That holds for variables and for source
/// files, whether Git ignores them, or a filter or Ansible Vault encrypts them.
/// </summary>
internal sealed class ProtectedValueCheck : IFileCheck
{
    private readonly Topology _topology;
    private readonly ISecretOrigins? _origins;
    private readonly List<ProtectedValue> _inExposedLists;
    private readonly List<Destinations> _pending;
    private readonly ConcurrentBag<string> _allPaths = [];

    /// <param name="origins">Null if nobody can ask Git. No list of hosts is protected then.</param>
    public ProtectedValueCheck(Topology topology, ImmutableArray<ProtectedValue> values, ISecretOrigins? origins)
    {
        _topology = topology;
        _origins = origins;
        var byExposure = values.ToLookup(value =>
            value.HostList is { } list && origins?.FindProtection(list)?.Covers(value.Protection) is not true
        );
        _inExposedLists = [.. byExposure[true]];
        _pending = [.. byExposure[false].Select(value => new Destinations(value, topology))];
    }

    /// <summary>Whether the files of the bundle must show where a value goes.</summary>
    public bool NeedsFiles => _pending.Count > 0;

    /// <summary>Reports what needs no rendered file, because an export is saved even if nothing renders.</summary>
    public void ReportLists(FindingBag findings)
    {
        foreach (var value in _inExposedLists)
            Report(value, "the list of hosts", findings);
    }

    /// <summary>Whether this check decides about a custom file, whatever the form of its content.</summary>
    /// <param name="span">The <see cref="CustomFile.Span"/>.</param>
    public bool DecidesAbout(SourceSpan span) => _pending.Exists(value => value.CustomFiles.Contains(span));

    public void Check(HostPart part)
    {
        var host = part.Host;
        Search(part.Files, isHost: host is not Agent { Pool: not null });
        foreach (var own in _topology.GetCustomFiles(host))
            foreach (var found in _pending.Where(found => ProtectedValues.Reaches(found.Value, own)))
                found.Paths.Add($"{host.BundlePath}/rootfs{host.ResolveLinks(own.File.Path)}");
    }

    public void Check(Lazy<List<BundleFile>> clusterFiles) => Search(clusterFiles.Value, isHost: false);

    public void Report(FindingBag findings)
    {
        foreach (var found in _pending)
        {
            IEnumerable<string> paths = (found.Paths.IsEmpty ? _allPaths : found.Paths).Order(StringComparer.Ordinal);
            if (_topology.Deploy.Vendor)
                paths = paths.Append(InventorySource.FileName);
            if (_origins?.FindExposed(_topology, paths, found.Value.Protection) is { } path)
                Report(found.Value, found.Paths.IsEmpty ? "the bundle" : $"`{path}`", findings);
        }
    }

    private void Search(List<BundleFile> files, bool isHost)
    {
        // A host has a custom file only at its own path, but a pool's user data can have a copy.
        var wanted = _pending.FindAll(value => !isHost || value.CustomFiles.Count == 0);
        foreach (var file in files)
        {
            _allPaths.Add(file.Path);
            foreach (var value in wanted.Where(value => file.Text.AsSpan().ContainsAny(value.Traces)))
                value.Paths.Add(file.Path);
        }
    }

    private static void Report(ProtectedValue value, string destination, FindingBag findings) =>
        findings.Add(
            value.Rule,
            value.Span,
            $"{value.Subject} would be in plain text in {destination}, which you commit to Git.",
            value.Help
        );

    /// <summary>Collects the files of the bundle that get a value.</summary>
    private sealed class Destinations
    {
        public Destinations(ProtectedValue value, Topology topology)
        {
            Value = value;
            Traces = SearchValues.Create([.. value.Traces], StringComparison.Ordinal);
            var files = topology.Managed.Hosts.SelectMany(host => host.CustomFiles);
            CustomFiles = [.. files.Where(file => ProtectedValues.IsSourceOf(value, file)).Select(file => file.Span)];
        }

        public ProtectedValue Value { get; }

        public SearchValues<string> Traces { get; }

        public ConcurrentBag<string> Paths { get; } = [];

        /// <summary>The positions of the custom files that have it as their source or template.</summary>
        public HashSet<SourceSpan> CustomFiles { get; }
    }
}
