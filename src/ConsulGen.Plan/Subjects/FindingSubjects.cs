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
            input.Findings.Concat(input.Suppressed).SelectMany(finding => finding.Facts, (_, fact) => fact.Span)
        );

    private ILookup<string, Host> HostsByName =>
        field ??= ((input as ResolvedInput)?.Topology.Hosts ?? []).ToLookup(host => host.Name);

    public Subject Find(Finding finding)
    {
        var keys = FindKeys(finding.Span) ?? [];
        var stated = finding.Subject;
        var hosts = finding.Facts.SelectMany(FindHosts).Select(host => host.Name).Distinct();
        return new Subject
        {
            Keys = keys,
            Hosts = stated.Hosts.IsEmpty ? [.. hosts] : stated.Hosts,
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

    /// <summary>
    /// The name at a position, such as an item of <c>uses.services</c>. Empty for a key, and for a number, an address
    /// or a version, because another one of these is the same mistake.
    /// </summary>
    public string FindName(SourceSpan span)
    {
        var text = span.Text.Trim('"', '\'');
        return text is [var first, ..] && char.IsLetter(first) && text != FindKeys(span)?.LastOrDefault() ? text : "";
    }

    /// <summary>Whether the fact is about its host's own value, and not about a line of its group.</summary>
    public bool IsOwn(Fact fact)
    {
        if (fact.Host is null)
            return false;
        if (fact.Span.Via?.Host is not null || FindKeys(fact.Span) is not { } keys)
            return true;
        return keys[..^RemoveLevel(keys).Length].Contains("hosts");
    }

    /// <summary>The host of a fact, or else all that get its line.</summary>
    internal IEnumerable<Host> FindHosts(Fact fact) =>
        fact.Host is null
            ? HostsByPosition[HostLines.ToStart(fact.Span)]
            : HostsByName[fact.Host].Where(host => host.Datacenter == (fact.Datacenter ?? host.Datacenter));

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
