using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using static ConsulGen.Tests.Consumers.LoopbackAgents;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Plants problems in real agents, and audits them. With <c>CONSULGEN_ACCEPT=1</c>, it records what they answer in
/// <c>Cases/audit</c>, for the unit tests.
/// </summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveAuditTests
{
    private const string Oldest = "1.7.0";
    private const string Alone = "server = true\nbootstrap_expect = 1\n";

    /// <summary>From this version on, the tests also use JWT logins and usage metrics.</summary>
    private static readonly ConsulVersion Recent = new(1, 21, 0);

    private static readonly ConsulVersion WithoutLegacyTokens = new(1, 11, 0);

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince(Oldest)]
    public void finds_what_is_wrong_with_a_neglected_server_and_changes_nothing(string version)
    {
        using var agents = new LoopbackAgents(version);
        var expected = PlantProblems(agents);
        var answers = new ConcurrentDictionary<string, (int Status, string Body)>();
        using var proxy = new StandInServer(
            (request, stream) =>
            {
                var (status, body) = answers[request.Key] = agents.Send(
                    "s1",
                    request.Method,
                    request.Path,
                    request.Body,
                    request.Token
                );
                return StandInServer.Send(stream, status, body);
            }
        );
        var variables = Variables(proxy.Address, Root);
        WaitForFindings(agents, variables, expected);

        var before = LastIndex();
        var saved = agents.Directory["saved.json"];
        var outputs = ((string[])["text", "json", "markdown"])
            .Select(format => Tool.RunIn(variables, ["audit", "--format", format, "--save", saved, "--to", "2.1.0"]))
            .ToList();

        Assert.Equal(before, LastIndex());
        Assert.All(proxy.Requests, r =>
        {
            Assert.True(
                r.Method == "GET" || r.Path.StartsWith("/v1/internal/acl/authorize?", StringComparison.Ordinal)
            );
            Assert.DoesNotMatch(
                "^/v1/(kv|txn|snapshot|operator/keyring|connect/ca/configuration|config/inline)",
                r.Path
            );
        });
        var printed = string.Concat(outputs.Select(o => o.Out + o.Error)) + File.ReadAllText(saved);
        var secrets = answers.Values.SelectMany(a =>
            Regex.Matches(a.Body, @"planted|(?<=""SecretID"":"")[-0-9a-f]{36}")
        );
        Assert.Contains("(laptop of Ann)", outputs[0].Out, StringComparison.Ordinal);
        Assert.Contains(secrets, secret => secret.Value != "planted");
        Assert.All(secrets, secret => Assert.DoesNotContain(secret.Value, printed, StringComparison.Ordinal));
        Assert.Equal(
            agents.Version < WithoutLegacyTokens,
            printed.Contains("reject legacy ACL tokens", StringComparison.Ordinal)
        );
        RecordAnswers($"neglected-{version}", answers);

        string LastIndex() => $"{agents.Call("s1", "agent/self")!["Stats"]!["raft"]!["last_log_index"]}";
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince(Oldest)]
    public void no_check_passes_without_the_right_to_see_its_data(string version)
    {
        using var agents = new LoopbackAgents(version);
        var address = () => agents.AddressOf("s1") + ":8500";
        var expected = PlantProblems(agents);
        var all = WaitForFindings(agents, Variables(address(), Root), expected);
        var rules = Tool.Run("audit", "--policy").Lines;

        // The smallest policy sees what the management token sees.
        var smallest = JsonNode.Parse(AuditWith(rules).Out)!;
        Assert.Equal(Names(all["findings"], "check"), Names(smallest["findings"], "check"));
        Assert.Equal($"{all["passed"]}{all["not_checked"]}", $"{smallest["passed"]}{smallest["not_checked"]}");
        Assert.Equal(
            403,
            agents.Send("s1", "GET", "/v1/kv/app/password", null, CreateToken(agents, string.Join('\n', rules))).Status
        );

        foreach (var rule in rules)
        {
            var result = AuditWith(rules.Except([rule]));
            if (rule.Split('_')[0] is "agent" or "node")
            {
                Assert.Equal((2, ""), (result.ExitCode, result.Out));
                Assert.Contains($"The token lacks `{rule}`.", result.Error, StringComparison.Ordinal);
            }
            else
                Assert.Contains($"The token lacks `{rule}`.", ReasonsOf(result));
        }

        Assert.Contains(
            "hides some services",
            string.Concat(ReasonsOf(AuditWith([.. rules, """service "zombie" { policy = "deny" }"""]))),
            StringComparison.Ordinal
        );
        Assert.Equal(2, AuditWith([.. rules, """node "s1" { policy = "deny" }"""]).ExitCode);
        Assert.Equal(2, AuditWith([.. rules.Skip(1), """node "s1" { policy = "deny" }"""]).ExitCode);
        var rejected = Tool.RunIn(Variables(address(), "b0c7e1a2-0000-4000-8000-000000000000"), ["audit"]);
        Assert.Equal(2, rejected.ExitCode);
        Assert.StartsWith("consulgen: Consul rejects the token.", rejected.Error, StringComparison.Ordinal);

        ProgramResult AuditWith(IEnumerable<string> policy) =>
            Tool.RunIn(
                Variables(address(), CreateToken(agents, string.Join('\n', policy))),
                ["audit", "--format", "json"]
            );

        // Each problem that is there is either found, or named as not checked.
        List<string> ReasonsOf(ProgramResult result)
        {
            var report = JsonNode.Parse(result.Out)!;
            var skipped = report["not_checked"]!.AsArray().SelectMany(n => Names(n!["checks"]));
            Assert.Empty(Names(all["findings"], "check").Except(Names(report["findings"], "check")).Except(skipped));
            Assert.Empty(Names(report["passed"]).Except(Names(all["passed"])));
            return Names(report["not_checked"], "reason");
        }
    }

    /// <summary>The agent listens on all addresses, so it gets its own network, and answers on a Unix socket.</summary>
    [ConditionalTheory(Needs.Namespaces)]
    [ConsulSince(Oldest)]
    public void finds_an_agent_that_is_open_to_anyone(string version)
    {
        using var agents = new LoopbackAgents(version);
        var socket = "unix://" + agents.Directory["http.sock"];
        agents.Start(
            "s1",
            Alone
                + $$"""
                addresses { http = "0.0.0.0 {{socket}}" }
                enable_script_checks = true
                connect { enabled = true }
                services { name = "web", port = 80, connect { sidecar_service {} } }
                """,
            ["unshare", "--map-root-user", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh"]
        );
        string[] expected = ["acl-off", "api-unencrypted", "remote-script-checks", "mesh-allows-everything"];
        var report = WaitForFindings(agents, new() { ["CONSUL_HTTP_ADDR"] = socket }, expected, $"open-{version}");
        Assert.DoesNotContain("anonymous-token-writes", Names(report["passed"]));
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince(Oldest)]
    public void follows_a_federation_with_tls_until_it_has_no_leader(string version)
    {
        using var agents = new LoopbackAgents(version);
        using var ca = TestCertificates.CreateCa(days: 60);
        var caFile = agents.Directory.Write("ca.pem", ca.ExportCertificatePem());
        agents.Start("s1", Server("s1", "dc1", 9) + "bootstrap = true\nautopilot { cleanup_dead_servers = false }");
        var join = $"retry_join = [\"{agents.AddressOf("s1")}\"]\n";
        agents.Start("s2", Server("s2", "dc1", 50) + join);
        agents.Start("s3", Server("s3", "dc1", 9) + join + "disable_remote_exec = false");
        agents.Start(
            "t1",
            Server("t1", "dc2", 50) + $"bootstrap_expect = 1\nretry_join_wan = [\"{agents.AddressOf("s1")}\"]"
        );
        agents.Start("c1", Common("c1", "client.dc1.consul", 50) + join);
        var variables = Variables($"https://{agents.AddressOf("s1")}:8501", Root);
        (variables["CONSUL_CACERT"], variables["CONSUL_TLS_SERVER_NAME"]) = (caFile, "server.dc1.consul");
        (variables["CONSUL_CLIENT_CERT"], variables["CONSUL_CLIENT_KEY"]) = (
            agents.Directory["c1.pem"],
            agents.Directory["c1.key"]
        );
        agents.WaitUntil(
            () => agents.Call("s1", "operator/autopilot/health")!["FailureTolerance"]!.GetValue<int>() == 1,
            () => "3 voters"
        );

        // No follower is ever this close to the leader, and so a new server never becomes a voter.
        agents.Call(
            "s1",
            "operator/autopilot/configuration",
            """{"LastContactThreshold": "1ns", "MaxTrailingLogs": 250, "ServerStabilizationTime": "1h"}"""
        );
        agents.Start("s4", Server("s4", "dc1", 50) + join + $"log_file = \"{agents.Directory["s4.txt"]}\"");
        agents.WaitUntil(() => agents.Call("s1", "agent/members")!.AsArray().Count == 5, () => "5 members");
        agents.Kill("c1");
        string[] expected =
        [
            "acl-replication-stalled",
            "bootstrap-mode",
            "certificate-expires",
            "failed-members",
            "follower-lags",
            "log-retention-unlimited",
            "no-failure-tolerance",
            "remote-exec-enabled",
            "server-not-voting",
        ];
        var report = WaitForFindings(agents, variables, expected, $"federation-{version}");
        Assert.Equal(["dc1/s3"], ObjectsOf(report, "remote-exec-enabled"));
        Assert.Equal(["dc1/s1", "dc1/s3"], ObjectsOf(report, "certificate-expires"));
        Assert.Contains("gossip-unencrypted", Names(report["passed"]));

        // The other servers get the token only if their certificates are valid.
        var careless = new Dictionary<string, string>(variables)
        {
            ["CONSUL_HTTP_SSL_VERIFY"] = "false",
            ["CONSUL_CACERT"] = "",
        };
        Assert.DoesNotContain(
            "remote-exec-enabled",
            Names(WaitForFindings(agents, careless, ["bootstrap-mode"])["findings"], "check")
        );

        foreach (var name in (string[])["s2", "s3", "t1"])
            agents.Kill(name);
        WaitForFindings(
            agents,
            variables,
            ["no-leader", "dead-raft-peer", "datacenter-unreachable"],
            $"outage-{version}"
        );

        string Server(string name, string datacenter, int days) =>
            Common(name, $"server.{datacenter}.consul", days) + $"server = true\ndatacenter = \"{datacenter}\"\n";

        string Common(string name, string certificateName, int days)
        {
            using var certificate = TestCertificates.Issue(ca, certificateName, days);
            return $$"""
                {{Acl()}}
                primary_datacenter = "dc1"
                encrypt = "cGxhbnRlZC1nb3NzaXAtaw=="
                ca_file = "{{caFile}}"
                cert_file = "{{agents.Directory.Write(name + ".pem", certificate.ExportCertificatePem())}}"
                key_file = "{{agents.Directory.Write(name + ".key", certificate.KeyPem())}}"
                verify_incoming = true
                verify_outgoing = true
                verify_server_hostname = true
                ports { https = 8501 }

                """;
        }
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince(Oldest)]
    public void finds_clones_and_agents_without_acls_and_trusts_no_list_from_them(string version)
    {
        using var agents = new LoopbackAgents(version);
        const string id = "node_id = \"11111111-2222-3333-4444-555555555555\"\n";
        agents.Start("s1", Alone + Acl());
        var join = $"retry_join = [\"{agents.AddressOf("s1")}\"]\n";
        agents.Start("s2", "server = true\n" + join + Acl());
        agents.Start("c1", id + join + Acl());
        agents.Start("c2", join);
        agents.WaitUntil(() => agents.Call("s1", "catalog/nodes")!.AsArray().Count == 4, () => "4 nodes");
        agents.Start("clone", id + join + Acl());
        // Only old clients tell whether they have ACLs.
        string[] expected =
        [
            "node-id-conflict",
            "even-server-count",
            .. agents.Version < Recent ? ["member-without-acl"] : Array.Empty<string>(),
        ];
        var report = WaitForFindings(
            agents,
            Variables(agents.AddressOf("s1") + ":8500", Root),
            expected,
            $"clones-{version}"
        );
        Assert.Equal(["c1", "clone"], ObjectsOf(report, "node-id-conflict"));

        report = WaitForFindings(
            agents,
            new() { ["CONSUL_HTTP_ADDR"] = agents.AddressOf("c2") + ":8500" },
            ["acl-off"]
        );
        Assert.Empty(
            Names(report["passed"]).Intersect(["orphaned-services", "anonymous-token-writes", "dead-raft-peer"])
        );
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince("1.21.0")]
    public void finds_a_dead_peering_whose_imports_look_healthy(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("acceptor", Alone + "services { name = \"web\", port = 80 }\n" + Acl($"default = \"{Root}\""));
        agents.Start("dialer", Alone + Acl());
        var token = agents.Call("acceptor", "peering/token", """{"PeerName": "west"}""", "POST")!["PeeringToken"];
        agents.Call("dialer", "peering/establish", $$"""{"PeerName": "east", "PeeringToken": "{{token}}"}""", "POST");
        agents.Call(
            "acceptor",
            "config",
            """
            {"Kind": "exported-services", "Name": "default",
             "Services": [{"Name": "web", "Consumers": [{"Peer": "west"}]}]}
            """
        );
        agents.WaitUntil(
            () => agents.Call("dialer", "health/service/web?peer=east")!.AsArray().Count == 1,
            () => "the import"
        );
        var variables = Variables(
            agents.AddressOf("dialer") + ":8500",
            CreateToken(agents, Tool.Run("audit", "--policy").Out, "dialer")
        );
        Assert.Contains("peering-down", Names(WaitForFindings(agents, variables, [])["passed"]));

        agents.Kill("acceptor");
        var report = WaitForFindings(agents, variables, ["peering-down"], $"peering-{version}");
        Assert.Contains(
            "A peering is FAILING. 1 imported service still looks healthy.",
            $"{report}",
            StringComparison.Ordinal
        );
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince("1.21.0")]
    public void finds_a_raft_log_that_a_burst_of_writes_has_bloated(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", Alone + "raft_trailing_logs = 10\nraft_logstore { backend = \"boltdb\" }");
        for (var i = 0; i < 1100; i++)
            agents.Call("s1", "kv/large", new string('x', 500_000));
        // A snapshot deletes the log's entries.
        Assert.Equal(200, agents.Send("s1", "GET", "/v1/snapshot", null, null).Status);
        agents.Call("s1", "kv/large", "x");
        WaitForFindings(
            agents,
            new() { ["CONSUL_HTTP_ADDR"] = agents.AddressOf("s1") + ":8500" },
            ["raft-log-bloated"],
            $"bloated-{version}"
        );
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulRelease("1.7.3", "2.1.1")]
    public void finds_a_client_that_is_far_ahead_of_its_server(string old, string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", Alone, otherVersion: old);
        agents.Start("c1", $"retry_join = [\"{agents.AddressOf("s1")}\"]");
        agents.WaitUntil(() => agents.Call("s1", "agent/members")!.AsArray().Count == 2, () => "2 members");
        var report = WaitForFindings(agents, new() { ["CONSUL_HTTP_ADDR"] = agents.AddressOf("s1") + ":8500" }, []);
        Assert.Contains("versions-too-far-apart", Names(report["findings"], "check"));
    }

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince(Oldest)]
    public void a_cluster_that_was_just_deployed_has_only_findings_about_its_version(string version) =>
        Lab.RunScenario("audit", version);

    /// <summary>Starts the server s1 with many problems and secrets.</summary>
    /// <returns>The checks that must report them.</returns>
    private static List<string> PlantProblems(LoopbackAgents agents)
    {
        const string defaultToken = "d0d0d0d0-0000-4000-8000-000000000000";
        const string cluster = "11111111-2222-3333-4444-555555555555";
        using var ca = TestCertificates.CreateCa(days: 20, $"spiffe://{cluster}.consul");
        agents.Start(
            "s1",
            Alone
                + $$"""
                max_query_time = "1m"
                {{Acl($"default = \"{defaultToken}\"")}}
                enable_script_checks = true
                disable_remote_exec = false
                leave_on_terminate = true
                disable_coordinates = true
                limits { http_max_conns_per_client = 50 }
                node_meta { note = "planted-meta" }
                connect { enabled = true, ca_config { cluster_id = "{{cluster}}", root_cert = {{Quote(
                    ca.ExportCertificatePem()
                )}}, private_key = {{Quote(ca.KeyPem())}} } }
                checks {
                  name = "login", http = "http://127.0.0.1:1/?planted-query", interval = "1h", token = "{{Root}}"
                  header { Authorization = ["planted-header"] }
                }
                """
        );
        CreateToken(
            agents,
            """key_prefix "" { policy = "read" } service_prefix "" { policy = "write" }""",
            secret: defaultToken
        );
        const string rules =
            """key_prefix "" { policy = "read" } event_prefix "" { policy = "write" } # planted-comment""";
        agents.Call(
            "s1",
            "acl/policy",
            $$"""{"Name": "legacy", "Description": "planted-text", "Rules": {{Quote(rules)}}}"""
        );
        agents.Call("s1", "acl/role", """{"Name": "everyone", "Policies": [{"Name": "legacy"}]}""");
        agents.Call("s1", "acl/role", """{"Name": "admins", "Policies": [{"Name": "global-management"}]}""");
        agents.Call("s1", "acl/token/" + ObservedToken.Anonymous, """{"Roles": [{"Name": "everyone"}]}""");
        agents.Call(
            "s1",
            "acl/token",
            """{"Description": "for CI, password=planted", "Policies": [{"Name": "global-management"}]}"""
        );
        agents.Call("s1", "acl/policy", """{"Name": "harmless", "Rules": "acl = \"write\""}""");
        agents.Call("s1", "acl/token", """{"Description": "laptop of Ann", "Policies": [{"Name": "harmless"}]}""");
        agents.Call("s1", "acl/token", """{"Roles": [{"Name": "admins"}]}""");
        agents.Call("s1", "kv/app/password", "planted-value");
        agents.Call(
            "s1",
            "connect/intentions",
            """{"SourceName": "*", "DestinationName": "*", "Action": "allow", "Description": "planted-text"}""",
            "POST"
        );
        const string envoy =
            """{"@type": "type.googleapis.com/envoy.config.trace.v2.ZipkinConfig", "key": "planted-envoy"}""";
        agents.Call(
            "s1",
            "config",
            $$$"""{"Kind": "proxy-defaults", "Name": "global", "Config": {"envoy_tracing_json": {{{Quote(envoy)}}}}}"""
        );
        for (var i = 0; i < 5; i++)
            agents.Call(
                "s1",
                "catalog/register",
                $$$"""
                {"Node": "gone", "Address": "127.0.0.9",
                 "Service": {"ID": "z{{{i}}}", "Service": "zombie", "Tags": ["planted-tag"]},
                 "Check": {"CheckID": "z{{{i}}}", "Name": "z", "ServiceID": "z{{{i}}}",
                           "Status": "critical", "Output": "planted-output"}}
                """
            );
        List<string> expected =
        [
            "anonymous-token-reads-keys",
            "anonymous-token-writes",
            "connection-limit-low",
            "data-in-temporary-directory",
            "default-token-privileged",
            "dns-without-token",
            "gossip-unencrypted",
            "leave-on-terminate-server",
            "many-management-tokens",
            "max-query-time-ignored",
            "mesh-allows-everything",
            "mesh-ca-expires",
            "orphaned-services",
            "remote-exec-enabled",
            "rpc-unencrypted",
            "script-checks-over-api",
            "script-checks-without-token",
            "single-server",
        ];
        if (agents.Version < Recent)
        {
            if (agents.Version < WithoutLegacyTokens)
                agents.Call("s1", "acl/create", """{"ID": "planted-legacy", "Rules": "operator = \"read\""}""");
            return [.. expected, "known-bad-release", "unmaintained-release"];
        }

        LogIn(agents, times: 101);
        for (var batch = 0; batch < 800; batch++)
        {
            var writes = Enumerable
                .Range(0, 128)
                .Select(i => $$$"""{"KV": {"Verb": "set", "Key": "{{{batch}}}/{{{i}}}"}}""");
            agents.Call("s1", "txn", $"[{string.Join(',', writes)}]");
        }

        return [.. expected, "large-kv-store", "login-tokens-leak"];
    }

    private static void LogIn(LoopbackAgents agents, int times)
    {
        using var key = RSA.Create(2048);
        var config = $$"""{"JWTValidationPubKeys": [{{Quote(key.ExportSubjectPublicKeyInfoPem())}}]}""";
        agents.Call("s1", "acl/auth-method", $$"""{"Name": "nomad", "Type": "jwt", "Config": {{config}}}""");
        agents.Call("s1", "acl/binding-rule", """{"AuthMethod": "nomad", "BindType": "service", "BindName": "job"}""");
        var claims =
            Base64Url.EncodeToString("""{"alg":"RS256"}"""u8)
            + "."
            + Base64Url.EncodeToString("""{"exp":4000000000,"nbf":1}"""u8);
        var signature = key.SignData(
            Encoding.ASCII.GetBytes(claims),
            HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1
        );
        var login =
            $$"""{"AuthMethod": "nomad", "BearerToken": "{{claims}}.{{Base64Url.EncodeToString(signature)}}"}""";
        for (var i = 0; i < times; i++)
            agents.Call("s1", "acl/login", login, "POST");
    }

    internal static string CreateToken(LoopbackAgents agents, string rules, string agent = "s1", string? secret = null)
    {
        var name = "p" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));
        agents.Call(agent, "acl/policy", $$"""{"Name": "{{name}}", "Rules": {{Quote(rules)}}}""");
        var token = $$"""{"SecretID": "{{secret}}", "Policies": [{"Name": "{{name}}"}]}""";
        return $"{agents.Call(agent, "acl/token", token)!["SecretID"]}";
    }

    private static string Quote(string text) => JsonValue.Create(text).ToJsonString();

    private static Dictionary<string, string> Variables(string address, string token) =>
        new() { ["CONSUL_HTTP_ADDR"] = address, ["CONSUL_HTTP_TOKEN"] = token };

    private static List<string> Names(JsonNode? list, string? field = null) =>
        [.. list!.AsArray().Select(item => $"{(field is null ? item : item![field])}")];

    /// <summary>Those of the worst finding of a check.</summary>
    private static IEnumerable<string> ObjectsOf(JsonNode report, string check) =>
        Names(report["findings"]!.AsArray().First(f => $"{f!["check"]}" == check)!["objects"])
            .Order(StringComparer.Ordinal);

    /// <summary>Audits until these checks have findings. Gossip, autopilot and metrics take some seconds.</summary>
    private static JsonNode WaitForFindings(
        LoopbackAgents agents,
        Dictionary<string, string> variables,
        IEnumerable<string> checks,
        string? recording = null
    )
    {
        var (saved, result) = (agents.Directory["saved.json"], new ProgramResult(2, "", ""));
        IEnumerable<string> Missing() =>
            result.ExitCode > 1 ? ["a report"] : checks.Except(Names(JsonNode.Parse(result.Out)!["findings"], "check"));
        agents.WaitUntil(
            () =>
            {
                result = Tool.RunIn(variables, ["audit", "--format", "json", "--save", saved]);
                Assert.True(result.ExitCode <= 2, result.Error);
                return !Missing().Any();
            },
            () => $"Missing: {string.Join(", ", Missing())}\n{result.Error}{result.Out}"
        );
        if (recording is not null)
            Record(recording + ".json", JsonNode.Parse(File.ReadAllText(saved))!.AsObject());
        return JsonNode.Parse(result.Out)!;
    }

    /// <summary>Keeps the answers themselves, without the large parts that the reader skips.</summary>
    private static void RecordAnswers(string name, IDictionary<string, (int Status, string Body)> answers)
    {
        var recording = new JsonObject();
        foreach (var (request, (status, text)) in answers.OrderBy(a => a.Key, StringComparer.Ordinal))
        {
            var body = status == 200 ? JsonNode.Parse(text) : text;
            foreach (var field in (string[])["Samples", "Counters", "CPU", "Memory", "Host", "Coord"])
                (body as JsonObject)?.Remove(field);
            (body as JsonObject)
                ?["Gauges"]?.AsArray()
                .RemoveAll(g => !Regex.IsMatch($"{g!["Name"]}", "kv_entries|boltdb"));
            (body as JsonObject)?["DebugConfig"]?["ConnectCAConfig"]?.AsObject().Clear();
            var logins = 0;
            (body as JsonArray)?.RemoveAll(item =>
                item is JsonObject token && token["AuthMethod"] is not null && ++logins > 1
            );
            recording[request] = new JsonArray(status, body);
        }

        Record(name + ".answers.json", recording);
    }

    /// <summary>Writes one line for each field.</summary>
    private static void Record(string file, JsonObject json)
    {
        if (!Repository.Accepts)
            return;
        var options = new JsonSerializerOptions
        {
            Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        var lines = json.Select(field => $"\"{field.Key}\": {field.Value!.ToJsonString(options)}");
        Golden.Write(Path.Join(Cases.DirectoryPath, "audit", file), $"{{\n{string.Join(",\n", lines)}\n}}\n");
    }
}
