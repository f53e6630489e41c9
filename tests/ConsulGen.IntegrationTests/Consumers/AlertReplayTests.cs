using YamlDotNet.RepresentationModel;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Replays recorded metrics of real servers. Each directory in <c>Series</c> has an inventory, the series with a value
/// every 15 s, and the expected alerts.
/// </summary>
public class AlertReplayTests
{
    private const string Recorded = "lint: { ignore: { scrape-unreachable-agent: the series are recorded } }\n";

    public static TheoryData<string> Recordings =>
        [
            .. Directory
                .GetFiles(Repository.PathOf("tests/ConsulGen.IntegrationTests/Consumers/Series"), "*.yml")
                .Select(f => Path.GetFileName(f)),
        ];

    [ConditionalTheory("promtool")]
    [MemberData(nameof(Recordings))]
    public void recorded_failures_fire_the_right_alerts(string recording)
    {
        using var directory = new ScratchDirectory();
        var root = Load(
            File.ReadAllText(Repository.PathOf($"tests/ConsulGen.IntegrationTests/Consumers/Series/{recording}"))
        );
        var bundle = Inputs.Built(Inputs.Compile(Text(root, "inventory") + Recorded));
        directory.Write("consul.rules.yml", bundle.Text("prometheus/rules/consul.rules.yml"));
        directory.Write("its.test.yml", bundle.Text("prometheus/rules/consul.rules.test.yml"));
        directory.Write("replay.test.yml", Replay(root));

        Passes(directory, "its.test.yml");
        Passes(directory, "replay.test.yml");
    }

    private static void Passes(ScratchDirectory directory, string test)
    {
        var ran = Run.Program(Programs.Path("promtool"), ["test", "rules", directory[test]]);
        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
    }

    private static string Replay(YamlMappingNode root)
    {
        var text = new System.Text.StringBuilder(
            "rule_files: [consul.rules.yml]\nevaluation_interval: 15s\ntests:\n  - interval: 15s\n    input_series:\n"
        );
        foreach (var series in ((YamlSequenceNode)root["series"]).Cast<YamlMappingNode>())
            text.Append(
                CultureInfo.InvariantCulture,
                $"      - {{ series: '{AddCluster(Text(series, "series"))}', values: '{Text(series, "values")}' }}\n"
            );
        text.Append("    promql_expr_test:\n");
        foreach (var moment in ((YamlSequenceNode)root["fire"]).Cast<YamlMappingNode>())
        {
            text.Append(CultureInfo.InvariantCulture, $"      - eval_time: {Text(moment, "at")}\n");
            text.Append("        expr: count by (alertname) (ALERTS{alertstate=\"firing\"})\n        exp_samples:\n");
            var samples = ((YamlMappingNode)moment["alerts"])
                .Children.Select(a => $"          - {{ labels: '{{alertname=\"{a.Key}\"}}', value: {a.Value} }}\n")
                .ToList();
            text.Append(samples.Count == 0 ? "          []\n" : string.Concat(samples));
        }

        return text.ToString();
    }

    /// <summary>The recordings have only Consul's labels and those of their targets.</summary>
    private static string AddCluster(string series) =>
        series.Replace("{", "{consul_cluster=\"inventory\", ", StringComparison.Ordinal);

    private static YamlMappingNode Load(string text)
    {
        var stream = new YamlStream();
        using var reader = new StringReader(text);
        stream.Load(reader);
        return (YamlMappingNode)stream.Documents[0].RootNode;
    }

    private static string Text(YamlMappingNode node, string key) => ((YamlScalarNode)node[key]).Value ?? "";
}
