namespace ConsulGen.Tests.Planning;

public sealed class PlanVerboseTests : IDisposable
{
    private const string Rule = "\n     $ nft insert rule inet consul input ip saddr ";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void many_firewall_rules_are_one_line()
    {
        var plan = Plan();
        Assert.Equal(1, Count(plan, Rule));
        Assert.Contains(
            " Run 19 more commands like this one. `consulgen plan --verbose` prints them.\n",
            plan,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void verbose_prints_every_rule()
    {
        var plan = Plan("--verbose");
        Assert.Equal(20, Count(plan, Rule));
        Assert.DoesNotContain("more commands", plan, StringComparison.Ordinal);
    }

    [Fact]
    public void the_playbook_waits_minutes_for_a_new_wan_address()
    {
        const string Old = """
            datacenters:
              dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }
              dc2: { servers: { hosts: { b: { address: 10.1.0.1, wan_address: 192.0.2.1 } } } }
            """;
        var next = _scratch.Write("new.yml", Old.Replace("192.0.2.1", "192.0.2.2", StringComparison.Ordinal));

        var playbook = Tool.Run("plan", _scratch.Write("old.yml", Old), next, "--format", "ansible").Out;

        Assert.Contains(
            "b.dc2: alive at 192.0.2.2:8302\n      retries: \"{{ patience | default(600) // 2 }}",
            playbook,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("address: 10.0.0.1, agent: { log_level: DEBUG }", false)]
    [InlineData("address: 10.0.0.2", true)]
    public void a_playbook_says_where_its_errors_and_warnings_are(string host, bool hasAny)
    {
        var playbook = Tool.Run(
            "plan",
            _scratch.Write("old.yml", "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }"),
            _scratch.Write("new.yml", "datacenters: { dc1: { servers: { hosts: { a: { " + host + " } } } } }"),
            "--format",
            "ansible"
        );

        Assert.Equal(hasAny, playbook.Out.Contains("without `--format`", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("b: { address: 10.1.9.1 }", true)]
    [InlineData("b: { address: 10.1.9.1, agent: { node_name: x } }", false)]
    [InlineData("b: { address: 10.1.9.1 }, c: { address: 10.1.9.2 }, d: { address: 10.1.9.3 }", false)]
    public void other_datacenters_wait_only_for_a_server_that_keeps_its_name_and_cannot_leave(string hosts, bool waits)
    {
        var plan = Tool.Run("plan", Write("old.yml", "b: { address: 10.1.0.1 }"), Write("new.yml", hosts)).Out;

        Assert.Contains("\nSteps\n", plan, StringComparison.Ordinal);
        Assert.Equal(waits, plan.Contains("accepts the new address", StringComparison.Ordinal));

        string Write(string name, string servers) =>
            _scratch.Write(
                name,
                $$"""
                datacenters:
                  dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } }
                  dc2: { servers: { hosts: { {{servers}} } } }
                """
            );
    }

    /// <summary>Adds 20 hosts whose addresses are not consecutive.</summary>
    private string Plan(params string[] options)
    {
        const string Old = """
            consul: { version: 1.21.4 }
            firewall: nftables
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  hosts:
                    old1: { address: 10.0.1.1 }

            """;
        var added = Enumerable.Range(1, 20).Select(i => $"        new{i}: {{ address: 10.0.2.{2 * i} }}\n");
        var (old, next) = (_scratch.Write("old.yml", Old), _scratch.Write("new.yml", Old + string.Concat(added)));
        var result = Tool.Run(["plan", old, next, .. options]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Out;
    }

    private static int Count(string text, string part) => text.Split(part).Length - 1;
}
