namespace ConsulGen.Tests.Consumers;

/// <summary>Prometheus reads the dashboard's queries, and Grafana's schema checks its fields.</summary>
public class DashboardTests
{
    public static TheoryData<string> Bundles => [.. BundleHost.Bundles.Where(b => File.Exists(PathOf(b)))];

    [ConditionalTheory("promtool")]
    [MemberData(nameof(Bundles))]
    public void prometheus_accepts_every_query(string bundle)
    {
        using var directory = new ScratchDirectory();
        var rules = new StringBuilder("groups:\n  - name: dashboard\n    rules:\n");
        var queries = Panels(bundle)
            .Where(p => p.TryGetProperty("targets", out _))
            .SelectMany(p => p.GetProperty("targets").EnumerateArray())
            .Select(t => t.GetProperty("expr").GetString() ?? "")
            .ToList();
        foreach (var (i, query) in queries.Index())
            rules.Append(
                System.Globalization.CultureInfo.InvariantCulture,
                $"      - {{ record: 'query:{i}', expr: "
                    + $"{JsonSerializer.Serialize(query.Replace("$__rate_interval", "1m", StringComparison.Ordinal))} "
                    + $"}}\n"
            );

        var ran = Run.Program(
            Programs.Path("promtool"),
            ["check", "rules", directory.Write("rules.yml", rules.ToString())]
        );

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
        Assert.InRange(queries.Count, 10, 100);
    }

    /// <summary>
    /// The exporter responds for a service that is down, so <c>up</c> is 1. A job with <c>consul_labels: []</c> counts
    /// too, and the agents don't.
    /// </summary>
    [ConditionalTheory("promtool")]
    [InlineData("host-services")]
    public void reachable_targets_count_probes_and_jobs_without_labels(string bundle)
    {
        var query = Panels(bundle)
            .Where(p => p.TryGetProperty("targets", out _))
            .SelectMany(p => p.GetProperty("targets").EnumerateArray())
            .Select(t => t.GetProperty("expr").GetString() ?? "")
            .Single(q => q.Contains("probe_success", StringComparison.Ordinal))
            .Replace("$datacenter", "dc1", StringComparison.Ordinal);
        using var directory = new ScratchDirectory();
        const string Labels = "job=\"probe-tcp\", service=\"web\", datacenter=\"dc1\"";
        var test = $$"""
            tests:
              - input_series:
                  - { series: 'up{consul_cluster="{{bundle}}", {{Labels}}}', values: '1 1' }
                  - { series: 'probe_success{consul_cluster="{{bundle}}", {{Labels}}}', values: '0 0' }
                  - { series: 'up{consul_cluster="{{bundle}}", job="bare"}', values: '1 1' }
                  - { series: 'up{consul_cluster="{{bundle}}", job="consul", datacenter="dc1"}', values: '1 1' }
                  - { series: 'up{consul_cluster="{{bundle}}", job="web", datacenter="dc2"}', values: '1 1' }
                promql_expr_test:
                  - expr: {{JsonSerializer.Serialize(query)}}
                    eval_time: 1m
                    exp_samples: [{ labels: '{{{Labels}}}', value: 0 }, { labels: '{job="bare"}', value: 1 }]
            """;

        var ran = Run.Program(Programs.Path("promtool"), ["test", "rules", directory.Write("test.yml", test)]);

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
    }

    [ConditionalFact(Needs.Node)]
    public void grafana_knows_every_field()
    {
        var dashboards = BundleHost
            .Bundles.Where(b => File.Exists(PathOf(b)))
            .Select(b => File.ReadAllText(PathOf(b)))
            .ToList();

        Assert.Equal("", Problems(dashboards));
        Assert.Contains(
            "gridpos",
            Problems([dashboards[0].Replace("\"gridPos\"", "\"gridpos\"", StringComparison.Ordinal)]),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "lust",
            Problems([dashboards[0].Replace("\"list\",", "\"lust\",", StringComparison.Ordinal)]),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [MemberData(nameof(Bundles))]
    public void panels_have_unique_ids_and_positions(string bundle)
    {
        var taken = new HashSet<(int, int)>();
        var panels = Panels(bundle);
        foreach (var place in panels.Select(p => p.GetProperty("gridPos")))
            for (var x = 0; x < Number(place, "w"); x++)
                for (var y = 0; y < Number(place, "h"); y++)
                    Assert.True(taken.Add((Number(place, "x") + x, Number(place, "y") + y)));

        Assert.All(taken, cell => Assert.InRange(cell.Item1, 0, 23));
        Assert.Equal(panels.Count, panels.Select(p => Number(p, "id")).Distinct().Count());
    }

    [Fact]
    public void the_separate_job_file_matches_the_full_configuration()
    {
        foreach (
            var bundle in BundleHost.Bundles.Where(b =>
                File.Exists(ExampleBundles.PathOf($"{b}/prometheus/prometheus.yml"))
            )
        )
        {
            var alone = File.ReadAllText(ExampleBundles.PathOf($"{bundle}/prometheus/consul.scrape.yml"));
            Assert.EndsWith(
                alone[alone.IndexOf("scrape_configs:", StringComparison.Ordinal)..],
                File.ReadAllText(ExampleBundles.PathOf($"{bundle}/prometheus/prometheus.yml")),
                StringComparison.Ordinal
            );
        }
    }

    private static string Problems(IEnumerable<string> dashboards)
    {
        var ran = Run.Program(
            "node",
            [Repository.PathOf("tests/node/dashboard.cjs"), TestRequirements.NodeModules],
            $"[{string.Join(',', dashboards)}]"
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        return ran.Out;
    }

    private static List<JsonElement> Panels(string bundle) =>
        [.. JsonElement.Parse(File.ReadAllText(PathOf(bundle))).GetProperty("panels").EnumerateArray()];

    private static int Number(JsonElement element, string name) => element.GetProperty(name).GetInt32();

    private static string PathOf(string bundle) => ExampleBundles.PathOf($"{bundle}/grafana/consul.json");
}
