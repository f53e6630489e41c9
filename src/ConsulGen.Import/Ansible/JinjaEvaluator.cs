namespace ConsulGen.Import;

/// <summary>
/// Replaces simple Jinja expressions with a host's variables: a name, optionally with a default. It doesn't run
/// templates.
/// </summary>
internal sealed partial class JinjaEvaluator(AnsibleHost host)
{
    private const int Deepest = 10;

    /// <summary>The limit of characters in a value, because variables can contain each other.</summary>
    private const int Longest = 64 * 1024;

    /// <summary>Values and characters that references can still add. They can grow exponentially.</summary>
    private long _remainingExpansion = 4 * Longest;

    /// <summary>The IP address or name that Ansible uses for the host.</summary>
    public string Address { get; } =
        host.Variables.Text("ansible_host") ?? host.Variables.Text("ansible_ssh_host") ?? host.Name;

    /// <summary>A value contains one of the host's addresses, and this assumed which one that is.</summary>
    public bool HasAssumedAddress { get; private set; }

    /// <summary>The variables that expressions have referred to.</summary>
    public HashSet<string> UsedVariables { get; } = new(StringComparer.Ordinal);

    /// <summary>Null if only Ansible can know the value.</summary>
    public Value? Evaluate(Value value, int depth = 0)
    {
        if (depth > 0)
        {
            _remainingExpansion -= 1 + ((value as ScalarValue)?.Text.Length ?? 0);
            if (_remainingExpansion < 0)
                return null;
        }

        switch (value)
        {
            case ListValue list:
                var items = list.Items.Select(i => Evaluate(i, depth)).ToList();
                return items.Contains(null) ? null : list.With([.. items.OfType<Value>()]);
            case MapValue map:
                // UnresolvedValues reports the expressions that stay.
                return map.Select(e => Evaluate(e.Value, depth) ?? e.Value);
            case ScalarValue { Kind: ScalarKind.String } scalar
                when scalar.Text.Contains("{%", StringComparison.Ordinal):
                return null;
            case ScalarValue { Kind: ScalarKind.String } scalar
                when scalar.Text.Contains("{{", StringComparison.Ordinal):
                return depth > Deepest ? null : Expanded(scalar, depth);
            default:
                return value;
        }
    }

    private Value? Expanded(ScalarValue scalar, int depth)
    {
        if (Expression().Match(scalar.Text) is { Success: true } whole && whole.Length == scalar.Text.Length)
            return Named(whole, depth);
        if (Combine().Match(scalar.Text) is { Success: true } combine)
            return Combined(combine, depth);
        var isKnown = true;
        var text = Expression()
            .Replace(scalar.Text, match =>
            {
                var found = Named(match, depth) as ScalarValue;
                isKnown &= found is not null;
                return found?.Text ?? "";
            });
        return isKnown && text.Length < Longest && TemplateText.FirstIn(text) is null
            // Templates of roles put it between quotes.
            ? new ScalarValue(ScalarKind.String, text.Replace("\\\"", "\"", StringComparison.Ordinal))
            {
                Origin = scalar.Origin,
            }
            : null;
    }

    /// <summary>Null if the host doesn't have the variable, or if only Ansible can know its value.</summary>
    public Value? Variable(string name, int depth = 0)
    {
        UsedVariables.Add(name);
        return host.Variables[name] is { } value ? Evaluate(value, depth + 1) : null;
    }

    private MapValue? Combined(Match filter, int depth)
    {
        if (
            Variable(filter.Groups["first"].Value, depth) is not MapValue first
            || Variable(filter.Groups["second"].Value, depth) is not MapValue second
        )
            return null;
        var kept = filter.Groups["recursive"].Success ? first : first.Without([.. second.Entries.Select(e => e.Key)]);
        return Merge.Maps(kept, second);
    }

    private Value? Named(Match expression, int depth)
    {
        // {{ '{{' }} writes braces for Consul's own templates.
        if (expression.Groups["literal"] is { Success: true } literal)
            return ScalarValue.From(literal.Value);
        var name = expression.Groups["name"].Value;
        Value? value = name switch
        {
            "inventory_hostname" or "ansible_hostname" or "ansible_nodename" or "ansible_fqdn" => ScalarValue.From(
                host.Name
            ),
            "inventory_hostname_short" => ScalarValue.From(host.Name.Split('.')[0]),
            _ when host.Variables[name] is not null => Variable(name, depth),
            "ansible_host" => ScalarValue.From(Address),
            // Ansible detects this address on the host. Assume the one that it connects to.
            ['a', 'n', 's', 'i', 'b', 'l', 'e', '_', ..]
                when name.EndsWith(".address", StringComparison.Ordinal) && Core.Address.IsIP(Address) =>
                AssumedAddress(),
            _ => null,
        };
        return value
            ?? (expression.Groups["default"] is { Success: true } standard ? ScalarValue.From(standard.Value) : null);
    }

    private ScalarValue AssumedAddress()
    {
        HasAssumedAddress = true;
        return ScalarValue.From(Address);
    }

    /// <summary>A name, optionally with <c>hostvars</c> or a call, followed by a default and type filters.</summary>
    private const string Form =
        """\{\{-?\s*(?:'(?<literal>[^']*)'\s*-?\}\}|(?:hostvars\[inventory_hostname\](?:\.|\[['"]))?(?<name>[\w.]+)(?:\([^(){}]*\))?(?:['"]\])?\s*"""
        + """(?:\|\s*default\(\s*['"]?(?<default>[^'"(){},]*)['"]?\s*(?:,\s*\w+\s*)?\)\s*)?"""
        + """(?:\|\s*(?:int|bool|string|lower|trim)\s*)?-?\}\})""";

    [GeneratedRegex(Form, RegexOptions.CultureInvariant)]
    private static partial Regex Expression();

    [GeneratedRegex(
        @"^\{\{\s*(?<first>\w+)\s*\|\s*combine\(\s*(?<second>\w+)(?<recursive>,\s*recursive=[Tt]rue)?\s*\)\s*\}\}\s*$"
    )]
    private static partial Regex Combine();
}
