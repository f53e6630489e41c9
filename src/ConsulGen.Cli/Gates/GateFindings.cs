using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Turns each reason of a verdict into a finding, for annotations and reports.</summary>
internal static class GateFindings
{
    /// <summary>Returns the inventory with these findings. Each has a position in the work tree.</summary>
    public static Compilation Collect(InventoryResult result)
    {
        // An empty file stands for an inventory that is gone.
        var inventory = result.Inventory ?? InventoryCompiler.Compile(InventoryFiles.FromText(result.Path, ""));
        List<Finding> findings = [.. result.CountedFindings];
        if (result.Problem is { } problem)
            findings.Add(problem.ToFinding());
        if (result.Plan is { } plan)
            findings.AddRange(ListReasons(plan));
        findings.AddRange(result.ListUncountedFindings());

        var firstLine = new SourceSpan(inventory.Sources[0], 1, 1, 1);
        return inventory with { Findings = [.. findings.Select(finding => MoveIntoWorkTree(finding, firstLine))] };
    }

    private static List<Finding> ListReasons(ChangePlan plan)
    {
        var risks = plan.Risks.Select(risk => risk.ToFinding());
        List<Finding> findings = [.. plan.Errors, .. risks, .. plan.NewWarnings];
        if (plan.Verdict == Verdict.Warning && !findings.Exists(finding => finding.Severity == Severity.Warning))
            findings.Add(RequireReview(SourceSpan.None, PlanText.Sentence(plan)));
        foreach (var change in plan.Unchecked)
            findings.Add(RequireReview(change.Span, $"Not checked: {change.Subject}. {change.Reason}"));
        return findings;
    }

    private static Finding RequireReview(SourceSpan span, string message) =>
        new(GateRule.ReviewRequired.Name, Severity.Warning, span, message);

    /// <summary>
    /// Moves a finding to the inventory's first line if its position is missing or in an old commit. A forge can
    /// annotate only the files of the pull request.
    /// </summary>
    private static Finding MoveIntoWorkTree(Finding finding, SourceSpan firstLine)
    {
        var span = finding.Span;
        if (GitRevision.IsInCommit(span))
            return finding with { Span = firstLine, Message = $"{finding.Message} ({span.Path}:{span.Line})" };
        return span.Exists ? finding : finding with { Span = firstLine };
    }
}
