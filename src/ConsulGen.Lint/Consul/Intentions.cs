using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Which services can call each other in the mesh. The intention with the most precise names applies, the called
/// service's name first. Without one, the agents' default applies. Source: Consul's documentation "Service intentions,
/// precedence". Tried with 1.18.2, where names are case-sensitive.
/// </summary>
public sealed class Intentions
{
    private readonly Dictionary<(string Called, string Caller), Intention> _written = [];
    private readonly Intention _default;

    /// <param name="reported">The topology whose configuration entries the cluster has.</param>
    /// <param name="datacenter">The datacenter whose agents run the proxies.</param>
    public Intentions(Topology reported, Datacenter datacenter)
    {
        _default = new Intention(
            datacenter.Agents.Select(a => a.Mesh.AllowsCallsByDefault).Distinct().ToList() is [var takes]
                ? takes
                : null,
            null
        );
        foreach (var entry in reported.EntriesIn(datacenter.Name))
            Add(new EntryFields(entry.Body), isWritten: true);
        // The leader writes bootstrap entries only if they don't exist yet.
        foreach (var server in reported.Agents.Where(a => a.IsServer))
            if (server.BootstrapEntries is { } entries)
                foreach (var entry in entries.Items.OfType<MapValue>())
                    Add(new EntryFields(entry), isWritten: false);
    }

    public Intention For(MeshCall call) => For(call.Caller, call.Destination);

    public Intention For(string source, string destination)
    {
        foreach (var called in (ReadOnlySpan<string>)[destination, "*"])
            foreach (var caller in (ReadOnlySpan<string>)[source, "*"])
                if (_written.TryGetValue((called, caller), out var intention))
                    return intention;
        return _default;
    }

    private void Add(EntryFields entry, bool isWritten)
    {
        if (entry.Kind != "service-intentions")
            return;
        foreach (var source in entry.Items("sources"))
        {
            // The source is a service of another cluster.
            if (source.Has("peer"))
                continue;
            var key = (entry.Text("name"), source.Text("name"));
            var isClear =
                isWritten
                && !_written.ContainsKey(key)
                && !entry.Has("jwt")
                && source.Count("permissions", "sameness_group") == 0
                && Tenancy.IsDefault(entry.Map)
                && Tenancy.IsDefault(source.Map);
            _written[key] = new Intention(
                isClear
                    ? source.Text("action") switch
                    {
                        "allow" => true,
                        "deny" => false,
                        _ => null,
                    }
                    : null,
                source.Map
            );
        }
    }
}

/// <summary>What the intentions decide about a call, and the source that decides it.</summary>
/// <param name="Allows">Null if it depends on the request, or on something that isn't in the inventory.</param>
/// <param name="Source">The intention in the inventory. Null for the default.</param>
public readonly record struct Intention(bool? Allows, MapValue? Source);
