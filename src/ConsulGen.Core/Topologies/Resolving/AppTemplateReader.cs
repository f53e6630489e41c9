using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads an app's own <c>files</c> and <c>policy</c>. The schema check reports wrong types.</summary>
internal sealed partial class AppTemplateReader(FindingBag findings)
{
    /// <summary>Null for a template with a syntax error.</summary>
    private readonly Dictionary<(string Text, SourceSpan Span), Template?> _parsed = [];

    /// <returns>The app with those of its templates that have no syntax error.</returns>
    public App AddTo(App app, Placeholders placeholders)
    {
        var files = ImmutableDictionary<string, AppTemplate>.Empty;
        foreach (var (name, span, value) in app.Settings.Map("files").Entries)
        {
            CheckName(app, name, span);
            if (value is not MapValue file)
                continue;
            if (Parse(file["text"], placeholders) is { } template)
                files = files.Add(name, template);
            else if (file["text"] is null && app.Preset.Files[name] is null)
                findings.Add("missing-key", span, $"The file `{name.Truncate()}` has no `text`.", "Add its content.");
        }

        return app with { OwnFiles = files, OwnPolicy = Parse(app.Settings["policy"], placeholders) };
    }

    private void CheckName(App app, string name, SourceSpan span)
    {
        var problem = $"`{name.Truncate()}` can't be the name of an app's file";
        var others = app.Files.Entries.Select(file => file.Key).Where(other => other != name).Append(App.CaFileName);
        if (!FileName().IsMatch(name))
            findings.Add(
                "invalid-name",
                span,
                problem + ".",
                "Use up to 64 letters, digits, `.`, `-` and `_`, and no directory. End with a letter or digit."
            );
        else if (others.Contains(name, StringComparer.OrdinalIgnoreCase))
            findings.Add("invalid-name", span, $"{problem}, because another file has it.", "Use another name.");
        else
            NamePatterns.CheckPortable(name, span, findings);
    }

    private AppTemplate? Parse(Value? value, Placeholders placeholders)
    {
        if (value is not ScalarValue source || placeholders.HasFailed(source))
            return null;
        var template = _parsed.GetOrAdd((source.Text, source.Span), _ => Parse(source));
        return template is null ? null : new AppTemplate(source, template, placeholders.All());
    }

    private Template? Parse(ScalarValue source)
    {
        var (template, problem) = Template.Parse(LiquidSource.Read(source), dropsTagLines: true);
        if (problem is not null)
            AppTemplate.Report(source, problem, findings);
        foreach (var mistake in template is null ? [] : ComparedNames.FindMistakes(template))
            AppTemplate.Report(source, mistake, findings);
        return template;
    }

    /// <summary>Git would act on a name such as <c>.gitignore</c> in the bundle.</summary>
    [GeneratedRegex(@"^(?!\.[Gg][Ii][Tt])[A-Za-z0-9._-]{0,63}[A-Za-z0-9]\z")]
    private static partial Regex FileName();
}
