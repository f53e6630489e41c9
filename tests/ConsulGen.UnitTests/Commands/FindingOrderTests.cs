namespace ConsulGen.Tests.Commands;

/// <summary>Findings about an old release of Consul don't bury the user's own mistakes.</summary>
public sealed class FindingOrderTests : IDisposable
{
    private const string Old = """
        consul: { version: 1.22.7 }
        acl: true
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("lint")]
    [InlineData("check")]
    public void errors_come_last(string command)
    {
        var output = Tool.Run(command, _scratch.Write("prod.yml", "zoen: a\n" + Old)).Out;

        Assert.Matches("(?s)known-bad-release.*unknown-key.*Did you mean `zone`\\?\n$", output);
    }

    [Fact]
    public void build_is_quiet_about_the_age_unless_that_fails_it()
    {
        string[] build = ["build", _scratch.Write("prod.yml", Old), "-o", _scratch["output"]];

        var quiet = Tool.Run(build);
        Assert.Equal((0, ""), (quiet.ExitCode, quiet.Out));
        Assert.DoesNotContain("warning", quiet.Error, StringComparison.Ordinal);
        Assert.Contains(
            "help: It is fixed upstream", Tool.Run([.. build, "--fail-on", "warning"]).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unmaintained-release", Severity.Info)]
    [InlineData("known-bad-release", Severity.Info)]
    [InlineData("single-server", Severity.Warning)]
    public void an_ignore_that_an_upgrade_has_ended_is_an_info(string rule, Severity severity)
    {
        var upgraded = Old.Replace("1.22.7", $"{ConsulVersion.Recommended}", StringComparison.Ordinal);

        var findings = Inputs.CompileWithAge($"{upgraded}lint: {{ ignore: {{ {rule}: later }} }}").Findings;

        Assert.Equal(severity, Assert.Single(findings, f => f.Rule == "unused-suppression").Severity);
    }
}
