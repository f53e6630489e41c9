using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The services of a level, for all hosts that share it. The key is the default for id and name.</summary>
internal sealed class DeclaredServices
{
    private readonly ImmutableArray<DeclaredService> _services;

    /// <summary>What rules see: the services as they are written, but with only Consul's keys.</summary>
    private readonly MapValue _declared;

    private readonly bool _hasPlaceholders;

    /// <summary>The instances of all hosts, once they are known. It stays default if hosts can differ.</summary>
    private ImmutableArray<Service> _shared;

    public DeclaredServices(MapValue services)
    {
        _services =
        [
            .. from entry in services.Entries
            where entry.Value is MapValue
            select new DeclaredService(entry, (MapValue)entry.Value, ListDefaults(entry.Key)),
        ];
        _declared = services.Select(entry => (entry.Value as MapValue)?.Without("loop", "managed") ?? entry.Value);
        _hasPlaceholders = services.HasPlaceholders;
    }

    /// <summary>The instances of a host, and its <see cref="Agent.DeclaredServices"/>.</summary>
    public (ImmutableArray<Service> Instances, MapValue Declared) Read(
        Placeholders placeholders,
        ExpandedTypes types,
        FindingBag findings
    )
    {
        if (!_shared.IsDefault)
            return (_shared, _declared);
        placeholders.HasExpandedCollection = false;
        var instances = new List<Service>(_services.Length);
        var keys = new List<Entry>(_services.Length);
        foreach (var service in _services)
        {
            service.AddInstances(instances, placeholders, types, findings);
            while (keys.Count < instances.Count)
                keys.Add(service.HasLoop ? service.Entry with { Key = instances[keys.Count].Id } : service.Entry);
        }

        // Looped instances stand where they would if they were written out, whatever the order of their items.
        var sorted = keys.Zip(instances);
        if (_services.Any(service => service.HasLoop))
            sorted = [.. sorted.OrderBy(pair => pair.First.Key, StringComparer.Ordinal)];
        ImmutableArray<Service> all = [.. sorted.Select(pair => pair.Second)];
        if (!_hasPlaceholders)
            _shared = all;
        // Rules need the expanded values if a placeholder stood for a whole list or map.
        if (!placeholders.HasExpandedCollection && !_services.Any(service => service.HidesPlaceholders))
            return (all, _declared);
        var expanded = sorted.Select(pair => new Entry(pair.Second.Id, pair.First.KeySpan, pair.Second.Definition));
        return (all, MapValue.Sorted(expanded, _declared.Origin));
    }

    private static MapValue ListDefaults(string key) => MapValue.Derived(("id", key), ("name", key));
}
