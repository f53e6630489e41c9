using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>One key below <c>services</c>. It gives a host one instance, or one for each item of its loop.</summary>
internal sealed class DeclaredService
{
    /// <summary>What an instance counts toward the limit on expanded text, beside a part of its own text.</summary>
    private const int CostOfInstance = 32;

    private readonly MapValue _defaults;
    private readonly Value? _loop;
    private readonly Value? _managed;
    private readonly bool _usesPort;

    /// <summary>The definition with its defaults, unless those have a <c>$</c>, which must stay literal.</summary>
    private readonly MapValue _template;
    private readonly bool _hasDefaults;

    /// <summary>The instance of all hosts. Null if hosts can differ.</summary>
    private readonly Service? _shared;

    /// <param name="defaults">The <c>id</c>, the <c>name</c>, and other keys that the definition can override.</param>
    public DeclaredService(Entry entry, MapValue written, MapValue defaults)
    {
        Entry = entry with { Value = written.Without("loop", "managed") };
        _defaults = defaults;
        _loop = written["loop"] is { } loop and not ScalarValue { Kind: ScalarKind.Null } ? loop : null;
        _managed = written["managed"];
        _usesPort = written.HasPlaceholders
            && written.Texts().Any(text => text.Contains("${port}", StringComparison.Ordinal));
        _hasDefaults = !entry.Key.Contains('$', StringComparison.Ordinal);
        _template = _hasDefaults ? Merge.Prune(Merge.Maps(defaults, Definition)) : Definition;
        if (_loop is null && _managed is null && !written.HasPlaceholders)
            _shared = CreateInstance(_template);
    }

    /// <summary>The key, and the definition with only Consul's keys.</summary>
    public Entry Entry { get; }

    public bool HasLoop => _loop is not null;

    /// <summary>Whether hosts can differ only in what <see cref="Entry"/> lacks.</summary>
    public bool HidesPlaceholders =>
        !Definition.HasPlaceholders && (_loop?.HasPlaceholders is true || _managed?.HasPlaceholders is true);

    private MapValue Definition => (MapValue)Entry.Value;

    private long Cost => field = field > 0 ? field : CostOfInstance + (Definition.Texts().Sum(t => (long)t.Length) / 8);

    /// <summary>Adds the instances of one host, in the order of the loop.</summary>
    public void AddInstances(
        List<Service> instances,
        Placeholders placeholders,
        ExpandedTypes types,
        FindingBag findings
    )
    {
        if (_shared is not null)
        {
            instances.Add(_shared);
            return;
        }

        if (_loop is null)
        {
            instances.Add(Expand(item: null, placeholders, types, findings));
            return;
        }

        var items = ListItems(placeholders, findings);
        if (!placeholders.TryRepeat(items.Length * Cost, _loop.Span))
            return;
        var looped = items.Select(item => (item, Expand(item, placeholders, types, findings))).ToList();
        instances.AddRange(LoopConflicts.RemoveAndReport(looped, Entry, findings));
    }

    private ImmutableArray<Value> ListItems(Placeholders placeholders, FindingBag findings)
    {
        // The items give no rule a key of their own, so the host can keep its group's declared services.
        var hadCollection = placeholders.HasExpandedCollection;
        var loop = placeholders.ExpandValue(_loop!);
        placeholders.HasExpandedCollection = hadCollection;
        // An item whose placeholder has no value stays as it is, and has its own finding.
        if (loop is ListValue list)
            return list.Items.RemoveAll(item => item is ScalarValue { HasPlaceholders: true } && IsWritten(item));
        // The schema check reports other types, and a placeholder without a value has its own finding.
        if (_loop is ScalarValue && !ReferenceEquals(loop, _loop))
            findings.Add(
                "wrong-type",
                _loop.Span,
                $"`loop` needs a list, but `{_loop.Span.Text.Truncate()}` is none.",
                "Make the variable a list. For a host without an instance, use `[]`."
            );
        return [];

        bool IsWritten(Value item) => _loop.ListItems<Value>().Contains(item);
    }

    private Service Expand(Value? item, Placeholders placeholders, ExpandedTypes types, FindingBag findings)
    {
        placeholders.Service = new ServiceScope(item);
        var port = _usesPort && _template["port"] is ScalarValue written ? placeholders.Expand(written) : null;
        if (port is { HoldsNull: false, HasPlaceholders: false })
            placeholders.Service = new ServiceScope(item, port);
        var instance = CreateInstance(types.Fit(_template, placeholders.Expand(_template), "service."));
        if (_managed is ScalarValue managed && !IsManaged(placeholders.Expand(managed), findings))
            instance = instance with { Unmanaged = new(ScalarKind.Boolean, "false") { Origin = managed.Origin } };
        placeholders.Service = null;
        if (instance is { IsManaged: false, Definition.HoldsSecret: true })
            findings.Add(
                "value-not-allowed",
                instance.Definition.Leaves().OfType<SecretValue>().First().Span,
                "This secret reaches no file, because the service has `managed: false`.",
                "Remove it. The agent registers the service with its own token."
            );
        return instance;
    }

    private bool IsManaged(ScalarValue managed, FindingBag findings)
    {
        if (managed is { Kind: not ScalarKind.Null, Text: not ("true" or "false") } && managed != _managed)
            findings.Add(
                "wrong-type",
                managed.Span,
                $"`managed` must be true or false, but `{managed.Span.Text.Truncate()}` is neither.",
                "Change the value of this variable to true or false."
            );
        return managed.Text != "false";
    }

    private Service CreateInstance(MapValue expanded)
    {
        var definition = Merge.Prune(_hasDefaults ? expanded : Merge.Maps(_defaults, expanded));
        return new Service(definition.Text("id") ?? Entry.Key, definition);
    }
}
