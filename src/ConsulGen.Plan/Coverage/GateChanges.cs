using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>Finds what weakens <c>lint</c> or <c>risks</c>, so that no change disables its own check.</summary>
internal sealed class GateChanges(CompiledInventory old, CompiledInventory next)
{
    private const string RuleReason = "The rule may no longer report what it did before.";

    public IEnumerable<UncheckedChange> Find() => [.. ForRules(), .. ForRisks(), .. ForComments(), .. ForAcceptances()];

    private IEnumerable<UncheckedChange> ForRules()
    {
        var before = old.LintSettings;
        var after = next.LintSettings;
        foreach (var (name, rule) in before.Rules)
        {
            if (after.Rules.GetValueOrDefault(name) is not { } kept)
                yield return new UncheckedChange($"the removed rule {name}", RuleReason, SourceSpan.None);
            else if (after.Ignores(name) && !before.Ignores(name))
                yield return new UncheckedChange($"the ignored rule {name}", RuleReason, FindSetting("ignore", name));
            else if (kept is CustomRule custom && (IsLowered(rule, kept) || ChangesCondition(rule, custom)))
                yield return new UncheckedChange($"the changed rule {name}", RuleReason, custom.Span);
            else if (IsLowered(rule, kept))
                yield return new UncheckedChange($"the lowered rule {name}", RuleReason, FindSetting("severity", name));
        }
    }

    private IEnumerable<UncheckedChange> ForRisks() =>
        from raised in old.LintSettings.RaisedRisks.OrderBy(raised => raised.Key, StringComparer.Ordinal)
        where next.LintSettings.RaisedRisks.GetValueOrDefault(raised.Key, Severity.Info) < raised.Value
        select new UncheckedChange(
            $"the lowered risk {raised.Key}",
            $"`lint.severity` no longer raises it to `{PlanText.Describe(raised.Value)}`, also for this change.",
            FindSetting("severity", raised.Key)
        );

    private SourceSpan FindSetting(string key, string rule) =>
        next.Inventory.Lint.Map(key)[rule]?.Span ?? SourceSpan.None;

    /// <summary>
    /// Whether the rule gets a lower severity in any profile. The plan doesn't know which one the team uses.
    /// </summary>
    private bool IsLowered(RuleDescriptor before, RuleDescriptor after)
    {
        // This saves reading the default severity from the page of each rule.
        if (before == after && !old.LintSettings.SetsSeverity(before) && !next.LintSettings.SetsSeverity(after))
            return false;
        return Array.Exists(Enum.GetValues<Profile>(), profile =>
        {
            var was = old.LintSettings.SeverityOf(before, profile);
            var becomes = next.LintSettings.SeverityOf(after, profile);
            // Null, for a rule that is off, compares as the lowest.
            return Nullable.Compare(becomes, was) < 0;
        });
    }

    private static bool ChangesCondition(RuleDescriptor before, CustomRule after)
    {
        string[] keys = ["assert", "for", "when"];
        return before is CustomRule custom
            && keys.Any(key => custom.Definition.Text(key) != after.Definition.Text(key));
    }

    /// <summary>
    /// Reports the rules that more comments ignore than before. It counts the comments, because lines move.
    /// </summary>
    private IEnumerable<UncheckedChange> ForComments()
    {
        var earlier = ReadComments(old);
        return from comments in ReadComments(next)
               where comments.Count() > earlier[comments.Key].Count()
               select new UncheckedChange($"the ignored rule {comments.Key}", RuleReason, comments.Last());
    }

    /// <summary>The comments that ignore a rule, by rule. No finding uses these copies, so all are unused.</summary>
    private static ILookup<string, SourceSpan> ReadComments(CompiledInventory inventory) =>
        Suppressions
            .FromYaml(inventory.YamlFiles, inventory.LintSettings, new FindingBag())
            .Unused.ToLookup(comment => comment.Rule, comment => comment.Span);

    /// <summary>
    /// Reports new acceptances that have <c>until</c>. An entry without that key covers only this change, and the plan
    /// already shows it with its risk.
    /// </summary>
    private IEnumerable<UncheckedChange> ForAcceptances() =>
        from acceptance in next.Inventory.Risks
        where acceptance.Until is not null && !old.Inventory.Risks.Any(earlier => Includes(earlier, acceptance))
        select new UncheckedChange(
            $"the accepted risk {acceptance.Accept}",
            $"Until {acceptance.Until}, it also lets later changes with this risk pass.",
            acceptance.Span
        );

    private static bool Includes(RiskAcceptance wider, RiskAcceptance other)
    {
        // Dates such as 2027-01-31 sort as text. An entry without a date sorts first, so it includes no dated one.
        if (wider.Accept != other.Accept || string.CompareOrdinal(wider.Until, other.Until) < 0)
            return false;
        // An entry without hosts covers all of them.
        return wider.Hosts.IsEmpty || (!other.Hosts.IsEmpty && other.Hosts.All(wider.Hosts.Contains));
    }
}
