namespace ConsulGen.Tests.Planning;

/// <summary>Replaces messages and helps with their hashes, in which no code can find a word.</summary>
internal static class HashedWording
{
    /// <summary>All cases of verdicts and risks, and for each warning a change that adds it.</summary>
    public static List<(string Old, string New)> ListChanges()
    {
        var warnings = RuleCatalog.All.Values.Where(rule => rule is LintRule { Severity: Severity.Warning });
        return
        [
            .. VerdictCase.All.Values.Select(change => (change.Old, change.New)),
            .. RiskCatalog.All.Keys.Select(RiskPage.Of).Select(page => (page.Old, page.New)),
            .. warnings.Select(rule => RulePage.Of(rule.Name)).Select(page => (page.Good, page.Bad)),
        ];
    }

    public static T Hash<T>(T inventory)
        where T : Compilation =>
        inventory with
        {
            Findings = [.. inventory.Findings.Select(Hash)],
            Suppressed = [.. inventory.Suppressed.Select(Hash)],
        };

    public static Finding Hash(Finding finding) =>
        finding with { Message = Hash(finding.Message), Help = Hash(finding.Help ?? "") };

    public static Risk Hash(Risk risk) =>
        risk with { Message = Hash(risk.Message), Help = Hash(risk.Help), Headline = null };

    public static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text));
}
