using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The comment on a pull request: all verdicts, and then as many details as a forge accepts.</summary>
internal static class GateComment
{
    /// <summary>In UTF-8. GitHub has the lowest limit, 65,536 characters, and a job adds two lines.</summary>
    public const int MaxBytes = 64_000;

    private const int MaxHeadingLength = 500;
    private const string Fence = "```";
    private const string EndOfFence = Fence + "\n";
    private const string EndOfFold = "\n</details>\n";
    private const string ShortenedNote = "\n**This part is shortened. The job's log has all of it.**\n";

    /// <summary>A section with fewer bytes would have little more than its title.</summary>
    private const int MinSectionBytes = 1_000;

    public static string Create(GateResult result)
    {
        var title = result.Heading.Truncate(MaxHeadingLength);
        var heading = $"## {ChooseIcon(result.Verdict)}{Markdown.Sentence(title)}\n\n";
        if (result.PassesWithoutPlan)
            heading += $"{GateResult.HowToPlan}\n\n";
        var shown = new Repetitions();
        if (result.Inventories is [var only])
        {
            var details = FormatDetails(only, shown);
            return Shorten($"{heading}Inventory: {FormatPath(only)}\n{details}", MaxBytes);
        }

        var verdicts = heading + ListVerdicts(result, i => IsInHeading(i) ? i.Label : FormatHeading(i.Heading));
        var hasHeadings = CountBytes(verdicts) <= MaxBytes / 2;
        if (!hasHeadings)
            verdicts = heading + ListVerdicts(result, inventory => inventory.Label);
        var sections = result
            .Inventories.Where(inventory => inventory.HasDetails)
            .Select(inventory => $"\n### {FormatPath(inventory)}\n{FormatSection(inventory)}")
            .ToList();
        var limit = Math.Max(MinSectionBytes, FindSectionLimit(sections, MaxBytes - CountBytes(verdicts)));
        return Shorten(verdicts + string.Concat(sections.Select(section => Shorten(section, limit))), MaxBytes);

        bool IsInHeading(InventoryResult inventory) =>
            result.PassesWithoutPlan || (title == result.Heading && result.IsInHeading(inventory));

        string FormatSection(InventoryResult inventory) =>
            FormatDetails(inventory, shown);
    }

    private static string ListVerdicts(GateResult result, Func<InventoryResult, string> describe) =>
        string.Concat(result.Inventories.Select(i => $"- {ChooseIcon(i.Verdict)}{FormatPath(i)}: {describe(i)}\n"));

    private static string ChooseIcon(Verdict? verdict) => PlanMarkdownFormat.ChooseIcon(verdict ?? Verdict.NoChange);

    private static string FormatHeading(string heading) => Markdown.Sentence(heading.Truncate(MaxHeadingLength));

    private static string FormatPath(InventoryResult inventory) => Markdown.Code(inventory.Path);

    private static string FormatDetails(InventoryResult result, Repetitions shown)
    {
        using var output = new StringWriter(CultureInfo.InvariantCulture);
        if (result.Problem is { } problem)
            WriteProblem(problem, output);
        var format = new PlanMarkdownFormat(output);
        format.WriteFindings(result.CountedFindings);
        if (result.ShownPlan is { } plan)
            format.WriteDetails(plan, shown.SelectNewParts(plan, result.Path));
        return output.ToString();
    }

    private static void WriteProblem(GateProblem problem, TextWriter output)
    {
        var label = PlanText.Describe(problem.Severity);
        var command = problem.Command is null ? "" : " " + Markdown.Code(problem.Command);
        output.Write($"\n- **{label}** `{problem.Rule.Name}`: {Markdown.Sentence(problem.Message)}\n");
        output.Write($"  - help: {Markdown.Sentence(problem.Advice)}{command}\n");
        foreach (var line in problem.ShortDetails)
            output.Write($"  - {Markdown.Code(line)}\n");
    }

    /// <summary>The bytes that each section may have. Long ones share what the short ones leave.</summary>
    private static int FindSectionLimit(List<string> sections, int availableBytes)
    {
        var remainingSections = sections.Count;
        foreach (var size in sections.Select(CountBytes).Order())
        {
            var share = availableBytes / remainingSections;
            if (size > share)
                return share;
            availableBytes -= size;
            remainingSections--;
        }

        return MaxBytes;
    }

    /// <summary>Keeps whole lines, and closes a code block and a folded part that are open after them.</summary>
    private static string Shorten(string markdown, int maxBytes)
    {
        if (CountBytes(markdown) <= maxBytes)
            return markdown;
        var availableBytes = maxBytes - CountBytes(EndOfFence + EndOfFold + ShortenedNote);
        var kept = new StringBuilder();
        var isInFence = false;
        var isInFold = false;
        foreach (var line in markdown.Split('\n'))
        {
            availableBytes -= CountBytes(line) + 1;
            if (availableBytes < 0)
                break;
            kept.Append(line).Append('\n');
            if (IsFence(line))
                isInFence = !isInFence;
            else if (line.StartsWith("<details", StringComparison.Ordinal))
                isInFold = true;
            else if (line == "</details>")
                isInFold = false;
        }

        return $"{kept}{(isInFence ? EndOfFence : "")}{(isInFold ? EndOfFold : "")}{ShortenedNote}";
    }

    /// <summary>
    /// Whether a line opens or closes a code block. With further backticks, it starts a code span instead.
    /// </summary>
    private static bool IsFence(string line) =>
        line.StartsWith(Fence, StringComparison.Ordinal) && line.LastIndexOf('`') < Fence.Length;

    private static int CountBytes(string text) => Encoding.UTF8.GetByteCount(text);
}
