using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using Scope = ConsulGen.Core.Topologies.ExpansionScope;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Expands <c>${…}</c>. <c>$${</c> is a literal <c>${</c>. A string that is only a placeholder gets the type of its
/// value, so that <c>port: ${vars.port}</c> is a number. In a list, a placeholder for a list adds that list's items.
/// Each result is checked as if it were written there. A placeholder without a value is reported, and stays.
/// </summary>
/// <param name="facts">Null for values that belong to no host.</param>
/// <param name="others">Null if the values can't depend on other hosts.</param>
internal sealed class Placeholders(HostFacts? facts, MapValue vars, HostReferences? others, Expansion expansion)
{
    private const int MaxDepth = 16;

    /// <summary>
    /// The longest text that one value can expand to. Consul has no longer values, and variables that use each other
    /// could otherwise grow without limit.
    /// </summary>
    private const int MaxLength = 64 * 1024;

    /// <summary>Why the last placeholder has no value. Only for <see cref="IsForTemplates"/>.</summary>
    private UnresolvedValue? _problem;

    private MapValue? _expandedVars;

    /// <summary>Whether a problem isn't reported, but stays on its value until a template reads that.</summary>
    private bool IsForTemplates { get; init; }

    /// <summary>Without it, variables that use each other several times would take exponential time.</summary>
    private Dictionary<(Value, ImmutableArray<string>, ServiceScope?, bool), Value?> ExpandedVariables => field ??= [];

    /// <summary>The values that stay as they are, because one of their placeholders has a finding.</summary>
    private HashSet<Value> Failed => field ??= [];

    public Expansion Expansion => expansion;

    /// <summary>All variables. Each that can't be expanded has an <see cref="UnresolvedValue"/>.</summary>
    public MapValue Vars()
    {
        if (!vars.HasPlaceholders)
            return Merge.Prune(vars);
        var quiet = new Placeholders(facts, vars, others, expansion.ForTemplates) { IsForTemplates = true };
        return _expandedVars ??= Merge.Prune((MapValue)quiet.Expand(vars, Scope.Variables)!);
    }

    /// <summary>All placeholders except those for other hosts. Facts that the host doesn't have are null.</summary>
    public MapValue All() => MapValue.Derived(HostFacts.Names.Select(n => (n, Fact(n))).Append(("vars", Vars())));

    /// <summary>
    /// Puts each variable in the place of a setting's <c>${vars.NAME}</c>, if that is a whole value. Other placeholders
    /// stay, also in those variables.
    /// </summary>
    /// <returns>Null if the setting has the wrong type.</returns>
    public Value? InsertVariables(Entry setting) =>
        Expand(setting.Value, ScopeAt([setting.Key]) with { OnlyVariables = true });

    /// <param name="path">The keys that lead from a level to the map.</param>
    public MapValue Expand(MapValue map, params ReadOnlySpan<string> path) =>
        map.HasPlaceholders ? (MapValue)Expand(map, ScopeAt(path))! : map;

    /// <param name="path">The keys that lead from a level to the value.</param>
    public Value? ExpandValue(Value value, params ReadOnlySpan<string> path) =>
        value.HasPlaceholders ? Expand(value, ScopeAt(path)) : value;

    /// <summary>Expands a single value. A list or a map is reported, and gives YAML's null.</summary>
    /// <param name="path">The keys that lead from a level to the value.</param>
    public ScalarValue Expand(ScalarValue scalar, params ReadOnlySpan<string> path) =>
        AsScalar(ExpandValue(scalar, path));

    /// <summary>Expands a host's own <c>address</c>, which can't depend on other hosts.</summary>
    public ScalarValue ExpandAddress(ScalarValue address) =>
        address.HasPlaceholders ? AsScalar(Expand(address, ScopeAt(["address"]) with { IsAddress = true })) : address;

    /// <summary>Expands the <c>loop</c> of a service, except for <c>${port}</c> in its items.</summary>
    public Value? ExpandLoop(Value loop, string key) => Expand(loop, ScopeAt(["services", key, "loop"]).InLoop());

    /// <summary>Expands the definition of one instance. It lacks the settings whose key the item lacks.</summary>
    public MapValue ExpandService(MapValue definition, string key, ServiceScope service) =>
        (MapValue)Expand(definition, ScopeAt(["services", key]) with { Service = service })!;

    /// <summary>Reads a setting after expansion. Hosts share the result if it has no placeholders.</summary>
    public T Read<T>(MapValue declared, string key, Dictionary<MapValue, T> known, Func<MapValue, T> read)
    {
        if (known.TryGetValue(declared, out var result))
            return result;
        result = read(Merge.Prune(Expand(declared, key)));
        if (!declared.HasPlaceholders)
            known[declared] = result;
        return result;
    }

    /// <summary>Whether a placeholder in an expanded value has no value, which is reported.</summary>
    public bool HasFailed(Value value) => value.HasPlaceholders && value.Leaves().Any(Failed.Contains);

    /// <summary>Whether each placeholder became a scalar, so that both have the same keys and items.</summary>
    public static bool HaveSameShape(Value declared, Value? expanded) =>
        (declared, expanded) switch
        {
            ({ HasPlaceholders: false }, _) or (ScalarValue, ScalarValue or null) or (MapValue, null) => true,
            (MapValue a, MapValue b) => a.Entries.All(entry => HaveSameShape(entry.Value, b[entry.Key])),
            (ListValue a, ListValue b) => a.Items.SequenceEqual(b.Items, HaveSameShape),
            _ => false,
        };

    private static ScalarValue AsScalar(Value? value) =>
        value as ScalarValue ?? new ScalarValue(ScalarKind.Null, "null") { Origin = value?.Origin ?? default };

    private Value Fact(string name) =>
        LookUpFact(name, SourceSpan.None, new Scope(null)) ?? new ScalarValue(ScalarKind.Null, "null");

    private Scope ScopeAt(ReadOnlySpan<string> path)
    {
        var scope = new Scope(expansion.Values.Level);
        foreach (var key in path)
            scope = scope.Below(key);
        return scope;
    }

    /// <returns>Null if the value is left out, as when the item of a loop lacks its key.</returns>
    private Value? Expand(Value value, in Scope scope) =>
        value switch
        {
            { HasPlaceholders: false } => value,
            ScalarValue scalar when scope.OnlyVariables && !PlaceholderSyntax.IsVariable(scalar.Text) => scalar,
            ScalarValue scalar when PlaceholderSyntax.IsWhole(scalar.Text) => ExpandWholeValue(scalar, scope),
            ScalarValue scalar => ExpandInText(scalar, scope),
            ListValue list => ExpandItems(list, scope),
            MapValue map => ExpandEntries(map, scope),
            PendingMerge merge => ExpandAndMerge(merge, scope),
            SecretValue => value,
        };

    private MapValue ExpandEntries(MapValue map, in Scope scope)
    {
        ImmutableArray<Entry>.Builder? changed = null;
        // From the end, so that removing an entry moves none that is still to come.
        for (var i = map.Entries.Length - 1; i >= 0; i--)
        {
            var entry = map.Entries[i];
            var value = entry.Value.HasPlaceholders ? Expand(entry.Value, scope.Below(entry.Key)) : entry.Value;
            if (ReferenceEquals(value, entry.Value))
                continue;
            changed ??= map.Entries.ToBuilder();
            if (value is null)
                changed.RemoveAt(i);
            else
                // A placeholder in `tags+` can expand to a tag that the inherited list already has.
                changed[i] = entry with { Value = Merge.RemoveRepeatedTags(entry.Key, value) };
        }

        return changed is null ? map : MapValue.Sorted(changed.DrainToImmutable(), map.Origin);
    }

    private ListValue ExpandItems(ListValue list, in Scope scope)
    {
        var items = ImmutableArray.CreateBuilder<Value>(list.Items.Length);
        foreach (var item in list.Items)
        {
            var expanded = Expand(item, scope.InList());
            if (item is ScalarValue && expanded is ListValue several)
                items.AddRange(several.Items);
            else if (expanded is not (null or ScalarValue { Kind: ScalarKind.Null }))
                items.Add(expanded);
        }

        var result = items.DrainToImmutable();
        return result.SequenceEqual(list.Items) ? list : list.With(result);
    }

    private Value? ExpandAndMerge(PendingMerge merge, in Scope scope)
    {
        // If an item lacks the key, the inherited value counts.
        var below = Expand(merge.Below, scope with { CanLeaveOut = true });
        // A value that is replaced isn't expanded, so its placeholders need no value.
        if (!scope.OnlyVariables && below is not (null or MapValue or ListValue { Adds: true }))
            return Merge.Values(scope.Key, merge.Above, below);
        if (scope is { OnlyVariables: true, Place: { } place } && merge.Above is MapValue hidden)
            expansion.Values.Check(hidden, place);
        return Combine(Expand(merge.Above, scope), below, scope);
    }

    private static Value? Combine(Value? above, Value? below, in Scope scope)
    {
        if (above is null || below is null)
            return above ?? below;
        // Without the inherited part, a template would see only half of the value.
        if (above is ScalarValue { Unresolved: not null })
            return above;
        return scope.OnlyVariables ? Merge.Unexpanded(scope.Key, above, below) : Merge.Values(scope.Key, above, below);
    }

    /// <summary>Expands <c>${NAME}</c> to its value, which keeps its type.</summary>
    private Value? ExpandWholeValue(ScalarValue placeholder, in Scope scope)
    {
        var name = placeholder.Text["${".Length..^1];
        if (scope.Keeps(name))
            return Keep(placeholder, name, placeholder.Span);
        if (IsLeftOut(name, placeholder.Span, scope))
            return null;
        if (LookUp(name, placeholder.Span, scope) is not { } found || !expansion.Limit.TryAdd(placeholder.Span, found))
            return Fail(placeholder, scope);
        if (!scope.IsInVariable && ExpandedText.FindLiquid(found, scope.Place) is { } liquid)
        {
            ReportLiquid(name, placeholder.Span with { Via = SourceOf(liquid) });
            return Fail(placeholder, scope);
        }

        return Check(found, placeholder.Origin with { Span = placeholder.Span with { Via = SourceOf(found) } }, scope);
    }

    /// <summary>Checks the value for a placeholder's place, and gives it the placeholder's origin.</summary>
    private Value? Check(Value value, Origin origin, in Scope scope)
    {
        if (scope.IsInVariable || HasFailed(value))
            return value;
        // The list drops it.
        if (scope.Place.IsListItem && value is ScalarValue { Kind: ScalarKind.Null })
            return value;
        if (value is not PendingMerge merge)
            return expansion.Values.Read(value, origin, scope.Place, isExpanded: !scope.OnlyVariables);
        var below = merge.Below is ListValue { Adds: true } ? merge.Below : Check(merge.Below, origin, scope);
        return Combine(Check(merge.Above, origin, scope), below, scope);
    }

    private Value? ExpandInText(ScalarValue scalar, in Scope scope)
    {
        var result = new ExpandedText(scalar, isTemplate: scope.Place is { HoldsLiquid: true } && !scalar.IsUnsafe);
        var rest = scalar.Text.AsSpan();
        var isComplete = true;
        while (rest.IndexOf("${", StringComparison.Ordinal) is >= 0 and var open)
        {
            var isEscaped = open > 0 && rest[open - 1] == '$';
            result.Append(rest[..open]);
            rest = rest[(open + "${".Length)..];
            if (isEscaped)
            {
                result.Append(scope.IsInLoop ? "${" : "{");
                continue;
            }

            var close = rest.IndexOf('}');
            if (close < 0)
            {
                ReportInvalid(
                    scalar.Span,
                    $"`{scalar.Text.Truncate()}` opens a placeholder, but doesn't close it.",
                    "Add `}`. To write a literal `${`, use `$${`."
                );
                return Fail(scalar, scope);
            }

            var name = rest[..close].ToString();
            rest = rest[(close + 1)..];
            var part = LookUpText(name, scalar.Span, scope);
            if (part is not null && !result.TryInsert(name, part, rest))
            {
                ReportLiquid(name, scalar.Span with { Via = SourceOf(part) });
                part = null;
            }

            isComplete &= part is not null;
            if (part is null || result.Length <= MaxLength)
                continue;
            ReportInvalid(
                scalar.Span,
                "The placeholders in this value expand to more than 64 KB of text.",
                "Use fewer variables that contain other variables."
            );
            return Fail(scalar, scope);
        }

        result.Append(rest);
        if (!isComplete || !expansion.Limit.TryAdd(scalar.Span, result.Length))
            return Fail(scalar, scope);
        var text = result.ToValue();
        return Check(text, text.Origin, scope);
    }

    /// <returns>Null after a finding.</returns>
    private ScalarValue? LookUpText(string name, SourceSpan span, in Scope scope)
    {
        if (scope.Keeps(name))
            return Keep(ScalarValue.From($"${{{name}}}"), name, span);
        var value = LookUp(name, span, scope with { CanLeaveOut = false });
        if (value is null)
            return null;
        if (HasFailed(value))
        {
            _problem = value.Leaves().OfType<ScalarValue>().FirstOrDefault(Failed.Contains)?.Unresolved;
            return null;
        }

        if (value is ScalarValue scalar)
            return scalar;
        ReportInvalid(
            span with { Via = SourceOf(value) },
            $"`${{{name.Truncate()}}}` is {(value is ListValue ? "a list" : "a mapping")}, which can't be part of a "
                + "string.",
            "Remove the text around the placeholder, so that it is the whole value."
        );
        return null;
    }

    /// <summary>A placeholder that has a value only elsewhere. A template must not print it.</summary>
    private ScalarValue Keep(ScalarValue placeholder, string name, SourceSpan span) =>
        IsForTemplates ? placeholder.AsUnresolved(DescribeMissing(name, span, service: null)) : placeholder;

    /// <summary>Whether a placeholder stands for a key that the current item lacks. It records that use.</summary>
    private static bool IsLeftOut(string name, SourceSpan span, in Scope scope)
    {
        if (!scope.CanLeaveOut || scope.Service is not { Item: not null } service)
            return false;
        if (name == "port" && service.Port is ScalarValue { Text: var port } own && PlaceholderSyntax.IsItem(port))
            return IsLeftOut(port["${".Length..^1], own.Span, scope);
        if (!ServiceScope.IsItemName(name) || service.FindInItem(name) is not null)
            return false;
        service.Uses.Add(new ItemUse(name, span, IsLeftOut: true));
        return true;
    }

    /// <summary>The expanded value for the name of a placeholder. Null after a finding.</summary>
    private Value? LookUp(string name, SourceSpan span, in Scope scope)
    {
        if (HostReferences.IsHostReference(name))
            return LookUpOtherHosts(name, span, scope);
        if (name.StartsWith("vars.", StringComparison.Ordinal))
            return LookUpVariable(name, span, scope);
        var found = name switch
        {
            "port" => LookUpPort(span, scope),
            _ when ServiceScope.IsItemName(name) => LookUpInItem(name, span, scope),
            _ => LookUpFact(name, span, scope),
        };
        return found ?? ReportMissing(name, span, scope);
    }

    private Value? LookUpPort(SourceSpan span, in Scope scope)
    {
        var port = scope.Service?.Port;
        var found = port is null ? null : ExpandVariable("port", port, span, scope with { CanLeaveOut = true });
        return found is ScalarValue { Kind: ScalarKind.Null } ? null : found;
    }

    private Value? LookUpInItem(string name, SourceSpan span, in Scope scope)
    {
        scope.Service?.Uses.Add(new ItemUse(name, span, IsLeftOut: false));
        var found = scope.Service?.FindInItem(name);
        if (found is null || (found is ScalarValue { Kind: ScalarKind.Null } && !scope.CanLeaveOut))
            return null;
        return ExpandVariable(name, found, span, scope) ?? new ScalarValue(ScalarKind.Null, "null");
    }

    private Value? LookUpFact(string name, SourceSpan span, in Scope scope)
    {
        if (name == "ansible_name" && facts?.AnsibleName is { Kind: not ScalarKind.Null } own)
            return ExpandVariable(name, own, span, scope);
        return facts?.TryGet(name, out var fact) is true && fact is not null ? ScalarValue.From(fact) : null;
    }

    private Value? LookUpOtherHosts(string name, SourceSpan span, in Scope scope)
    {
        var (value, message, help) = (scope.IsAddress ? null : others)?.Find(name, facts?.Datacenter ?? "")
            ?? (
                null,
                "is not allowed in `address`. The address of a host can't refer to another host.",
                "Write this host's address without a placeholder."
            );
        if (value is null)
            Report(MissingValues.Rule, new(facts?.Name, span, () => ($"`${{{name.Truncate()}}}` {message}", help)));
        return value;
    }

    /// <summary>Follows a name such as <c>vars.db.port</c>, also through variables that are placeholders.</summary>
    private Value? LookUpVariable(string name, SourceSpan span, in Scope scope)
    {
        var keys = name.Split('.');
        Value? value = vars;
        for (var i = 1; i < keys.Length; i++)
        {
            value = (value as MapValue)?[keys[i]];
            if (value is null || i == keys.Length - 1 || !PendingMerge.HasUnknownShape(value))
                continue;
            var outer = ExpandVariable(string.Join('.', keys[..(i + 1)]), value, span, scope);
            if (outer is ScalarValue && HasFailed(outer))
                return outer;
            return (outer as MapValue)?.At(keys.AsSpan(i + 1)) ?? ReportMissing(name, span, scope);
        }

        if (value is null)
            return ReportMissing(name, span, scope);
        return ExpandVariable(name, value, span, scope) ?? new ScalarValue(ScalarKind.Null, "null");
    }

    /// <summary>Expands the value that a name stands for. After a finding, it returns that value as it is.</summary>
    private Value? ExpandVariable(string name, Value value, SourceSpan span, in Scope scope)
    {
        if (!value.HasPlaceholders)
            return value;
        var outer = scope.OuterNames;
        if (outer.IndexOf(name) is >= 0 and var start)
        {
            var (message, help) = MissingValues.ExplainCycle([.. outer[start..].Add(name).Select(n => n.Truncate())]);
            ReportInvalid(span, message, help);
            return Fail(value, scope);
        }

        if (outer.Length > MaxDepth)
        {
            ReportInvalid(
                span,
                $"`${{{name.Truncate()}}}` is nested too deep: more than {MaxDepth} variables contain each other.",
                "Use fewer levels of variables."
            );
            return Fail(value, scope);
        }

        var key = (value, scope.KeptNames, scope.Service, scope.CanLeaveOut);
        if (ExpandedVariables.TryGetValue(key, out var known))
            return known;
        return ExpandedVariables[key] = Expand(value, scope.InVariable(name));
    }

    private Value Fail(Value value, in Scope scope)
    {
        if (IsForTemplates)
        {
            var problem = _problem ?? new(facts?.Name, value.Span, MissingValues.ExplainLimit);
            value = value.Leaves().OfType<ScalarValue>().First(leaf => leaf.HasPlaceholders).AsUnresolved(problem);
            _problem = null;
        }

        // While only variables are inserted, the others are still to come.
        if (!scope.OnlyVariables)
            Failed.UnionWith(value.Leaves().Where(leaf => leaf.HasPlaceholders));
        return value;
    }

    /// <summary>The variable or item in which the author has written a value. Null for a built-in value.</summary>
    public static ValueSource? SourceOf(Value value)
    {
        if (value.Span.Via is { Span.Exists: true } earlier)
            return earlier;
        return value.Span.Exists ? new ValueSource(value.Span, value.Span.Via?.Host ?? value.Origin.Level?.Host) : null;
    }

    private Value? ReportMissing(string name, SourceSpan span, in Scope scope)
    {
        if (scope.OnlyVariables || (!IsForTemplates && expansion.Findings.IsFull))
            return null;
        string? host = null;
        if (ServiceScope.IsItemName(name) || name == "port")
            host = scope.Service?.Item is { } item ? SourceOf(item)?.Host : null;
        else if (name == "zone" || name.StartsWith("vars.", StringComparison.Ordinal))
            host = facts?.Name;
        span = span with { Via = new(SourceSpan.None, host) };
        Report(MissingValues.Rule, DescribeMissing(name, span, scope.Service));
        return null;
    }

    private UnresolvedValue DescribeMissing(string name, SourceSpan span, ServiceScope? service) =>
        new(facts?.Name, span, () => MissingValues.Explain(name, facts, vars, service));

    private void ReportLiquid(string name, SourceSpan span) =>
        ReportInvalid(
            span,
            $"The value of `${{{name.Truncate()}}}` would run as Liquid here, but a variable is only data.",
            $"Let the template read it: `{{{{ {name.Truncate()} | raw }}}}`, or `{name.Truncate()}` inside a tag. Or "
                + "mark a text with braces as `!unsafe`. If it is meant as Liquid, write it here, not in a variable."
        );

    private void ReportInvalid(SourceSpan span, string message, string help) =>
        Report("invalid-placeholder", new(facts?.Name, span, () => (message, help)));

    private void Report(string rule, UnresolvedValue problem)
    {
        if (IsForTemplates)
        {
            _problem = problem;
            return;
        }

        var (message, help) = problem.Explain();
        expansion.Findings.Add(rule, problem.Span, message, help);
    }
}
