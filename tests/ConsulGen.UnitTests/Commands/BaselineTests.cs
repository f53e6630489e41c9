namespace ConsulGen.Tests.Commands;

[Collection(CurrentDirectory.Name)]
public sealed class BaselineTests : IDisposable
{
    private const string Success = "OK: 2 hosts, no new problems.\n";

    private const string Old =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 }, b: { "
        + "address: 10.0.0.2 } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    private string[] Lint(params string[] more) =>
        ["lint", _scratch["x.yml"], "--baseline", _scratch["base.json"], .. more];

    [Fact]
    public void existing_findings_do_not_fail_lint()
    {
        _scratch.Write("x.yml", Old);
        Assert.Equal(1, Tool.Run("lint", _scratch["x.yml"]).ExitCode);
        Assert.Equal(0, Tool.Run(Lint("--write-baseline")).ExitCode);
        var result = Tool.Run(Lint());
        Assert.Equal((0, "", Success), (result.ExitCode, result.Out, result.Error));
    }

    [Fact]
    public void moved_findings_stay_hidden_and_new_ones_are_reported()
    {
        _scratch.Write("x.yml", Old);
        Tool.Run(Lint("--write-baseline"));
        _scratch.Write("x.yml", "# a line\n\n" + Old);
        Assert.Equal((0, ""), (Tool.Run(Lint()).ExitCode, Tool.Run(Lint()).Out));
        _scratch.Write("x.yml", "agent: { bind_adr: x }\n" + Old);
        var result = Tool.Run(Lint());
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("unknown-agent-key", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("even-server-count", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hosts: { w1: { address: 203.0.113.1 } }", "1 } }", "1 }, w2: { address: 203.0.113.2 } }", "of w2.")]
    [InlineData("hosts: { 'w[1:2]': { address: '203.0.113.[1:2]' } }", "1:2]", "1:3]", "of w3.")]
    [InlineData("uses: { services: [db] }, hosts: { w1: { address: 10.0.1.1 } }", "[db]", "[queue]", "queue")]
    public void hides_no_other_subject_at_the_same_key(string clients, string old, string next, string shown)
    {
        Write(clients);
        Tool.Run(Lint("--write-baseline"));
        Assert.Equal("", Tool.Run(Lint()).Out);

        Write(clients.Replace(old, next, StringComparison.Ordinal));
        Assert.Contains(shown, Tool.Run(Lint()).Out.Split('\n')[0], StringComparison.Ordinal);

        void Write(string text) =>
            _scratch.Write(
                "x.yml",
                "consul: { version: 2.1.1 }\ndatacenters:\n  dc1:\n"
                    + "    servers: { hosts: { 's[1:3]': { address: '10.0.0.[1:3]' } } }\n"
                    + $"    clients: {{ {text} }}\n"
            );
    }

    [Fact]
    public void an_incomplete_report_is_no_baseline()
    {
        var keys = string.Concat(Enumerable.Range(0, Limits.Findings + 1).Select(number => $"  key{number}: 1\n"));
        _scratch.Write("x.yml", $"{Old}agent:\n{keys}");
        Assert.Equal(2, Tool.Run(Lint("--write-baseline")).ExitCode);
        Assert.False(File.Exists(_scratch["base.json"]));

        _scratch.Write("base.json", """{ "format": 3, "findings": { "x.yml: inventory-too-large: ": 1 } }""");
        Assert.Contains("inventory-too-large", Tool.Run(Lint()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public void identifies_a_finding_by_its_file_rule_and_key()
    {
        const string clients =
            "consul: { version: 2.1.0 }\nacl: true\ndatacenters:\n  dc1:\n"
            + "    servers: { hosts: { 's[1:3]': { address: '10.0.0.[1:3]' } } }\n    clients:\n      hosts:\n"
            + "        'a[1:2]': { address: '10.0.1.[1:2]', agent: { bind_adr: x } }\n"
            + "        b: { address: 10.0.2.1, agent: {} }\n";
        _scratch.Write("x.yml", clients);
        Tool.Run(Lint("--write-baseline"));
        var keys = JsonNode.Parse(File.ReadAllText(_scratch["base.json"]))!["findings"]!.AsObject();
        Assert.Contains("x.yml: unknown-agent-key: datacenters.dc1.clients.hosts.a[*].agent.bind_adr: unknown", keys);

        _scratch.Write("x.yml", clients.Replace("1:2", "1:5", StringComparison.Ordinal));
        Assert.Equal(0, Tool.Run(Lint()).ExitCode);

        var moved = clients.Replace("{ bind_adr: x }", "{ }", StringComparison.Ordinal);
        _scratch.Write("x.yml", moved.Replace("{}", "{ bind_adr: x }", StringComparison.Ordinal));
        Assert.Contains("unknown-agent-key", Tool.Run(Lint()).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("even-server-count: With its 2 servers, dc1 survives no failure.", 0)]
    [InlineData("even-server-count: The number of servers is even.", 0)]
    [InlineData("even-server-count: With its 2 servers, dc2 survives no failure.", 1)]
    [InlineData("single-server: With its 2 servers, dc1 survives no failure.", 1)]
    public void an_entry_with_another_wording_hides_only_a_finding_about_the_same_thing(string entry, int exitCode)
    {
        _scratch.Write("x.yml", Old);
        _scratch.Write("base.json", $$"""{ "format": 2, "findings": { "x.yml: {{entry}}": 1 } }""");
        Assert.Equal(exitCode, Tool.Run(Lint()).ExitCode);
    }

    [Fact]
    public void reports_fixed_findings()
    {
        _scratch.Write("x.yml", Old);
        Tool.Run(Lint("--write-baseline"));
        _scratch.Write(
            "x.yml",
            Old.Replace("} } } } }", "}, c: { address: 10.0.0.3 } } } } }", StringComparison.Ordinal)
        );
        var result = Tool.Run(Lint());
        Assert.Equal((0, ""), (result.ExitCode, result.Out));
        Assert.Contains("1 finding in ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void knows_a_file_by_another_form_of_its_path()
    {
        _scratch.Write("x.yml", Old);
        Assert.Equal(
            $"Wrote 1 finding to {_scratch["base.json"]}.\n",
            Tool.Run("lint", _scratch["./x.yml"], "--baseline", _scratch["base.json"], "--write-baseline").Error
        );
        var result = Tool.Run(Lint());
        Assert.Equal((0, "", Success), (result.ExitCode, result.Out, result.Error));
    }

    /// <summary>
    /// A baseline that was written with an absolute path also works with a relative path and in another directory.
    /// </summary>
    [Fact]
    public void works_after_it_moves_with_its_inventory()
    {
        _scratch.Write("old/inv/a.yml", "port_offset: 5\n" + Old);
        _scratch.Write("old/inv/b.yml", "port_sets: { s: {} }\nport_set: s\n");
        Assert.Equal(0, Lint(_scratch["old"], "--write-baseline").ExitCode);
        Assert.DoesNotContain(_scratch.Path, File.ReadAllText(_scratch["old/base.json"]), StringComparison.Ordinal);
        Assert.Contains("\"inv/b.yml: ", File.ReadAllText(_scratch["old/base.json"]), StringComparison.Ordinal);
        Directory.Move(_scratch["old"], _scratch["new"]);
        Assert.Equal(
            (0, "", Success),
            Lint(_scratch["new"]) is var named ? (named.ExitCode, named.Out, named.Error) : default
        );
        var way = Path.GetRelativePath(Directory.GetCurrentDirectory(), _scratch["new"]);
        Assert.Equal((0, "", Success), Lint(way) is var typed ? (typed.ExitCode, typed.Out, typed.Error) : default);

        static ProgramResult Lint(string directory, params string[] more) =>
            Tool.Run(["lint", $"{directory}/inv", "--baseline", $"{directory}/base.json", .. more]);
    }

    [Fact]
    public void does_not_apply_to_another_file_with_the_same_name()
    {
        _scratch.Write("x.yml", Old);
        _scratch.Write("web/x.yml", Old);
        Tool.Run("lint", _scratch["x.yml"], "--baseline", _scratch["base.json"], "--write-baseline");
        Assert.Equal(1, Tool.Run("lint", _scratch["web/x.yml"], "--baseline", _scratch["base.json"]).ExitCode);
    }

    [Fact]
    public void is_not_read_as_part_of_the_inventory()
    {
        _scratch.Write("inv/x.yml", Old);
        for (var run = 0; run < 2; run++)
            Assert.Equal(
                0,
                Tool.Run("lint", _scratch["inv"], "--baseline", _scratch["inv/base.yml"], "--write-baseline").ExitCode
            );
        var result = Tool.Run("lint", _scratch["inv/"], "--baseline", _scratch["inv/./base.yml"]);
        Assert.Equal((0, "", Success), (result.ExitCode, result.Out, result.Error));
    }

    [Fact]
    public void large_counts_of_fixed_findings_do_not_overflow()
    {
        _scratch.Write("x.yml", Old);
        _scratch.Write("base.json", "{\"format\": 2, \"findings\": {\"a\": 2147483647, \"b\": 2147483647}}");
        var result = Tool.Run(Lint());
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("4294967294 findings in ", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("{\"format\": 99, \"findings\": {}}")]
    [InlineData("{\"format\": 2, \"findings\": {\"a\": \"b\"}}")]
    [InlineData("{\"format\": 2, \"findings\": {\"a\": -1}}")]
    [InlineData("{\"format\": 2, \"findings\": {\"a\": 99999999999}}")]
    public void an_invalid_baseline_is_reported(string text)
    {
        _scratch.Write("x.yml", Old);
        _scratch.Write("base.json", text);
        var result = Tool.Run(Lint());
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("baseline", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void a_missing_file_is_wrong_usage()
    {
        _scratch.Write("x.yml", Old);
        Assert.Equal(2, Tool.Run(Lint()).ExitCode);
        Assert.Equal(2, Tool.Run("lint", _scratch["x.yml"], "--write-baseline").ExitCode);
    }
}
