using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reads the variables of one host, and replaces Jinja's plain references in them: <c>{{ NAME }}</c> and
/// <c>{{ NAME.KEY }}</c>. Ansible renders these only when a play runs, so its export has them as they are written.
/// </summary>
/// <param name="isAddress">Whether it reads an address, which may come from a protected file.</param>
internal sealed partial class AnsibleReferences(HostList list, Entry host, bool isAddress = false)
{
    private const int MaxDepth = 16;

    /// <summary>The most characters that a host's references give, because they can grow exponentially.</summary>
    private const int MaxCharacters = 1024 * 1024;

    private readonly List<Value> _read = [];
    private long _characters;

    /// <summary>
    /// Returns a variable without references, or null if the host lacks it. All that it is made of then counts as used.
    /// </summary>
    /// <param name="name">A variable, or a part of one, such as <c>placement.zone</c>.</param>
    /// <exception cref="UnknownValueException">Only Ansible knows the value.</exception>
    public Value? Read(string name)
    {
        _read.Clear();
        var value = Find(name, []);
        _read.ForEach(list.UseWhole);
        return value;
    }

    /// <summary>
    /// Replaces the references in a single value, such as an address. Nothing counts as used before <see cref="Use"/>,
    /// because a value that turns out to be wrong can be a secret.
    /// </summary>
    /// <param name="found">What the export has for this name.</param>
    /// <returns>The value, or why only Ansible knows it. Both are null if the host lacks the variable.</returns>
    public (Value? Value, string? Problem) Peek(string name, Value? found)
    {
        _read.Clear();
        if (found is not ScalarValue text || !list.IsTemplate(text))
            return found is not null && list.DescribeUnknown(found) is { } problem ? (null, problem) : (found, null);
        try
        {
            return (Find(name, []), null);
        }
        catch (UnknownValueException e)
        {
            return (null, e.Message);
        }
    }

    /// <summary>Keeps the result of <see cref="Peek"/> in the export, with all that it is made of.</summary>
    /// <returns>Its position for reports.</returns>
    public SourceSpan Use(Value value)
    {
        _read.ForEach(list.UseWhole);
        if (value is ScalarValue { Kind: ScalarKind.Float })
            list.UseWhole(value);
        return list.Use(value.Span);
    }

    /// <param name="outer">The references that have led here.</param>
    private Value? Find(string name, ImmutableArray<string> outer)
    {
        var keys = name.Split('.');
        for (var i = 1; i <= keys.Length; i++)
        {
            if (list.Variable(host.Value, string.Join('.', keys[..i]), isAddress) is not { } value)
                break;
            if (i < keys.Length && list.DescribeUnknown(value) is null)
                continue;
            _read.Add(value);
            var replaced = Replace(value, outer.Add(name));
            return i == keys.Length ? replaced : (replaced as MapValue)?.At(keys.AsSpan(i));
        }

        return null;
    }

    private Value Replace(Value value, ImmutableArray<string> names) =>
        value switch
        {
            ScalarValue text => list.IsTemplate(text) ? Render(text, names) : text,
            ListValue items => items.With([.. items.Items.Select(item => Replace(item, names))]),
            _ when list.DescribeUnknown(value) is { } problem => throw new UnknownValueException(
                names is [_] ? problem : $"refers to `{names[^1].Truncate()}`, which {problem}"
            ),
            MapValue map => map.Select(entry => Replace(entry.Value, names)),
            SecretValue or PendingMerge => throw new UnreachableException("JSON has only scalars, lists and maps."),
        };

    private Value Render(ScalarValue template, ImmutableArray<string> names)
    {
        // The limit has its own finding.
        if (list.ReferencedCharacters > Limits.ExpandedText)
            return template;
        if (OtherJinja().IsMatch(Reference().Replace(template.Text, " ")))
            throw new UnknownValueException("has more Jinja than plain references, such as a filter or a lookup");
        // A value that is only a reference keeps its type.
        if (Reference().Match(template.Text) is var only && only.Length == template.Text.Length)
            return Follow(only, template, names);
        var text = Reference().Replace(template.Text, reference =>
            Follow(reference, template, names) switch
            {
                // Python spells them so.
                ScalarValue { Kind: ScalarKind.Boolean } flag => flag.Text == "true" ? "True" : "False",
                ScalarValue part => part.Spelling,
                _ => throw new UnknownValueException("has a list or a mapping inside a text"),
            }
        );
        // Braces that are left come from unsafe texts.
        return new ScalarValue(ScalarKind.String, text) { Origin = template.Origin, IsUnsafe = true };
    }

    private Value Follow(Match reference, ScalarValue template, ImmutableArray<string> names)
    {
        var name = reference.Groups["name"].Value;
        if (names.Contains(name) || names.Length > MaxDepth)
            throw new UnknownValueException($"has references in a circle, or more than {MaxDepth} in a row");
        var value = name switch
        {
            "inventory_hostname" => CreateText(host.Key),
            "inventory_hostname_short" => CreateText(HostsFrom.ShortenName(host.Key)),
            _ => Find(name, names)
                ?? throw new UnknownValueException(
                    $"refers to `{name.Truncate()}`, which is no variable in Ansible's inventory. It can be a fact, or "
                        + "a variable of a role"
                ),
        };
        var length = Measure(value);
        _characters += length;
        list.ReferencedCharacters += length;
        return _characters <= MaxCharacters
            ? value
            : throw new UnknownValueException($"expands to more than {Limits.Count(MaxCharacters)} characters");

        ScalarValue CreateText(string text) => new(ScalarKind.String, text) { Origin = template.Origin };
    }

    private static long Measure(Value value) =>
        value switch
        {
            ScalarValue scalar => Math.Max(1, scalar.Text.Length),
            MapValue map => 1 + map.Entries.Sum(entry => Measure(entry.Value)),
            ListValue items => 1 + items.Items.Sum(Measure),
            SecretValue or PendingMerge => throw new UnreachableException("JSON has only scalars, lists and maps."),
        };

    [GeneratedRegex(@"\{\{\s*(?<name>[A-Za-z_][A-Za-z0-9_]*(?:\.[A-Za-z_][A-Za-z0-9_]*)*)\s*\}\}")]
    private static partial Regex Reference();

    [GeneratedRegex(@"\{[{%#]")]
    private static partial Regex OtherJinja();
}

/// <summary>A variable whose value only Ansible knows.</summary>
/// <param name="reason">The end of a sentence about the variable.</param>
internal sealed class UnknownValueException(string reason) : Exception(reason);
