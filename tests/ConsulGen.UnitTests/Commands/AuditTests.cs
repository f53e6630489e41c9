namespace ConsulGen.Tests.Commands;

/// <summary>
/// The checks and reports of <c>audit</c>, on what <c>LiveAuditTests</c> recorded in <c>Cases/audit</c>.
/// </summary>
public sealed class AuditTests : IDisposable
{
    private const string ReadsKeyX = """{"Source":"a","Kind":"key","Access":"read","Label":"x"}""";

    private const string Settings = "0.Agents.0.Settings.Value.Values.";

    private static readonly string Recordings = Path.Join(Cases.DirectoryPath, "audit");

    private readonly ScratchDirectory _directory = new();

    public static TheoryData<string> Saved =>
        [
            .. Directory
                .GetFiles(Recordings, "*.json")
                .Select(file => Path.GetFileNameWithoutExtension(file))
                .Where(name => !name.EndsWith(".answers", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal),
        ];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Saved))]
    public Task finds_this_in_a_saved_cluster(string name)
    {
        var report = Parse(Tool.Run("audit", PathOf(name), "--format", "json"));
        var lines = report["findings"]!
            .AsArray()
            .Select(f => $"{f!["severity"]} {f["check"]}: {string.Join(", ", Texts(f["objects"]))}\n");
        return Snapshot.Check($"{string.Concat(lines)}{Texts(report["passed"]).Count} passed\n", "audit/" + name);
    }

    [Theory]
    [InlineData("1.7.3", "text")]
    [InlineData("1.21.4", "markdown")]
    public Task prints_this_for_a_neglected_server(string version, string format)
    {
        // The recorded mesh CA expires by the real clock, so this test fixes the time.
        var file = Edit(SaveNeglected(version), cluster =>
            cluster["Time"] = (
                (DateTimeOffset)cluster["Datacenters"]![0]!["MeshCertificates"]!["Value"]![0]!["NotAfter"]!
            ).AddDays(-20)
        );
        var result = Tool.Run("audit", file, "--format", format, "--to", "2.1.0", "--ignore", "single-server");
        Assert.Equal(1, result.ExitCode);
        return Snapshot.Check(result.Out, $"audit/neglected-{version}");
    }

    /// <summary>Each row changes a recording in a way that would need another machine, version or date.</summary>
    [Theory]
    [InlineData("disk-nearly-full", "0.Agents.1.Disk.Value.UsedPercent", "90.0", "90.5")]
    [InlineData(
        "client-newer-than-servers",
        "0.Members.Value.0",
        "null",
        """{"Name":"c","Addr":"","Status":1,"Tags":{"Build":"1.22.0:x"}}"""
    )]
    [InlineData(
        "versions-too-far-apart",
        "0.Members.Value.0",
        "null",
        """{"Name":"c","Addr":"","Status":1,"Tags":{"Build":"1.15.4:x"}}"""
    )]
    [InlineData("secondary-newer-than-primary", "1.Agents.0.Settings.Value.Version", "\"1.21.5\"", "\"1.22.0\"")]
    [InlineData("agent-settings-differ", "0.Agents.1.Settings.Value.Values.domain", "\"consul\"", "\"example.\"")]
    [InlineData("udp-blocked", "0.MembersAtOrigin", """{"Value":[]}""", """{"Value":["c"]}""")]
    [InlineData("large-kv-store", "0.Agents.1.Gauges.Value.Keys", "100000", "100001")]
    [InlineData("login-tokens-leak", "0.Tokens.Value.LoginsWithoutExpiry.nomad", "100", "101")]
    [InlineData("node-id-conflict", "0.Nodes.Value.1.Id", "\"\"", "\"another\"")]
    [InlineData("recursor-loop", "0.Agents.0.Settings.Value.Values.recursors", "\"192.0.2.1\"", "\"OWN:8600\"")]
    [InlineData(
        "peering-down",
        "0.Peerings.Value",
        """[{"Name":"p","State":"ACTIVE"}]""",
        """[{"Name":"p","State":"PENDING"}]"""
    )]
    [InlineData(
        "peering-down",
        "0.Peerings.Value",
        """[{"Name":"p","State":"ACTIVE","StreamStatus":{"LastHeartbeat":"NOW+0","LastReceive":"NOW-1"}}]""",
        """[{"Name":"p","State":"ACTIVE","StreamStatus":{"LastReceive":"NOW-1"}}]"""
    )]
    [InlineData("rpc-unencrypted", Settings + "tls.internal_rpc.verify_server_hostname", "\"true\"", "\"false\"")]
    [InlineData("acl-off", Settings + "acl.down_policy", "\"deny\"", "\"allow\"")]
    [InlineData("script-checks-over-api", Settings + "enable_script_checks", "\"false\"", "\"true\"")]
    [InlineData("old-tls-version", Settings + "tls.https.tls_min_version", "\"TLSv1_2\"", "\"TLSv1_1\"")]
    [InlineData(
        "default-token-privileged",
        "0.Agents.0.DefaultGrants.Value",
        """[{"Source":"a","Kind":"service","Access":"write","Label":"web-","IsPrefix":true}]""",
        """[{"Source":"a","Kind":"service","Access":"write","Label":"","IsPrefix":true}]"""
    )]
    [InlineData(
        "nomad-tokens-expire",
        "0.AuthMethods.Value",
        """[{"Name":"jobs","TokensExpire":true,"Claims":["repository"]}]""",
        """[{"Name":"jobs","TokensExpire":true,"Claims":["nomad_job_id"]}]"""
    )]
    [InlineData(
        "anonymous-token-reads-keys",
        "0.AnonymousGrants.Value",
        $$"""[{{ReadsKeyX}}, {"Source":"b","Kind":"key","Access":"deny","Label":"x"}]""",
        $$"""[{{ReadsKeyX}}, {"Source":"b","Kind":"key","Access":"deny","Label":"y"}]"""
    )]
    [InlineData(
        "mesh-ca-expires",
        "0.MeshCertificates.Value.1",
        """{"Subject":"","IsCa":true,"NotBefore":"NOW-40","NotAfter":"NOW+20"}""",
        """{"Subject":"","IsCa":true,"NotBefore":"NOW-70","NotAfter":"NOW+20"}"""
    )]
    public void reports_a_problem_but_not_its_near_miss(string check, string path, string harmless, string harmful)
    {
        Assert.DoesNotContain(check, FindWith(harmless));
        Assert.Contains(check, FindWith(harmful));

        List<string> FindWith(string value)
        {
            var file = Edit(PathOf("federation-1.21.4"), cluster =>
            {
                var now = (DateTimeOffset)cluster["Time"]!;
                var own = cluster["Datacenters"]![0]!["Agents"]![0]!["Settings"]!["Value"]!["Values"]!["bind_addr"];
                var json = Regex.Replace(
                    value.Replace("OWN", $"{own}", StringComparison.Ordinal),
                    @"NOW([+-]\d+)",
                    days => $"{now.AddDays(int.Parse(days.Groups[1].Value, CultureInfo.InvariantCulture)):O}"
                );
                if (JsonNode.Parse(json) is { } node)
                    Set(cluster["Datacenters"]!, path, node);
            });
            return
            [
                .. Parse(Tool.Run("audit", file, "--format", "json"))["findings"]!
                    .AsArray()
                    .Select(f => $"{f!["check"]}"),
            ];
        }
    }

    [Fact]
    public void a_server_without_acls_opens_the_data()
    {
        var file = Edit(PathOf("federation-1.21.4"), cluster =>
            cluster["Datacenters"]![0]!["Members"]!["Value"]![1]!["Tags"]!["Acls"] = "0"
        );

        var findings = Parse(Tool.Run("audit", file, "--format", "json"))["findings"]!.AsArray();

        var finding = Assert.Single(findings, f => $"{f!["check"]}" == "member-without-acl");
        Assert.Contains("the cluster's data", $"{finding!["message"]}", StringComparison.Ordinal);
    }

    [Fact]
    public void the_servers_policy_decides_whether_the_dns_of_a_client_needs_a_token()
    {
        var file = Edit(PathOf("federation-1.21.4"), cluster =>
        {
            var agent = cluster["Datacenters"]![0]!["Agents"]![3]!;
            agent["IsServer"] = false;
            agent["Settings"]!["Value"]!["Values"]!["acl.default_policy"] = "allow";
        });

        var findings = Parse(Tool.Run("audit", file, "--format", "json"))["findings"]!.AsArray();

        var finding = Assert.Single(findings, f => $"{f!["check"]}" == "dns-without-token");
        Assert.Contains("dc1/s4", finding!.ToJsonString(), StringComparison.Ordinal);
    }

    /// <summary>
    /// If a check passed without the answer, it would pass in spite of a problem that only this one shows.
    /// </summary>
    [Theory]
    [SampleData(nameof(Saved))]
    public void no_finding_turns_into_a_pass_when_an_answer_is_missing(string name)
    {
        var text = File.ReadAllText(PathOf(name));
        var passed = Check(JsonNode.Parse(text)!).Passed;
        for (
            var i = 0;
            JsonNode.Parse(text) is { } cluster && ListAnswers(cluster).ElementAtOrDefault(i) is { } answer;
            i++
        )
        {
            answer.Clear();
            answer["Problem"] = "Unknown.";
            if (ObservedJson.Parse(Encoding.UTF8.GetBytes(cluster.ToJsonString())) is not null)
                Assert.Empty(Check(cluster).Passed.Except(passed));
        }

        static IEnumerable<JsonObject> ListAnswers(JsonNode cluster) =>
            Descendants(cluster).OfType<JsonObject>().Where(o => o.ContainsKey("Value"));

        static AuditReport Check(JsonNode cluster) =>
            Auditor.Run(ObservedJson.Parse(Encoding.UTF8.GetBytes(cluster.ToJsonString()))!, new HashSet<string>());
    }

    [Theory]
    [InlineData("encrypt_verify_incoming", "remove `encrypt_verify_incoming: false`")]
    [InlineData("encrypt_verify_outgoing", "Turn on `encrypt_verify_outgoing`")]
    [InlineData("tls.internal_rpc.verify_incoming", "turn on `verify_incoming` on the servers")]
    [InlineData("tls.internal_rpc.verify_server_hostname", "certificate with the name `server.DATACENTER.DOMAIN`")]
    public void each_cause_has_its_own_help(string setting, string help)
    {
        var file = Edit(PathOf("federation-1.21.4"), c => Set(c["Datacenters"]!, Settings + setting, "false"));
        Assert.Contains(help, Tool.Run("audit", file).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.7.3")]
    [InlineData("1.21.4")]
    public void an_outage_gets_no_advice_that_needs_a_leader(string version)
    {
        var report = Tool.Run("audit", PathOf("outage-" + version)).Out;

        Assert.Contains("no-leader", report, StringComparison.Ordinal);
        Assert.DoesNotMatch("remove-peer|tokens.replication", report);
    }

    [Fact]
    public void replication_is_not_blamed_while_the_primary_datacenter_is_off()
    {
        var file = Edit(PathOf("federation-1.21.4"), c => c["Datacenters"]![0]!["Leader"]!["Value"] = "");
        var report = Tool.Run("audit", file).Out;
        Assert.Matches("Not checked: acl-replication-stalled on dc2. .* dc1 is unavailable", report);
    }

    [Fact]
    public void a_damaged_file_gets_a_report_or_one_error()
    {
        var text = File.ReadAllText(SaveNeglected("1.7.3"));
        string[] values =
        [
            "null",
            "[]",
            "{}",
            "\"\"",
            "\"x[1:99999] ${a}\"",
            "\"-1\"",
            "\"9.9.9\"",
            "\"0.1.0\"",
            "\"\\ud800\"",
        ];
        var paths = Descendants(JsonNode.Parse(text)!).Select(node => node.GetPath()).Index().Skip(1);
        foreach (var (i, path) in Sample.ForQuickRun(paths, one => one.Item))
        {
            var cluster = JsonNode.Parse(text)!;
            var node = Descendants(cluster).ElementAt(i);
            if (node.Parent is JsonArray list)
                list[node.GetElementIndex()] = "MARK";
            else
                node.Parent![node.GetPropertyName()] = "MARK";
            var damaged = cluster
                .ToJsonString()
                .Replace("\"MARK\"", values[Sample.Hash(path) % values.Length], StringComparison.Ordinal);
            var result = Tool.Run("audit", _directory.Write("damaged.json", damaged), "--to", "1.10.12");
            Assert.True(
                result.ExitCode == 1 || result.Error.Contains("is not a file from", StringComparison.Ordinal),
                $"{path}: {result.Error}"
            );
        }
    }

    [Fact]
    public void ignores_a_check_or_one_of_its_objects()
    {
        var report = Parse(
            Tool.Run(
                "audit",
                PathOf("federation-1.21.4"),
                "--format",
                "json",
                "--ignore",
                "bootstrap-mode,certificate-expires:dc1/s1"
            )
        );
        Assert.Equal(
            ["bootstrap-mode dc1/s1", "certificate-expires dc1/s1"],
            Errors("ignored").Order(StringComparer.Ordinal)
        );
        Assert.Contains("certificate-expires dc1/s3", Errors("findings"));
        Assert.DoesNotContain("bootstrap-mode", Texts(report["passed"]));

        IEnumerable<string> Errors(string list) =>
            report[list]!
                .AsArray()
                .Where(f => $"{f!["severity"]}" == "error")
                .Select(f => $"{f!["check"]} {string.Join(' ', Texts(f["objects"]))}");
    }

    [Theory]
    [InlineData(0, "error", "")]
    [InlineData(1, "warning", "")]
    [InlineData(1, "not-checked", "")]
    [InlineData(0, "error,not-checked", ",large-kv-store,raft-log-bloated")]
    public void the_exit_code_follows_fail_on(int code, string level, string moreIgnored)
    {
        var findings = Parse(Tool.Run("audit", SaveNeglected("1.7.3"), "--format", "json"))["findings"]!.AsArray();
        var errors = string.Join(',', findings.Where(f => $"{f!["severity"]}" == "error").Select(f => f!["check"]));
        Assert.Equal(
            code,
            Tool.Run("audit", _directory["saved.json"], "--fail-on", level, "--ignore", errors + moreIgnored).ExitCode
        );
    }

    [Theory]
    [InlineData("--ignore", "no-leeder", "Did you mean \"no-leader\"?")]
    [InlineData("--fail-on", "eror", "--fail-on doesn't know \"eror\".")]
    [InlineData("--to", "1.99.0", "--to needs a Consul version that ConsulGen knows")]
    [InlineData("--format", "sarif", "Unknown format")]
    public void rejects_a_wrong_option_before_it_connects(string option, string value, string message)
    {
        using var consul = new RecordedConsul();
        var result = consul.Audit(option, value);
        Assert.Equal(2, result.ExitCode);
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
        Assert.Empty(consul.Server.Requests);
    }

    [Fact]
    public void each_name_in_a_report_has_a_page()
    {
        Assert.Equal(CheckCatalog.Names.Distinct(), CheckCatalog.Names);
        Assert.All(CheckCatalog.Names, name =>
            Assert.StartsWith($"# {name}\n", Tool.Run("explain", name).Out, StringComparison.Ordinal)
        );
        Assert.All(CheckCatalog.WithOwnPage, check =>
        {
            Assert.Contains(
                $"\n{FindingText.Describe(check.Severity)}, since ",
                CheckCatalog.Page(check.Name),
                StringComparison.Ordinal
            );
            Assert.Contains($". {check.Title}.\n", CheckCatalog.Page(check.Name), StringComparison.Ordinal);
        });
    }

    private static string PathOf(string name) => Path.Join(Recordings, name + ".json");

    private static JsonNode Parse(ProgramResult result) =>
        JsonNode.Parse(result.Out.Length > 0 ? result.Out : throw new InvalidOperationException(result.Error))!;

    private static List<string> Texts(JsonNode? list) => [.. list!.AsArray().Select(item => $"{item}")];

    private static IEnumerable<JsonNode> Descendants(JsonNode node) =>
        ((node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray ?? [])
            .OfType<JsonNode>()
            .SelectMany(Descendants)
            .Prepend(node);

    /// <param name="path">Names and indexes with dots. The index after the last one adds an item.</param>
    private static void Set(JsonNode node, string path, JsonNode value)
    {
        // The name of a setting has dots of its own.
        string[] steps = path.Split(".Values.") is [var start, var key]
            ? [.. start.Split('.'), "Values", key]
            : path.Split('.');
        foreach (var step in steps[..^1])
            node = (int.TryParse(step, out var index) ? node[index] : node[step])!;
        if (!int.TryParse(steps[^1], out var last))
            node[steps[^1]] = value;
        else if (last == node.AsArray().Count)
            node.AsArray().Add(value);
        else
            node[last] = value;
    }

    private string SaveNeglected(string version)
    {
        using var consul = new RecordedConsul(version);
        Assert.Equal(1, consul.Audit("--save", _directory["saved.json"]).ExitCode);
        return _directory["saved.json"];
    }

    private string Edit(string file, Action<JsonNode> change)
    {
        var cluster = JsonNode.Parse(File.ReadAllText(file))!;
        change(cluster);
        return _directory.Write("edited.json", cluster.ToJsonString());
    }
}
