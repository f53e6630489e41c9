using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>For a comment on a pull request.</summary>
/// <remarks>Text that could become markup is in code spans or blocks, because it can come from inventories.</remarks>
internal sealed class PlanMarkdownFormat(TextWriter output)
{
    /// <summary>Beyond these, the list of changes is folded. With the titles, a comment then has 40 lines.</summary>
    private const int MaxVisibleLines = 33;

    private int _visibleLines;

    /// <summary>The icon with a space after it, or an empty text.</summary>
    public static string ChooseIcon(Verdict verdict) =>
        verdict switch
        {
            Verdict.NoChange => "",
            Verdict.Safe or Verdict.ManualTasks => "✅ ",
            Verdict.Blocked => "⛔ ",
            _ => "⚠️ ",
        };

    public static void Write(ChangePlan plan, TextWriter output)
    {
        var heading = PlanText.Sentence(plan);
        output.Write($"## {ChooseIcon(plan.Verdict)}{Markdown.Sentence(heading)}\n");
        new PlanMarkdownFormat(output).WriteDetails(plan, PlanParts.FromPlan(plan));
    }

    /// <summary>Lists findings of <c>lint</c> as a plan does.</summary>
    public void WriteFindings(IEnumerable<Finding> findings) =>
        WriteSection(null, findings.Select(PlanFinding.WithHelp).SelectMany(Describe));

    /// <summary>Everything below the heading.</summary>
    public void WriteDetails(ChangePlan plan, PlanParts parts)
    {
        var findings = parts.Findings;
        var affected = findings.FindAll(finding => finding.NamesUsers);
        var sizes = PlanText.UnchangedSizes(plan).ToList();
        var summary = PlanText.Summary(plan).Except(sizes).Concat(parts.Notes).Select(Bullet);
        var notes = summary.Concat(findings.Where(finding => !finding.NamesUsers).SelectMany(Describe));
        var leadsWithUsers = PlanText.LeadsWithUsers(findings);
        if (!leadsWithUsers)
            WriteSection(null, notes);
        WriteSection("**Who is affected**", affected.SelectMany(Describe));
        if (leadsWithUsers)
            WriteSection("**Also note**", notes);
        WriteSection("**Not checked**", Fence("diff", PlanTextFormat.Describe(parts.Unchecked)));
        WriteChanges([.. PlanTextFormat.Describe(parts.Changes)], plan.Before.Length + plan.After.Length);
        WriteSection("**Before**", plan.Before.Select(Bullet));
        WriteSection("**After**", plan.After.Select(Bullet));

        string[] closing = PlanText.Closing(plan) is { } sentence ? [Markdown.Sentence(sentence)] : [];
        var hasUsualRollback = plan.Deployment is not null && PlanText.DescribeIrreversible(plan) is null;
        if (!hasUsualRollback)
            WriteSection(null, closing);
        if (PlanTextFormat.ListCommands(plan).Any())
            WriteRoutine(plan, sizes, hasUsualRollback ? closing : []);
    }

    private void WriteChanges(List<string> lines, int followingLines)
    {
        if (lines.Count == 0 || _visibleLines + lines.Count + followingLines <= MaxVisibleLines)
        {
            WriteSection("**Changes**", Fence("diff", lines));
            return;
        }

        output.Write($"\n<details><summary>Changes ({Quantity.Format(lines.Count, "line")})</summary>\n");
        WriteSection(null, Fence("diff", lines));
        output.Write("\n</details>\n");
    }

    /// <summary>Folds what most plans have in common. The order stays open if it shows an outage.</summary>
    private void WriteRoutine(ChangePlan plan, List<string> sizes, string[] rollback)
    {
        var state = plan.Stages.Any(stage => stage.StopsWrites) ? " open" : "";
        output.Write($"\n<details{state}><summary>How to deploy it</summary>\n");
        WriteSection(null, sizes.Select(Bullet));
        WriteSection("**Order**", PlanText.Order(plan).Select((line, i) => $"{i + 1}. {Markdown.Sentence(line)}"));
        WriteSection("**Removed files**", Fence("text", HostFiles.DescribeRemoved(plan)));
        WriteSection("**Apply**", Fence("sh", PlanTextFormat.ListCommands(plan)));
        WriteSection(null, rollback);
        output.Write("\n</details>\n");
    }

    private IEnumerable<string> Describe(PlanFinding finding)
    {
        var (rule, _, span, message, _) = finding.Finding;
        var place = span.Exists ? " at " + Markdown.Code($"{span.Path}:{span.Line}:{span.Column}") : "";
        var source = $"**{finding.Label}** `{rule}`{place}";
        if (finding.NamesUsers)
            yield return $"{Bullet(message)} ({source})";
        else
            yield return $"- {source}: {Markdown.Sentence(message)}";
        if (finding.Note is not var (name, text))
            yield break;
        var (lead, steps) = HelpSteps.Split(text);
        yield return $"  - {name}: {Markdown.Sentence(lead)}";
        foreach (var step in steps)
            yield return $"    {Bullet(step)}";
    }

    private static string Bullet(string sentence) => "- " + Markdown.Sentence(sentence);

    /// <summary>
    /// Puts the lines into a code block. No line can end the block early, because each starts with a sign, a word, a
    /// path or four spaces.
    /// </summary>
    private static IEnumerable<string> Fence(string language, IEnumerable<string> lines) =>
        lines.Any() ? ["```" + language, .. lines.Select(line => SafeText.Sanitize(line)), "```"] : [];

    private void WriteSection(string? title, IEnumerable<string> lines)
    {
        if (!lines.Any())
            return;
        _visibleLines += lines.Count(line => !line.StartsWith("```", StringComparison.Ordinal)) + 1;
        if (title is not null)
            output.Write($"\n{title}\n");
        output.Write($"\n{string.Join('\n', lines)}\n");
    }
}
