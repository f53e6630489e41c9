using System.Diagnostics;
using System.Runtime.InteropServices;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Runs the deployment engine for a command. It shows the progress, passes on questions, and turns Ctrl-C or a
/// hangup into a request to stop after the current step.
/// </summary>
internal sealed class Launcher(Workspace workspace, LauncherOptions options, CliContext context)
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(0.2);

    private readonly StepDisplay _steps = new(context);
    private AnsibleVault? _vault;
    private int _interrupts;
    private int _handledInterrupts;

    /// <summary>Returns whether the engine may do what its preview shows.</summary>
    public Func<EngineMessage, Confirmation> Confirm { get; set; } = _ => Confirmation.Declined;

    /// <summary>Runs the user's command with these environment variables, and returns when it has ended.</summary>
    public Action<Dictionary<string, string>> RunSession { get; set; } = _ => { };

    /// <summary>The pattern of <c>--limit</c>, or null for all hosts.</summary>
    public string? Limit { get; init; }

    /// <summary>For the history: what the confirmed plan changes, in a line. Empty if only its steps say.</summary>
    public string Change { get; set; } = "";

    /// <summary>For the engine's command <c>read</c>. It can send requests until it returns.</summary>
    public Action<ApiReader> Read { get; set; } = _ => { };

    /// <param name="command">The engine's <c>consulgen_command</c>.</param>
    /// <param name="arguments">For <c>ansible-playbook</c>.</param>
    /// <returns>The engine's result.</returns>
    /// <exception cref="DeployException">The engine has ended without one.</exception>
    public EngineMessage Run(string command, params IEnumerable<string> arguments)
    {
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, CountInterrupt);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, CountInterrupt);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, NoteHangUp);
        using var engine = new EngineProcess();
        (string, JsonNode?)[] own = [("command", command), ("log", options.Log), ("default_log", FindDefaultLog())];
        if (command is "restore" or "recover" or "restart" or "deploy")
            own = [.. own, ("apps", AppStates.Describe(workspace.Topology))];
        if (command is "restore")
            own = [.. own, ("key_readers", AppStates.DescribeKeyReaders(workspace.Topology))];
        if (command is "restart")
            own = [.. own, ("caller_caches", AppStates.DescribeCaches(workspace.Topology))];
        if (Limit is not null)
            own = [.. own, ("limit", Limit), ("limit_names", ListLimitNames())];
        engine.Start(workspace, options, [.. own, .. options.ListVariables()], arguments);
        return context.Progress.Pause(() => HandleMessages(engine));
    }

    /// <summary>Reads a line from the terminal. Null after Ctrl-C or Ctrl-D.</summary>
    /// <param name="help">What to do without a terminal.</param>
    /// <exception cref="InputException">There is no terminal.</exception>
    public string? Ask(string question, string help)
    {
        context.Out.Flush();
        if (!context.IsInteractive)
            throw new InputException($"There is no terminal to ask for a confirmation. {help} Nothing was changed.");
        context.Error.Write($"\n{question} ");
        var answer = Task.Run(context.In.ReadLine);
        while (!answer.Wait(RefreshInterval) && _interrupts == 0)
            continue;
        context.Error.WriteLine();
        _handledInterrupts = _interrupts;
        return _interrupts == 0 ? answer.Result?.Trim() : null;
    }

    /// <inheritdoc cref="Ask"/>
    public bool AskYesOrNo(string question, string help) =>
        Ask(question + " [y/N]", help)?.ToLowerInvariant() is "y" or "yes";

    /// <summary>Prints what may be lost, and asks unless options have accepted that.</summary>
    public bool ConfirmLoss(EngineMessage question, bool isAccepted)
    {
        string[] prune = question.Prune.Count == 0 ? [] : ["--prune", NameList.Format(question.Prune)];
        if (question.Prune.Count > 0)
            question.Text += $"\nThis also removes {HostNames.Short(question.Prune)}.";
        return ConfirmText(question, isAccepted, Shell.Line(["--yes", "--accept", "data-lost", .. prune]));
    }

    /// <param name="confirmingOptions">What to add without a terminal.</param>
    public bool ConfirmText(EngineMessage question, bool isAccepted, string confirmingOptions)
    {
        context.Out.Write(question.Text + "\n");
        context.Out.Flush();
        return isAccepted || AskYesOrNo("Go on?", $"To confirm this, add {confirmingOptions}.");
    }

    /// <summary>Prints a result, except its summary.</summary>
    /// <returns>The exit code.</returns>
    public int Report(EngineMessage result)
    {
        foreach (var line in result.Lines)
            context.Out.WriteLine(line);
        context.Out.Flush();
        foreach (var note in result.Notes)
            context.Note("Note: " + note);
        foreach (var task in result.Pending)
            context.Error.Write($"{Paint("Pending:", "33;1")} {task}\n");
        foreach (var error in result.Errors)
            context.Error.Write($"{Paint("Error:", "31;1")} {error.Text}\n");
        return result.HasSucceeded ? ExitCode.Ok : ExitCode.GateFails;
    }

    /// <summary>Colors a text for standard error.</summary>
    /// <param name="tone">ANSI codes.</param>
    public string Paint(string text, string tone)
    {
        var isLog = options.Color == ColorMode.Auto && context.TerminalWidth is null;
        var hasColor = !isLog && context.UseColor(options.Color);
        if (context.Error is SanitizingWriter error)
            error.AllowsColor = hasColor;
        return new LocationText(hasColor).Paint(text, tone);
    }

    /// <summary>Runs a command whose logic and text are all in the engine.</summary>
    /// <returns>The exit code.</returns>
    public int RunAndReport(string command, params IEnumerable<string> arguments)
    {
        var result = Run(command, arguments);
        var code = Report(result);
        context.Note(result.Summary);
        return code;
    }

    /// <summary>For each name of a host, role or group, the keys of its hosts, such as <c>dc1/web1</c>.</summary>
    private JsonObject ListLimitNames()
    {
        var names =
            from datacenter in workspace.Inventory.Inventory.Datacenters
            from host in datacenter.Hosts
            let key = $"{datacenter.Name}/{host.Name}"
            from name in (string[])[key, host.Name, host.Role.Key, .. host.Group?.Split('/') ?? []]
            group key by name;
        return new(names.Select(keys => KeyValuePair.Create(keys.Key, (JsonNode?)JsonText.List(keys))));
    }

    /// <summary>
    /// Returns a path for the log, in the state directory of the XDG Base Directory Specification. Null if the user has
    /// no home directory.
    /// </summary>
    private string? FindDefaultLog()
    {
        string? state = null;
        if (context.Variable("XDG_STATE_HOME") is { } stateHome && stateHome.StartsWith('/'))
            state = stateHome;
        else if (context.Variable("HOME") is { } home && home.StartsWith('/'))
            state = $"{home}/.local/state";
        var time = context.Clock.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        return state is null ? null : $"{state}/consulgen/{workspace.Topology.Name}-{time}-{Environment.ProcessId}.log";
    }

    private void CountInterrupt(PosixSignalContext signal)
    {
        signal.Cancel = true;
        Interlocked.Increment(ref _interrupts);
    }

    /// <summary>
    /// Counts all hangups as one interrupt. A closing terminal can send several, and a second interrupt would stop the
    /// engine at once.
    /// </summary>
    private void NoteHangUp(PosixSignalContext signal)
    {
        signal.Cancel = true;
        Interlocked.CompareExchange(ref _interrupts, 1, 0);
    }

    private EngineMessage HandleMessages(EngineProcess engine)
    {
        while (Receive(engine) is { } message)
            switch (message.Event)
            {
                case "step":
                    _steps.Start(message.Text);
                    break;
                case "wait":
                    _steps.Wait(message.Text);
                    break;
                case "wait-end":
                    _steps.EndWait(message.Text);
                    break;
                case "count":
                    _steps.Count(message.Text);
                    break;
                case "line":
                    _steps.AddLine(message.Text);
                    break;
                case "secrets":
                    engine.Send("files", workspace.ListUnsavedSecrets());
                    break;
                case "preview":
                    _steps.Finish(hasFailed: false);
                    var confirmation = _interrupts == 0 ? Confirm(message) : Confirmation.Declined;
                    engine.Send(
                        new JsonObject
                        {
                            ["approvals"] = confirmation.IsConfirmed ? JsonText.List(confirmation.Approvals) : null,
                            ["change"] = Change,
                        }
                    );
                    break;
                case "session":
                    if (_interrupts == 0)
                        RunSession(message.Variables);
                    // Ctrl-C was meant for that command, and the engine must still clean up.
                    _handledInterrupts = _interrupts = 0;
                    engine.Send("ended", true);
                    break;
                case "responses":
                    Read(paths => Get(engine, paths));
                    engine.Send("paths", null);
                    break;
                case "decrypt":
                    Decrypt(engine, message);
                    break;
                case "result":
                    _steps.Finish(hasFailed: message.Errors.Count > 0 && _interrupts == 0);
                    return message;
            }

        _steps.Finish(hasFailed: true);
        throw engine.DescribeFailure();
    }

    private List<Observation<JsonNode>> Get(EngineProcess engine, IReadOnlyList<string> paths)
    {
        engine.Send("paths", JsonText.List(paths));
        // If a host is slow, notices come before the answer.
        while (Receive(engine) is { } message)
        {
            if (message.Errors is [var error, ..])
                throw new DeployException(error.Text);
            if (message.Event == "responses")
                return message.Responses;
            if (message.Event == "decrypt")
                Decrypt(engine, message);
        }

        throw engine.DescribeFailure();
    }

    /// <summary>Decrypts a file for an engine that runs without Ansible, and sends it the text or the error.</summary>
    private void Decrypt(EngineProcess engine, EngineMessage request)
    {
        try
        {
            _vault ??= workspace.Vault ?? VaultPasswords.FindVault(options.VaultPasswordFile, context);
            engine.Send("text", AnsibleVault.Decrypt(_vault, request.Text, request.Path));
        }
        catch (SecretsException e)
        {
            engine.Send("error", e.Message);
        }
    }

    private EngineMessage? Receive(EngineProcess engine)
    {
        var receiving = engine.ReceiveAsync();
        do
        {
            if (_handledInterrupts < _interrupts)
                Interrupt(engine);
            _steps.Refresh();
        } while (!receiving.Wait(RefreshInterval));
        return receiving.Result;
    }

    private void Interrupt(EngineProcess engine)
    {
        if (++_handledInterrupts == 1 && engine.IsConnected)
        {
            engine.Send("stop", true);
            context.Error.Write("\nStopping after the current step. To stop at once, press Ctrl-C again.\n");
            return;
        }

        engine.Kill();
        // Turn the terminal's echo back on, because Ansible may have been asking for a password.
        if (context.IsInteractive)
            ExternalProgram.Run(new ProcessStartInfo("stty", ["echo"]));
        throw new DeployException(
            engine.IsConnected
                ? "Stopped in the middle of a step. To finish it, run the command again with --take-lock."
                : "Stopped. Nothing was changed."
        );
    }
}
