using System.Diagnostics;

namespace ConsulGen.Tests.Consumers.Reloads;

/// <summary>
/// A real agent whose configuration is rewritten and reloaded. It also gets the files next to this class: shared keys,
/// and functions that check its behavior.
/// </summary>
internal sealed class ReloadingAgent : IDisposable
{
    private const string Home = "tests/ConsulGen.IntegrationTests/Consumers/Reloads";

    /// <summary>Requests that failed without a token are repeated after one or two minutes.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(150);

    private static readonly TimeSpan Hesitation = TimeSpan.FromSeconds(1);

    private readonly ScratchDirectory _directory = new();
    private readonly ConsulVersion _release;
    private readonly string _kind;
    private readonly string _program;
    private readonly JsonObject _common;
    private Process? _process;

    /// <param name="kind">The file with the shared keys, such as <c>server</c> for <c>server.json</c>.</param>
    public ReloadingAgent(string kind, string version)
    {
        (_kind, _release, _program) = (
            kind,
            ConsulVersion.Parse(version) ?? throw new InvalidOperationException(version),
            ConsulBinaries.Path(version)
        );
        File.Copy(Repository.PathOf($"{Home}/look.sh"), _directory["look.sh"]);
        _common = Known(Parse(File.ReadAllText(Repository.PathOf($"{Home}/{kind}.json"))).AsObject(), "");
        Look($"prepare_{kind}");
    }

    /// <summary>Sets a key in a configuration. Empty JSON removes it.</summary>
    public static void Set(JsonObject map, ReadOnlySpan<string> path, string json)
    {
        if (path.Length == 1)
        {
            map.Remove(path[0]);
            if (json.Length > 0)
                map[path[0]] = Parse(json);
            return;
        }

        if (map[path[0]] is not JsonObject inner)
            map[path[0]] = inner = [];
        Set(inner, path[1..], json);
        if (inner.Count == 0)
            map.Remove(path[0]);
    }

    public bool Knows(string path) => AgentKeys.Instance.Find(path)?.IsKnownTo(_release) ?? true;

    /// <summary>Starts or restarts the agent and waits until it is ready.</summary>
    /// <param name="keys">JSON values by path. Empty ones aren't written.</param>
    public void Start(IEnumerable<(string Path, string Json)> keys)
    {
        Stop();
        Write(keys);
        _process = Process.Start(
            "bash",
            [
                "-c",
                $"cd {_directory.Path} && touch log && wc -c <log >seen && exec {_program} agent -config-file "
                    + "agent.json >>log 2>&1",
            ]
        );
        Assert.True(Becomes("ready_" + _kind), "it does not come up\n" + Log);
    }

    public void Reload(IEnumerable<(string Path, string Json)> keys)
    {
        Write(keys);
        Assert.True(Look("reload"), "nobody took the reload\n" + Log);
    }

    /// <summary>Whether a condition of <c>look.sh</c> is true now.</summary>
    public bool Look(string condition) =>
        Run.Program(
            "bash",
            ["-c", $"consul={_program}; source ./look.sh; {condition}"],
            directory: _directory.Path
        ).ExitCode == 0;

    public bool Becomes(string condition)
    {
        for (var end = DateTime.UtcNow + Patience; !Look(condition); Thread.Sleep(200))
            if (DateTime.UtcNow > end)
                return false;
        return true;
    }

    /// <summary>Waits as long as expected effects took at most, for an effect that must not happen.</summary>
    public bool Soon(string condition)
    {
        Thread.Sleep(Hesitation);
        return Look(condition);
    }

    public string Log => string.Join('\n', File.ReadAllText(_directory["log"]).Split('\n').TakeLast(15));

    public void Dispose()
    {
        Stop();
        Look("end");
        _directory.Dispose();
    }

    private void Stop()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    private void Write(IEnumerable<(string Path, string Json)> keys)
    {
        var config = _common.DeepClone().AsObject();
        foreach (var (path, json) in keys)
            Set(config, path.Split('.'), json);
        _directory.Write("agent.json", config.ToJsonString());
    }

    /// <summary>Removes keys that the release doesn't know.</summary>
    private JsonObject Known(JsonObject map, string prefix)
    {
        foreach (var (name, value) in map.ToList())
            if (!Knows(prefix + name))
                map.Remove(name);
            else if (value is JsonObject inner)
                Known(inner, prefix + name + ".");
        return map;
    }

    private static JsonNode Parse(string json) => JsonNode.Parse(json) ?? throw new InvalidDataException(json);
}
