namespace ConsulGen.Tests.Consumers;

public sealed partial class ScrapeConfigTests
{
    [ConditionalFact("promtool")]
    public void promtool_accepts_a_teams_own_keys()
    {
        using var directory = new ScratchDirectory();
        var inventory = Repository.PathOf("tests/ConsulGen.UnitTests/Cases/emit/prometheus-own-keys.yml");
        var text = Inputs.Build(File.ReadAllText(inventory)).Text("prometheus/prometheus.yml");
        var path = directory.Write("prometheus.yml", Discovery().Replace(text, ""));

        var ran = Run.Program(Programs.Path("promtool"), ["check", "config", "--syntax-only", path]);

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
    }

    /// <summary>The files have the names that docs/generate/prometheus.md gives them.</summary>
    [ConditionalFact("sid-promtool")]
    public void promtool_accepts_the_files_of_two_examples_together()
    {
        using var directory = new ScratchDirectory();
        foreach (var name in (string[])["ha-lb", "host-services"])
        {
            var jobs = Discovery().Replace(Read(name, "consul.scrape.yml"), "");
            directory.Write($"consul-{name}.scrape.yml", jobs);
            directory.Write($"rules/consul-{name}.rules.yml", Read(name, "rules/consul.rules.yml"));
        }

        var path = directory.Write("prometheus.yml", Read("host-services", "prometheus.shared.yml"));

        var ran = Run.Program(Programs.Path("sid-promtool"), ["check", "config", "--lint-fatal", path]);

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
        Assert.Contains("2 rule files found", ran.Out, StringComparison.Ordinal);

        // promtool really reads the jobs, because it rejects a second copy.
        directory.Write("consul-copy.scrape.yml", Read("host-services", "consul.scrape.yml"));
        Assert.NotEqual(0, Run.Program(Programs.Path("sid-promtool"), ["check", "config", path]).ExitCode);

        static string Read(string bundle, string file) =>
            File.ReadAllText(ExampleBundles.PathOf($"{bundle}/prometheus/{file}"));
    }

    /// <summary>Debian's promtool lacks Consul's discovery.</summary>
    [GeneratedRegex(@" {4}consul_sd_configs:\n( {6}.*\n)+")]
    private static partial Regex Discovery();
}
