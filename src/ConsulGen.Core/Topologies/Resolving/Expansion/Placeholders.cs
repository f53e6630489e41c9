using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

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

    /// <summary>
    /// Placeholders below <c>claim_assertions</c> that Consul expands itself for each client
    /// (agent/consul/auto_config_endpoint.go).
    /// </summary>
    private static readonly ImmutableArray<string> NamesInAssertions = ["node", "partition", "segment"];

    /// <summary>In <c>backup.after</c>, the backup script inserts the path of the snapshot.</summary>
    private static readonly ImmutableArray<string> NamesInBackup = [Backup.FilePlaceholder];

    /// <summary>Placeholders that a variable can contain, although they have a value only where it is used.</summary>
    private static readonly ImmutableArray<string> LocalNames =
        [.. NamesInAssertions, .. NamesInBackup, "item", "port"];

    /// <summary>Without it, variables that use each other several times would take exponential time.</summary>
    private Dictionary<(Value, ImmutableArray<string>, ServiceScope?), Value?> ExpandedVariables => field ??= [];

    /// <summary>The values that stay as they are, because one of their placeholders has a finding.</summary>
    private HashSet<Value> Failed => field ??= [];

    public Expansion Expansion => expansion;

    public MapValue Vars() => Merge.Prune((MapValue)Expand(vars, new Scope(null) { KeptNames = LocalNames })!);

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
            var expanded = Expand(item, scope with { Place = scope.Place?.Items });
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
        var below = Expand(merge.Below, scope);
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
        return scope.OnlyVariables ? Merge.Unexpanded(scope.Key, above, below) : Merge.Values(scope.Key, above, below);
    }

    /// <summary>Expands <c>${NAME}</c> to its value, which keeps its type.</summary>
    private Value? ExpandWholeValue(ScalarValue placeholder, in Scope scope)
    {
        var name = placeholder.Text["${".Length..^1];
        if (scope.Keeps(name))
            return placeholder;
        if (IsLeftOut(name, placeholder.Span, scope))
            return null;
        if (LookUp(name, placeholder.Span, scope) is not { } found || !expansion.Limit.TryAdd(placeholder.Span, found))
            return Fail(placeholder, scope);
        return Check(found, placeholder.Origin with { Span = placeholder.Span with { Via = SourceOf(found) } }, scope);
    }

    /// <summary>Checks the value for a placeholder's place, and gives it the placeholder's origin.</summary>
    private Value? Check(Value value, Origin origin, in Scope scope)
    {
        // A variable is checked where it is used. A null in a list is dropped.
        var isDropped = value is ScalarValue { Kind: ScalarKind.Null } && scope.Place?.Path[^1] is null;
        if (scope.Place is not { } place || isDropped || HasFailed(value))
            return value;
        if (value is not PendingMerge merge)
            return expansion.Values.Read(value, origin, place, isExpanded: !scope.OnlyVariables);
        var below = merge.Below is ListValue { Adds: true } ? merge.Below : Check(merge.Below, origin, scope);
        return Combine(Check(merge.Above, origin, scope), below, scope);
    }

    private Value? ExpandInText(ScalarValue scalar, in Scope scope)
    {
        var result = new StringBuilder();
        var rest = scalar.Text.AsSpan();
        var isComplete = true;
        ValueSource? source = null;
        while (rest.IndexOf("${", StringComparison.Ordinal) is >= 0 and var open)
        {
            var isEscaped = open > 0 && rest[open - 1] == '$';
            result.Append(rest[..open]);
            rest = rest[(open + "${".Length)..];
            if (isEscaped)
            {
                result.Append('{');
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

            var part = LookUpText(rest[..close].ToString(), scalar.Span, scope);
            rest = rest[(close + 1)..];
            isComplete &= part is not null;
            if (part is null or { Kind: ScalarKind.Null })
                continue;
            // If there are several variables, a host's own one most likely causes a finding.
            if (SourceOf(part) is { } own && (source is null || (source.Host is null && own.Host is not null)))
                source = own;
            if (result.Append(part.Spelling).Length <= MaxLength)
                continue;
            ReportInvalid(
                scalar.Span,
                "The placeholders in this value expand to more than 64 KB of text.",
                "Use fewer variables that contain other variables."
            );
            return Fail(scalar, scope);
        }

        if (!isComplete || !expansion.Limit.TryAdd(scalar.Span, result.Append(rest).Length))
            return Fail(scalar, scope);
        var origin = scalar.Origin with { Span = scalar.Span with { Via = source ?? scalar.Span.Via } };
        return Check(new ScalarValue(ScalarKind.String, result.ToString()) { Origin = origin }, origin, scope);
    }

    /// <returns>Null after a finding.</returns>
    private ScalarValue? LookUpText(string name, SourceSpan span, in Scope scope)
    {
        if (scope.Keeps(name))
            return ScalarValue.From($"${{{name}}}");
        var value = LookUp(name, span, scope);
        if (value is null || HasFailed(value))
            return null;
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

    /// <summary>Whether a placeholder stands for a key that the current item lacks. It records that use.</summary>
    private static bool IsLeftOut(string name, SourceSpan span, in Scope scope)
    {
        if (scope.Service is not { Item: not null } service)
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
        Value? found;
        if (ServiceScope.IsItemName(name))
        {
            found = scope.Service?.FindInItem(name);
            scope.Service?.Uses.Add(new ItemUse(name, span, IsLeftOut: false));
        }
        else if (name == "port")
        {
            var port = scope.Service?.Port;
            found = port is null ? null : ExpandVariable(name, port, span, scope);
            found = found is ScalarValue { Kind: ScalarKind.Null } ? null : found;
        }
        else
            found = LookUpFact(name, span, scope);

        return found ?? ReportMissing(name, span, scope);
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
            expansion.Findings.Add(MissingValues.Rule, span, $"`${{{name.Truncate()}}}` {message}", help);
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
        var outer = scope.Variables;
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

        var key = (value, scope.KeptNames, scope.Service);
        if (ExpandedVariables.TryGetValue(key, out var known))
            return known;
        return ExpandedVariables[key] = Expand(value, scope with { Place = null, Variables = outer.Add(name) });
    }

    private Value Fail(Value value, in Scope scope)
    {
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
        if (scope.OnlyVariables || expansion.Findings.IsFull)
            return null;
        var (message, help) = MissingValues.Explain(name, facts, vars, scope.Service);
        string? host = null;
        if (ServiceScope.IsItemName(name) || name == "port")
            host = scope.Service?.Item is { } item ? SourceOf(item)?.Host : null;
        else if (name == "zone" || name.StartsWith("vars.", StringComparison.Ordinal))
            host = facts?.Name;
        expansion.Findings.Add(MissingValues.Rule, span with { Via = new(SourceSpan.None, host) }, message, help);
        return null;
    }

    private void ReportInvalid(SourceSpan span, string message, string help) =>
        expansion.Findings.Add("invalid-placeholder", span, message, help);

    /// <summary>Where a value stands, which decides what its placeholders mean.</summary>
    /// <param name="Place">Null inside a variable.</param>
    private readonly record struct Scope(ValuePlace? Place)
    {
        /// <summary>The nearest key above the value.</summary>
        public string Key { get; private init; } = "";

        /// <summary>Null outside of a service.</summary>
        public ServiceScope? Service { get; init; }

        /// <summary>Placeholders that stay as they are, because another program expands them.</summary>
        public ImmutableArray<string> KeptNames { get; init; } = [];

        /// <summary>The variables that are being expanded, from outside to inside.</summary>
        public ImmutableArray<string> Variables { get; init; } = [];

        public bool IsAddress { get; init; }

        public bool OnlyVariables { get; init; }

        public bool Keeps(string name) => !KeptNames.IsEmpty && KeptNames.Contains(name.Split('.')[0]);

        public Scope Below(string key) =>
            this with
            {
                Place = Place?[key],
                Key = key,
                KeptNames = key switch
                {
                    "claim_assertions" => NamesInAssertions,
                    "after" when Key == "backup" => NamesInBackup,
                    _ => KeptNames,
                },
            };
    }
}
