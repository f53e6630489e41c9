using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>A team's own rule, from the inventory's <c>lint.custom</c>.</summary>
public sealed partial class CustomRule : RuleDescriptor
{
    private const string InvalidRule = "invalid-custom-rule";

    private CustomRule(Entry entry, MapValue definition, FindingBag findings)
        : base(entry.Key)
    {
        Span = entry.KeySpan;
        Definition = definition;
        Subject = definition.Text("for") ?? "";
        // The rule stays invalid if `for` is unknown. The schema check reports that, and missing keys too.
        if (RuleVariables.DescribeShape(Subject) is not { } variables)
            return;
        When = Parse("when", RuleText.ParseCondition);
        Assert = Parse("assert", RuleText.ParseCondition);
        Message = Parse("message", RuleText.ParseMessage);
        IsValid = Assert is not null && Message is not null && (When is not null || definition["when"] is null);

        RuleText? Parse(string key, Func<string, VariableShape, RuleText> parse)
        {
            try
            {
                return ReadLine(key) is { } text ? parse(text, variables) : null;
            }
            catch (FormatException e)
            {
                ReportInvalid(definition[key]!.Span, e.Message, findings);
                return null;
            }
        }
    }

    /// <summary>The position of its name.</summary>
    public SourceSpan Span { get; }

    /// <summary>Its keys in the inventory, without nulls.</summary>
    public MapValue Definition { get; }

    public override bool IsConfigurable => true;

    public override Severity Severity => LintSettings.Parse(Definition["severity"]) ?? Severity.Error;

    public override string Title => $"A custom rule for each {Subject}";

    public override string Page
    {
        get
        {
            var page = new StringBuilder().Line($"# {Name}").Line();
            page.Line($"{Definition.Text("severity") ?? "error"}. {Title}.").Line().Line("## What it checks").Line();
            var filter = ReadLine("when") is { } condition ? $" with `{condition}`" : "";
            page.Line($"`{ReadLine("assert")}` must be true for each {Subject}{filter}.");
            if (Help is not null)
                page.Line().Line("## How to fix it").Line().Line(Help);
            return page.ToString();
        }
    }

    /// <summary><c>service</c>, <c>host</c> or <c>datacenter</c>.</summary>
    internal string Subject { get; }

    /// <summary>Whether it can run. If not, an error says why.</summary>
    internal bool IsValid { get; }

    internal RuleText? When { get; }

    internal RuleText? Assert { get; }

    internal RuleText? Message { get; }

    internal string? Help => ReadLine("help");

    /// <summary>Reads <c>lint.custom</c>, and reports its mistakes. A rule with a wrong name is left out.</summary>
    internal static ImmutableArray<CustomRule> ReadAll(MapValue custom, FindingBag findings)
    {
        var rules = ImmutableArray.CreateBuilder<CustomRule>();
        foreach (var entry in Merge.Prune(custom).Entries)
        {
            if (RuleCatalog.All.ContainsKey(entry.Key))
                findings.Add(InvalidRule, entry.KeySpan, $"`{entry.Key}` is a built-in rule.", "Rename your rule.");
            else if (!ValidName().IsMatch(entry.Key))
                findings.Add(
                    InvalidRule,
                    entry.KeySpan,
                    $"`{entry.Key.Truncate()}` can't be the name of a rule.",
                    "Use up to 64 letters, digits, `-` and `_`, such as `service-has-owner`."
                );
            else if (entry.Value is MapValue definition)
                rules.Add(new CustomRule(entry, definition, findings));
        }

        return rules.ToImmutable();
    }

    internal void ReportInvalid(SourceSpan span, string reason, FindingBag findings) =>
        findings.Add(
            InvalidRule,
            span,
            $"The rule `{Name}` can't run. {reason}",
            $"To see what a rule can use, run `consulgen explain {InvalidRule}`."
        );

    private string? ReadLine(string key) => Definition.Text(key)?.ReplaceLineEndings(" ").Trim();

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex ValidName();
}
