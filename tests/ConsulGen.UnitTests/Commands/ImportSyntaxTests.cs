using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Commands;

/// <summary><c>import</c> and <c>lint DIR</c> account for each line of a unit or program, and for each file.</summary>
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class ImportSyntaxTests : IDisposable
{
    private const string Unit = "etc/systemd/system/consul.service";
    private const string Program = "etc/supervisor/conf.d/consul.conf";
    private const string Start = "/usr/bin/consul agent -config-dir=/etc/consul.d";
    private const string Service = "[Service]\nUser=svc\nExecStart=" + Start;
    private const string Command = "[program:consul]\ncommand=" + Start;

    private readonly ScratchDirectory _host = new();

    public ImportSyntaxTests()
    {
        _host.Write(
            "etc/consul.d/consul.json",
            """{ "node_name": "s1", "bind_addr": "10.0.0.1", "data_dir": "/a", "server": true }"""
        );
        _host.Write("etc/default/consul", "# it's\nOPTIONS=\"-ui\n  -datacenter=fra\"\nexport OPTIONS=-dev\n");
    }

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData(Unit, Service + " \\\n#  -ui \\\n ; here\n  -datacenter=fra")]
    [InlineData(Unit, Service + " \\\r\n\t-node-meta=a:#1&b -datacenter 'fra'\r\n")]
    [InlineData(Unit, "\ufeff" + Service + " $OPTIONS\nEnvironmentFile = /etc/default/consul")]
    [InlineData(Unit, Service + " -datacenter=${DC}\nEnvironment=A=; \"DC=fr\\x61\"")]
    [InlineData(Program, Command + "\n  -ui ; why\n\n  ;-dev\n  -datacenter=fra\nUser : svc\t# who")]
    [InlineData(Program, "[DEFAULT]\nuser=svc\n" + Command + " -node-meta=a:(1%%) -datacenter=fra")]
    public void each_ordinary_form_gives_the_same_agent(string path, string text)
    {
        _host.WriteExactly(path, text);

        var import = Import();

        var agent = Assert.Single(import.Agents);
        Assert.Equal(("fra", "svc"), (agent.Datacenter, agent.Consul.Text("user")));
        Assert.DoesNotContain(import.Findings, f => f.Span.Exists && ImportRules.SeverityOf(f.Rule) > Severity.Info);
    }

    [Theory]
    [InlineData(Unit, Service + "\nUser=svc.consul", "the user `svc.consul`")]
    [InlineData(Unit, Service + "\nGroup=1001", "the group `1001`")]
    [InlineData(Unit, Service + "\nExecStop=/bin/true", "this ExecStop")]
    [InlineData(Unit, Service + "\n[Install]\nAlias=a.service", "this Alias")]
    [InlineData(Unit, Service + " -log-level=$A\nEnvironment=A=warn", "whose value isn't in these files")]
    [InlineData(Unit, Service + " -node=%H", "only systemd knows")]
    [InlineData(Program, Command + "\nuser=%(ENV_USER)s", "the user")]
    [InlineData(Program, Command + "\nenvironment=A=b c", "a part of this environment")]
    [InlineData(Program, Command + " \\\n  -datacenter=fra", "belongs to no flag")]
    public void what_is_not_carried_over_is_a_todo(string path, string text, string message)
    {
        _host.WriteExactly(path, text);

        Assert.Matches("consulgen:todo.*" + message, Import().Inventory);
    }

    [Theory]
    [InlineData(Unit, Service + " \\ \n  -datacenter=fra", "systemd ignores this line")]
    [InlineData(Unit, Service + "\nuser=root", "systemd ignores this line")]
    [InlineData(Unit, Service + "\n\u00a0Nice=1", "U+00A0")]
    [InlineData(Unit, Service + " –datacenter=fra", "U+2013")]
    [InlineData(Unit, Service + " -datacenter=“fra”", "U+201C")]
    [InlineData(Unit, Service + " -node='a", "A quote isn't closed")]
    [InlineData(Unit, Service + "\nExecStart=" + Start, "more than one command")]
    [InlineData(Unit, Service + " ; the agent", "more than one command")]
    [InlineData(Unit, Service + "\n[Install] # at boot", "must end with `]`")]
    [InlineData(Unit, "[service]\nExecStart=" + Start, "skips the whole section")]
    [InlineData(Unit, "User=svc\n" + Service, "outside of a section")]
    [InlineData(Unit, Service + "\nRestart=allways", "can't read this value of `Restart`")]
    [InlineData(Unit, Service + "\nStartLimitIntervalSec=0", "in the section `Service`")]
    [InlineData(Unit, Service + "\n[Unit]\nAfter=a.target,b.service", "can't read this value of `After`")]
    [InlineData(Program, Command + "\nautorestart=always", "can't read this value of `autorestart`")]
    [InlineData(Program, Command + "\nnumprocs=2", "several processes")]
    [InlineData(Program, Command + "\n-ui", "neither a section nor an option")]
    [InlineData(Program, Command + " -node='a #b'", "A quote isn't closed")]
    [InlineData(Program, Command + " -node-meta=a:1%", "percent sign")]
    public void a_broken_unit_is_reported_as_broken(string path, string text, string message)
    {
        _host.WriteExactly(path, text);

        var lint = Tool.Run("lint", _host.Path);

        Assert.NotEqual(0, lint.ExitCode);
        Assert.Contains(message, lint.Out);
        Assert.Matches("consulgen:todo.*" + Regex.Escape(message), Import().Inventory);
    }

    [Theory]
    [InlineData(Unit, Service + "\nMemoryMax=4GB", "error invalid-directive")]
    [InlineData(Unit, Service + "\nEnvironment=A", "error invalid-directive")]
    [InlineData(Unit, Service + "\nLimitNOFLIE=1", "warning misspelled-directive")]
    [InlineData(Program, Command + "\nstopsignal=TREM", "error invalid-directive")]
    [InlineData(Program, Command + "\nstartsec=1", "warning misspelled-directive")]
    public void a_wrong_directive_has_one_finding(string path, string text, string expected)
    {
        _host.WriteExactly(path, text);

        var lines = Tool.Run("lint", _host.Path).Out.Split('\n');

        Assert.Contains(expected, Assert.Single(lines, line => line.Contains("-directive:")));
    }

    [Theory]
    [InlineData("etc/consul.d/more.hcl", "ui = true", "utf-8", "Consul rejects a file that starts with a byte order")]
    [InlineData("etc/consul.d/more.json", "{ \"ui\": true }", "utf-16", "Consul rejects a file in UTF-16")]
    [InlineData(Program, Command + " -ui", "utf-8", "supervisor rejects")]
    [InlineData(Unit, Service + " -ui", "utf-16", "systemd rejects")]
    public void import_reads_a_marked_file_that_lint_refuses(string path, string text, string encoding, string message)
    {
        File.WriteAllText(_host.Write(path, ""), text, Encoding.GetEncoding(encoding));

        Assert.True(Import().Agents[0].Agent.Flag("ui"));
        Assert.Contains("error config-syntax: " + message, Tool.Run("lint", _host.Path).Out);
    }

    [Theory]
    [InlineData("etc/consul.d/acl.json")]
    [InlineData("etc/default/consul")]
    public void a_file_that_cannot_be_read_is_a_todo(string path)
    {
        File.WriteAllText(_host[path], "# Zürich", Encoding.Latin1);

        var ran = Tool.Run("import", _host.Path);

        Assert.Equal(1, ran.ExitCode);
        Assert.Matches($"consulgen:todo.*{path}:1:4: This byte isn't UTF-8", ran.Out);
    }

    [Fact]
    public void findings_count_for_the_limit_only_after_they_are_dropped_and_combined()
    {
        const string Token = "1b9c2a52-7e0f-4c1d-9d55-0a6f3c8e4b17";
        var services = Enumerable.Range(1, 60).Select(i => $$"""{"name":"a{{i}}","token":"{{Token}}"}""");
        var shared = $"\"data_dir\":\"/a\",\"retry_join\":[\"10.1.0.1\"],\"services\":[{string.Join(",\n", services)}]";
        var files = Enumerable
            .Range(1, 100)
            .Select(i => new SourceText($"h{i}/etc/consul.d/a.json", $$"""{"bind_addr":"10.1.1.{{i}}",{{shared}}}"""));

        var findings = AgentLinter.Run(ImportResult.FromFiles([.. files]), Profile.Default)!.Findings;

        Assert.DoesNotContain(findings, finding => finding.Severity == Severity.Error);
    }

    private ImportResult Import() => ImportResult.FromFiles(ImportInput.From([_host.Path]).Files);
}
