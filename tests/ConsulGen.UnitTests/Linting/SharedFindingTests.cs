namespace ConsulGen.Tests.Linting;

/// <summary>A finding about a value that several hosts share is reported once.</summary>
public sealed partial class SharedFindingTests
{
    [Fact]
    public void a_value_of_two_releases_is_one_finding() =>
        Assert.Equal(
            [
                "1:21: error unknown-log-level: Consul 1.21.4 refuses to start, because it doesn't support `log_level: "
                    + "LOUD`.",
            ],
            Lint("agent: { log_level: LOUD }")
        );

    [Fact]
    public void a_release_that_the_inventory_writes_is_no_release_of_a_host() =>
        Assert.Equal(
            ["log_level: Consul 1.2.4", "log_level: Consul 1.2.3"],
            Lint("agent: { log_level: \"${vars.level}\" }").Select(f => f.Split('`')[1])
        );

    /// <summary>Adding a plain text to a message loses which releases it names.</summary>
    [Fact]
    public void a_message_is_interpolated_in_all_its_parts()
    {
        var rules = Directory.EnumerateFiles(
            Repository.PathOf("src/ConsulGen.Lint/Rules"),
            "*.cs",
            SearchOption.AllDirectories
        );
        Assert.All(rules, file => Assert.DoesNotMatch(MixedSum(), File.ReadAllText(file)));
    }

    private static IEnumerable<string> Lint(string agent) =>
        Inputs
            .Compile(
                $$"""
                {{agent}}
                datacenters:
                  dc1:
                    servers: { vars: { level: Consul 1.2.3 }, consul: { version: 1.21.4 },
                      hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                    clients: { vars: { level: Consul 1.2.4 }, consul: { version: 1.21.3 },
                      hosts: { "c[1:3]": { address: "10.0.1.[1:3]" } } }
                """
            )
            .Findings.Where(f => f.Rule == "unknown-log-level")
            .Select(Inputs.Show);

    [GeneratedRegex(
        @"^\s+\$"".*(\n\s+\+ \$"".*)*\n\s+\+ ""|^\s+"".*(\n\s+\+ "".*)*\n\s+\+ \$""",
        RegexOptions.Multiline
    )]
    private static partial Regex MixedSum();
}
