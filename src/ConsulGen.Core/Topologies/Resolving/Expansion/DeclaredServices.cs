using ConsulGen.Core.Formats;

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
    public (ImmutableArray<Service> Instances, MapValue Declared) Read(Placeholders placeholders)
    {
        if (!_shared.IsDefault)
            return (_shared, _declared);
        // This reports a whole service that is a variable without a value.
        foreach (var entry in _declared.Entries)
            if (entry.Value is not MapValue)
                placeholders.ExpandValue(entry.Value, "services", entry.Key);
        var instances = new List<Service>(_services.Length);
        var keys = new List<Entry>(_services.Length);
        var showsAll = true;
        foreach (var service in _services)
        {
            showsAll &= !service.HidesPlaceholders;
            foreach (var instance in service.ListInstances(placeholders))
            {
                instances.Add(instance);
                keys.Add(service.HasLoop ? service.Entry with { Key = instance.Id } : service.Entry);
                showsAll &= Placeholders.HaveSameShape(service.Entry.Value, instance.Definition);
            }
        }

        // Looped instances stand where they would if they were written out, whatever the order of their items.
        var sorted = keys.Zip(instances);
        if (_services.Any(service => service.HasLoop))
            sorted = [.. sorted.OrderBy(pair => pair.First.Key, StringComparer.Ordinal)];
        ImmutableArray<Service> all = [.. sorted.Select(pair => pair.Second)];
        if (!_hasPlaceholders)
            _shared = all;
        // Rules need the expanded values if a placeholder stood for a whole list or map.
        if (showsAll)
            return (all, _declared);
        var expanded = sorted.Select(pair => new Entry(pair.Second.Id, pair.First.KeySpan, pair.Second.Definition));
        return (all, MapValue.Sorted(expanded, _declared.Origin));
    }

    private static MapValue ListDefaults(string key) => MapValue.Derived(("id", key), ("name", key));
}
