namespace ConsulGen.Tests.Commands;

/// <summary>How <c>audit</c> connects, and what it does with answers that Consul wouldn't give.</summary>
public sealed class ClusterReaderTests : IDisposable
{
    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("1.7.3")]
    [InlineData("1.21.4")]
    public void a_saved_file_has_no_secret_and_gives_the_same_report(string version)
    {
        using var consul = new RecordedConsul(version);
        var live = consul.Audit("--save", _directory["saved.json"], "--format", "json", "--to", "2.1.0");
        Assert.Equal(live, Tool.Run("audit", _directory["saved.json"], "--format", "json", "--to", "2.1.0"));
        Assert.Contains("planted", $"{consul["health/state"]}", StringComparison.Ordinal);
        Assert.DoesNotContain(
            "planted",
            live.Out + File.ReadAllText(_directory["saved.json"]),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void an_agent_without_free_connections_is_explained(bool answers)
    {
        using var consul = new RecordedConsul();
        consul.Faults["agent/self"] = stream => answers ? StandInServer.Send(stream, 429, "") : Task.CompletedTask;
        Assert.Contains("limits.http_max_conns_per_client", consul.Audit().Error, StringComparison.Ordinal);
    }

    [Fact]
    public void only_a_coordinate_that_stays_at_zero_shows_blocked_udp()
    {
        using var consul = new RecordedConsul();
        foreach (var name in (string[])["blocked", "new", "without"])
        {
            var member = consul["agent/members"][0]!.DeepClone();
            member["Name"] = name;
            member["Tags"]!["role"] = "node";
            consul["agent/members"].AsArray().Add(member);
        }

        var looks = 0;
        consul.Faults["coordinate/nodes"] = stream =>
            StandInServer.Send(
                stream,
                200,
                $$$"""[{"Node":"blocked","Coord":{"Vec":[0,0]}}, {"Node":"new","Coord":{"Vec":[0,{{{looks++}}}]}}]"""
            );

        Assert.Matches("udp-blocked\n.*\n +members: blocked\n", consul.Audit().Out);
    }

    [Theory]
    [InlineData("10.0.9.1", 80, "", true)]
    [InlineData("shop.example.com", 80, "", true)]
    [InlineData("10.0.9.1", 81, "", false)]
    [InlineData("10.0.9.1", 80, "partner", false)]
    [InlineData("127.0.0.1", 80, "", false)]
    [InlineData("localhost", 80, "", false)]
    [InlineData("", 80, "", false)]
    public void finds_one_instance_on_two_nodes(string address, int secondPort, string secondPeer, bool isReported)
    {
        using var consul = new RecordedConsul();
        consul["catalog/nodes"].AsArray().Add(consul["catalog/nodes"][0]!.DeepClone());
        var nodes = $"[{Describe("a", 80, "")}, {Describe("b", secondPort, secondPeer)}]";
        consul.Faults["internal/ui/nodes"] = stream => StandInServer.Send(stream, 200, nodes);

        Assert.Equal(isReported, consul.Audit().Out.Contains("services: shop on a and b", StringComparison.Ordinal));

        string Describe(string node, int port, string peer) =>
            $$"""
            {"Node":"{{node}}","PeerName":"{{peer}}",
             "Services":[{"ID":"{{node}}","Service":"shop","Address":"{{address}}","Port":{{port}}}]}
            """;
    }

    [Fact]
    public void more_nodes_and_tokens_need_no_more_requests()
    {
        using var consul = new RecordedConsul();
        consul.Audit();
        var requests = consul.Server.Requests.Count;
        Multiply(consul["acl/tokens"], "AccessorID");
        Multiply(consul["catalog/nodes"], "Node");
        Multiply(consul["agent/members"], "Name");
        Assert.StartsWith("dc1: 1 server and 500 clients", consul.Audit().Out, StringComparison.Ordinal);
        // A single member has no coordinate to ask for.
        Assert.Equal((2 * requests) + 1, consul.Server.Requests.Count);

        static void Multiply(JsonNode list, string name)
        {
            for (var i = 0; i < 500; i++)
            {
                var copy = list.AsArray()[^1]!.DeepClone();
                copy[name] = $"copy{i}";
                copy["Tags"]?["role"] = "node";
                list.AsArray().Add(copy);
            }
        }
    }

    [Theory]
    [InlineData("agent/self", "SSH-2.0-OpenSSH\r\n", "doesn't answer with HTTP.")]
    [InlineData("agent/self", "HTTP/1.1 200 OK\r\n\r\n<html>", "to /v1/agent/self is not what Consul sends.")]
    [InlineData("agent/self", "HTTP/1.1 200 OK\r\n\r\n{}", "is not that of a Consul version")]
    [InlineData("agent/self", "HTTP/1.1 200 OK\r\n\r\n{\"Config\":{\"NodeName\":\"\\ud800\"}}", "isn't Unicode")]
    [InlineData("agent/self", "HTTP/1.1 404 X\r\n\r\n<html>", "status 404. Set CONSUL_HTTP_ADDR to")]
    [InlineData("agent/self", "HTTP/1.1 401 X\r\n\r\n", "set CONSUL_HTTP_AUTH")]
    [InlineData("agent/self", "HTTP/1.1 302 X\r\nLocation: /v1/catalog/datacenters\r\n\r\n", "with status 302.")]
    [InlineData("agent/self", "HTTP/1.1 500 X\r\n\r\nbad \u001b[2J " + RecordedConsul.Token, "bad ?[2J (hidden).")]
    [InlineData("agent/self", "HTTP/1.1 403 X\r\n\r\nACL not found", "Consul rejects the token.")]
    [InlineData("agent/members", "HTTP/1.1 200 OK\r\nX-Consul-Results-Filtered-By-ACLs: true\r\n\r\n[]", "hide a part")]
    [InlineData("agent/members", "HTTP/1.1 200 OK\r\n\r\n[]", "Can't read the cluster's members.")]
    [InlineData("agent/members", "HTTP/1.1 200 OK\r\n\r\n[null]", "is not what Consul sends.")]
    [InlineData("operator/autopilot", "HTTP/1.1 200 OK\r\n\r\n{}", "is not what Consul sends.")]
    [InlineData("acl/tokens", "HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n[]", "/v1/acl/tokens is cut off.")]
    [InlineData("acl/tokens", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n[]\r\n", "is cut off.")]
    public void a_wrong_answer_is_one_error(string path, string answer, string message)
    {
        using var consul = new RecordedConsul();
        consul.Faults[path] = async stream => await stream.WriteAsync(Encoding.UTF8.GetBytes(answer));
        AssertError(message, consul.Audit());
    }

    [Theory]
    [InlineData(429)]
    [InlineData(503)]
    public void a_request_that_is_put_off_is_repeated(int status)
    {
        using var consul = new RecordedConsul();
        var expected = consul.Audit();
        var requests = 0;
        consul.Faults["agent/self"] = stream =>
            Interlocked.Increment(ref requests) == 1
                ? StandInServer.Send(stream, status, "later")
                : StandInServer.Send(stream, 200, consul["agent/self"].ToJsonString());

        var repeated = consul.Audit();

        Assert.InRange(requests, 2, int.MaxValue);
        Assert.Equal((expected.ExitCode, expected.Out), (repeated.ExitCode, repeated.Out));
    }

    [Fact]
    public void an_endless_answer_is_one_error()
    {
        using var consul = new RecordedConsul();
        consul.Faults["catalog/nodes"] = async stream =>
        {
            await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n["u8.ToArray());
            var node = Encoding.UTF8.GetBytes($$"""{"Node":"n","ID":"","Note":"{{new string('x', 50_000)}}"},""");
            while (true)
                await stream.WriteAsync(node);
        };
        AssertError("is longer than 256 MB.", consul.Audit());
    }

    [Fact]
    public void an_answer_that_stalls_is_one_error()
    {
        using var consul = new RecordedConsul();
        consul.Faults["agent/self"] = async stream =>
        {
            await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n{"u8.ToArray());
            await stream.ReadExactlyAsync(new byte[1]);
        };
        AssertError(
            "Timed out after 60 s waiting for /v1/agent/self",
            Tool.RunIn(consul.Variables, ["audit"], new FastClock())
        );
    }

    [Fact]
    public void a_policy_for_each_client_needs_a_limited_number_of_requests()
    {
        using var consul = new RecordedConsul();
        consul.Faults["acl/policy/agent"] = stream => StandInServer.Send(stream, 200, """{"Rules": ""}""");
        for (var i = 0; i < 500; i++)
        {
            var token = $$"""{"AccessorID": "{{i}}", "Policies": [{"ID": "agent{{i}}", "Name": "web{{i}}"}]}""";
            consul["acl/tokens"].AsArray().Add(JsonNode.Parse(token));
        }

        Assert.Matches("Not checked: many-management-tokens. Tokens use 5", consul.Audit().Out);
        Assert.Equal(20, consul.Server.Requests.Count(r => r.Path.Contains("policy/agent", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(99, true)]
    public void a_difference_from_the_catalog_counts_only_if_it_lasts(int looks, bool isReported)
    {
        using var consul = new RecordedConsul();
        var count = 0;
        consul.Faults["agent/services"] = stream =>
            StandInServer.Send(stream, 200, ++count <= looks ? """{"web": {"ID": "web"}}""" : "{}");

        Assert.Equal(isReported, consul.Audit().Out.Contains("services and checks: s1/web", StringComparison.Ordinal));
    }

    [Fact]
    public void metrics_with_a_nan_are_read_again()
    {
        using var consul = new RecordedConsul();
        var (count, metrics) = (0, consul["agent/metrics"].ToJsonString());
        consul.Faults["agent/metrics"] = stream =>
            ++count < 5
                ? StandInServer.Send(stream, 500, "json: unsupported value: NaN")
                : StandInServer.Send(stream, 200, metrics);

        Assert.Contains("warning  large-kv-store", consul.Audit().Out, StringComparison.Ordinal);
    }

    [Fact]
    public void the_agents_behind_a_load_balancer_keep_their_own_settings()
    {
        using var consul = new RecordedConsul();
        var other = consul["agent/self"].DeepClone();
        (other["Config"]!["NodeName"], other["DebugConfig"]!["DisableRemoteExec"]) = ("a1", true);
        var (count, answers) = (0, (string[])[other.ToJsonString(), consul["agent/self"].ToJsonString()]);
        consul.Faults["agent/self"] = stream =>
            StandInServer.Send(stream, 200, answers[Interlocked.Increment(ref count) % 2]);

        var report = consul.Audit().Out;

        Assert.Matches("remote-exec-enabled\n.*\n +configured on: s1\n", report);
        Assert.Matches("Not checked: .* on a1, s1. CONSUL_HTTP_ADDR leads to several agents", report);
        Assert.DoesNotContain("error    default-token-privileged", report, StringComparison.Ordinal);
    }

    [Fact]
    public void only_the_leader_answers_for_the_catalog()
    {
        using var consul = new RecordedConsul();

        consul.Audit();

        var paths = consul.Server.Requests.Select(request => request.Path).ToList();
        var ofCatalog = paths.FindAll(path => Regex.IsMatch(path, "^/v1/(health/|catalog/(?!datacenters))"));
        Assert.NotEmpty(ofCatalog);
        Assert.All(ofCatalog, path => Assert.Matches("[?&](leader|stale)", path));
    }

    [Fact]
    public void a_refused_request_is_not_checked()
    {
        using var consul = new RecordedConsul();
        consul.Faults["acl/tokens"] = stream => StandInServer.Send(stream, 403, "Endpoint is blocked");
        Assert.Matches(
            "\nNot checked: login-tokens-leak, many-management-tokens. .* 403: Endpoint is blocked.\n",
            consul.Audit().Out
        );
    }

    [Theory]
    [InlineData("CONSUL_HTTP_ADDR", "127.0.0.1:1", "Can't connect to http://127.0.0.1:1")]
    [InlineData("CONSUL_HTTP_ADDR", "ftp://x", "CONSUL_HTTP_ADDR must be")]
    [InlineData("CONSUL_HTTP_ADDR", "http://user:planted@127.0.0.1:1", "CONSUL_HTTP_ADDR must be")]
    [InlineData("CONSUL_HTTP_SSL", "maybe", "must be true or false")]
    [InlineData("CONSUL_HTTP_TOKEN", "planted\nX-Other: 1", "must be one line")]
    [InlineData("CONSUL_HTTP_TOKEN_FILE", "planted", "Can't read the file that CONSUL_HTTP_TOKEN_FILE names.")]
    [InlineData("CONSUL_CLIENT_KEY", "key.pem", "Set both")]
    public void a_wrong_variable_is_one_error(string name, string value, string message)
    {
        using var consul = new RecordedConsul();
        consul.Variables[name] = value;
        AssertError(message, consul.Audit());
    }

    [Fact]
    public void the_token_is_sent_only_after_the_certificate_is_verified()
    {
        using var ca = TestCertificates.CreateCa(days: 500);
        using var consul = new RecordedConsul(certificate: TestCertificates.Issue(ca, "consul.example", days: 3));
        AssertError("is not from a trusted CA. Set CONSUL_CACERT", consul.Audit());
        consul.Variables["CONSUL_CAPATH"] = Path.GetDirectoryName(
            _directory.Write("cas/ca.pem", ca.ExportCertificatePem())
        )!;
        AssertError("is not valid for 127.0.0.1. Set CONSUL_TLS_SERVER_NAME", consul.Audit());
        Assert.Empty(consul.Server.Requests);

        consul.Variables["CONSUL_TLS_SERVER_NAME"] = "consul.example";
        consul.Variables["CONSUL_HTTP_TOKEN_FILE"] = _directory.Write("token", "from-the-file\n");
        Assert.Contains("The agent's certificate expires in 3 days.", consul.Audit().Out, StringComparison.Ordinal);
        Assert.Equal("from-the-file", consul.Server.Requests.First().Token);
    }

    [Fact]
    public void a_raft_peer_gets_the_token_only_over_verified_tls_and_never_the_password()
    {
        using var ca = TestCertificates.CreateCa(days: 500);
        using var consul = new RecordedConsul();
        using var peer = new RecordedConsul(certificate: TestCertificates.Issue(ca, "server.dc1.consul", days: 99));
        peer["agent/self"]["Config"]!["NodeName"] = "s2";
        consul["agent/self"]["DebugConfig"]!["HTTPSPort"] = peer.Server.Port;
        consul["operator/raft"]["Servers"]!
            .AsArray()
            .Add(JsonNode.Parse("""{"Node":"s2","Address":"127.0.0.1:1","Voter":true}"""));
        (consul.Variables["CONSUL_HTTP_AUTH"], consul.Variables["CONSUL_HTTP_SSL_VERIFY"]) = ("user:planted", "false");

        Assert.Matches(
            "Not checked: .* on s2. The certificate of .* is not from a trusted CA",
            consul.Audit().Out
        );
        Assert.Empty(peer.Server.Requests);

        consul.Variables["CONSUL_CACERT"] = _directory.Write("ca.pem", ca.ExportCertificatePem());
        Assert.Contains("Settings are those of s1, s2.", consul.Audit().Out, StringComparison.Ordinal);
        Assert.All(consul.Server.Requests, r => Assert.Equal("Basic dXNlcjpwbGFudGVk", r.Headers["Authorization"]));
        Assert.All(peer.Server.Requests, r => Assert.DoesNotContain("Authorization", r.Headers.Keys));
    }

    [Theory]
    [InlineData("http://consul.example", "true", true)]
    [InlineData("https://consul.example", "false", true)]
    [InlineData("https://consul.example", "true", false)]
    [InlineData("localhost:8500", "true", false)]
    [InlineData("unix:///run/consul.sock", "true", false)]
    public void knows_when_the_token_travels_unprotected(string address, string verifies, bool isExposed)
    {
        Dictionary<string, string> variables = new()
        {
            ["CONSUL_HTTP_ADDR"] = address,
            ["CONSUL_HTTP_SSL_VERIFY"] = verifies,
            ["CONSUL_HTTP_TOKEN"] = "t",
        };
        Assert.Equal(isExposed, ConsulEnvironment.ReadSettings(variables.GetValueOrDefault).ExposesSecrets);
    }

    [Theory]
    [InlineData("text")]
    [InlineData("json")]
    [InlineData("markdown")]
    public void names_from_the_cluster_bring_no_control_characters(string format)
    {
        using var consul = new RecordedConsul();
        foreach (var check in consul["health/state"].AsArray())
            check!["ServiceName"] = "evil\u001b[31;1m\r\n::error\u202e";
        var output = consul.Audit("--format", format, "--color", "always").Out;
        Assert.Contains("evil", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("evil\u001b|\r|\n::|\u202e", output);
    }

    private static void AssertError(string message, ProgramResult result)
    {
        Assert.Equal((2, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, Assert.Single(result.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
        Assert.DoesNotContain("planted", result.Error, StringComparison.Ordinal);
    }

    private sealed class FastClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / 200, period);
    }
}
