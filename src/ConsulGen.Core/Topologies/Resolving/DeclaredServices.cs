using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The services of a level, for all hosts that share it. The key is the default for id and name.</summary>
internal sealed class DeclaredServices
{
    private readonly ImmutableArray<(string Key, MapValue Definition)> _declared;
    private readonly ImmutableArray<Service> _services;
    private readonly bool _areSame;

    public DeclaredServices(MapValue services)
    {
        _declared = [.. services.Entries.Where(e => e.Value is MapValue).Select(e => (e.Key, (MapValue)e.Value))];
        _services = [.. _declared.Select(d => CreateNamedService(d.Key, d.Definition))];
        _areSame = !services.HasPlaceholders;
    }

    /// <summary>The services of a host, with expanded placeholders.</summary>
    public ImmutableArray<Service> Read(Placeholders placeholders, ExpandedTypes types)
    {
        if (_areSame)
            return _services;
        var services = ImmutableArray.CreateBuilder<Service>(_services.Length);
        for (var i = 0; i < _services.Length; i++)
        {
            var (key, definition) = _declared[i];
            if (!definition.HasPlaceholders)
                services.Add(_services[i]);
            // The key becomes the ID and the name. Expand the definition first, so that a `${` in the key stays
            // literal.
            else if (key.Contains('$', StringComparison.Ordinal))
                services.Add(CreateNamedService(key, Expand(definition)));
            else
                services.Add(Service(key, Expand(_services[i].Definition)));
        }

        return services.MoveToImmutable();

        MapValue Expand(MapValue definition) => types.Fit(definition, placeholders.Expand(definition), "service.");
    }

    private static Service CreateNamedService(string key, MapValue definition)
    {
        var name = ScalarValue.From(key);
        return Service(
            key,
            Merge.Maps(
                MapValue.Sorted(
                    [new Entry("id", SourceSpan.None, name), new Entry("name", SourceSpan.None, name)],
                    Origin.Derived
                ),
                definition
            )
        );
    }

    private static Service Service(string key, MapValue definition)
    {
        var full = Merge.Prune(definition);
        return new Service(full.Text("id") ?? key, full);
    }
}
