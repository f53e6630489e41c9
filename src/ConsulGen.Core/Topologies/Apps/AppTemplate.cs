using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Liquid that the inventory has for an app: its <c>policy</c>, or the <c>text</c> of a file.</summary>
/// <param name="HostVariables">The values of placeholders, which the template can use under the same names.</param>
internal sealed record AppTemplate(ScalarValue Source, Template Template, MapValue HostVariables)
{
    /// <summary>The limits are low, because each host renders the template.</summary>
    private static readonly TemplateLimits Limits = new(Steps: 2_000, Characters: 64 * 1024);

    /// <summary>The text, which is empty or ends with a line feed, and the problems with these variables.</summary>
    public (string Text, List<TemplateProblem> Problems) Render(MapValue variables, Func<string, string> escape)
    {
        var (text, problems) = Template.Render(variables, escape, Limits, defaults: HostVariables);
        return (text.Length == 0 || text.EndsWith('\n') ? text : text + "\n", problems);
    }

    /// <summary>The position of a word that the template has exactly once, or else that of the template.</summary>
    public SourceSpan Locate(string word) =>
        Source.Text.Split(word) is [var before, _] ? Locate(Source, before.Length, word.Length) : Source.Span;

    public static void Report(ScalarValue source, TemplateProblem problem, FindingBag findings) =>
        findings.Add(
            TemplateSet.Rule,
            Locate(source, problem.Offset, problem.Length),
            problem.Message,
            problem.Help ?? "Correct the Liquid. To keep braces, put them between `{% raw %}` and `{% endraw %}`."
        );

    /// <summary>Points into a literal block of YAML. For other styles, it returns the position of the value.</summary>
    private static SourceSpan Locate(ScalarValue source, int offset, int length)
    {
        if (source.Span.Source is not { } file)
            return source.Span;
        var template = new SourceText("template", source.Text);
        var (line, column) = template.PositionOf(Math.Min(offset, source.Text.Length));
        var text = template.Line(line);
        var lineInFile = source.Span.Line + line;
        var written = file.Line(lineInFile);
        if (text.Length == 0 || !written.EndsWith(text, StringComparison.Ordinal))
            return source.Span;
        return new SourceSpan(file, lineInFile, written.Length - text.Length + column, length);
    }
}
