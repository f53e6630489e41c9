using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>One key below <c>services</c>. It gives a host one instance, or one for each item of its loop.</summary>
internal sealed class DeclaredService
{
    private readonly MapValue _defaults;
    private readonly Value? _loop;

    /// <summary>The definition without its <c>loop</c>, and without the defaults, whose <c>$</c> is literal.</summary>
    private readonly MapValue _template;

    /// <summary>The size of the variables that <see cref="HostLevels"/> has inserted, and counted only once.</summary>
    private readonly long _insertedCharacters;

    /// <summary>The instance of all hosts. Null if hosts can differ.</summary>
    private readonly Service? _shared;

    /// <param name="defaults">The <c>id</c>, the <c>name</c>, and other keys that the definition can override.</param>
    public DeclaredService(Entry entry, MapValue written, MapValue defaults)
    {
        _defaults = defaults;
        _loop = written["loop"] is { } loop and not ScalarValue { Kind: ScalarKind.Null } ? loop : null;
        _template = written.Without("loop");
        Entry = entry with { Value = _template.Without("managed") };
        if (_loop is not null)
            _insertedCharacters = _template.Leaves().Where(leaf => leaf.Span.Via is not null).Sum(Length);
        if (_loop is null && written["managed"] is null && !written.HasPlaceholders)
            _shared = CreateInstance(_template);
    }

    /// <summary>The key, and the definition with only Consul's keys.</summary>
    public Entry Entry { get; }

    public bool HasLoop => _loop is not null;

    /// <summary>Whether <c>loop</c> or <c>managed</c> has a placeholder, but <see cref="Entry"/> shows none.</summary>
    public bool HidesPlaceholders =>
        !Entry.Value.HasPlaceholders && (_loop?.HasPlaceholders is true || _template.HasPlaceholders);

    /// <summary>The instances of one host, in the order of the loop.</summary>
    public List<Service> ListInstances(Placeholders placeholders)
    {
        if (_shared is not null)
            return [_shared];
        var loop = _loop is null ? null : placeholders.ExpandLoop(_loop, Entry.Key);
        if (loop is null or ScalarValue { Kind: ScalarKind.Null })
            return [Expand(item: null, placeholders)];
        // The schema check reports other types, and a placeholder without a value has its own finding.
        var items = loop.ListItems<Value>().Where(item => !placeholders.HasFailed(item)).ToList();
        var expansion = placeholders.Expansion;
        if (!expansion.Limit.TryAdd(loop.Span, _insertedCharacters * Math.Max(0, items.Count - 1), items.Count))
            return [];
        var looped = items.ConvertAll(item => (Item: item, Instance: Expand(item, placeholders)));
        foreach (var (item, instance) in looped)
            CheckRange(item, instance, expansion.Findings);
        // Instances whose ID has a finding already would also conflict with each other.
        looped.RemoveAll(pair => placeholders.HasFailed(pair.Instance.Definition["id"] ?? MapValue.Empty));
        return LoopConflicts.RemoveAndReport(looped, Entry, expansion.Findings);
    }

    private Service Expand(Value? item, Placeholders placeholders)
    {
        var scope = new ServiceScope(item, _template["port"]);
        var expanded = placeholders.ExpandService(_template, Entry.Key, scope);
        if (item is not null)
            placeholders.Expansion.ItemKeys.Add(Entry, scope);
        // As in Consul, an item without an ID has its name as one.
        if (_template["id"] is not null && expanded["id"] is null && expanded["name"] is { } name)
            expanded = expanded.With("id", name);
        var instance = CreateInstance(expanded);
        // A finding about a missing setting then names the item that lacks it.
        if (item is not null && scope.Uses.Exists(use => use.IsLeftOut))
        {
            var span = expanded.Span with { Via = Placeholders.SourceOf(item) };
            var definition = MapValue.Sorted(instance.Definition.Entries, expanded.Origin with { Span = span });
            instance = instance with { Definition = definition };
        }

        if (instance is { IsManaged: false, Definition.HoldsSecret: true })
            placeholders.Expansion.Findings.Add(
                "value-not-allowed",
                instance.Definition.Leaves().OfType<SecretValue>().First().Span,
                "This secret reaches no file, because the service has `managed: false`.",
                "Remove it. If the service needs the secret, let the other tool write it into the service's file."
            );
        return instance;
    }

    private static long Length(Value leaf) => (leaf as ScalarValue)?.Text.Length ?? 0;

    private static void CheckRange(Value item, Service instance, FindingBag findings)
    {
        var text = (item as ScalarValue)?.Text ?? instance.Definition["id"] switch
        {
            ScalarValue { Span.Via: not null } id => id.Text,
            _ => "",
        };
        if (HostRange.Parse(text) is { } range)
            findings.Add(
                "range-in-service-key",
                item.Span,
                $"`{text.Truncate()}` gives only one instance, because ranges work only for hosts.",
                $"Write one item for each instance, starting with `{range[0].Truncate()}`."
            );
    }

    private Service CreateInstance(MapValue expanded)
    {
        var definition = Merge.Prune(Merge.Maps(_defaults, expanded.Without("managed")));
        return new Service(definition.Text("id") ?? Entry.Key, definition)
        {
            Unmanaged = expanded.Flag("managed") is false ? (ScalarValue)expanded["managed"]! : null,
        };
    }
}
