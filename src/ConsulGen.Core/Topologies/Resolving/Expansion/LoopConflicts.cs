using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Finds items of a service's <c>loop</c> that give the same ID or port.</summary>
internal static class LoopConflicts
{
    private const string Rule = "loop-items-conflict";

    /// <summary>Returns the instances, each ID once.</summary>
    /// <param name="service">The key, and the definition with placeholders.</param>
    public static List<Service> RemoveAndReport(
        List<(Value Item, Service Instance)> looped,
        Entry service,
        FindingBag findings
    )
    {
        // The catalog ignores the case of IDs.
        var ids = new Dictionary<string, Value>(StringComparer.OrdinalIgnoreCase);
        var ports = new Dictionary<(string? Address, int Port, string? Name), Value>();
        // A fixed port for several names is no mistake: a web server has one port for all its sites.
        var isPortFixed = !UsesItem("port");
        var kept = new List<Service>(looped.Count);
        foreach (var (item, instance) in looped)
        {
            if (!ids.TryAdd(instance.Id, item))
            {
                Report(ids[instance.Id], item, $"ID `{instance.Id.Truncate()}`", "id");
                continue;
            }

            kept.Add(instance);
            if (instance.Definition.PositiveNumber("port") is not { } port)
                continue;
            var endpoint = (instance.Definition.Text("address"), port, isPortFixed ? instance.Name : null);
            if (!ports.TryAdd(endpoint, item))
                Report(ports[endpoint], item, FormattableString.Invariant($"port {port}"), "port");
        }

        return kept;

        bool UsesItem(string key) =>
            ((MapValue)service.Value)[key] is { } value
            && value.Texts().Any(text => text.Contains("${item", StringComparison.Ordinal));

        void Report(Value first, Value second, string what, string key)
        {
            var own = (second as MapValue)?.Entries.Where(entry => entry.Value is ScalarValue) ?? [];
            var example = own.OrderBy(entry => ValueComparison.AreEqual(entry.Value, (first as MapValue)?[entry.Key]))
                .ThenBy(entry => entry.Key != key)
                .FirstOrDefault()?.Key;
            var placeholder = example is null ? "${item}" : $"${{item.{example.Truncate()}}}";
            findings.Add(
                Rule,
                second.Span.Exists ? second.Span : service.KeySpan,
                $"The items {ServiceScope.DescribeItem(first)} and {ServiceScope.DescribeItem(second)} give two "
                    + $"instances of `{service.Key.Truncate()}` the {what}.",
                UsesItem(key) ? "Change or remove one of the two items."
                    : key == "id" ? $"Give each instance its own ID: `id: \"{service.Key.Truncate()}-{placeholder}\"`."
                    : "Give each item its own port, and use it: `port: \"${item.port}\"`."
            );
        }
    }
}
