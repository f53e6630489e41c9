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

    /// <summary>Debian's promtool lacks Consul's discovery.</summary>
    [GeneratedRegex(@" {4}consul_sd_configs:\n( {6}.*\n)+")]
    private static partial Regex Discovery();
}
