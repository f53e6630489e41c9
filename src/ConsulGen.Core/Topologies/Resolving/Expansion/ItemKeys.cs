using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Compares the keys that the items of loops have with those that services use. Each host can have its own items, and
/// several services can share them, so only all hosts together show a mistake.
/// </summary>
internal sealed class ItemKeys
{
    private const string EssentialRule = "unused-item-key";

    /// <summary>The placeholders that had a value for some item.</summary>
    private readonly HashSet<(string Name, SourceSpan Span)> _found = [];

    /// <summary>The placeholders that lacked one, each with the first such item.</summary>
    private readonly Dictionary<(string Name, SourceSpan Span), Value> _leftOut = [];

    private readonly HashSet<SourceSpan> _usedKeys = [];

    /// <summary>Keys that are a mistake, unless another service uses them.</summary>
    private readonly Dictionary<SourceSpan, SuspectKey> _suspects = [];

    /// <summary>Records an instance of a loop after its expansion.</summary>
    /// <param name="service">The key, and the definition with placeholders.</param>
    public void Add(Entry service, ServiceScope instance)
    {
        foreach (var (name, span, isLeftOut) in instance.Uses)
            if (isLeftOut)
                _leftOut.TryAdd((name, span), instance.Item!);
            else
                _found.Add((name, span));
        if (instance.Item is not MapValue item)
            return;
        var used = instance.Uses.ConvertAll(use => ServiceScope.ListKeys(use.Name).FirstOrDefault());
        foreach (var entry in item.Entries)
        {
            if (used.Contains(entry.Key) || used.Contains(null))
                _usedKeys.Add(entry.KeySpan);
            else if (instance.Uses.Find(use => use.IsLeftOut && Resembles(entry.Key, use.Name)) is { Name: { } } meant)
                _suspects[entry.KeySpan] = new(entry, service, meant);
            else if (IsDropped(entry, (MapValue)service.Value))
                _suspects.TryAdd(entry.KeySpan, new(entry, service, Meant: null));
        }
    }

    /// <param name="threads">What each thread has recorded.</param>
    public static void Report(ItemKeys[] threads, FindingBag findings)
    {
        var suspects = threads
            .SelectMany(keys => keys._suspects.Values)
            .Where(suspect => !threads.Any(keys => keys._usedKeys.Contains(suspect.Key.KeySpan)))
            .ToList();
        foreach (var suspect in suspects)
            Report(suspect, findings);
        var explained = suspects.Select(s => s.Meant).OfType<ItemUse>().Select(use => (use.Name, use.Span)).ToHashSet();
        foreach (var (use, item) in threads.SelectMany(keys => keys._leftOut).DistinctBy(pair => pair.Key))
            if (!explained.Contains(use) && !threads.Any(keys => keys._found.Contains(use)))
                findings.Add(
                    MissingValues.Rule,
                    use.Span,
                    $"`${{{use.Name.Truncate()}}}` has no value, because no item of the `loop` has that key.",
                    Suggest(use.Name, item) ?? "Add the key to an item, or remove this setting."
                );
    }

    /// <summary>Asks whether a placeholder means another key of the item. Null if none is similar.</summary>
    public static string? Suggest(string name, Value item) =>
        (item as MapValue)?.Entries.FirstOrDefault(entry => Resembles(entry.Key, name)) is { } close
            ? $"Did you mean `${{item.{close.Key}}}`?"
            : null;

    private static void Report(SuspectKey suspect, FindingBag findings)
    {
        var (key, service) = (suspect.Key.Key.Truncate(), suspect.Service.Key.Truncate());
        var host = suspect.Key.KeySpan.Via?.Host;
        if (suspect.Meant is { } meant)
            findings.Add(
                MissingValues.Rule,
                meant.Span with { Via = new(suspect.Key.KeySpan, host) },
                $"`${{{meant.Name.Truncate()}}}` has no value for an item that has the unused key `{key}`.",
                "If these are the same key, correct its spelling. Otherwise, add "
                    + $"`{meant.Name["item.".Length..]}: null` to the item."
            );
        else
            findings.Add(
                IsEssential(key) ? EssentialRule : UnusedSettings.Rule,
                suspect.Service.KeySpan with { Via = new(suspect.Key.KeySpan, host) },
                $"An item's `{key}` has no effect, because the service `{service}` doesn't use it.",
                $"Set `{key}: \"${{item.{key}}}\"` in the service, or remove the key from the items."
            );
    }

    private static bool Resembles(string key, string placeholder)
    {
        // Among very short names, one edit gives another word.
        if (ServiceScope.ListKeys(placeholder) is not [{ Length: > 2 and <= 64 } wanted, ..] || key.Length > 64)
            return false;
        return key != wanted
            && (key.Equals(wanted, StringComparison.OrdinalIgnoreCase) || Suggestion.IsOneEditAway(key, wanted));
    }

    /// <summary>Without these keys, an instance has the wrong address, or is always healthy.</summary>
    private static bool IsEssential(string key) => key is "address" or "check" or "checks";

    /// <summary>Whether an unused key is one of Consul that the instance lacks. Names can be mere labels.</summary>
    private static bool IsDropped(Entry key, MapValue service) =>
        DefinitionKeys.IsSet(MapValue.Sorted([key]), key.Key)
        && key.Key != "name"
        && (IsEssential(key.Key) || key.Key == "id" || service[key.Key] is null)
        && AgentKeys.Instance.Find("service.", key.Key) is not null;

    /// <param name="Meant">The placeholder that resembles the key. Null if the key is one of Consul.</param>
    private sealed record SuspectKey(Entry Key, Entry Service, ItemUse? Meant);
}
