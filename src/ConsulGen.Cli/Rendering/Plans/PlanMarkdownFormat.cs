using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>For a comment on a pull request.</summary>
/// <remarks>Text that could become markup is in code spans or blocks, because it can come from inventories.</remarks>
internal sealed class PlanMarkdownFormat(TextWriter output)
{
    public void Write(ChangePlan plan)
    {
        var icon = plan.Verdict switch
        {
            Verdict.NoChange when PlanText.IsRoutine(plan) => "",
            Verdict.Blocked => "⛔ ",
            _ when PlanText.IsRoutine(plan) => "✅ ",
            _ => "⚠️ ",
        };
        output.Write($"## {icon}{PlanText.Sentence(plan)}\n\n");
        foreach (var line in PlanText.Summary(plan))
            output.WriteLine("- " + Markdown.Sentence(line));
        foreach (var (label, (rule, _, span, message, _), note) in PlanText.Findings(plan))
        {
            var place = span.Exists ? " at " + Markdown.Code($"{span.Path}:{span.Line}:{span.Column}") : "";
            output.WriteLine($"- **{label}** `{rule}`{place}: {Markdown.Sentence(message)}");
            if (note is var (name, text))
                output.WriteLine($"  - {name}: {Markdown.Sentence(text)}");
        }

        WriteSection("**Not checked**", Fence("diff", PlanTextFormat.Describe(plan.Unchecked)));
        WriteSection("**Changes**", Fence("diff", PlanTextFormat.Describe(plan.Changes)));
        WriteSection("**Before**", plan.Before.Select(task => "- " + Markdown.Sentence(task)));
        WriteSection("**Order**", PlanText.Order(plan).Select((line, i) => $"{i + 1}. {Markdown.Sentence(line)}"));
        WriteSection("**Apply**", Fence("sh", PlanTextFormat.ListCommands(plan)));
        WriteSection("**After**", plan.After.Select(task => "- " + Markdown.Sentence(task)));
        if (PlanText.Closing(plan) is { } closing)
            output.Write($"\n{Markdown.Sentence(closing)}\n");
    }

    /// <summary>No line can end the block: each starts with a sign, a program or four spaces.</summary>
    private static IEnumerable<string> Fence(string language, IEnumerable<string> lines) =>
        lines.Any() ? ["```" + language, .. lines.Select(line => SafeText.Sanitize(line)), "```"] : [];

    private void WriteSection(string heading, IEnumerable<string> lines)
    {
        if (lines.Any())
            output.Write($"\n{heading}\n\n{string.Join('\n', lines)}\n");
    }
}
