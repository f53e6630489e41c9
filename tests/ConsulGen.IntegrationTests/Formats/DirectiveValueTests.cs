namespace ConsulGen.Tests.Formats;

/// <summary>
/// <c>lint</c> accepts a value of a directive that <c>plan</c> calls harmless exactly if the real program does.
/// </summary>
public class DirectiveValueTests
{
    private const string Python = "python3:supervisor.options";
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";

    /// <summary>Each directive gets each of these, and also its own values. All are written in YAML.</summary>
    private static readonly string[] CommonValues =
    [
        .. "0 1 19 20 -1 -20 -21 1000 1001 -1000 -1001 10000 10001 131072 +5 1.5 1e3 true false".Split(' '),
        .. "infinity all yes on off 64k 64K 64kb 50M 50MB 50mb 1.5G 1T 30s 1.5s 1.5h 90m 2min 1m30s 30s1m".Split(' '),
        .. "500ms 1d 1w 1y 5x 50% 101% 100:200 200:100 100:infinity infinity:100 1:2:3".Split(' ').Select(Quote),
        Quote(""),
        Quote("1min 30s"),
        Quote("30 s"),
        "[2, 3]",
    ];

    private static readonly Dictionary<string, string[]> OwnValues = new()
    {
        ["After"] = ["a.service", "a", "a.service b.target", "a.mount,b.mount", "a@b.path", "a.srvice", "a/b.mount"],
        ["CPUWeight"] = ["idle"],
        ["Description"] = ["100% up", "%H", "%z", "%%z", "%4"],
        ["Documentation"] = ["https://a/b", "man:ls(1) info:a", "file:/a", "ftp://a", "example.org", "https://a/%20b"],
        ["Environment"] = ["A=1 B=2", "A=b c", "\"A=b c\"", "A=\"b", "A-B=1", "A=%H", "A=%40", @"A=\d", "A="],
        ["LimitCORE"] = ["1M:1G", "1G:1M", "16E", "1 M"],
        ["SyslogIdentifier"] = ["%n", "%z"],
        ["TasksMax"] = ["0%", "100%", "12.5%", "12.345%"],
        ["proxy_timeout"] = ["\"1m 30s\"", "'5s'", "1M", "1h1h", "s"],
        ["random"] = ["two", "two least_conn", "two least_time", "three"],
        ["tcp_nodelay"] = ["ON", "\"on\""],
    };

    [ConditionalFact("systemd-analyze")]
    public void systemd_agrees()
    {
        using var directory = new ScratchDirectory();
        List<Case> cases = [.. ListCases("systemd.Unit"), .. ListCases("systemd.Service", "Environment")];
        var files = new List<string>();
        foreach (var (i, one) in cases.Index())
        {
            var section = one.Parent.Split('.')[1];
            var lines = string.Concat(one.Texts.Select(text => $"{one.Directive}={text}\n"));
            files.Add(directory.Write($"u{i}.service", $"[Service]\nExecStart=/bin/true\n[{section}]\n{lines}"));
        }

        // It exits with 0 although it ignores a line, so only its messages tell.
        var log = Run.Program(Programs.Path("systemd-analyze"), ["verify", "--man=no", .. files]).Error;

        AssertAgreement(cases, i => !log.Contains($"/u{i}.service:", StringComparison.Ordinal));
    }

    [ConditionalFact(Python)]
    public void supervisor_agrees()
    {
        using var directory = new ScratchDirectory();
        var cases = ListCases("supervisor").ToList();
        var files = new List<string>();
        foreach (var (i, one) in cases.Index())
        {
            var option = $"{one.Directive}={string.Join(',', one.Texts)}";
            files.Add(directory.Write($"{i}.conf", $"[supervisord]\n[program:a]\ncommand=/bin/true\n{option}\n"));
        }

        var accepted = ListAcceptedBySupervisor(files);

        AssertAgreement(cases, i => accepted.Contains(files[i]));
    }

    [ConditionalFact("nginx", Module)]
    public void nginx_agrees()
    {
        using var directory = new ScratchDirectory();
        var cases = ListCases("nginx").Select(MoveIntoServer).OfType<Case>().ToList();

        AssertAgreement(cases, i => Accepts(cases[i]));

        bool Accepts(Case one)
        {
            // This is what the inventory's booleans stand for.
            string[] texts = (one.Value, one.IsForUpstream) switch
            {
                ("true", true) => [""],
                ("false", true) => [],
                ("true", false) => ["on"],
                ("false", false) => ["off"],
                _ => one.Texts,
            };
            var address = one.Directive == "server" ? " 127.0.0.1:2" : "";
            var lines = string.Concat(texts.Select(text => $"{one.Directive}{address} {text};"));
            var config = directory.Write(
                "nginx.conf",
                $$"""
                load_module {{Module}}; pid {{directory["pid"]}}; error_log stderr; events {}
                stream {
                    upstream u { {{(one.IsForUpstream ? lines : "")}} server 127.0.0.1:1; }
                    server { listen unix:{{directory["socket"]}}; proxy_pass u; {{(one.IsForUpstream ? "" : lines)}} }
                }
                """
            );
            string[] arguments = ["-t", "-q", "-p", directory.Path, "-c", config, "-e", "stderr"];
            return Run.Program(Programs.Path("nginx"), arguments).ExitCode == 0;
        }
    }

    internal static string[] ListAcceptedBySupervisor(List<string> files)
    {
        const string ReadEach = """
            import sys
            from supervisor.options import ServerOptions
            for path in sys.argv[1:]:
                try:
                    ServerOptions().realize(['-c', path])
                    print(path)
                except SystemExit:
                    pass
            """;
        return Run.Program(Programs.Path(Python), ["-W", "ignore", "-c", ReadEach, .. files]).Out.Split('\n');
    }

    /// <summary>Turns a parameter into a value of the directive <c>server</c>. Null unless it is a word.</summary>
    private static Case? MoveIntoServer(Case one)
    {
        if (one.Directive.Split('.') is not ["server", var parameter])
            return one;
        return one.Texts is [var word] && !word.Contains(' ', StringComparison.Ordinal)
            ? new Case("nginx", "server", Quote($"{parameter}={word}"))
            : null;
    }

    private static IEnumerable<Case> ListCases(string parent, params string[] others)
    {
        var harmless = TuningKey.All.Keys.Where(key => key.StartsWith(parent + ".", StringComparison.Ordinal));
        return from directive in harmless.Select(key => key[(parent.Length + 1)..]).Concat(others)
               from value in CommonValues.Concat(OwnValues.GetValueOrDefault(directive, []).Select(Quote))
               select new Case(parent, directive, value);
    }

    private static void AssertAgreement(List<Case> cases, Func<int, bool> programAccepts)
    {
        var results = cases.Select((one, i) => (one, Lint: LintAccepts(one), Program: programAccepts(i))).ToList();
        var differences = results
            .Where(result => result.Lint != result.Program)
            .Select(result => $"{result.one.Directive}: {result.one.Value} (lint accepts it: {result.Lint})");
        Assert.True(!differences.Any(), string.Join('\n', differences));
        foreach (var directive in results.GroupBy(result => result.one.Directive))
        {
            Assert.Contains(directive, result => result.Program);
            Assert.Contains(directive, result => !result.Program);
        }
    }

    private static bool LintAccepts(Case one)
    {
        var setting = $"{one.Directive}: {one.Value}";
        foreach (var key in (one.IsForUpstream ? "nginx.upstream" : one.Parent).Split('.').Reverse())
            setting = $"{key}: {{ {setting} }}";
        var findings = Inputs.Compile(
            $$"""
            {{setting}}
            consul: { service_manager: {{(one.Parent == "supervisor" ? "supervisor" : "systemd")}} }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                load_balancers: { listeners: { servers: [server] }, hosts: { lb1: { address: 10.0.0.2 } } }
            """
        ).Findings;
        return !findings.Any(finding => finding.Rule is "invalid-directive" or "invalid-override");
    }

    private static string Quote(string text) => JsonWriter.Quote(text);

    /// <param name="Value">In YAML: a plain word, a text in double quotes, or a list of plain words.</param>
    private sealed record Case(string Parent, string Directive, string Value)
    {
        public bool IsForUpstream =>
            Parent == "nginx" && (Directive == "server" || NginxDirectives.IsBalancing(Directive));

        public string[] Texts =>
            Value.StartsWith('"') ? [JsonNode.Parse(Value)!.GetValue<string>()] : Value.Trim('[', ']').Split(", ");
    }
}
