namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A new cluster starts with the certificates, the gossip key and the tokens of <c>consulgen secrets</c>.
/// </summary>
[Collection(nameof(ClusterConsumerTests))]
public sealed class LiveSecretsTests : IDisposable
{
    private const string Program = "usr/local/bin/consul";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly NamespaceMachines _machines = new();

    public void Dispose() => _machines.Dispose();

    [NamespaceTheory("nsenter", "chroot", "mount", "curl")]
    [ConsulSince("1.8.4")]
    public void agents_register_at_once_with_their_tokens(string version)
    {
        var topology = Build(version);
        foreach (var server in topology.Agents.Where(a => a.IsServer))
            Start(server, version);
        Until("a leader that knows the management token", () => Ask("s1", "/v1/acl/token/self").Status == 200);
        CreateAclObjects(topology);

        foreach (var client in topology.Agents.Where(a => !a.IsServer))
            Start(client, version);
        Until("all agents with their addresses", () =>
            topology.Agents.All(a =>
                Ask("s1", "/v1/catalog/node/" + a.Name).Body?["Node"]?["TaggedAddresses"]?["lan"] is not null
            )
        );
        Until("both instances of web", () => Ask("s1", "/v1/catalog/service/web").Body?.AsArray().Count == 2);
        // The tokens existed before the agents started.
        const string Refused = "ACL not found|Permission denied|blocked by ACLs";
        Assert.DoesNotMatch(Refused, Log("c1") + Log("c2"));

        // Other machines can only use HTTPS, with a token.
        string[] curl = ["curl", "-s", "--max-time", "10", "--cacert", _machines["keys/ca.pem"], "-w", "%{http_code}"];
        var https = _machines.On("c1", [.. curl, "-o", "/dev/null", "https://10.72.1.1:8501/v1/agent/self"]);
        Assert.Equal("403", https);
        Assert.NotEqual(0, _machines.TryOn("c1", [.. curl, "http://10.72.1.1:8500/v1/status/leader"]).Code);

        // A second run of the playbook changes nothing, because each description contains the right hash.
        var tokens = Ask("s1", "/v1/acl/tokens").Body!.AsArray().Select(t => (string)t!["Description"]!).ToList();
        Assert.All(Directory.GetFiles(_machines["keys/acl/dc1/tokens"]), f =>
            Assert.Contains((string)JsonNode.Parse(File.ReadAllText(f))!["Description"]!, tokens)
        );
        CheckRights(hasOneToken: File.Exists(_machines["keys/acl/dc1/tokens/dc1.c1.default.json"]) is false);
        RevokeManagementToken(version, topology);
    }

    /// <summary>Consul chose the accessors of tokens from earlier bundles.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Ansible, Lab.Systemd, "curl", OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void the_playbook_updates_tokens_of_earlier_bundles(string version)
    {
        var inventory = $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul }
            acl: {}
            datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
            """;

        var output = Lab.Run(
            "former",
            inventory,
            """
            deploy >/dev/null
            file=~/secrets/acl/dc1/tokens/dc1.server1.agent.json
            value() { sed -n "s/.*\"$1\": \"\(.*\)\",/\1/p" "$file"; }
            scp -q ~/secrets/acl/dc1/header root@10.0.0.1:
            api() { on server1 "curl -sf -H @header 127.0.0.1:8500/v1/acl/$*"; }
            api "token/$(value AccessorID) -X DELETE" >/dev/null
            echo "{\"SecretID\":\"$(value SecretID)\",\"Description\":\"consulgen dc1/server1 agent\"}" >body
            scp -q body root@10.0.0.1:
            api 'token -X PUT -d @body' >/dev/null
            deploy >/dev/null
            api tokens | grep -c "\"Description\":\"$(value Description)\""
            api tokens | grep -c 'consulgen dc1/server1 agent' || true
            """
        );

        Assert.EndsWith("\n1\n0\n", output, StringComparison.Ordinal);
    }

    /// <summary>Checks what each token allows and denies.</summary>
    /// <param name="hasOneToken">Since Consul 1.17, an agent needs no default token.</param>
    private void CheckRights(bool hasOneToken)
    {
        const string Kv = "/v1/kv/x",
            Raft = "/v1/operator/raft/configuration",
            Tokens = "/v1/acl/tokens",
            Self = "/v1/agent/self";
        const string Register = "/v1/agent/service/register",
            Snapshot = "/v1/snapshot",
            Metrics = "/v1/agent/metrics";
        const string Web = """{"Name":"web"}""",
            Other = """{"Name":"other"}""";
        (string, string?)[] never =
        [
            (Kv, "x"),
            (Tokens, null),
            (Raft, null),
            (Register, Other),
            ("/v1/agent/leave", ""),
        ];
        foreach (
            var (token, allowed, denied) in new (string, (string, string?)[], (string, string?)[])[]
            {
                ("prometheus", [(Metrics, null)], [(Register, Web), (Snapshot, null)]),
                ("snapshots", [(Snapshot, null)], [(Register, Web), (Self, null)]),
                (hasOneToken ? "dc1.c1.agent" : "dc1.c1.default", [(Register, Web)], [(Self, null), (Snapshot, null)]),
                ("dc1.c1.agent", [], [(Self, null), (Snapshot, null), (Metrics, null)]),
            }
        )
        {
            File.WriteAllText(_machines["header"], $"X-Consul-Token: {TokenOf(token)["SecretID"]}\n");
            foreach (var (path, put) in allowed)
                Assert.Equal((token, path, 200), (token, path, StatusOf(path, put)));
            // A snapshot contains all tokens, so its token can list them too.
            foreach (var (path, put) in denied.Concat(never).Where(d => (token, d.Item1) != ("snapshots", Tokens)))
                Assert.Equal((token, path, 403), (token, path, StatusOf(path, put)));
        }

        // A busy machine can lose its leader for a moment.
        int StatusOf(string path, string? put)
        {
            var status = 0;
            for (var i = 0; i < 20 && status is not (200 or 403); i++)
                status = Ask("c1", path, put, header: _machines["header"], isJson: false).Status;
            return status;
        }
    }

    /// <summary>
    /// Nothing must restart when initial-management.json is deleted. But servers read it only at their start. One that
    /// still runs with it creates a revoked token again as soon as it leads.
    /// </summary>
    private void RevokeManagementToken(string version, Topology topology)
    {
        const string Management = """{"Policies":[{"Name":"global-management"}]}""";
        var other = (string)Ask("s1", "/v1/acl/token", Management).Body!["SecretID"]!;
        var servers = topology.Agents.Where(a => a.IsServer).ToList();
        foreach (var server in servers)
        {
            File.Delete(_machines[server.Name + "/etc/consul.d/initial-management.json"]);
            _machines.Do($"kill -HUP ${{agents[{server.Name}]}}");
        }

        Assert.Equal(200, Ask("s1", "/v1/acl/token/self").Status);
        File.WriteAllText(_machines["keys/acl/dc1/header"], $"X-Consul-Token: {other}\n");
        Revoke();
        ReplaceLeader();
        Until("the revoked token, which a new leader creates again", () => ManagementTokens().Count == 1);

        foreach (var server in servers)
        {
            Restart(server);
            Until("three voters", () => IsHealthy(server.Name));
        }

        Revoke();
        ReplaceLeader();
        Assert.Empty(ManagementTokens());

        void Revoke()
        {
            var accessor = Assert.Single(ManagementTokens());
            Assert.Equal(200, Ask("s1", "/v1/acl/token/" + accessor, request: "DELETE").Status);
            Assert.Empty(ManagementTokens());
        }

        void ReplaceLeader()
        {
            var leader = Leader();
            // On a busy machine, the same server can win again.
            for (var i = 0; i < 10 && Leader() == leader; i++)
            {
                Restart(leader);
                Until("a healthy cluster", () => servers.TrueForAll(s => IsHealthy(s.Name)));
            }

            Assert.NotEqual(leader, Leader());
        }

        Agent Leader()
        {
            var address = Ask("s1", "/v1/status/leader").Body!.ToString();
            return servers.Single(s => address.StartsWith(s.Address + ":", StringComparison.Ordinal));
        }

        void Restart(Agent server)
        {
            _machines.Do($"stop {server.Name} TERM");
            Run(server, version);
        }

        // "Master Token" before Consul 1.11.
        List<string> ManagementTokens() =>
            [
                .. Ask("s1", "/v1/acl/tokens")
                    .Body!.AsArray()
                    .Where(t => (string)t!["Description"]! is "Master Token" or "Initial Management Token")
                    .Select(t => (string)t!["AccessorID"]!),
            ];
    }

    private bool IsHealthy(string host) =>
        Ask(host, "/v1/operator/autopilot/health").Body?["FailureTolerance"]?.GetValue<int>() == 1;

    private string Log(string host) => File.ReadAllText($"{_machines[host]}/{Program}.log");

    private Topology Build(string version)
    {
        var inventory = _machines["live.yml"];
        File.WriteAllText(
            inventory,
            $$"""
            consul: { version: {{version}}, user: root }
            gossip: {}
            tls: { https: true }
            acl: {}
            agent: { data_dir: /opt/consul, client_addr: 0.0.0.0, performance: { raft_multiplier: 1 } }
            backup: { every: 1h, token_file: /etc/consul-backup.token }
            prometheus: { scrape_agents: true, token_file: /etc/prometheus/consul.token }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.72.1.[1:3]" } } }
                clients:
                  services: { web: { port: 80 } }
                  hosts: { "c[1:2]": { address: "10.72.1.1[1:2]" } }
            """
        );
        Succeed("build", inventory, "-o", _machines["bundle"], "--quiet");
        Succeed("secrets", inventory, "-o", _machines["keys"], "--new-cluster");
        var topology = Inputs.Compile(File.ReadAllText(inventory)).Topology!;
        foreach (var agent in topology.Agents)
            _machines.Do($"machine {agent.Name} {agent.Address}");
        return topology;

        static void Succeed(params string[] arguments)
        {
            var ran = Tool.Run(arguments);
            Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        }
    }

    private void Start(Agent agent, string version)
    {
        var root = _machines[agent.Name];
        var keys = _machines["keys/" + agent.BundlePath];
        var files = _machines["bundle/live/" + agent.BundlePath];
        _machines.Do($"mkdir -p {root}/opt/consul && cp -a {files}/rootfs/. {keys}/rootfs/. {root}");
        var secrets = (MapValue)Filled(SecretSplit.Split(agent).Secrets);
        File.WriteAllText(root + "/etc/consul.d/secrets.json", JsonWriter.Write(secrets));
        Run(agent, version);

        Value Filled(Value value) =>
            value switch
            {
                SecretValue secret => ScalarValue.From(File.ReadAllText($"{keys}/secrets/{secret.Name}").TrimEnd('\n')),
                MapValue map => map.Select(e => Filled(e.Value)),
                _ => value,
            };
    }

    private void Run(Agent agent, string version)
    {
        var unit = File.ReadAllText(_machines[agent.Name] + "/etc/systemd/system/consul.service");
        var command = Regex.Match(unit, "^ExecStart=[^ ]+ (.+)$", RegexOptions.Multiline).Groups[1].Value;
        _machines.Do($"agent {agent.Name} {Program} {ConsulReleaseAttribute.Binary(version)} {command}");
    }

    /// <summary>Does the same as the playbook.</summary>
    private void CreateAclObjects(Topology topology)
    {
        var acl = Assert.Single(topology.RequiredSecrets.Acl);
        foreach (var policy in acl.Policies)
        {
            var body = new JsonObject
            {
                ["Name"] = policy.Name,
                ["Description"] = policy.Description,
                ["Rules"] = policy.Rules,
            };
            Assert.Equal(200, Ask("s1", "/v1/acl/policy", body.ToJsonString()).Status);
        }

        // Simulates a token from an earlier bundle: the same secret, but other rights and another accessor.
        var former = TokenOf("dc1.c1.agent")["SecretID"]!;
        Assert.Equal(
            200,
            Ask("s1", "/v1/acl/token", $$"""{"SecretID":"{{former}}","Description":"consulgen dc1/c1 agent"}""").Status
        );
        foreach (var file in Directory.GetFiles(_machines["keys/acl/dc1/tokens"]))
        {
            var token = TokenOf(Path.GetFileNameWithoutExtension(file));
            File.WriteAllText(_machines["header"], $"X-Consul-Token: {token["SecretID"]}\n");
            if (Ask("s1", "/v1/acl/token/self", header: _machines["header"]).Body is not { } known)
            {
                Assert.Equal((file, 200), (file, Ask("s1", "/v1/acl/token", "@" + file).Status));
                continue;
            }

            token["AccessorID"] = known["AccessorID"]!.DeepClone();
            Assert.Equal(200, Ask("s1", "/v1/acl/token/" + token["AccessorID"], token.ToJsonString()).Status);
        }
    }

    private JsonNode TokenOf(string name) =>
        JsonNode.Parse(File.ReadAllText(_machines[$"keys/acl/dc1/tokens/{name}.json"]))!;

    /// <summary>Uses the management token.</summary>
    private (int Status, JsonNode? Body) Ask(
        string host,
        string path,
        string? put = null,
        string request = "PUT",
        string? header = null,
        bool isJson = true
    )
    {
        var words = new List<string>
        {
            "curl",
            "-s",
            "--max-time",
            "10",
            "-w",
            "\n%{http_code}",
            "-H",
            "@" + (header ?? _machines["keys/acl/dc1/header"]),
            "http://127.0.0.1:8500" + path,
        };
        if (put is not null || request != "PUT")
            words.AddRange(["-X", request, "-d", put ?? ""]);
        if (!isJson)
            words.AddRange(["-o", "/dev/null"]);
        var lines = _machines.TryOn(host, words).Said.Split('\n');
        var status = int.Parse(lines[^1], System.Globalization.CultureInfo.InvariantCulture);
        return (
            status,
            isJson && status == 200 && lines.Length > 1 ? JsonNode.Parse(string.Join('\n', lines[..^1])) : null
        );
    }

    private static void Until(string what, Func<bool> isSo)
    {
        for (var end = DateTime.UtcNow + Patience; !isSo(); Thread.Sleep(300))
            Assert.True(DateTime.UtcNow < end, "not in time: " + what);
    }
}
