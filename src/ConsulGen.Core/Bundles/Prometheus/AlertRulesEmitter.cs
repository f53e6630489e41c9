using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes alerts about the cluster, a runbook, and tests for promtool.</summary>
internal sealed class AlertRulesEmitter : ITopologyEmitter
{
    private const string Template = "alerts.yml";

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { Alerts: true })
            yield break;
        var templates = topology.Templates;
        var model = new AlertsModel(topology);
        var rules = Render(topology, model);
        yield return new BundleFile("prometheus/rules/consul.rules.yml", rules);

        var alerts = ReadAlerts(rules, topology);
        var runbook = new RunbookModel(alerts, model.Backups.Count > 0, !topology.AreSeparate);
        yield return new BundleFile(
            "prometheus/rules/README.md",
            templates.Render("alerts.md", Escapes.Markdown, runbook)
        );
        // The tests only fit the built-in expressions, so a replaced template gets no tests.
        if (!templates.IsReplaced(Template))
            yield return new BundleFile(
                "prometheus/rules/consul.rules.test.yml",
                AlertTestFile.Write(alerts, model, topology)
            );
    }

    /// <summary>The bundle's alerts. Empty if a team's template has a problem.</summary>
    public static List<Alert> ListAlerts(Topology topology) =>
        ReadAlerts(Render(topology, new AlertsModel(topology)), topology);

    /// <summary>The alerts that the template can write, even if this inventory doesn't get all of them.</summary>
    /// <returns>Null if a team's template has a problem.</returns>
    public static List<string>? ListPossibleNames(Topology topology)
    {
        var templates = topology.Templates;
        var text = templates.FindReplacement(Template)?.Text ?? TemplateSet.BuiltInText(Template);
        var written = Regex.Matches(text, """\balert: *["']?(\w+)""").Select(match => match.Groups[1].Value);
        var rules = templates.Render(Template, Escapes.Yaml, new AlertsModel(topology));
        return rules == "" ? null : [.. written.Union(ReadAlerts(rules, topology).Select(alert => alert.Name))];
    }

    private static string Render(Topology topology, AlertsModel model)
    {
        var rules = topology.Templates.Render(Template, Escapes.Yaml, model);
        var tuning = topology.Monitoring!.AlertTuning;
        return !tuning.Source.IsEmpty && Parse(rules, topology.Templates) is { } file
            ? TunedAlerts.Write(file, tuning)
            : rules;
    }

    private static YamlMapping? Parse(string rules, TemplateSet templates)
    {
        var findings = new FindingBag();
        var root = YamlReader.Read(new SourceText(Template, rules), findings);
        if (findings.Findings is not [var first, ..])
            return root;
        templates.Reject(Template, $"Line {first.Span.Line} of the result isn't valid YAML. {first.Message}");
        return null;
    }

    private static List<Alert> ReadAlerts(string rules, Topology topology)
    {
        var root = Parse(rules, topology.Templates);
        var tuning = topology.Monitoring!.AlertTuning;
        return
        [
            .. from @group in Items(root?["groups"])
            from rule in Items(@group["rules"])
            where rule["alert"] is not null
            let annotations = rule["annotations"]
            select new Alert(
                Text(rule, "alert"),
                Text(rule, "expr"),
                Text(rule, "for") is { Length: > 0 } duration ? duration : "0s",
                Text(rule["labels"], "severity"),
                Text(annotations, "summary"),
                Text(annotations, "description"),
                Text(annotations, "runbook_url"),
                [.. tuning.LabelsOf(Text(rule, "alert")).Without("severity").Entries.Select(l => $"{l.Key}={l.Value}")]
            ),
        ];

        static IEnumerable<YamlMapping> Items(YamlNode? list) =>
            (list as YamlSequence)?.Items.OfType<YamlMapping>() ?? [];

        static string Text(YamlNode? map, string key) => ((map as YamlMapping)?[key] as YamlScalar)?.Text ?? "";
    }
}

internal sealed record RunbookModel(List<Alert> Alerts, bool HasBackups, bool IsFederated) : ITemplateModel;

/// <param name="Duration">How long the expression must be true before the alert fires.</param>
/// <param name="AddedLabels">Those from the inventory except the severity, as <c>NAME=VALUE</c>.</param>
internal sealed record Alert(
    string Name,
    string Expression,
    string Duration,
    string Severity,
    string Summary,
    string Description,
    string RunbookUrl,
    List<string> AddedLabels
) : ITemplateModel
{
    /// <summary>The description without the datacenter's label, which only Prometheus can fill in.</summary>
    public string Advice => Description.Replace("{{ $labels.datacenter }}", "its datacenter", StringComparison.Ordinal);
}
