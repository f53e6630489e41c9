using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;

namespace ConsulGen.Tests.Consumers;

/// <summary>Each generated token does its job on real agents, and nothing else. The agents run on loopback.</summary>
[SupportedOSPlatform("linux")]
public sealed class TokenRightsTests : IDisposable
{
    private readonly ScratchDirectory _directory = new();
    private readonly List<Process> _agents = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly string _network = $"127.{Random.Shared.Next(100, 250)}.{Random.Shared.Next(250)}";

    private string Server => _network + ".1";

    private string Client => _network + ".2";

    private string Secondary => _network + ".3";

    public void Dispose()
    {
        foreach (var agent in _agents)
        {
            agent.Kill();
            agent.WaitForExit();
            agent.Dispose();
        }

        _http.Dispose();
        _directory.Dispose();
    }

    [ConditionalTheory("dig")]
    [ConsulSince("1.5.0")]
    public void every_token_does_its_job_and_nothing_else(string version)
    {
        var consul = ConsulBinaries.Path(version);
        Start(version, consul);
        var (management, agent) = (Secret("management.token"), Secret("tokens.json#dc1.web1.agent"));
        var (prometheus, snapshots) = (Secret("tokens.json#prometheus"), Secret("tokens.json#snapshots"));

        Until("DNS finds the service", () => Dig(Client, "web.service.consul") == Client);
        Until("the node's check is registered", () =>
            Get(Server, "health/node/web1", management).Contains("disk", StringComparison.Ordinal)
        );
        Until("DNS finds the other datacenter", () => Dig(Client, "consul.service.dc2.consul") == Secondary);
        Until("tokens are replicated", () =>
            Get(Secondary, "acl/tokens", management).Contains("dc1.web1.agent", StringComparison.Ordinal)
        );
        Assert.Contains(
            "consul_",
            Get(Client, "agent/metrics?format=prometheus", prometheus),
            StringComparison.Ordinal
        );
        Assert.Contains("web1", Get(Server, "catalog/service/web", prometheus), StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, Put(Server, "kv/kept", management, "before"));
        var backup = Run.Program("sh", [_directory["s1/backup"]]);
        Assert.True(backup.ExitCode == 0, backup.Out + backup.Error);
        Put(Server, "kv/kept", management, "after");
        var snapshot = Assert.Single(Directory.GetFiles(_directory["snapshots"], "*.snap"));
        var options = new[] { $"-http-addr={Server}:8500", "-token-file=" + _directory["s1/backup.token"] };
        var restore = Run.Program(consul, ["snapshot", "restore", .. options, snapshot]);
        Assert.True(restore.ExitCode == 0, restore.Error);
        Until("the snapshot is restored", () => Get(Server, "kv/kept?raw", management) == "before");

        // Without a token, a request has the agent's default token.
        foreach (var token in new[] { "", agent, prometheus, snapshots, Secret("tokens.json#dc2.s2.replication") })
        {
            Assert.Equal(HttpStatusCode.Forbidden, Put(Client, "kv/other", token, "x"));
            Assert.Equal(HttpStatusCode.Forbidden, Put(Client, "agent/service/register", token, """{"Name":"db"}"""));
            Assert.Equal(HttpStatusCode.Forbidden, Put(Client, "catalog/deregister", token, """{"Node":"s1"}"""));
        }

        Assert.Equal(HttpStatusCode.Forbidden, Put(Client, "agent/service/register", "", """{"Name":"web"}"""));
        foreach (var token in new[] { "", agent, prometheus })
            Assert.Equal(HttpStatusCode.Forbidden, Put(Client, "acl/token", token, "{}"));
    }

    private void Start(string version, string consul)
    {
        var inventory = $$"""
            consul: { version: {{version}}, binary: {{consul}}, config_dir: "{{_directory.Path}}/${node_name}/config" }
            agent:
              data_dir: "{{_directory.Path}}/${node_name}/data"
              client_addr: "${address}"
              disable_update_check: true
              performance: { raft_multiplier: 1 }
              retry_interval: 1s
              retry_interval_wan: 1s
            gossip: {}
            tls: {}
            acl: {}
            prometheus:
              scrape_agents: true
              token_file: /etc/prometheus/consul.token
              jobs: { web: { tags: [web] } }
            datacenters:
              dc1:
                servers:
                  backup: { dir: {{_directory["snapshots"]}}, token_file: {{_directory["s1/backup.token"]}} }
                  hosts: { s1: { address: {{Server}}, consul: { unit: s1 } } }
                clients:
                  services: { web: { port: 80, tags: [web] } }
                  agent: { checks: [{ name: disk, ttl: 1h, status: passing }] }
                  hosts: { web1: { address: {{Client}}, consul: { unit: web1 } } }
              dc2:
                servers: { hosts: { s2: { address: {{Secondary}}, consul: { unit: s2 } } } }
            """;
        var compilation = Inputs.Compile(inventory);
        var (bundle, topology) = (Inputs.Built(compilation, vendor: true), compilation.Topology);
        var created = Tool.Run(
            "secrets",
            _directory.Write("inventory.yml", inventory),
            "-o",
            _directory["keys"],
            "--new-cluster"
        );
        Assert.True(created.ExitCode == 0, created.Error);
        var server = topology.Agents.Single(agent => agent.Address == Server);
        _directory.Write("s1/backup", bundle.Text($"{server.BundlePath}/rootfs{server.Install.BackupScript}"));
        var key = KeySpellings.For("acl.tokens.initial_management", topology.Agents[0].Version)!.Path.Split('.')[^1];
        _directory.Write("s1/config/bootstrap.hcl", $"acl {{ tokens {{ {key} = \"{Secret("management.token")}\" }} }}");
        foreach (var agent in topology.Agents)
        {
            var root = agent.BundlePath + "/rootfs";
            foreach (
                var file in bundle.Files.Where(f => f.Path.StartsWith(root + _directory.Path, StringComparison.Ordinal))
            )
                _directory.Write(file.Path[root.Length..], file.Text);
            var secrets = bundle.Text(agent.BundlePath + "/secrets.json");
            foreach (var (reference, path, name) in topology.RequiredSecrets.For(agent))
                if (path is null)
                    secrets = secrets.Replace($"@{name}@", Secret(reference.Text), StringComparison.Ordinal);
                else
                    _directory.Write(path, Secret(reference.Text));
            _directory.Write(agent.Install.ConfigDir + "/secrets.json", secrets);
            string[] command =
            [
                "-c",
                "exec \"$0\" agent -config-dir=\"$1\" >\"$1.log\" 2>&1",
                consul,
                agent.Install.ConfigDir,
            ];
            _agents.Add(Run.Start("sh", command));
            if (agent.Address == Server)
                CreateAclObjects(topology.RequiredSecrets.Acl[0]);
        }
    }

    private void CreateAclObjects(AclObjects acl)
    {
        var management = Secret("management.token");
        Until("ACLs work", () =>
            Get(Server, "acl/token/self", management).Contains("AccessorID", StringComparison.Ordinal)
        );
        foreach (var policy in acl.Policies)
            Create("acl/policy", new { policy.Name, policy.Rules });
        foreach (var token in acl.Tokens)
            Create(
                "acl/token",
                new
                {
                    SecretID = Secret("tokens.json#" + token.Name),
                    Description = token.Name,
                    Policies = token.Policies.Select(name => new { Name = name }),
                    NodeIdentities = token.NodeIdentities.IsEmpty ? null : token.NodeIdentities,
                }
            );

        void Create(string path, object body)
        {
            var json = JsonSerializer.Serialize(body).Replace(",\"NodeIdentities\":null", "", StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.OK, Put(Server, path, management, json));
        }
    }

    private string Secret(string reference) => PlainSecrets.Read(_directory["keys"], reference);

    private static string Dig(string agent, string name) =>
        Run.Program("dig", ["+short", "+time=2", "+tries=1", "-p", "8600", "@" + agent, name]).Out.Trim();

    private string Get(string agent, string path, string token) => Send(HttpMethod.Get, agent, path, token, null).Body;

    private HttpStatusCode Put(string agent, string path, string token, string body) =>
        Send(HttpMethod.Put, agent, path, token, body).Status;

    private (HttpStatusCode Status, string Body) Send(
        HttpMethod method,
        string agent,
        string path,
        string token,
        string? body
    )
    {
        using var request = new HttpRequestMessage(method, $"http://{agent}:8500/v1/{path}");
        request.Headers.Add("X-Consul-Token", token);
        request.Content = body is null ? null : new StringContent(body);
        try
        {
            using var response = _http.Send(request);
            using var reader = new StreamReader(response.Content.ReadAsStream());
            return (response.StatusCode, reader.ReadToEnd());
        }
        catch (HttpRequestException)
        {
            return (HttpStatusCode.ServiceUnavailable, "");
        }
    }

    private void Until(string what, Func<bool> isTrue)
    {
        for (var time = Stopwatch.StartNew(); !isTrue(); Thread.Sleep(300))
        {
            var logs = Directory.GetFiles(_directory.Path, "config.log", SearchOption.AllDirectories);
            if (time.Elapsed > TimeSpan.FromMinutes(2))
                Assert.Fail(
                    string.Join('\n', logs.SelectMany(l => File.ReadLines(l).TakeLast(8)).Prepend($"Never: {what}"))
                );
        }
    }
}
