using static ConsulGen.Tests.Consumers.LoopbackAgents;

namespace ConsulGen.Tests.Consumers;

/// <summary>Plants one problem in a cluster of real agents, and asks both <c>audit</c> and <c>status</c>.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveHealthTests
{
    private const string Web = """{"Name": "web", "Port": 80, "Check": {"TTL": "1h", "Status": "passing"}}""";
    private const string Stranger = "b0c7e1a2-0000-4000-8000-000000000000";

    /// <summary>The checks that say something about the health of a cluster, and not about its settings.</summary>
    private static readonly string[] HealthChecks = (
        "agent-never-synced catalog-outdated datacenter-unreachable dead-raft-peer failed-members follower-lags "
        + "no-leader node-id-conflict orphaned-services unchecked-services"
    ).Split(' ');

    private static readonly Dictionary<string, Problem> Problems = new()
    {
        ["unknown-agent-token"] = new(a => StartClient(a, "c2", Stranger), "agent-never-synced", "never synced.*: c2"),
        ["no-agent-token"] = new(a => StartClient(a, "c2", ""), "agent-never-synced", "never synced.*: c2"),
        ["node-without-agent"] = new(RegisterGhost, "unchecked-services", "no longer members.*: ghost"),
        ["failed-client"] = new(a => a.Kill("c1"), "failed-members", "have failed: c1"),
        // `status` asks no client.
        ["deleted-service-token"] = new(DeleteServiceToken, "catalog-outdated", null, Asked: "c1"),
        ["follower-cannot-write"] = new(FreezeFollower, "follower-lags", "store no new writes|healthy voter", 3),
        ["lost-quorum"] = new(KillTwoServers, "no-leader", "has no leader", 3),
        ["no-server"] = new(a => a.Kill("s1"), "datacenter-unreachable", "leader|doesn't answer", Asked: "c1"),
    };

    [ConditionalTheory(Needs.Consul, "python3", "prlimit")]
    [ConsulSince("1.7.0", "unknown-agent-token")]
    [ConsulSince("1.7.0", "no-agent-token")]
    [ConsulSince("1.7.0", "node-without-agent")]
    [ConsulSince("1.7.0", "failed-client")]
    [ConsulSince("1.7.0", "deleted-service-token")]
    [ConsulSince("1.7.0", "follower-cannot-write")]
    [ConsulSince("1.7.0", "lost-quorum")]
    [ConsulSince("1.7.0", "no-server")]
    public void audit_and_status_find_what_they_can_see(string version, string name)
    {
        var problem = Problems[name];
        using var agents = new LoopbackAgents(version);
        StartCluster(agents, problem.Servers);
        var inventory = agents.Directory["prod.yml"];
        Assert.Equal(0, Tool.RunIn(Connect(agents, "s1", Root), ["import", "--api", "-o", inventory]).ExitCode);
        agents.WaitUntil(() => Audit(agents, "s1", Root).Count == 0, () => "a healthy audit");
        agents.WaitUntil(() => Status(inventory).ExitCode == 0, () => Status(inventory).Error);
        // No agent has this token in its cache.
        var token = LiveAuditTests.CreateToken(agents, Tool.Run("audit", "--policy").Out);

        problem.Plant(agents);

        var found = new List<string>();
        agents.WaitUntil(
            () => (found = Audit(agents, problem.Asked, token)).Contains(problem.Check),
            () => $"audit found only: {string.Join(", ", found)}"
        );
        var status = Status(inventory);
        Assert.Equal(problem.Status is null ? 0 : 1, status.ExitCode);
        Assert.Matches(problem.Status ?? "healthy", status.Out + status.Error);
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince("1.7.0")]
    public async Task services_and_agents_that_come_and_go_are_no_problem(string version)
    {
        using var agents = new LoopbackAgents(version);
        StartCluster(agents, servers: 1);
        agents.WaitUntil(() => Audit(agents, "s1", Root).Count == 0, () => "a healthy audit");
        // An unready pod, and an external service without checks.
        agents.Call(
            "s1",
            "catalog/register",
            """
            {"Node": "k8s", "Address": "127.0.0.8", "NodeMeta": {"synthetic-node": "true"},
             "Service": {"Service": "pod"}, "Check": {"Name": "ready", "ServiceID": "pod", "Status": "critical"}}
            """
        );
        const string external = """{"Node": "db", "Address": "127.0.0.9", "Service": {"Service": "db"}}""";
        agents.Call("s1", "catalog/register", external);
        const string ports = """{"Name": "db", "Ports": [{"Name": "sql", "Port": 5432, "Default": true}]}""";
        if (agents.Version >= new ConsulVersion(1, 22, 0))
            agents.Call("c1", "agent/service/register", ports);

        string[] asked = ["s1", "c1", "s1", "c1", "s1", "c1"];
        var rounds = Task.Run(() => asked.SelectMany(name => Audit(agents, name, Root)).ToList());
        for (var i = 0; !rounds.IsCompleted; i++)
        {
            agents.Call("c1", "agent/service/register", Web.Replace("web", $"web{i}", StringComparison.Ordinal));
            agents.Call("c1", $"agent/check/fail/service:web{i}", "");
            if (i > 0)
                agents.Call("c1", $"agent/service/deregister/web{i - 1}", "");
            if (i % 20 == 0 && i < 400)
                StartClient(agents, $"t{i}", Root);
            if (i % 20 == 19 && i < 400)
                agents.Call($"t{i - 19}", "agent/leave", "");
            await Task.Delay(50);
        }

        Assert.Empty(await rounds);
    }

    private static void StartCluster(LoopbackAgents agents, int servers)
    {
        var server = $"server = true\nbootstrap_expect = {servers}\nprimary_datacenter = \"dc1\"\n{Acl()}\n";
        agents.Start("s1", server);
        for (var i = 2; i <= servers; i++)
            agents.Start($"s{i}", server + $"retry_join = [\"{agents.AddressOf("s1")}\"]\nretry_interval = \"1s\"");
        agents.Call("s1", "acl/token/self");
        StartClient(agents, "c1", Root);
    }

    private static void StartClient(LoopbackAgents agents, string name, string token)
    {
        agents.Start(
            name,
            $$"""
            retry_join = ["{{agents.AddressOf("s1")}}"], primary_datacenter = "dc1"
            acl { enabled = true, default_policy = "deny", tokens { agent = "{{token}}" } }
            """
        );
        agents.WaitUntil(() => agents.Call("s1", "health/node/" + name)!.AsArray().Count > 0, () => name + " to join");
    }

    /// <summary>This is what an agent leaves behind if it registers a service after it was reaped.</summary>
    private static void RegisterGhost(LoopbackAgents agents) =>
        agents.Call(
            "s1",
            "catalog/register",
            """
            {"Node": "ghost", "Address": "127.0.0.9", "TaggedAddresses": {"lan": "127.0.0.9"},
             "NodeMeta": {"consul-network-segment": ""}, "Service": {"Service": "web"}}
            """
        );

    private static void DeleteServiceToken(LoopbackAgents agents)
    {
        var token = LiveAuditTests.CreateToken(agents, """service "web" { policy = "write" }""");
        Assert.Equal(200, agents.Send("c1", "PUT", "/v1/agent/service/register", Web, token).Status);
        agents.WaitUntil(() => agents.Call("s1", "health/checks/web")!.AsArray().Count > 0, () => "the service");
        var accessor = JsonNode.Parse(agents.Send("s1", "GET", "/v1/acl/token/self", null, token).Body)!["AccessorID"];
        agents.Call("s1", $"acl/token/{accessor}", method: "DELETE");
        agents.Call("c1", "agent/check/fail/service:web", "");
    }

    /// <summary>With this limit, each write to a file fails, as on a disk that has become read-only.</summary>
    private static void FreezeFollower(LoopbackAgents agents)
    {
        var leader = $"{agents.Call("s1", "status/leader")}";
        var follower = leader == agents.AddressOf("s2") + ":8300" ? "s3" : "s2";
        Assert.Equal(0, Run.Program("prlimit", ["--fsize=0", $"--pid={agents.ProcessOf(follower)}"]).ExitCode);
        agents.Call("s1", "kv/new", "x");
    }

    private static void KillTwoServers(LoopbackAgents agents)
    {
        agents.Kill("s2");
        agents.Kill("s3");
    }

    private static Dictionary<string, string> Connect(LoopbackAgents agents, string name, string token) =>
        new() { ["CONSUL_HTTP_ADDR"] = agents.AddressOf(name) + ":8500", ["CONSUL_HTTP_TOKEN"] = token };

    /// <summary>Returns the health checks that have findings, or the error of a run without a report.</summary>
    private static List<string> Audit(LoopbackAgents agents, string name, string token)
    {
        var result = Tool.RunIn(Connect(agents, name, token), ["audit", "--format", "json"]);
        if (result.ExitCode > 1)
            return [result.Error];
        var findings = JsonNode.Parse(result.Out)!["findings"]!.AsArray();
        return [.. findings.Select(f => $"{f!["check"]}").Intersect(HealthChecks)];
    }

    /// <summary>The engine is another process, so it needs the token in the real environment.</summary>
    private static ProgramResult Status(string inventory) =>
        Run.Program(
            Tool.Program[0],
            [.. Tool.Program.Skip(1), "status", inventory, "-o", inventory + ".output"],
            environment: [("CONSUL_HTTP_TOKEN", Root)]
        );

    /// <param name="Check">The check of <c>audit</c> that must report it.</param>
    /// <param name="Status">A pattern for the output of <c>status</c>. Null if that can't see the problem.</param>
    /// <param name="Asked">The agent that <c>audit</c> asks.</param>
    private sealed record Problem(
        Action<LoopbackAgents> Plant,
        string Check,
        string? Status,
        int Servers = 1,
        string Asked = "s1"
    );
}
