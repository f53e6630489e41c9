using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Expands <c>${…}</c>. <c>$${</c> is a literal <c>${</c>. A string that is only a placeholder gets the type of its
/// value, so that <c>port: ${vars.port}</c> is a number. In a list, a placeholder for a list adds that list's items.
/// Consul's own templates, <c>{{ … }}</c>, stay as they are.
/// </summary>
/// <param name="facts">Null for values that belong to no host.</param>
internal sealed class Placeholders(HostFacts? facts, MapValue vars, ExpansionLimit limit, FindingBag findings)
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

    /// <summary>Placeholders that stay as they are in the value that is being expanded.</summary>
    private ImmutableArray<string> _keptNames = [];

    /// <summary>
    /// The results for variables that contain placeholders. Null until the first one, because few hosts have any.
    /// </summary>
    private Dictionary<string, Value?>? _expandedVariables;

    // The variables that are being expanded, from outside to inside.
    private List<string> VariablesInProgress => field ??= [];

    private const int MaxNames = 12;

    /// <summary>
    /// Whether a placeholder was replaced by a list or a map. To find that out for one block, set this to false, expand
    /// the block, and read it again.
    /// </summary>
    public bool HasExpandedCollection { get; set; }

    /// <summary>
    /// Looks up other hosts. Null while the host's own address is read, which can't depend on other hosts.
    /// </summary>
    public HostReferences? HostReferences { get; set; }

    /// <summary>The service that is being expanded, for <c>${item}</c> and <c>${port}</c>. Else null.</summary>
    public ServiceScope? Service { get; set; }

    public MapValue Vars() => Merge.Prune(Expand(vars));

    /// <summary>All placeholders except those for other hosts. Facts that the host doesn't have are null.</summary>
    public MapValue All() =>
        MapValue.Derived(HostFacts.Names.Select(n => (n, (Value)Fact(n))).Append(("vars", Vars())));

    public MapValue Expand(MapValue map) => map.HasPlaceholders ? (MapValue)Expand(map, 0) : map;

    public Value ExpandValue(Value value) => Expand(value, 0);

    /// <summary>Reads a block after expansion. Hosts share the result if it has no placeholders.</summary>
    public T Read<T>(MapValue declared, Dictionary<MapValue, T> known, Func<MapValue, T> read)
    {
        if (known.TryGetValue(declared, out var result))
            return result;
        result = read(Merge.Prune(Expand(declared)));
        if (!declared.HasPlaceholders)
            known[declared] = result;
        return result;
    }

    /// <summary>
    /// Expands a single value. If the result is a list or a map, it reports that and returns YAML's null.
    /// </summary>
    public ScalarValue Expand(ScalarValue scalar)
    {
        if (!scalar.HasPlaceholders)
            return scalar;
        var value = Expand(scalar, 0);
        if (value is ScalarValue expanded)
            return expanded;
        ReportInvalid(
            scalar.Span,
            $"`{scalar.Text.Truncate()}` is {Describe(value)}, but this setting needs a single value.",
            "Use a variable that is a string or a number."
        );
        return new ScalarValue(ScalarKind.Null, "null") { Origin = scalar.Origin };
    }

    /// <summary>Counts copies of a value toward the <see cref="ExpansionLimit"/>. False beyond it.</summary>
    public bool TryRepeat(long cost, SourceSpan span) => limit.TryTake(cost, span);

    private ScalarValue Fact(string name)
    {
        string? fact = null;
        facts?.TryGet(name, out fact);
        return fact is null ? new ScalarValue(ScalarKind.Null, "null") : ScalarValue.From(fact);
    }

    private Value Expand(Value value, int depth) =>
        value switch
        {
            { HasPlaceholders: false } => value,
            ScalarValue scalar => ExpandScalar(scalar, depth),
            ListValue list => list.With(Items(list, depth)),
            MapValue map => map.Select((This: this, Depth: depth), static (entry, here) =>
                here.This.Expand(entry, here.Depth)
            ),
            _ => value,
        };

    private Value Expand(Entry entry, int depth)
    {
        var outer = _keptNames;
        _keptNames = entry.Key switch
        {
            // Consul expands these names itself.
            "claim_assertions" => NamesInAssertions,
            // In `backup.after`, the backup script replaces ${file} with the path of the snapshot.
            "after" => [Backup.FilePlaceholder],
            _ => outer,
        };
        var expanded = Expand(entry.Value, depth);
        _keptNames = outer;
        // A placeholder in `tags+` can expand to a tag that the inherited list already has.
        return entry.Value.HasPlaceholders ? Merge.RemoveRepeatedTags(entry.Key, expanded) : expanded;
    }

    private ImmutableArray<Value> Items(ListValue list, int depth)
    {
        var items = ImmutableArray.CreateBuilder<Value>(list.Items.Length);
        foreach (var item in list.Items)
        {
            var expanded = Expand(item, depth);
            if (item is ScalarValue && expanded is ListValue several)
                items.AddRange(several.Items.Select(i => WithOrigin(i, item.Origin)));
            else
                items.Add(expanded);
        }

        return items.DrainToImmutable();
    }

    /// <summary>The value with the placeholder's position.</summary>
    private static Value WithOrigin(Value value, Origin place) =>
        value switch
        {
            ScalarValue scalar => new ScalarValue(scalar.Kind, scalar.Text)
            {
                Origin = place,
                Spelling = scalar.Spelling,
            },
            ListValue list => new ListValue(list.Items) { Origin = place },
            MapValue map => MapValue.Sorted(map.Entries, place),
            SecretValue secret => new SecretValue(secret.Name) { Origin = place },
            _ => value,
        };

    private Value ExpandScalar(ScalarValue scalar, int depth)
    {
        var text = scalar.Text;
        var isOnePlaceholder = text.StartsWith("${", StringComparison.Ordinal)
            && text.IndexOf('}', StringComparison.Ordinal) == text.Length - 1;
        return isOnePlaceholder ? ExpandWholeValue(scalar, depth) : ExpandInText(scalar, depth);
    }

    /// <summary>Expands <c>${NAME}</c> to the variable's value, which keeps its type.</summary>
    private Value ExpandWholeValue(ScalarValue scalar, int depth)
    {
        var name = scalar.Text.AsSpan("${".Length..^1);
        var (fact, found) = LookUp(name, scalar.Span, depth);
        if (fact is not null)
            return new ScalarValue(ScalarKind.String, fact) { Origin = scalar.Origin };
        return found switch
        {
            null => scalar,
            ScalarValue inner => WithOrigin(inner, scalar.Origin),
            _ => CheckSize(found, scalar),
        };
    }

    private ScalarValue ExpandInText(ScalarValue scalar, int depth)
    {
        var text = scalar.Text;
        var result = new StringBuilder();
        var rest = text.AsSpan();
        while (true)
        {
            var open = rest.IndexOf("${", StringComparison.Ordinal);
            var literal = open < 0 ? rest : rest[..open];
            if (open > 0 && rest[open - 1] == '$')
            {
                result.Append(literal[..^1]);
                result.Append("${");
                rest = rest[(open + 2)..];
                continue;
            }

            result.Append(literal);
            if (open < 0)
                break;
            rest = rest[(open + 2)..];
            var close = rest.IndexOf('}');
            if (close < 0)
            {
                ReportInvalid(
                    scalar.Span,
                    $"`{text.Truncate()}` opens a placeholder, but doesn't close it.",
                    "Add `}`. To write a literal `${`, use `$${`."
                );
                return scalar;
            }

            var value = LookUpText(rest[..close], scalar.Span, depth);
            result.Append(value);
            rest = rest[(close + 1)..];
            if (result.Length <= MaxLength)
                continue;
            ReportInvalid(
                scalar.Span,
                "The placeholders in this value expand to more than 64 KB of text.",
                "Use fewer variables that contain other variables."
            );
            return new ScalarValue(ScalarKind.String, "") { Origin = scalar.Origin };
        }

        if (!limit.TryTake(result.Length, scalar.Span))
            return scalar;
        return new ScalarValue(ScalarKind.String, result.ToString()) { Origin = scalar.Origin };
    }

    /// <summary>
    /// Returns the list or map that a placeholder stands for. If that is too large, it reports a finding and returns
    /// the placeholder, because nested lists can grow exponentially.
    /// </summary>
    private Value CheckSize(Value found, ScalarValue scalar)
    {
        var count = ExpansionLimit.Count(found);
        HasExpandedCollection = true;
        if (count <= Limits.ExpandedValues)
            return limit.TryTake(count, scalar.Span) ? WithOrigin(found, scalar.Origin) : scalar;
        Limits.Report(
            findings,
            scalar.Span,
            $"{Limits.Count(Limits.ExpandedValues)} values in one placeholder",
            "Use a shorter list, or fewer variables that contain other variables."
        );
        return scalar;
    }

    private string LookUpText(ReadOnlySpan<char> name, SourceSpan span, int depth)
    {
        var (fact, value) = LookUp(name, span, depth);
        if (fact is not null)
            return fact;
        if (value is ScalarValue scalar)
            return scalar.Kind == ScalarKind.Null ? "" : scalar.Spelling;
        if (value is not null)
            ReportInvalid(
                span,
                $"`${{{name.ToString().Truncate()}}}` is {Describe(value)}, which can't be part of a string.",
                "Remove the text around the placeholder, so that it is the whole value."
            );
        return "";
    }

    /// <summary>
    /// Looks up the name of a placeholder. A built-in fact such as <c>address</c>, and a placeholder that stays as it
    /// is, give a <c>Text</c>. A variable or a reference to other hosts gives a <c>Value</c> of any type. Both are null
    /// after a finding.
    /// </summary>
    private (string? Text, Value? Value) LookUp(ReadOnlySpan<char> name, SourceSpan span, int depth)
    {
        // Beyond the depth limit, even a fact goes on to Variable, which reports the nesting.
        var isWithinDepth = depth <= MaxDepth;
        if (isWithinDepth && facts is not null && facts.TryGet(name, out var fact))
        {
            if (fact is null)
                Report(
                    span,
                    $"This host has no `{name}`, so `${{{name}}}` has no value.",
                    name is "index"
                        ? "The machines of a pool have no numbers. Use `${node_name}`."
                        : $"Set `{name}` on the host or its group."
                );
            return (fact, null);
        }

        if (!_keptNames.IsEmpty && _keptNames.Contains(name.ToString()))
            return ($"${{{name}}}", null);
        if (ServiceScope.IsOwnName(name))
            return (null, FindInService(name.ToString(), span));
        return (
            null,
            HostReferences.IsHostReference(name)
                ? ResolveHostReference(name.ToString(), span)
                : Variable(name.ToString(), span, depth)
        );
    }

    private Value? FindInService(string name, SourceSpan span)
    {
        // A variable has one value for its whole host.
        var scope = VariablesInProgress.Count == 0 ? Service : null;
        if (scope?.Find(name) is { } value)
            return value;
        var (reason, help) = ServiceScope.ExplainMissing(scope, name);
        Report(span, $"`${{{name.Truncate()}}}` has no value, because {reason}.", help);
        return null;
    }

    private Value? ResolveHostReference(string name, SourceSpan span)
    {
        var (value, message, help) = HostReferences?.Find(name, facts?.Datacenter ?? "")
            ?? (
                null,
                "is not allowed in `address`. The address of a host can't refer to another host.",
                "Write this host's address without a placeholder."
            );
        if (value is null)
            Report(span, $"`${{{name.Truncate()}}}` {message}", help);
        return value;
    }

    private Value? Variable(string name, SourceSpan span, int depth)
    {
        var at = VariablesInProgress.IndexOf(name);
        if (at >= 0)
        {
            var cycle = VariablesInProgress.Skip(at).Append(name).Select(n => n.Truncate()).ToList();
            ReportInvalid(
                span,
                cycle.Count == 2
                    ? $"The value of `{cycle[0]}` uses `${{{cycle[0]}}}`, so it refers to itself."
                    : $"These variables refer to each other in a circle: {string.Join(" -> ", cycle)}.",
                cycle.Count == 2
                    ? $"Remove `${{{cycle[0]}}}` from the value."
                    : "Give one of these variables a value without a placeholder."
            );
            return null;
        }

        if (depth > MaxDepth)
        {
            ReportInvalid(
                span,
                $"`${{{name.Truncate()}}}` is nested too deep: more than {MaxDepth} variables contain each other.",
                "Use fewer levels of variables."
            );
            return null;
        }

        if (FindInVars(name) is not { } variable)
        {
            ReportUnknown(name, span);
            return null;
        }

        if (!variable.HasPlaceholders)
            return variable;
        // Without this cache, variables that use each other several times would take exponential time.
        _expandedVariables ??= new(StringComparer.Ordinal);
        if (_expandedVariables.TryGetValue(name, out var known))
            return known;
        VariablesInProgress.Add(name);
        known = Expand(variable, depth + 1);
        VariablesInProgress.RemoveAt(VariablesInProgress.Count - 1);
        return _expandedVariables[name] = known;
    }

    /// <summary>The unexpanded value of a name such as <c>vars.db.port</c>. Null if there is none.</summary>
    private Value? FindInVars(string name) =>
        name.StartsWith("vars.", StringComparison.Ordinal) ? vars.At(name["vars.".Length..].Split('.')) : null;

    private void ReportUnknown(string name, SourceSpan span)
    {
        var known = (facts is null ? ["servers.DATACENTER"] : HostFacts.Names.Append("servers"))
            .Concat(Service?.Names ?? [])
            .Concat(vars.Entries.Select(e => "vars." + e.Key))
            .Concat(facts?.Pool?.ValueNames.Select(value => Pool.ValuePlaceholder + value) ?? [])
            .ToList();
        if (facts is null && HostFacts.Names.Contains(name))
        {
            Report(
                span,
                $"`${{{name}}}` has no value here, because this setting doesn't belong to a host.",
                "Write the value itself. For the addresses of the servers, you can name their datacenter, such as "
                    + "`${servers.dc1}`."
            );
            return;
        }

        var close = Suggestion.For(name, known);
        if (close is null && name.StartsWith(Pool.ValuePlaceholder, StringComparison.Ordinal))
        {
            Report(
                span,
                $"`${{{name.Truncate()}}}` has no value, because it is not in `pool.values`.",
                "Add its name there, and let the pool's `values_command` print it."
            );
            return;
        }

        var isVariable = name.StartsWith("vars.", StringComparison.Ordinal);
        var names = string.Join(", ", known.Take(MaxNames).Select(k => $"`${{{k}}}`"));
        var help = isVariable
            ? "Add it to `vars` of this host, its group or its datacenter. To take it from Ansible, list it in "
                + "`hosts_from.vars`."
            : $"Use one of {names}{(known.Count > MaxNames ? " …" : ".")}" + " To write a literal `${`, use `$${`.";
        Report(
            span,
            isVariable
                ? $"`${{{name.Truncate()}}}` has no value, because it is not in `vars`."
                : $"`${{{name.Truncate()}}}` is not a known placeholder.",
            close is null ? help : $"Did you mean `${{{close}}}`?"
        );
    }

    private static string Describe(Value? value) => value is ListValue ? "a list" : "a mapping";

    private void Report(SourceSpan span, string message, string help) =>
        findings.Add("undefined-placeholder", span, message, help);

    private void ReportInvalid(SourceSpan span, string message, string help) =>
        findings.Add("invalid-placeholder", span, message, help);
}

/// <summary>The values of a host's placeholders, except variables.</summary>
/// <param name="inventory">The bundle's name.</param>
/// <param name="index">The host's number among the hosts of its role in the datacenter, from 1.</param>
internal sealed class HostFacts(string inventory, string datacenter, HostEntry host, int index)
{
    public static readonly ImmutableArray<string> Names =
    [
        "address",
        "datacenter",
        "index",
        "name",
        "node_name",
        "role",
        "zone",
    ];

    public string Datacenter { get; } = datacenter;

    /// <summary>
    /// The host's address. Null before it is known, and for a host without an address. Empty for an invalid one.
    /// </summary>
    public string? Address { get; set; }

    public string? Zone { get; set; }

    /// <summary>Before its own placeholders are expanded. Null for a host.</summary>
    public Pool? Pool { get; } = host.Pool is null ? null : HostSettingsReader.ReadPool(host.Name, host.Pool, []);

    /// <summary>
    /// Looks up a built-in placeholder. False if there is no such fact. A null means that this host doesn't have it.
    /// </summary>
    public bool TryGet(ReadOnlySpan<char> name, out string? fact)
    {
        fact = name switch
        {
            "address" => Address,
            "datacenter" => Datacenter,
            "index" => host.Pool is null ? index.ToString(CultureInfo.InvariantCulture) : null,
            "name" => inventory,
            "node_name" => Pool?.NodeName ?? host.Name,
            "role" => host.Role.Name,
            "zone" => Zone,
            _ => Pool is null ? null : FindStandIn(Pool, name.ToString()),
        };
        return fact is not null || Names.Contains(name.ToString());
    }

    private static string? FindStandIn(Pool pool, string name) =>
        pool.ValueNames.Where(value => Pool.ValuePlaceholder + value == name).Select(pool.StandInFor).FirstOrDefault();
}

/// <summary>
/// Limits the text that placeholders expand to. A long variable that thousands of hosts use is short in the inventory.
/// </summary>
/// <param name="characters">The limit for the hosts of one thread.</param>
internal sealed class ExpansionLimit(long characters, FindingBag findings)
{
    public bool TryTake(long length, SourceSpan span)
    {
        if (characters < 0)
            return false;
        characters -= length;
        if (characters >= 0)
            return true;
        Limits.Report(
            findings,
            span,
            $"{Limits.Count(Limits.ExpandedText)} characters after its placeholders are replaced",
            "Use a shorter variable, or use it on fewer hosts."
        );
        return false;
    }

    /// <summary>The number of values in a value, including itself. Stops one above the limit.</summary>
    public static int Count(Value value, int limit = Limits.ExpandedValues)
    {
        var count = 1;
        var inner = value switch
        {
            ListValue list => list.Items,
            MapValue map => map.Entries.Select(e => e.Value),
            _ => [],
        };
        foreach (var item in inner)
        {
            if (count > limit)
                break;
            count += Count(item, limit - count);
        }

        return count;
    }
}
