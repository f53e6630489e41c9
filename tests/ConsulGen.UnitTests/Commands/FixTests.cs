using System.Runtime.Versioning;
using ConsulGen.Tests.Rendering;

namespace ConsulGen.Tests.Commands;

/// <summary><c>lint --fix</c> changes only what it can fix exactly.</summary>
public sealed class FixTests : IDisposable
{
    private const string Hosts =
        "datacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }\nacl: false\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("agent: { Log_Level: INFO }", "agent: { log_level: INFO }")]
    [InlineData("agent: { log_levl: INFO }", "agent: { log_level: INFO }")]
    [InlineData("gosip: yes", "gossip: true")]
    [InlineData("agent:\n  ui: true  # why\n", "agent:\n  ui_config: { enabled: true }  # why\n")]
    [InlineData("agent: { \"Log_Level\": INFO }", "agent: { \"log_level\": INFO }")]
    [InlineData("agent:\n  'Log_Level' : INFO  # why\n", "agent:\n  'log_level' : INFO  # why\n")]
    [InlineData(
        "agent: { acl: { enabled: false, tokens: { master: { secret: t } } } }",
        "agent: { acl: { enabled: false, tokens: { initial_management: { secret: t } } } }"
    )]
    [InlineData(
        "agent: { acl: { enabled: false, tokens: { agent_master: { secret: t } } } }",
        "agent: { acl: { enabled: false, tokens: { agent_recovery: { secret: t } } } }"
    )]
    [InlineData(
        "agent: { acl: { enabled: false, default_policy: Deny } }",
        "agent: { acl: { enabled: false, default_policy: deny } }"
    )]
    [InlineData("Agent: { Leave_On_Terminate: \"true\" }", "agent: { leave_on_terminate: true }")]
    [InlineData("agent: { leave_on_terminate: yes }", "agent: { leave_on_terminate: true }")]
    [InlineData("agent: { leave_on_terminate: Off }", "agent: { leave_on_terminate: false }")]
    [InlineData("agent: { ports: { http: '8501' } }", "agent: { ports: { http: 8501 } }")]
    [InlineData("agent: { node_meta: { rack: 12 } }", "agent: { node_meta: { rack: \"12\" } }")]
    [InlineData("agent: { node_meta: { on: True } }", "agent: { node_meta: { on: \"True\" } }")]
    [InlineData("agent: { retry_join: 10.0.0.1 }", "agent: { retry_join: [10.0.0.1] }")]
    [InlineData("agent: { retry_join: \"10.0.0.1\" }", "agent: { retry_join: [\"10.0.0.1\"] }")]
    [InlineData("name: x\nVars: { a: b } # é\n", "name: x\nvars: { a: b } # é\n")]
    public void applies_exact_fixes(string before, string after)
    {
        var path = _scratch.Write("x.yml", Inventory(before));
        var result = Tool.Run("lint", path, "--fix");
        Assert.Equal(Inventory(after), File.ReadAllText(path));
        Assert.Matches("x.yml: fixed [1-3] problems?\n", result.Error);
        Assert.Equal(
            (
                0,
                after.Contains("leave_on_terminate: true", StringComparison.Ordinal) ? "leave-on-terminate-server" : ""
            ),
            (result.ExitCode, Rules(result.Out))
        );
    }

    [Fact]
    public void fixes_a_misspelled_key_of_a_host()
    {
        var path = _scratch.Write("x.yml", Inventory("").Replace("address", "adress", StringComparison.Ordinal));
        Tool.Run("lint", path, "--fix");
        Assert.Equal(Inventory(""), File.ReadAllText(path));
    }

    [Theory]
    [InlineData("several levels of a file", "agent: { log_Level: INFO, log_level: WARN }")]
    [InlineData("two spellings of one", "agent: { Log_Level: INFO, LOG_LEVEL: WARN }")]
    [InlineData("two mistakes in a key", "agent: { bnd_adr: 10.0.0.1 }")]
    [InlineData("as close to two keys", "agent: { ports: { serf_an: 8301 } }")]
    [InlineData("a short key", "agent: { ports: { htt: 8500 } }")]
    [InlineData(
        "both names",
        "agent: { acl: { tokens: { master: { secret: t }, initial_management: { secret: t } } } }"
    )]
    [InlineData("a block that exists", "agent: { ui: true, ui_config: { content_path: /consul/ } }")]
    [InlineData("more than a new name", "agent: { acl_datacenter: dc1 }")]
    [InlineData("no unit, so no duration", "agent: { retry_interval: 30 }")]
    [InlineData("a list of who knows how many", "agent: { retry_join: \"10.0.0.1 10.0.0.2\" }")]
    [InlineData("an escape", "agent: { \"log_\\x4Cevel\": INFO }")]
    [InlineData("several lines", "agent: { leave_on_terminate: \"true\n  \" }")]
    [InlineData("another number", "agent: { ports: { https: \"08501\" } }")]
    [InlineData("a comment says so", "# consulgen:ignore unknown-agent-key tried\nagent: { Log_Level: INFO }")]
    public void skips_uncertain_fixes(string why, string text)
    {
        var path = _scratch.Write("x.yml", Inventory(text));
        var before = Tool.Run("lint", path);
        var fixedOnce = Tool.Run("lint", path, "--fix");
        Assert.Equal((why, Inventory(text)), (why, File.ReadAllText(path)));
        Assert.Equal(before, fixedOnce);
    }

    [Theory]
    [InlineData("1.10.11", "1.10.11", "initial_management", "master")]
    [InlineData("1.21.4", "1.21.4", "master", "initial_management")]
    [InlineData("1.10.11", "1.21.4", "master", "master")]
    [InlineData("1.10.11", "1.21.4", "initial_management", "initial_management")]
    public void a_key_of_several_hosts_is_renamed_where_all_know_it(
        string one,
        string other,
        string before,
        string after
    )
    {
        string Text(string key) =>
            $"secrets: {{ t: {{ env: T }} }}\nagent: {{ acl: {{ enabled: true, tokens: {{ {key}: {{ secret: t }} }} }} "
            + $"}}\ndatacenters:\n  dc1:\n    servers:\n      consul: {{ version: {one} }}\n      hosts: {{ a: {{ "
            + $"address: 10.0.0.1 }}, b: {{ address: 10.0.0.2 }}, c: {{ address: 10.0.0.3, consul: {{ version: {other} "
            + "} } }\n";
        var path = _scratch.Write("x.yml", Text(before));
        Tool.Run("lint", path, "--fix");
        Assert.Equal(TrustedNetwork.Declare(Text(after)), File.ReadAllText(path));
    }

    [Fact]
    public void changes_only_the_places_of_its_fixes()
    {
        var fixable = RuleCatalog
            .All.Keys.Select(r => RulePage.Of(r).Bad)
            .Concat(Reports.CaseNames.Select(Reports.Inventory))
            .Where(text => Inputs.Findings(text).Any(f => f.Fix is not null))
            .ToList();

        Assert.NotEmpty(fixable);
        Assert.All(fixable, AssertOnlyFixesChange);
    }

    private static void AssertOnlyFixesChange(string text)
    {
        var first = Inputs.Compile(text);
        var (result, count) = Fixer.Run(first).Single(file => file.Source.Path == "inventory.yml");
        if (count == 0)
        {
            Assert.Same(first.Sources[0], result);
            return;
        }

        var second = Inputs.Compile(result.Text);
        Assert.Equal(0, Assert.Single(Fixer.Run(second)).Count);
        Assert.IsType<CompiledInventory>(second);
        // A single pass fixes everything here, so only findings without a fix are left.
        Assert.Equal(first.Findings.Count(f => f.Fix is null), second.Findings.Length);
        Assert.Equal(first.Findings.Where(f => f.Fix is null).Select(Words), second.Findings.Select(Words));
        var lines = first
            .Findings.Select(f => f.Fix)
            .OfType<Fix>()
            .SelectMany(fix => Enumerable.Range(fix.Span.Line, fix.End.Line - fix.Span.Line + 1))
            .ToHashSet();
        var pattern = text.Split('\n').Select((line, i) => lines.Contains(i + 1) ? "(?s:.+?)" : Regex.Escape(line));
        Assert.Matches($@"\A{string.Join('\n', pattern)}\z", result.Text);
        Assert.NotEqual(text, result.Text);
    }

    /// <summary>In quotes, the number would have the right type, but still be no UUID.</summary>
    [Theory]
    [InlineData(
        "a value that is refused",
        "acl: false\ndatacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1, node_id: 1234 } } } } }\n"
    )]
    [InlineData("what stands below", "Gossip: { key: nowhere }\n" + Hosts)]
    public void causes_no_new_error(string why, string text)
    {
        var path = _scratch.Write("x.yml", text);
        var before = Tool.Run("lint", path);
        Assert.Equal(1, before.ExitCode);
        Assert.Equal((why, before), (why, Tool.Run("lint", path, "--fix")));
        Assert.Equal(text, File.ReadAllText(path));
    }

    [Fact]
    public void fixes_many_mistakes_in_one_run()
    {
        var path = _scratch.Write("x.yml", Cases.Inventory("lint", "forty-mistakes"));
        var before = File.ReadAllLines(path);
        Assert.Contains(": fixed 8 problems\n", Tool.Run("lint", path, "--fix").Error, StringComparison.Ordinal);
        var changed = File.ReadAllLines(path)
            .Zip(before)
            .Where(l => l.First != l.Second)
            .Select(l => l.First.Split('#')[0].Trim());
        Assert.Equal(
            [
                "vars: { site: fra }",
                "config_format: hcl",
                "log_file: /opt/consul/log/",
                "ui_config: { enabled: true }",
                "leave_on_terminate: true",
                "node_meta: { rack: \"12\" }",
                "default_policy: deny,",
                "s3: { address: 10.0.0.3 }",
            ],
            changed
        );
        Assert.DoesNotContain("fixed", Tool.Run("lint", path, "--fix").Error, StringComparison.Ordinal);
    }

    [Fact]
    public void keeps_line_endings_and_the_byte_order_mark()
    {
        byte[] Bytes(string block, string key) =>
            [
                .. Encoding.UTF8.Preamble,
                .. Encoding.UTF8.GetBytes(
                    ($"{block}: {{ version: 2.1.0 }} # é 😀\nagent: {{ {key}: INFO }}   \n\n" + Hosts).Replace(
                        "\n",
                        "\r\n",
                        StringComparison.Ordinal
                    )
                ),
            ];
        File.WriteAllBytes(_scratch["x.yml"], Bytes("Consul", "Log_Level"));
        Assert.Equal(0, Tool.Run("lint", _scratch["x.yml"], "--fix").ExitCode);
        Assert.Equal(Bytes("consul", "log_level"), File.ReadAllBytes(_scratch["x.yml"]));
    }

    [ConditionalFact(Needs.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void keeps_the_mode_and_the_link()
    {
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        var path = _scratch.Write("real/x.yml", Inventory("agent: { Log_Level: INFO }"));
        File.SetUnixFileMode(path, mode);
        File.CreateSymbolicLink(_scratch["link.yml"], path);
        Assert.Equal(0, Tool.Run("lint", _scratch["link.yml"], "--fix").ExitCode);
        Assert.Equal((mode, path), (File.GetUnixFileMode(path), new FileInfo(_scratch["link.yml"]).LinkTarget));
        Assert.Equal(Inventory("agent: { log_level: INFO }"), File.ReadAllText(path));
        Assert.Equal([path], Directory.GetFileSystemEntries(_scratch["real"]));
    }

    [Fact]
    public void a_directory_is_fixed_file_by_file()
    {
        _scratch.Write("inv/a.yml", "consul: { version: 2.1.0 }\nVars: { a: b }\n");
        _scratch.Write("inv/b.yml", "Agent: { log_level: INFO }\n" + Hosts);
        var result = Tool.Run("lint", _scratch["inv"], "--fix");
        Assert.Equal((0, ""), (result.ExitCode, result.Out));
        Assert.Equal("consul: { version: 2.1.0 }\nvars: { a: b }\n", File.ReadAllText(_scratch["inv/a.yml"]));
        Assert.Equal("agent: { log_level: INFO }\n" + Hosts, File.ReadAllText(_scratch["inv/b.yml"]));
    }

    [Fact]
    public void a_key_that_another_file_has_is_left()
    {
        _scratch.Write("inv/a.yml", "consul: { version: 2.1.0 }\nagent: { log_level: INFO }\n");
        _scratch.Write("inv/b.yml", "Agent: { data_dir: /opt/consul }\n" + Hosts);
        Assert.Equal(1, Tool.Run("lint", _scratch["inv"], "--fix").ExitCode);
        Assert.StartsWith("Agent:", File.ReadAllText(_scratch["inv/b.yml"]), StringComparison.Ordinal);
    }

    [Fact]
    public void standard_input_cannot_be_written()
    {
        var result = Tool.RunWith(Inventory("agent: { Log_Level: INFO }"), "lint", "-", "--fix");
        Assert.Equal(
            (2, "", "consulgen: --fix can't change standard input. Name a file.\n"),
            (result.ExitCode, result.Out, result.Error)
        );
    }

    [Fact]
    public void a_secret_is_not_written_into_a_report()
    {
        // The report of a fix would show the token, so there must be none.
        var compilation = Inputs.Compile(Inventory("agent: { node_meta: { token: 481516 } }"));
        Assert.Contains(compilation.Findings, f => f.Rule == "wrong-type");
        Assert.All(compilation.Findings, f => Assert.Null(f.Fix));
    }

    private static string Inventory(string text) =>
        TrustedNetwork.Declare(
            $"consul: {{ version: 2.1.0 }}\nsecrets: {{ t: {{ env: T }} }}\n{text.TrimEnd('\n')}\n{Hosts}"
        );

    private static string Rules(string report) =>
        string.Join(
            ' ',
            report
                .Split('\n')
                .Where(l => l.Contains(".yml:", StringComparison.Ordinal))
                .Select(l => l.Split(' ')[2].TrimEnd(':'))
        );

    /// <summary>Without columns, because fixes earlier in the line change them.</summary>
    private static string Words(Finding finding) =>
        finding.Span.Line.ToString(CultureInfo.InvariantCulture)
        + RulePage.Word(finding.Severity)
        + finding.Rule
        + finding.Message;
}
