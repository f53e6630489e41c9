using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Applies the author's relabel rules of a scrape job to instances. Not thread-safe.</summary>
/// <remarks>model/relabel/relabel.go of Prometheus.</remarks>
public sealed partial class Relabeler(ScrapeJob job)
{
    private readonly List<MapValue> _rules = [.. job.RelabelRules];
    private readonly Dictionary<string, Regex?> _regexes = [];

    /// <summary>Whether the job scrapes an instance that it selects. Null if the inventory doesn't show that.</summary>
    public bool? Keeps(ServiceInstance instance)
    {
        var target = new ScrapeTarget(instance, job);
        // A generated rule after the author's drops the service `consul`, if it still has its RPC port.
        if (job.Selector.SelectsAll && instance.Name == Catalog.ServerService)
        {
            var port = $":{instance.Agent.Ports["server"].Number}";
            return Apply(target, _rules) & !target[TargetLabels.Endpoint]?.EndsWith(port, StringComparison.Ordinal);
        }

        // Regular expressions are slow to create, and the rules after the last filter don't matter here.
        return Apply(target, _rules.Take(_rules.FindLastIndex(IsFilter) + 1));
    }

    /// <summary>Changes the labels of a target, whether the job keeps it or not.</summary>
    public void Relabel(ScrapeTarget target) => Apply(target, _rules.Where(rule => !IsFilter(rule)));

    /// <summary>The groups that a rule's <c>replacement</c> names, and its <c>regex</c> lacks.</summary>
    public IEnumerable<string> ListMissingGroups(MapValue rule)
    {
        var references = GroupReference().Matches(rule.Text("replacement") ?? "").Where(match => match.Value != "$$");
        if (rule.Text("action") is not (null or "replace" or "labelmap") || !references.Any())
            return [];
        var names = references.Select(match => match.Groups["name"].Value);
        return ParseRegex(rule) is { } regex ? names.Except(regex.GetGroupNames()) : [];
    }

    /// <summary>Whether a rule's <c>regex</c> matches a text. Null if only Go can read it.</summary>
    public bool? Matches(MapValue rule, string text) => ParseRegex(rule)?.IsMatch(text);

    private static bool IsFilter(MapValue rule) =>
        rule.Text("action") is "keep" or "drop" or "keepequal" or "dropequal";

    private bool? Apply(ScrapeTarget target, IEnumerable<MapValue> rules)
    {
        bool? isKept = true;
        foreach (var rule in rules)
        {
            if (IsFilter(rule))
                isKept &= Filter(target, rule);
            else if (rule.Text("action") is "labeldrop" or "labelkeep" or "labelmap")
                ChangeNames(target, rule);
            else
                SetLabel(target, rule);
        }

        return isKept;
    }

    private bool? Filter(ScrapeTarget target, MapValue rule)
    {
        if (rule.Text("action") is "keepequal" or "dropequal" || MatchSource(target, rule) is not { } match)
            return null;
        return match.Success == (rule.Text("action") == "keep");
    }

    private void SetLabel(ScrapeTarget target, MapValue rule)
    {
        // A group such as $1 can choose the label.
        if (rule.Text("target_label") is not { } label || label.Contains('$', StringComparison.Ordinal))
            target.ForgetLabels();
        else if (rule.Text("action") is not (null or "replace") || MatchSource(target, rule) is not { } match)
            target[label] = null;
        else if (match.Success)
            target[label] = Expand(rule, match);
    }

    private void ChangeNames(ScrapeTarget target, MapValue rule)
    {
        if (ParseRegex(rule) is not { } regex)
            target.ForgetLabels();
        else if (rule.Text("action") == "labelmap")
            target.CopyLabels(label => regex.Match(label) is { Success: true } match ? Expand(rule, match) : null);
        else
            target.RemoveLabels(label => regex.IsMatch(label) == (rule.Text("action") == "labeldrop"));
    }

    /// <summary>Null if a source label is unknown, or if only Go can read the regular expression.</summary>
    private Match? MatchSource(ScrapeTarget target, MapValue rule)
    {
        var values = (rule["source_labels"]?.Texts() ?? []).Select(label => target[label]).ToList();
        if (values.Contains(null))
            return null;
        return ParseRegex(rule)?.Match(string.Join(rule.Text("separator") ?? ";", values));
    }

    private Regex? ParseRegex(MapValue rule) =>
        _regexes.GetOrAdd(rule.Text("regex") ?? "(.*)", pattern => GoRegex.Parse($@"\A(?s:{pattern})\z"));

    /// <summary>Fills in the groups of <c>replacement</c>, as Go's Regexp.Expand does.</summary>
    private static string Expand(MapValue rule, Match match) =>
        GroupReference().Replace(
            rule.Text("replacement") ?? "$1",
            reference => reference.Value == "$$" ? "$" : match.Groups[reference.Groups["name"].Value].Value
        );

    [GeneratedRegex(@"\$(\$|\{(?<name>\w+)\}|(?<name>\w+))")]
    private static partial Regex GroupReference();
}
