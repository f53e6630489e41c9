using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The inventory's <c>lint</c> block: custom rules, ignored rules, and other severities.</summary>
public sealed class LintSettings(Profile profile)
{
    private readonly Dictionary<string, SourceSpan> _ignored = [];
    private readonly HashSet<string> _used = [];
    private readonly Dictionary<string, Severity> _severities = [];
    private readonly Dictionary<string, Severity> _raisedRisks = [];

    /// <summary>The rules of <c>lint.custom</c>, in ordinal order of names.</summary>
    public ImmutableArray<CustomRule> CustomRules { get; private init; } = [];

    /// <summary>The built-in and the custom rules, by name.</summary>
    public IReadOnlyDictionary<string, RuleDescriptor> Rules =>
        field ??= CustomRules.IsEmpty
            ? RuleCatalog.All
            : RuleCatalog.All.Values.Concat(CustomRules).DistinctBy(r => r.Name).ToDictionary(r => r.Name);

    /// <summary>The lowest severity of each risk of <c>plan</c> that <c>lint.severity</c> names.</summary>
    public IReadOnlyDictionary<string, Severity> RaisedRisks => _raisedRisks;

    internal Profile Profile => profile;

    /// <summary>Reads the <c>lint</c> block, and reports rules that don't exist or can't be changed.</summary>
    public static LintSettings Read(MapValue lint, Profile profile, FindingBag findings)
    {
        var settings = new LintSettings(profile) { CustomRules = CustomRule.ReadAll(lint.Map("custom"), findings) };
        foreach (var entry in lint.Map("ignore").Entries)
            if (settings.Find(entry.Key, entry.KeySpan, findings) is { } rule)
                settings._ignored[rule] = entry.KeySpan;
        foreach (var entry in lint.Map("severity").Entries)
            settings.ReadSeverity(entry, findings);
        return settings;
    }

    private void ReadSeverity(Entry entry, FindingBag findings)
    {
        var severity = Parse(entry.Value);
        if (Rules.ContainsKey(entry.Key) || !InventorySchema.RiskNames.Contains(entry.Key))
        {
            if (Find(entry.Key, entry.KeySpan, findings) is { } rule && severity is not null)
                _severities[rule] = severity.Value;
        }
        else if (severity == Severity.Info)
            ReportLoweredRisk(entry.Key, entry.KeySpan, findings);
        else if (severity is not null)
            _raisedRisks[entry.Key] = severity.Value;
    }

    private static void ReportLoweredRisk(string name, SourceSpan span, FindingBag findings) =>
        findings.Add(
            "unknown-rule",
            span,
            $"`{name}` is a risk of a change. You can raise its severity, but you can't lower or ignore it.",
            $"Remove this line. To let a change pass, add `risks: [{{ accept: {name}, reason: ... }}]`."
        );

    /// <summary>The settings for the files of existing agents, from which nothing is built.</summary>
    public static LintSettings ForAgentFiles(Profile profile)
    {
        var settings = new LintSettings(profile);
        if (profile == Profile.Default)
            settings._severities["remote-script-checks"] = Severity.Warning;
        return settings;
    }

    /// <summary>Whether the inventory ignores the rule, which then counts as used.</summary>
    public bool Ignores(string rule)
    {
        if (!_ignored.ContainsKey(rule))
            return false;
        _used.Add(rule);
        return true;
    }

    public IEnumerable<(SourceSpan Span, string Rule)> Unused =>
        _ignored.Where(i => !_used.Contains(i.Key)).Select(i => (i.Value, i.Key));

    /// <summary>The rule's severity for this inventory, or null if the rule is off.</summary>
    /// <param name="otherProfile">Null for the profile of the compilation.</param>
    public Severity? SeverityOf(RuleDescriptor rule, Profile? otherProfile = null) =>
        _severities.TryGetValue(rule.Name, out var own)
            ? own
            : ProfileCatalog.SeverityOf(rule, otherProfile ?? profile);

    /// <summary>Whether <c>lint.severity</c> names the rule.</summary>
    public bool SetsSeverity(RuleDescriptor rule) => _severities.ContainsKey(rule.Name);

    /// <summary>Finds a rule by its name.</summary>
    /// <returns>Null, with a finding, if there is no such rule or it can't be changed.</returns>
    internal string? Find(string name, SourceSpan span, FindingBag findings)
    {
        if (Rules.GetValueOrDefault(name) is { } rule)
        {
            if (rule.IsConfigurable)
                return rule.Name;
            findings.Add(
                "unknown-rule",
                span,
                $"The rule {name} can't be ignored or changed, because no bundle can be built with this mistake.",
                "Remove this line, and fix what the rule reports."
            );
            return null;
        }

        if (InventorySchema.RiskNames.Contains(name))
            ReportLoweredRisk(name, span, findings);
        else
            findings.Add(
                "unknown-rule",
                span,
                $"There is no lint rule with the name `{name}`.",
                Suggestion.Ask(name, Rules.Keys)
                    ?? Suggestion.Ask(name, InventorySchema.RiskNames)
                    ?? "To list all rules, run `consulgen explain`."
            );
        return null;
    }

    internal static Severity? Parse(Value? value) =>
        (value as ScalarValue)?.Text switch
        {
            "error" => Severity.Error,
            "warning" => Severity.Warning,
            "info" => Severity.Info,
            _ => null,
        };
}

/// <summary>
/// Comments such as <c># consulgen:ignore RULE reason</c>. They hide findings on their own line, or on the next line if
/// they are alone on theirs. A reason is required, and unused comments are reported.
/// </summary>
public sealed class Suppressions
{
    /// <summary>The start of such a comment.</summary>
    public const string Mark = "consulgen:ignore";

    /// <summary>Longer series of comments aren't searched.</summary>
    private const int MaxComments = 50;

    /// <summary>The positions of comments, by what they hide.</summary>
    private readonly Dictionary<(SourceText? Source, int Line, string Rule), SourceSpan> _comments = [];
    private readonly HashSet<SourceSpan> _used = [];

    /// <summary>Reads the comments of YAML files, and reports those without a known rule or a reason.</summary>
    public static Suppressions FromYaml(IEnumerable<SourceText> files, LintSettings settings, FindingBag findings) =>
        Read(files.SelectMany(file => YamlComments.With(file, Mark)), settings, findings);

    /// <summary>Reads the comments of HCL files, and reports those without a known rule or a reason.</summary>
    public static Suppressions FromAgentFiles(IEnumerable<SourceText> files, FindingBag findings)
    {
        var comments =
            from file in files
            where file.Text.Contains(Mark, StringComparison.Ordinal)
            from line in Enumerable.Range(1, file.LineCount)
            let start = file.Line(line).IndexOf("# " + Mark, StringComparison.Ordinal)
            where start >= 0
            select new SourceSpan(file, line, start + 1, file.Line(line).Length - start);
        return Read(comments, new LintSettings(Profile.Default), findings);
    }

    private static Suppressions Read(IEnumerable<SourceSpan> comments, LintSettings settings, FindingBag findings)
    {
        var suppressions = new Suppressions();
        foreach (var comment in comments)
            suppressions.Read(comment, settings, findings);
        return suppressions;
    }

    /// <summary>Whether a comment is for a rule at this position. Unlike <see cref="Hides"/>, it uses none.</summary>
    public bool HasComment(string rule, SourceSpan span) => _comments.ContainsKey((span.Source, span.Line, rule));

    /// <summary>Whether a comment hides this fact of a rule. The comment counts as used then.</summary>
    public bool Hides(string rule, Fact fact)
    {
        if (!_comments.TryGetValue((fact.Span.Source, fact.Span.Line, rule), out var comment))
            return false;
        _used.Add(comment);
        return true;
    }

    public IEnumerable<(SourceSpan Span, string Rule)> Unused =>
        _comments.Where(c => !_used.Contains(c.Value)).Select(c => (c.Value, c.Key.Rule));

    private void Read(SourceSpan comment, LintSettings settings, FindingBag findings)
    {
        if (comment.Source is not { } source)
            return;
        var text = comment.Text[1..].TrimStart();
        if (!text.StartsWith(Mark, StringComparison.Ordinal))
            return;
        var words = text[Mark.Length..]
            .Split((char[])[' ', '\t'], 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var line = comment.Line;
        var span = new SourceSpan(source, line, comment.Column + comment.Text.Length - text.Length, Mark.Length);
        if (words.Length < 2)
        {
            findings.Add(
                "suppression-without-reason",
                span,
                words.Length == 0
                    ? "This comment needs the name of a rule, and a reason to ignore it."
                    : $"This comment ignores the rule {words[0]}, but gives no reason.",
                "Write the reason after the name of the rule: `# consulgen:ignore "
                    + $"{words.FirstOrDefault() ?? "single-server"} your reason`."
            );
            return;
        }

        if (settings.Find(words[0], span, findings) is not { } rule)
            return;
        var about = (
            source,
            source.Line(line).AsSpan(0, comment.Column - 1).IsWhiteSpace() ? NextLine(source, line) : line,
            rule
        );
        if (_comments.TryGetValue(about, out var first))
            findings.Add(
                "unused-suppression",
                span,
                $"The comment at {first.Describe(span)} already ignores {words[0]} here.",
                "Remove one of the comments."
            );
        else
            _comments.Add(about, span);
    }

    /// <summary>Skips further comment lines.</summary>
    private static int NextLine(SourceText source, int line)
    {
        var next = line + 1;
        while (next - line < MaxComments && source.Line(next).AsSpan().TrimStart().StartsWith("#"))
            next++;
        return next;
    }
}
