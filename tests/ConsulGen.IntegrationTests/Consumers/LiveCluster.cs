namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A running datacenter with a machine for each server. It installs bundles like an operator.
/// </summary>
internal sealed class LiveCluster : IDisposable
{
    private const string Program = "usr/local/bin/consul";

    /// <summary>Serf's status code in <c>agent/members</c>.</summary>
    private const int AliveMember = 1;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(50);

    private readonly NamespaceMachines _machines = new();
    private readonly string _binary;
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);
    private int _bundles;

    /// <param name="version">Consul's version in the inventory.</param>
    public LiveCluster(string version)
    {
        _binary = ConsulBinaries.Path(version);
    }

    /// <summary>The agents of the last bundle, by name.</summary>
    public Dictionary<string, Agent> Agents { get; } = new(StringComparer.Ordinal);

    /// <summary>The machine's root directory.</summary>
    public string this[string host] => _machines[host];

    public string Log(string host) => File.ReadAllText($"{_machines[host]}/{Program}.log");

    /// <summary>Builds a bundle and creates missing machines.</summary>
    /// <returns>The bundle's directory.</returns>
    public string Build(IReadOnlyList<SourceText> inventory)
    {
        var input = _machines[string.Create(CultureInfo.InvariantCulture, $"bundle{++_bundles}")];
        Directory.CreateDirectory(input + "/inventory");
        foreach (var source in inventory)
            File.WriteAllText($"{input}/inventory/{Path.GetFileName(source.Path)}", source.Text);
        if (!Inputs.TryWriteVendored(input + "/inventory", input))
            Assert.Fail(Tool.Run("lint", input + "/inventory").Out);
        var topology = Inputs.CompileFiles([.. inventory], "inventory").Topology
            ?? throw new InvalidOperationException("no inventory");
        foreach (var agent in topology.Agents)
        {
            Agents[agent.Name] = agent;
            if (_known.Add(agent.Name))
                _machines.Do($"machine {agent.Name} {agent.Address}");
        }

        return Path.Join(input, topology.Name);
    }

    /// <summary>Does the same as <c>install.sh</c> from outside the machine.</summary>
    public void Install(string bundle, string host)
    {
        var directory = $"{bundle}/hosts/{Agents[host].Datacenter}/{host}";
        var ran = Run.Program("bash", [BundleHost.Script, "apply", "--root", _machines[host], directory]);
        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
    }

    /// <summary>Runs Consul with the arguments in the agent's unit.</summary>
    public void Start(string host)
    {
        var unit = $"{_machines[host]}{Agents[host].Install.UnitDir}/{Agents[host].Install.Unit}.service";
        var command = Regex
            .Match(File.ReadAllText(unit), "^ExecStart=.*/consul (agent .+)$", RegexOptions.Multiline)
            .Groups[1]
            .Value;
        _machines.Do($"agent {host} {Program} {_binary} {command}");
        _running.Add(host);
    }

    /// <summary>The number of running members that a server sees. 0 if it doesn't respond.</summary>
    public int Alive(string host) =>
        Get(host, "agent/members") is JsonArray members ? members.Count(m => (int)m!["Status"]! == AliveMember) : 0;

    public void Stop(string host, string signal = "TERM")
    {
        _running.Remove(host);
        _machines.Do($"stop {host} {signal}");
    }

    /// <summary>Runs a program in a host's network.</summary>
    public (int Code, string Said) Try(string host, params IEnumerable<string> command) =>
        _machines.TryOn(host, command);

    /// <summary>Requests a path from any running server. Null if none responds with JSON.</summary>
    public JsonNode? Get(string path) => _running.Select(h => Get(h, path)).FirstOrDefault(n => n is not null);

    /// <summary>Null without a leader.</summary>
    public string? Leader() =>
        Get("status/leader")?.GetValue<string>() is { Length: > 0 } leader
            ? Agents.Values.FirstOrDefault(a => leader.StartsWith(a.Address + ":", StringComparison.Ordinal))?.Name
            : null;

    /// <summary>
    /// Waits until the cluster has a leader, all agents are voters, and autopilot reports the expected failure
    /// tolerance.
    /// </summary>
    public void AwaitVoters()
    {
        var voters = Agents.Keys.Order(StringComparer.Ordinal).ToList();
        var tolerance = new Quorum(voters.Count).Tolerance;
        var shown = "";
        Until(
            () => $"the voters {string.Join(' ', voters)} with tolerance {tolerance}, but: {shown}",
            () =>
            {
                var (peers, health) = (Get("operator/raft/configuration"), Get("operator/autopilot/health"));
                shown = $"{peers?.ToJsonString()} {health?.ToJsonString()}";
                var servers = peers?["Servers"]?.AsArray();
                return servers is not null
                    && health is not null
                    && servers
                        .Where(s => (bool)s!["Voter"]!)
                        .Select(s => (string)s!["Node"]!)
                        .Order(StringComparer.Ordinal)
                        .SequenceEqual(voters)
                    && servers.Count == voters.Count
                    && servers.Count(s => (bool)s!["Leader"]!) == 1
                    && (bool)health["Healthy"]!
                    && (int)health["FailureTolerance"]! == tolerance;
            }
        );
    }

    public void Until(Func<string> what, Func<bool> isSo)
    {
        var end = DateTime.UtcNow + Patience;
        while (!isSo())
        {
            if (DateTime.UtcNow > end)
                Assert.Fail(
                    $"not within {Patience}: {what()}\n"
                        + string.Join(
                            '\n',
                            _running.Select(h => $"{h}: {string.Join('\n', Log(h).Split('\n').TakeLast(12))}")
                        )
                );
            Thread.Sleep(300);
        }
    }

    /// <summary>Starts all servers of a bundle and waits until they have a leader.</summary>
    public void Boot(string bundle)
    {
        foreach (var host in Agents.Keys)
            Install(bundle, host);
        foreach (var host in Agents.Keys)
            Start(host);
        AwaitVoters();
    }

    public void Dispose() => _machines.Dispose();

    private JsonNode? Get(string host, string path)
    {
        var (code, said) = _machines.TryOn(
            host,
            ["curl", "-s", "-f", "--max-time", "3", "http://127.0.0.1:8500/v1/" + path]
        );
        return code == 0 && said.Length > 0 ? JsonNode.Parse(said) : null;
    }
}
