using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The values that a program accepts for a directive.</summary>
/// <remarks>
/// Its description lists alternatives: a word, a range such as <c>1..100</c>, <c>""</c> for the empty value, or a
/// <see cref="ValueForm"/> such as <c>&lt;path&gt;</c>, which can follow a prefix. These words change the meaning:
/// <list type="bullet">
/// <item><c>list</c>: any number of values with spaces between them. <c>~list</c> can start with a tilde.</item>
/// <item><c>any-case</c>: the case of words doesn't matter.</item>
/// <item><c>not-zero</c>: a size or a percentage can't be 0.</item>
/// <item><c>unchecked</c>, <c>deprecated</c>: all values pass.</item>
/// </list>
/// </remarks>
public sealed partial class DirectiveType
{
    private const int MaxListedWords = 12;

    private static readonly string[] Modifiers =
    [
        "\"\"",
        "any-case",
        "deprecated",
        "list",
        "not-zero",
        "unchecked",
        "~list",
    ];

    /// <summary>Words that people bring from other programs, with what they can mean.</summary>
    private static readonly (string Written, string Meant)[] Synonyms =
    [
        ("unlimited max none -1", "infinity"),
        ("always enabled enable", "true"),
        ("never disabled disable", "false"),
        ("never false off", "no"),
        ("true yes on unless-stopped", "always"),
        ("on-failure", "unexpected"),
        ("unexpected", "on-failure"),
    ];

    private readonly string[] _modifiers;
    private readonly List<string> _words = [];
    private readonly List<(string Prefix, ValueForm Form)> _forms = [];

    internal DirectiveType(string description)
    {
        var parts = description.Split(' ');
        _modifiers = [.. parts.Intersect(Modifiers)];
        foreach (var part in parts.Except(Modifiers))
            if (part.Split('<') is [var prefix, [.. var form, '>']])
                _forms.Add((prefix, ValueForm.Find(form)));
            else if (part.Split("..") is [var min, var max])
                _forms.Add(("", ValueForm.CreateRange(min, max)));
            else
                _words.Add(part);
    }

    public bool IsChecked => _words.Count + _forms.Count > 0;

    /// <summary>Whether the program can use a part of a wrong value.</summary>
    public bool HasParts => IsList || _forms.Exists(one => one.Form.HasParts);

    /// <summary>Whether <see cref="Words"/> are the only values, except the empty one.</summary>
    public bool IsChoice => _forms.Count == 0 && !IsList;

    /// <summary>The words among its values.</summary>
    public IReadOnlyList<string> Words => [.. _forms.SelectMany(one => one.Form.Words).Union(_words)];

    /// <summary>Describes the values, and completes the sentence "Write …".</summary>
    public string Expected
    {
        get
        {
            var words = _words.Take(MaxListedWords).Select(word => $"`{word}`");
            var forms = _forms.Where(one => one.Prefix == "").Select(one => one.Form.Expected);
            var prefixed =
                from one in _forms
                where one.Prefix.EndsWith(':')
                select $"`{one.Prefix}{one.Form.Placeholder}`";
            string[] rest = _words.Count > MaxListedWords ? ["another such name"] : [];
            List<string> all = [.. words, .. rest, .. prefixed, .. forms];
            var choices = all.Count == 1 ? all[0] : $"{string.Join(", ", all.SkipLast(1))} or {all[^1]}";
            return IsList ? $"values with spaces between them. Each is {choices}" : choices;
        }
    }

    private bool IsList => _modifiers.Contains("list") || _modifiers.Contains("~list");

    /// <param name="value">Without spaces around it.</param>
    public bool Accepts(string value)
    {
        if (!IsChecked || (value == "" && _modifiers.Contains("\"\"")))
            return true;
        return IsList ? Systemd.SplitWords(RemoveTilde(value)).All(AcceptsItem) : AcceptsItem(value);
    }

    /// <summary>The valid value that a wrong one probably means. Null if there is none.</summary>
    /// <remarks>Commands and variables get none, because they can contain a secret.</remarks>
    public string? Suggest(string value)
    {
        if (_forms.Exists(one => one.Form.HasParts))
            return null;
        if (!IsList)
            return Repair(value);
        var items = RemoveTilde(value).Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries);
        var repaired = items.Select(item => AcceptsItem(item) ? item : Repair(item)).ToList();
        if (repaired.Count == 0 || repaired.Contains(null))
            return null;
        var list = (RemoveTilde(value) == value ? "" : "~") + string.Join(' ', repaired);
        return Accepts(list) ? list : null;
    }

    private string RemoveTilde(string value) =>
        (_modifiers.Contains("~list") && value.StartsWith('~') ? value[1..] : value).Replace('\t', ' ');

    private bool AcceptsItem(string item)
    {
        if (_words.Contains(item, _modifiers.Contains("any-case") ? StringComparer.OrdinalIgnoreCase : null))
            return true;
        if (_modifiers.Contains("not-zero") && !item.AsSpan().ContainsAnyInRange('1', '9'))
            return false;
        return _forms.Exists(one =>
            item.StartsWith(one.Prefix, StringComparison.Ordinal) && one.Form.Accepts(item[one.Prefix.Length..])
        );
    }

    private string? Repair(string item)
    {
        var withoutComment = TrailingComment().Replace(item, "").Trim('"', '\'');
        IEnumerable<string?> candidates =
        [
            withoutComment,
            .. Synonyms.Where(one => one.Written.Split(' ').Contains(item)).Select(one => one.Meant),
            Suggestion.ForArgument(item, Words),
            .. _forms.SelectMany(one => one.Form.Repair(item).Select(repaired => one.Prefix + repaired)),
        ];
        return candidates.FirstOrDefault(candidate => candidate is { Length: > 0 } && AcceptsItem(candidate));
    }

    [GeneratedRegex(@" +[#;].*\z")]
    private static partial Regex TrailingComment();
}
