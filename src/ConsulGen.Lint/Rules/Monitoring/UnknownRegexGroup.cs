using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed partial class UnknownRegexGroup : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var job in topology.Monitoring?.Jobs ?? [])
        {
            var relabeler = new Relabeler(job);
            foreach (var rule in job.RelabelRules.Concat(job.Settings["metric_relabel_configs"].ListItems<MapValue>()))
            {
                CheckLabelNames(rule, report);
                foreach (var group in relabeler.ListMissingGroups(rule))
                    report(
                        rule["replacement"]!.Span,
                        $"`replacement` gets an empty text for `{group.Truncate()}`, because the rule's `regex` has "
                            + $"no such group.",
                        Advise(group.Truncate()),
                        condition: "group"
                    );
            }
        }
    }

    /// <summary>With other actions than <c>replace</c>, the replacement is the name of a label.</summary>
    private static void CheckLabelNames(MapValue rule, Report report)
    {
        var label = DiscoveredLabel().Match(rule.Text("replacement") ?? "").Value.Truncate();
        if (label != "" && rule.Text("action") is (null or "replace"))
            report(
                rule["replacement"]!.Span,
                $"`replacement` inserts the text `{label}`, and not the value of that label.",
                $"List `{label}` in `source_labels`, and write `$1` for its value.",
                condition: "label"
            );
    }

    private static string Advise(string group)
    {
        var number = string.Concat(group.TakeWhile(char.IsAsciiDigit));
        if (number == group)
            return "Add the group to `regex`, in parentheses, or use the number of one that it has.";
        return number == ""
            ? $"If `{group}` is a label, list it in `source_labels`, and write `$1` for its value."
            : $"Write `${{{number}}}{group[number.Length..]}`.";
    }

    [GeneratedRegex(@"(?<![\w$]|\$\{)__(meta_\w+|address__)")]
    private static partial Regex DiscoveredLabel();
}
