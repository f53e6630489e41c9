using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds the places in an inventory that apply to hosts.</summary>
internal static class HostLines
{
    /// <summary>The origins of all keys and values that the author has written for these hosts.</summary>
    public static IEnumerable<Origin> List(IEnumerable<Host> hosts) =>
        hosts.SelectMany(ListBlocks).Distinct().SelectMany(ListOrigins);

    /// <summary>The positions of all keys and values that a level sets itself, with its variables.</summary>
    public static HashSet<SourceSpan> List(Level level) => [.. ListOrigins(level.Settings).Select(one => one.Span)];

    /// <summary>The hosts that have the key or the value at a position.</summary>
    public static IEnumerable<Host> FindHosts(Topology topology, SourceSpan span)
    {
        var blocks = topology.Hosts.SelectMany(ListBlocks).Distinct();
        var matching = blocks.Where(block => ListOrigins(block).Any(origin => origin.Span == span)).ToHashSet();
        return span.Exists ? topology.Hosts.Where(host => ListBlocks(host).Any(matching.Contains)) : [];
    }

    /// <summary>The hosts that have each of these positions, in one walk. Positions lack their length.</summary>
    public static ILookup<SourceSpan, Host> FindHosts(Topology topology, IEnumerable<SourceSpan> spans)
    {
        var wanted = spans.Where(span => span.Exists).Select(ToStart).ToHashSet();
        var found = new Dictionary<Value, List<SourceSpan>>();
        return (
            from host in wanted.Count == 0 ? [] : topology.Hosts
            let own = Select([host.Span, host.AddressSpan])
            from span in ListBlocks(host).SelectMany(FindIn).Union(own)
            select (span, host)
        ).ToLookup(pair => pair.span, pair => pair.host);

        List<SourceSpan> FindIn(Value block) =>
            found.GetOrAdd(block, _ => Select(ListOrigins(block).Select(origin => origin.Span)));

        List<SourceSpan> Select(IEnumerable<SourceSpan> all) => [.. all.Select(ToStart).Where(wanted.Contains)];
    }

    public static SourceSpan ToStart(SourceSpan span) => new(span.Source, span.Line, span.Column, 0);

    /// <summary>Lists the blocks of settings that apply to a host. The hosts of a group share these objects.</summary>
    private static IEnumerable<Value> ListBlocks(Host host)
    {
        var files = host.CustomFiles.Select(file => file.Source);
        if (host is not Agent agent)
            return [host.Settings, .. files];
        return [host.Settings, agent.DeclaredConfig, agent.DeclaredServices, agent.Install.Source, .. files];
    }

    private static List<Origin> ListOrigins(Value block)
    {
        var origins = new List<Origin>();
        Add(block);
        return origins;

        void Add(Value value)
        {
            origins.Add(value.Origin);
            var entries = (value as MapValue)?.Entries ?? [];
            foreach (var entry in entries)
                origins.Add(entry.Value.Origin with { Span = entry.KeySpan });
            foreach (var entry in entries)
                Add(entry.Value);
            foreach (var item in (value as ListValue)?.Items ?? [])
                Add(item);
        }
    }
}
