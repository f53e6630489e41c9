using Xunit.Abstractions;

namespace ConsulGen.Tests.Formats;

/// <summary>Gives valid and mistyped values to <c>lint</c>, and to the real systemd and supervisor.</summary>
public class DirectiveTableTests(ITestOutputHelper output)
{
    private const string Start = "[Service]\nExecStart=/bin/true\n";
    private const string Python = "python3:supervisor.options";

    /// <summary>Directives with valid values. They don't come from the table, so they can show its gaps.</summary>
    private static readonly (string Section, string Names, string Values)[] Directives =
    [
        ("Unit", "After Before Wants Conflicts PartOf OnFailure", "a.target|a.target b@c.socket"),
        ("Unit", "DefaultDependencies RefuseManualStop StopWhenUnneeded", "yes|false"),
        ("Unit", "StartLimitIntervalSec JobTimeoutSec", "90s|infinity|1min 30s"),
        ("Unit", "StartLimitBurst", "5|100"),
        ("Unit", "FailureAction StartLimitAction", "none|reboot-force"),
        ("Unit", "ConditionPathExists AssertFileNotEmpty", "/etc/a|!/etc/a"),
        ("Unit", "RequiresMountsFor", "/srv /opt/a"),
        ("Unit", "CollectMode", "inactive-or-failed"),
        ("Service", "Restart", "always|on-failure|no|on-abnormal"),
        ("Service", "Type", "exec|notify|simple"),
        ("Service", "KillMode", "mixed|process|control-group"),
        ("Service", "NotifyAccess", "main|all"),
        ("Service", "OOMPolicy", "continue|kill"),
        ("Service", "KillSignal FinalKillSignal", "SIGINT|TERM|15|SIGRTMIN+3"),
        ("Service", "RestartSec TimeoutSec TimeoutStopSec WatchdogSec RuntimeMaxSec", "5|2min|500ms|1h 5m"),
        ("Service", "NoNewPrivileges PrivateTmp PrivateDevices ProtectClock RemoveIPC SendSIGKILL", "true|no|on"),
        ("Service", "ProtectSystem", "full|strict|yes"),
        ("Service", "ProtectHome", "read-only|tmpfs"),
        ("Service", "ProtectProc", "invisible|default"),
        ("Service", "MemoryMax MemoryHigh MemoryLow MemorySwapMax", "4G|512M|80%|infinity|1.5G"),
        ("Service", "CPUQuota", "200%|12.5%"),
        ("Service", "CPUWeight IOWeight TasksMax", "100|5000"),
        ("Service", "CPUAffinity AllowedCPUs", "0-3|0,2 4|12-13|8191"),
        ("Service", "SystemCallErrorNumber", "EPERM|eacces|13|kill"),
        ("Service", "LimitNOFILE LimitNPROC", "65536|1024:4096|infinity"),
        ("Service", "LimitCORE LimitMEMLOCK LimitAS", "64M|infinity"),
        ("Service", "LimitCPU", "10min"),
        ("Service", "Nice OOMScoreAdjust", "-5|10"),
        ("Service", "IOSchedulingClass", "best-effort|idle"),
        ("Service", "UMask RuntimeDirectoryMode StateDirectoryMode", "0027|750"),
        ("Service", "RuntimeDirectory StateDirectory LogsDirectory", "consul|a/b c"),
        ("Service", "WorkingDirectory EnvironmentFile", "/opt/a|-/etc/a"),
        ("Service", "ReadWritePaths ReadOnlyPaths InaccessiblePaths", "/srv -/opt/a"),
        ("Service", "StandardOutput StandardError", "journal|append:/var/log/a|inherit"),
        ("Service", "SyslogFacility", "daemon|local3"),
        ("Service", "SyslogLevel LogLevelMax", "warning|info"),
        ("Service", "SuccessExitStatus RestartPreventExitStatus", "1 143|SIGTERM|TEMPFAIL CONFIG|OOM_ADJUST"),
        ("Service", "IPAddressAllow", "10.0.0.0/8 localhost|any"),
        ("Service", "RestrictAddressFamilies", "AF_INET AF_UNIX|~AF_PACKET"),
        ("Service", "SystemCallArchitectures", "native"),
        ("Service", "Slice", "infra.slice"),
    ];

    private static readonly (string Section, string Names, string Values)[] Options =
    [
        ("", "autostart stopasgroup killasgroup redirect_stderr stdout_syslog stderr_syslog", "true|no|On"),
        ("", "stdout_events_enabled stderr_events_enabled", "true|0"),
        ("", "autorestart", "unexpected|true|false"),
        ("", "priority startsecs startretries stopwaitsecs numprocs_start", "10|999"),
        ("", "stdout_logfile_backups stderr_logfile_backups numprocs", "1|5"),
        ("", "stdout_logfile_maxbytes stderr_logfile_maxbytes", "50MB|1gb|0"),
        ("", "stdout_capture_maxbytes stderr_capture_maxbytes", "1KB|4096"),
        ("", "stopsignal", "TERM|sigint|15|USR1"),
        ("", "exitcodes", "0|0,2,143"),
        ("", "umask", "022|0o27"),
        ("", "process_name", "consul|agent-1"),
        ("", "command directory", "/bin/true"),
        ("", "serverurl stdout_logfile stderr_logfile", "AUTO|NONE"),
        ("", "user", "root"),
    ];

    [ConditionalFact("systemd-analyze")]
    public void systemd_agrees()
    {
        using var directory = new ScratchDirectory();
        var cases = ListCases(Directives);
        var files = new List<string>();
        foreach (var (i, (section, name, value)) in cases.Index())
            files.Add(directory.Write($"u{i}.service", $"{Start}[{section}]\n{name}={value}\n"));

        // It exits with 0 although it ignores a line, so only its messages tell.
        var log = Run.Program(Programs.Path("systemd-analyze"), ["verify", "--man=no", .. files]).Error;

        Assert.True(cases.DistinctBy(one => one.Name).Count() >= 60);
        AssertAgreement(cases, i => !log.Contains($"/u{i}.service:4:", StringComparison.Ordinal));
    }

    [ConditionalFact(Python)]
    public void supervisor_agrees()
    {
        using var directory = new ScratchDirectory();
        var cases = ListCases(Options);
        var files = new List<string>();
        foreach (var (i, (_, name, value)) in cases.Index())
            files.Add(directory.Write($"{i}.conf", $"[supervisord]\n[program:a]\ncommand=/bin/true\n{name}={value}\n"));

        var accepted = DirectiveValueTests.ListAcceptedBySupervisor(files);

        // The inventory refuses `environment` in any form.
        Assert.Equal("environment", Assert.Single(DirectiveTable.Supervisor.Names.Except(cases.Select(c => c.Name))));
        AssertAgreement(cases, i => accepted.Contains(files[i]));
    }

    [ConditionalFact(Python)]
    public void supervisor_agrees_about_variables_and_expressions()
    {
        using var directory = new ScratchDirectory();
        var cases = ListCases(
            [
                ("", "environment", "A=1|A=1,B=2,|A=1 B=2|A=\"x, y\",B='z'|A=http://u@p:1|A=\"1|A=|A = /a.b|A=\"5%%\""),
                ("", "serverurl", "%(program_name)s|%(process_num)02d|%(here)s/%(host_node_name)s|%%(x|%(program)s"),
            ]
        );
        var files = new List<string>();
        foreach (var (i, (_, name, value)) in cases.Index())
            files.Add(directory.Write($"{i}.conf", $"[supervisord]\n[program:a]\ncommand=/bin/true\n{name}={value}\n"));

        var accepted = DirectiveValueTests.ListAcceptedBySupervisor(files);

        AssertAgreement(cases, i => accepted.Contains(files[i]), AcceptsInFile);

        static bool AcceptsInFile(Case one) =>
            SupervisorWords.Expand(one.Value, "a") is not null
            && DirectiveProblem.FindInSupervisorValue(one.Name, one.Value) is null;
    }

    [ConditionalFact("systemd-analyze")]
    public void the_units_of_installed_packages_have_no_problem()
    {
        var lines = (
            from path in Directory.GetFiles("/usr/lib/systemd/system", "*.service")
            where new FileInfo(path).LinkTarget is null
            from line in IniFile.Parse(new SourceText(path, File.ReadAllText(path))).Directives
            select line
        ).ToList();

        output.WriteLine($"{lines.Count} directives");
        Assert.NotEmpty(lines);
        Assert.Empty(lines.Where(line => UnitSyntax.FindProblem(line) is not null).Select(line => line.Text).ToList());
    }

    private static List<Case> ListCases((string Section, string Names, string Values)[] rows)
    {
        var random = new Random(Sample.CreateSeed("directives"));
        var cases =
            from row in rows
            from name in row.Names.Split(' ')
            from valid in row.Values.Split('|')
            from value in Enumerable.Range(0, 5).Select(_ => Mistype(valid, random).Trim()).Prepend(valid)
            where value != ""
            select new Case(row.Section, name, value);
        return [.. cases.Distinct()];
    }

    private static string Mistype(string value, Random random)
    {
        var at = random.Next(value.Length);
        return random.Next(8) switch
        {
            0 => value.Remove(at, 1),
            1 => value.Insert(at, value[at..(at + 1)]),
            2 when at > 0 => $"{value[..(at - 1)]}{value[at]}{value[at - 1]}{value[(at + 1)..]}",
            3 => value.Any(char.IsAsciiLetterLower) ? value.ToUpperInvariant() : value.ToLowerInvariant(),
            4 => value + "sBix"[random.Next(4)],
            5 => value.Replace(' ', ',').Replace('-', '_'),
            6 => value.StartsWith('/') ? value[1..] : "/" + value,
            _ => value[..^1],
        };
    }

    private static bool LintAccepts(Case one)
    {
        var setting = $"{one.Name}: {JsonWriter.Quote(one.Value)}";
        var top = one.Section == ""
            ? $"consul: {{ service_manager: supervisor }}\nsupervisor: {{ {setting} }}"
            : $"systemd: {{ {one.Section}: {{ {setting} }} }}";
        var yaml = top + "\ndatacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }";
        return !Inputs.Compile(yaml).Findings.Any(f => f.Rule is "invalid-directive" or "invalid-override");
    }

    private void AssertAgreement(List<Case> cases, Func<int, bool> programAccepts, Func<Case, bool>? weAccept = null)
    {
        weAccept ??= LintAccepts;
        var results = cases.Select((one, i) => (one, Lint: weAccept(one), Program: programAccepts(i))).ToList();
        var rejected = results.Count(result => !result.Program);
        var missed = results.FindAll(result => result is { Lint: true, Program: false });
        var refused = results.FindAll(result => result is { Lint: false, Program: true });
        var summary = $"{cases.Count} values, {rejected} rejected, {missed.Count} missed:\n{string.Join('\n', missed)}";
        output.WriteLine(summary);
        Assert.True(refused.Count == 0, string.Join('\n', refused));
        Assert.True(rejected > cases.Count / 4 && missed.Count <= rejected / 20, summary);
    }

    /// <param name="Section">Empty for supervisor.</param>
    private sealed record Case(string Section, string Name, string Value);
}
