using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>An agent's services in the inventory's form: by id, and without what follows from the id.</summary>
internal static class ServiceDefinitions
{
    public static MapValue ById(ListValue services, FindingBag findings)
    {
        var entries = new Dictionary<string, Entry>(StringComparer.Ordinal);
        foreach (var service in services.Items.OfType<MapValue>())
        {
            var name = service.Text("name") ?? "";
            var id = service.Text("id") is { Length: > 0 } own ? own : name;
            if (id.Length == 0)
            {
                findings.Add(
                    ImportRules.NotCarriedOver,
                    service.Span,
                    "This service has no name, so Consul rejects it.",
                    "Set its `name`, and import again."
                );
                continue;
            }

            // A key with a plus at its end would add to a list.
            var key = id.TrimEnd('+') is { Length: > 0 } plain ? plain : "service";
            if (entries.TryGetValue(key, out var earlier))
                findings.Add(
                    ImportRules.Todo,
                    earlier.KeySpan,
                    $"The agent has another service with the ID {TruncatedText.Truncate(id)}. The inventory has only "
                        + "the last one.",
                    "If they run on different hosts, move each to its host. Otherwise, give each its own `id`."
                );
            var definition = service.Without(id == key ? "id" : "", name == key || name.Length == 0 ? "name" : "");
            entries[key] = new Entry(key, service.Span, definition);
        }

        return MapValue.Sorted(entries.Values, services.Origin);
    }
}
