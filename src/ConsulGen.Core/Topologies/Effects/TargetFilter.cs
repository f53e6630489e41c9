using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Evaluates the <c>keep</c> and <c>drop</c> rules of a scrape job. It doesn't evaluate other rules: the labels that
/// they can change become unknown.
/// </summary>
/// <remarks>model/relabel/relabel.go of Prometheus.</remarks>
internal static class TargetFilter
{
    /// <summary>Creates a test of whether the job keeps an instance that has its tag.</summary>
    public static InstanceTest Create(ScrapeJob job)
    {
        var tests = new List<InstanceTest>();
        var earlier = new List<MapValue>();
        foreach (var rule in job.RelabelRules)
        {
            if (rule.Text("action") is "keep" or "drop")
                tests.Add(CreateTest(rule, earlier, job));
            else if (rule.Text("action") is "keepequal" or "dropequal")
                tests.Add(_ => null);
            else
                earlier.Add(rule);
        }

        return instance => tests.Aggregate((bool?)true, (isKept, test) => isKept & test(instance));
    }

    /// <summary>Whether a relabel rule can set or remove a label.</summary>
    public static bool CanChange(MapValue rule, string label)
    {
        if (rule.Text("action") is "keep" or "drop" or "keepequal" or "dropequal")
            return false;
        // labelmap, labeldrop and labelkeep have no target, and a target can contain a group such as $1.
        var target = rule.Text("target_label");
        return target is null || target == label || target.Contains('$', StringComparison.Ordinal);
    }

    private static InstanceTest CreateTest(MapValue rule, List<MapValue> earlier, ScrapeJob job)
    {
        var labels = rule["source_labels"]?.Texts().ToList() ?? [];
        var readsChangedLabel = labels.Exists(label => earlier.Exists(other => CanChange(other, label)));
        if (readsChangedLabel || GoRegex.Parse($@"\A(?s:{rule.Text("regex") ?? ".*"})\z") is not { } regex)
            return _ => null;
        var separator = rule.Text("separator") ?? ";";
        var keepsMatches = rule.Text("action") == "keep";
        return instance =>
        {
            var values = labels.ConvertAll(label => TargetLabels.FindValue(label, instance, job));
            return values.Contains(null) ? null : regex.IsMatch(string.Join(separator, values)) == keepsMatches;
        };
    }
}
