using System.Collections.Concurrent;
using System.Diagnostics;

namespace ConsulGen.Tests.Consumers;

/// <summary>Real agents with hand-written settings, each on its own loopback address.</summary>
internal sealed class LoopbackAgents(string version) : IDisposable
{
    /// <summary>The management token. All secrets of these tests contain the word "planted".</summary>
    public const string Root = "planted-management-token";

    private readonly ConcurrentDictionary<string, (Process Process, string Address)> _agents = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly string _network = $"127.{Random.Shared.Next(100, 250)}.{Random.Shared.Next(250)}.";

    public ScratchDirectory Directory { get; } = new();

    public ConsulVersion Version { get; } = ConsulVersion.Parse(version)!.Value;

    /// <summary>HCL that turns on ACLs.</summary>
    public static string Acl(string tokens = "") =>
        $$"""
            acl {
              enabled = true, default_policy = "deny"
              tokens { master = "{{Root}}", agent = "{{Root}}", {{tokens}} }
            }
            """;

    public string AddressOf(string name) => _agents[name].Address;

    public int ProcessOf(string name) => _agents[name].Process.Id;

    /// <param name="settings">In HCL.</param>
    /// <param name="launcher">A command that gets Consul's command line as its arguments.</param>
    /// <param name="otherVersion">Instead of that of the cluster.</param>
    public void Start(string name, string settings, string[]? launcher = null, string? otherVersion = null)
    {
        var address = _network + (_agents.Count + 1);
        var defaults = $$"""
            node_name = "{{name}}"
            data_dir = "{{Directory[name]}}"
            bind_addr = "{{address}}"
            client_addr = "{{address}}"
            disable_update_check = true
            performance { raft_multiplier = 2 }
            """;
        string[] command =
        [
            .. launcher ?? [],
            ConsulBinaries.Path(otherVersion ?? version),
            "agent",
            "-config-file=" + Directory.Write(name + "-defaults.hcl", defaults),
            "-config-file=" + Directory.Write(name + ".hcl", settings),
        ];
        var log = Shell.Word(Directory[name + ".log"]);
        _agents[name] = (Run.Start("sh", ["-c", $"exec \"$@\" >{log} 2>&1", "sh", .. command]), address);
    }

    public void Kill(string name)
    {
        _agents[name].Process.Kill();
        _agents[name].Process.WaitForExit();
    }

    /// <summary>Repeats a request with the management token until it succeeds.</summary>
    /// <param name="body">Makes it a PUT, unless there is another method.</param>
    public JsonNode? Call(string name, string path, string? body = null, string? method = null)
    {
        var (status, text) = (0, "");
        WaitUntil(
            () =>
                (
                    (status, text) = Send(name, method ?? (body is null ? "GET" : "PUT"), "/v1/" + path, body, Root)
                ).status == 200,
            () => $"{path}: {status} {text}"
        );
        return text.Length == 0 ? null : JsonNode.Parse(text);
    }

    /// <summary>The status is 0 if the agent doesn't answer.</summary>
    public (int Status, string Body) Send(string name, string method, string path, string? body, string? token)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://{AddressOf(name)}:8500{path}");
        request.Content = string.IsNullOrEmpty(body) ? null : new StringContent(body);
        if (token is not null)
            request.Headers.Add("X-Consul-Token", token);
        try
        {
            using var response = _http.Send(request);
            using var reader = new StreamReader(response.Content.ReadAsStream());
            return ((int)response.StatusCode, reader.ReadToEnd());
        }
        catch (HttpRequestException e)
        {
            return (0, e.Message);
        }
    }

    public void WaitUntil(Func<bool> condition, Func<string> describe)
    {
        for (var clock = Stopwatch.StartNew(); !condition(); Thread.Sleep(500))
        {
            if (clock.Elapsed > TimeSpan.FromMinutes(2))
                Assert.Fail(describe() + string.Concat(_agents.Keys.Select(ReadEndOfLog)));
            RestartAfterRace();
        }
    }

    public void Dispose()
    {
        foreach (var (name, agent) in _agents)
        {
            Kill(name);
            agent.Process.Dispose();
        }

        _http.Dispose();
        Directory.Dispose();
    }

    /// <summary>Does what the agent's unit would do. Any other end of an agent is left to the test.</summary>
    private void RestartAfterRace()
    {
        foreach (var (name, agent) in _agents)
            if (agent.Process.HasExited && ConsulBinaries.HasLostStartRace(File.ReadAllText(Directory[name + ".log"])))
                agent.Process.Start();
    }

    private string ReadEndOfLog(string name) =>
        $"\n{name}:\n" + string.Join('\n', File.ReadLines(Directory[name + ".log"]).TakeLast(5));
}
