using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Which services can call each other in the mesh. The intention with the most precise names applies, the called
/// service's name first. Without one, the agents' default applies. Source: Consul's documentation "Service intentions,
/// precedence". Tried with 1.18.2, where names are case-sensitive.
/// </summary>
public sealed class Intentions
{
    private readonly Dictionary<(string Called, string Caller), Intention> _written = [];
    private readonly Intention _default;

    /// <param name="topology">The topology whose configuration entries the cluster has.</param>
    /// <param name="datacenter">The datacenter whose agents run the proxies.</param>
    public Intentions(Topology topology, Datacenter datacenter)
    {
        // The default is unknown unless all agents agree.
        var defaults = datacenter.Agents.Select(a => a.Mesh.AllowsCallsByDefault).Distinct().ToList();
        _default = new Intention(Allows: defaults.Count == 1 ? defaults[0] : null, Source: null);
        foreach (var entry in topology.LiveEntriesIn(datacenter.Name))
            Add(new EntryFields(entry.Body));
    }

    /// <summary>The services that have an intention between them. A name can be <c>*</c>.</summary>
    public IEnumerable<(string Called, string Caller)> Pairs => _written.Keys;

    /// <summary>The intention with exactly these names, or null if there is none.</summary>
    public Intention? FindExact(string source, string destination) => _written.GetValueOrDefault((destination, source));

    public Intention For(string source, string destination)
    {
        foreach (var called in (ReadOnlySpan<string>)[destination, "*"])
            foreach (var caller in (ReadOnlySpan<string>)[source, "*"])
                if (_written.TryGetValue((called, caller), out var intention))
                    return intention;
        return _default;
    }

    private void Add(EntryFields entry)
    {
        if (entry.Kind != "service-intentions")
            return;
        foreach (var source in entry.Items("sources"))
        {
            // The source is a service of another cluster.
            if (source.Has("peer"))
                continue;
            var key = (entry.Text("name"), source.Text("name"));
            // The result is unknown for a repeated pair, and for one that depends on a JWT or an Enterprise feature.
            var isClear =
                !_written.ContainsKey(key)
                && !entry.Has("jwt")
                && !source.Has("sameness_group")
                && Tenancy.IsDefault(entry.Map)
                && Tenancy.IsDefault(source.Map);
            bool? allows = isClear && source.Has("action") ? source.Text("action") == "allow" : null;
            _written[key] = new Intention(allows, source.Map)
            {
                Permissions = isClear ? [.. source.Items("permissions")] : [],
                AllowsUnmatched = _default.Allows,
            };
        }
    }
}
