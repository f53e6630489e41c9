using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed partial class UnknownTargetLabel : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var job in topology.Monitoring?.Jobs ?? [])
        {
            var written = new HashSet<string?>();
            foreach (var rule in job.RelabelRules)
            {
                var effect = rule.Text("action") == "keep" ? ", and the job can lose all its targets" : "";
                foreach (var label in rule["source_labels"].ListItems<ScalarValue>())
                    if (!written.Contains(label.Text) && FindHelp(label.Text, job) is { } help)
                        report(
                            label.Span,
                            $"No target has the label `{label.Text.Truncate()}`, so this rule reads an empty "
                                + $"value{effect}.",
                            help
                        );
                written.Add(rule.Text("target_label"));
            }
        }
    }

    /// <summary>Null if a target can have the label.</summary>
    private static string? FindHelp(string label, ScrapeJob job)
    {
        if (label.StartsWith(TargetLabels.Prefix, StringComparison.Ordinal))
            return TargetLabels.IsDiscovered(label) ? null : Suggest(label);
        var mayBeCopied = job.MetaLabels.Contains(label) || job.RelabelRules.Any(r => r.Text("action") == "labelmap");
        if (mayBeCopied || TargetLabels.FindChoice(label) is not { } choice || job.ConsulLabels.Items.Contains(choice))
            return null;
        return $"Add `{choice}` to `consul_labels`, or read a label that starts with `{TargetLabels.Prefix}`.";
    }

    private static string Suggest(string label)
    {
        var name = TargetLabels.Sanitize(label);
        if (TargetLabels.IsDiscovered(name))
            return $"Did you mean `{name.Truncate()}`?";
        var rest = name[TargetLabels.Prefix.Length..];
        if (Metadata().Match(rest) is { Success: true } match)
        {
            var family = match.Groups["service"].Success ? TargetLabels.ServiceMeta : TargetLabels.NodeMeta;
            return $"Did you mean `{family}{match.Groups["key"].Value.Truncate()}`?";
        }

        var meant = rest switch
        {
            "datacenter" => "dc",
            "node_name" => "node",
            "node_address" => "address",
            "service_name" => "service",
            "service_tags" => "tags",
            _ => Suggestion.For(rest, TargetLabels.Fixed.Select(known => known[TargetLabels.Prefix.Length..])),
        };
        return meant is null
            ? $"Use a label of Consul's discovery, such as `{TargetLabels.NodeMeta}KEY` for `node_meta`, or "
                + $"`{TargetLabels.ServiceMeta}KEY` for a service's `meta`."
            : $"Did you mean `{TargetLabels.Prefix}{meant}`?";
    }

    /// <summary>Other spellings of the labels for metadata, such as <c>node_meta_env</c>.</summary>
    [GeneratedRegex("^((?<service>service)_?|node_?)?meta[a-z]*_(?<key>.+)$")]
    private static partial Regex Metadata();
}
