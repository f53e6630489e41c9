using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>An agent's services in the inventory's form: by id, and without what follows from the id.</summary>
internal static class ServiceDefinitions
{
    private const int FirstSidecarPort = 21000;

    /// <summary>
    /// Writes down the ports that Consul gives to sidecars, if they depend on the order of the services. A bundle has
    /// another order. Each sidecar gets the lowest free port (agent/sidecar_service.go).
    /// </summary>
    public static MapValue PinSidecarPorts(MapValue config)
    {
        var services = config["services"].ListItems<MapValue>().ToList();
        var next = config.Map("ports").Number("sidecar_min_port") ?? FirstSidecarPort;
        var competitors = services.Count(s => SidecarOf(s) is not null || s.Number("port") >= next);
        if (competitors < 2 || next < 1)
            return config;
        var used = new HashSet<int?>();
        for (var i = 0; i < services.Count; i++)
        {
            used.Add(services[i].Number("port"));
            if (SidecarOf(services[i]) is not { } sidecar)
                continue;
            while (used.Contains(next))
                next++;
            var port = sidecar.PositiveNumber("port") ?? next;
            used.Add(port);
            var pinned = MapValue.Nest(["connect", "sidecar_service", "port"], ScalarValue.From(port));
            if (port != sidecar.Number("port"))
                services[i] = MapValue.Sorted(Merge.Maps(services[i], pinned).Entries, services[i].Origin);
        }

        return config.Select(e => e is { Key: "services", Value: ListValue list } ? list.With([.. services]) : e.Value);

        static MapValue? SidecarOf(MapValue service) => service.At("connect", "sidecar_service") as MapValue;
    }

    public static MapValue ById(ListValue services, FindingBag findings)
    {
        var entries = new Dictionary<string, Entry>(StringComparer.Ordinal);
        foreach (var service in services.Items.OfType<MapValue>())
        {
            var name = service.Text("name") ?? "";
            var id = service.Text("id") is { Length: > 0 } own ? own : name;
            if (name.Length == 0)
                findings.Add(
                    ConfigText.FormRule,
                    service.Span,
                    "This service has no name, so Consul rejects it.",
                    "Set its `name`."
                );
            if (id.Length == 0)
                continue;
            // In an inventory, a key that ends with `+` adds to a list, so the key drops that character.
            var key = id.TrimEnd('+') is { Length: > 0 } plain ? plain : "service";
            if (entries.TryGetValue(key, out var earlier))
                findings.Add(
                    ImportRules.DuplicateServiceId,
                    earlier.KeySpan,
                    $"The agent has another service with the ID {TruncatedText.Truncate(id)}, and registers only "
                        + "the last one.",
                    "If they run on different hosts, move each to its host. Otherwise, give each its own `id`."
                );
            // The key in `services` is the default of `id` and `name`, so they are left out if they equal it.
            var definition = id == key ? service.Without("id") : service;
            if (name == key || name.Length == 0)
                definition = definition.Without("name");
            entries[key] = new Entry(key, service.Span, definition);
        }

        return MapValue.Sorted(entries.Values, services.Origin);
    }
}
