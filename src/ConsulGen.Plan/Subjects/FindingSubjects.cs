using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Completes the subjects of an input's findings with what their positions show. Not thread-safe.</summary>
public sealed class FindingSubjects(Compilation input)
{
    private readonly Dictionary<SourceText, YamlKeyPaths> _keyPaths = [];

    private ILookup<SourceSpan, Host> HostsByPosition =>
        field ??= HostLines.FindHosts(
            (input as ResolvedInput)?.Topology ?? new("", []),
            input.Findings.Concat(input.Suppressed).Select(finding => finding.Span)
        );

    public Subject Find(Finding finding)
    {
        var keys = FindKeys(finding.Span) ?? [];
        var stated = finding.Subject;
        return new Subject
        {
            Keys = keys,
            Hosts = stated.Hosts.IsEmpty ? [.. FindHosts(finding).Select(host => host.Name).Distinct()] : stated.Hosts,
            Objects = [.. ListObjects(keys).Union(stated.Objects)],
        };
    }

    /// <summary>The keys that lead to a position. Null if it isn't in the YAML of an inventory.</summary>
    public ImmutableArray<string>? FindKeys(SourceSpan span)
    {
        if (span.Source is not { } file || input is not CompiledInventory inventory || !input.YamlFiles.Contains(file))
            return null;
        return [.. _keyPaths.GetOrAdd(file, _ => new YamlKeyPaths(inventory.Trees.GetValueOrDefault(file))).Find(span)];
    }

    /// <summary>The hosts that get the finding's line.</summary>
    internal IEnumerable<Host> FindHosts(Finding finding) => HostsByPosition[HostLines.ToStart(finding.Span)];

    /// <summary>The keys below the level, such as <c>agent.ports</c> of <c>datacenters.dc1.agent.ports</c>.</summary>
    internal static ImmutableArray<string> RemoveLevel(ImmutableArray<string> keys) =>
        keys switch
        {
            ["datacenters" or "groups" or "hosts" or "traits", _, .. var rest] => RemoveLevel(rest),
            ["servers" or "clients" or "load_balancers", .. var rest] => RemoveLevel(rest),
            _ => keys,
        };

    private static IEnumerable<NamedObject> ListObjects(ImmutableArray<string> keys)
    {
        if (keys is ["datacenters", var datacenter, ..])
            yield return new(ObjectKind.Datacenter, datacenter);
        if (RemoveLevel(keys) is [("services" or "apps") and var section, var name, ..])
            yield return new(section == "apps" ? ObjectKind.App : ObjectKind.Service, name);
    }
}
