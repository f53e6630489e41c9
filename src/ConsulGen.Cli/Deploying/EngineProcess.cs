using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The deployment engine as a process, with a Unix socket for messages. It is always the engine of this version of
/// ConsulGen, in a private directory, and never the code in the bundle.
/// </summary>
internal sealed class EngineProcess : IDisposable
{
    private const int ShownOutputLines = 20;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("consulgen-");
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _exited = new();
    private Process? _process;
    private Task<string[]>? _output;
    private NetworkStream? _connection;
    private StreamReader? _reader;

    /// <summary>Whether the engine has connected. Before that, it changes and locks nothing.</summary>
    public bool IsConnected => _connection is not null;

    /// <summary>Refuses what needs the engine or Ansible on Windows, where neither runs.</summary>
    /// <param name="task">The subject of the message, such as a command.</param>
    /// <exception cref="InputException">This is Windows.</exception>
    public static void RequireUnix(string task)
    {
        if (OperatingSystem.IsWindows())
            throw new InputException(
                $"{task} needs Linux or macOS. On Windows, install ConsulGen in WSL, and run this command there. "
                    + "Nothing was changed."
            );
    }

    /// <param name="variables">Without the prefix <c>consulgen_</c>.</param>
    /// <param name="arguments">For <c>ansible-playbook</c>.</param>
    /// <exception cref="InputException">Ansible or Python is missing, or there is nothing to reach.</exception>
    public void Start(
        Workspace workspace,
        LauncherOptions options,
        IEnumerable<(string Name, JsonNode? Value)> variables,
        IEnumerable<string> arguments
    )
    {
        var topology = workspace.Topology;
        if (!topology.IsDeployable)
            throw new InputException("The inventory manages no host. To manage only its cluster, set `deploy.api`.");
        var bundle = workspace.StageBundle(PathOf("bundle"));
        _listener.Bind(new UnixDomainSocketEndPoint(PathOf("socket")));
        _listener.Listen(1);
        WriteVariables([
            .. variables,
            ("bundle", bundle),
            ("secrets", Path.GetFullPath(workspace.SecretsDirectory)),
            ("api", topology.Deploy.Api),
            ("allow_http", topology.Deploy.AllowsHttp),
            ("launcher", PathOf("socket")),
            ("inventory_arguments", options.DescribeInventory()),
            ("output_arguments", options.Output == "output" ? null : Shell.Line("-o", options.Output)),
            ("commit", options is ChangeOptions ? DescribeCommit(options.Inventory, workspace.Git) : null),
        ]);
        var start = topology.SshHosts.Any()
            ? CreateAnsibleCommand(topology, bundle, [.. arguments, .. options.Rest])
            : new ProcessStartInfo("python3", [$"{bundle}/deploy/run.py", PathOf("variables.json")]);
        foreach (var (name, value) in options.ListAnsibleDefaults())
            start.Environment.TryAdd(name, value);
        // Otherwise, Ansible only warns about a typo in its own --limit, and nobody sees that.
        start.Environment["ANSIBLE_HOST_PATTERN_MISMATCH"] = "error";
        Start(VaultPasswords.WithPassword(start, options.VaultPasswordFile));
    }

    /// <summary>The next message. Null if the engine has ended.</summary>
    public async Task<EngineMessage?> ReceiveAsync()
    {
        try
        {
            _connection ??= new NetworkStream(await _listener.AcceptAsync(_exited.Token), ownsSocket: true);
            _reader ??= new StreamReader(_connection);
            var line = await _reader.ReadLineAsync(_exited.Token);
            return line is null ? null : JsonSerializer.Deserialize(line, EngineJson.Default.EngineMessage);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or JsonException)
        {
            return null;
        }
    }

    public void Send(string name, JsonNode? value) => Send(new JsonObject { [name] = value });

    public void Send(JsonObject message)
    {
        try
        {
            _connection?.Write(Encoding.UTF8.GetBytes(message.ToJsonString() + "\n"));
        }
        catch (IOException)
        {
            // The engine has ended, as the next message shows.
        }
    }

    /// <summary>Waits for the process. Returns why it has ended without a result.</summary>
    public DeployException DescribeFailure()
    {
        _process!.WaitForExit();
        var output = _output!.Wait(TimeSpan.FromSeconds(1)) ? _output.Result : [];
        var lines = output.SelectMany(text => text.Split('\n')).Where(line => line.Trim().Length > 0);
        var lastLines = string.Join('\n', lines.TakeLast(ShownOutputLines));
        return new DeployException(
            $"{_process.StartInfo.FileName} has ended with exit code {_process.ExitCode}, and without a result."
                + (IsConnected ? "" : " Nothing was changed."),
            AnsibleVersion.ExplainFailure(_process.StartInfo.FileName, lastLines)
        );
    }

    public void Kill() => _process?.Kill(entireProcessTree: true);

    /// <summary>
    /// Closes the socket, which stops the engine after its current step. The engine needs its files until it ends, so
    /// they are deleted last.
    /// </summary>
    public void Dispose()
    {
        _reader?.Dispose();
        _connection?.Dispose();
        _listener.Dispose();
        _process?.WaitForExit();
        _process?.Dispose();
        _directory.Delete(recursive: true);
    }

    /// <summary>The inventory's commit, for the cluster's record. Null if Git doesn't tell.</summary>
    public static string? DescribeCommit(string inventory, GitSession git)
    {
        try
        {
            // The run itself has put a lock into the directory of secrets.
            return git.FindRepository(inventory)?.DescribeHead(ignoredName: SecretsDirectory.Lock);
        }
        catch (InputException)
        {
            // Nothing depends on this note, so a machine without Git can still deploy.
            return null;
        }
    }

    private ProcessStartInfo CreateAnsibleCommand(Topology topology, string bundle, string[] arguments)
    {
        var input = topology.Deploy.Ansible ?? new AnsibleInput([$"{bundle}/deploy/inventory.yml"]);
        if (input.Sources.Select(UserPath.ExpandHome).FirstOrDefault(source => !Path.Exists(source)) is { } missing)
            throw new InputException($"{missing} doesn't exist. Correct `deploy.ansible_inventory`.");
        // Ansible reads variables only beside the playbook that it runs, so link the team's there.
        if (AnsibleSources.FindPlaybookDirectory(input) is { } playbooks)
            foreach (var name in AnsibleSources.VariableDirectories)
                if (Directory.Exists(Path.Join(playbooks, name)))
                    Directory.CreateSymbolicLink($"{bundle}/deploy/{name}", Path.Join(playbooks, name));
        string[] playbook = [$"{bundle}/deploy/site.yml", "-e", "@" + PathOf("variables.json")];
        return new("ansible-playbook", [.. AnsibleSources.ListArguments(input), .. playbook, .. arguments]);
    }

    private void Start(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            _process = NativeMethods.WithInterruptBlocked(() => Process.Start(start)!);
        }
        catch (Win32Exception)
        {
            var package = start.FileName == "python3" ? "Python 3" : "it with `pipx install ansible-core`";
            throw new InputException($"{start.FileName} is not in the PATH. Install {package}. Nothing was changed.");
        }

        _output = Task.WhenAll(_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
        // A process that Ansible has forked can keep the socket open. Messages that were sent still arrive.
        _process.Exited += (_, _) => _exited.CancelAfter(TimeSpan.FromSeconds(1));
        _process.EnableRaisingEvents = true;
    }

    /// <summary>Options that aren't set are left out, so that the variables of the user's inventory apply.</summary>
    private void WriteVariables(IEnumerable<(string Name, JsonNode? Value)> variables)
    {
        var json = new JsonObject();
        foreach (var (name, value) in variables)
            if (value is not null && value.GetValueKind() != JsonValueKind.False)
                json["consulgen_" + name] = value;
        File.WriteAllText(PathOf("variables.json"), json.ToJsonString());
    }

    private string PathOf(string name) => Path.Join(_directory.FullName, name);
}
