namespace ConsulGen.Plan;

/// <summary>Steps that belong together, such as the restarts of a datacenter's servers.</summary>
/// <param name="Datacenter">Empty if the steps belong to several datacenters or none.</param>
public sealed record Stage(string Datacenter, string Title, ImmutableArray<Step> Steps)
{
    /// <summary>Sentences before the first step.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>Whether the servers can change in any order if the leader is last.</summary>
    public bool LeaderLast { get; init; }

    /// <summary>Makes another server the leader before the leader changes. Null before Consul 1.15.</summary>
    public StepAction? TransferLeader { get; init; }

    /// <summary>Whether its steps need earlier ones, or later steps need them.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whether its steps can run in any order, but not at the same time.</summary>
    public bool IsBatched { get; init; }

    /// <summary>Whether its steps must run in order.</summary>
    public bool NeedsOrder => IsOrdered || Steps.Any(s => s.Quorum is not null);
}

/// <summary>One instruction of a plan. It is safe after the steps before it.</summary>
/// <param name="Title">An instruction without a period, such as "Add server4".</param>
/// <param name="Hosts">Empty for the machine with the repository.</param>
public sealed record Step(string Title, ImmutableArray<string> Hosts, ImmutableArray<StepAction> Actions)
{
    /// <summary>The datacenter of its hosts and of those that its conditions ask. Empty if there is none.</summary>
    public string Datacenter { get; init; } = "";

    /// <summary>Sentences before its commands.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>Why its hosts can do it at the same time. Null if that needs no explanation.</summary>
    public string? GroupNote { get; init; }

    /// <summary>Where a step without hosts runs.</summary>
    public string Place { get; init; } = "your machine";

    /// <summary>Whether it renames its hosts, so that people still know them by their old names.</summary>
    public bool ShowsOldNames { get; init; }

    /// <summary>Null unless the leader must do this step last.</summary>
    public LeaderCheck? LeaderCheck { get; init; }

    /// <summary>The conditions for the next step.</summary>
    public ImmutableArray<WaitCondition> WaitFor { get; init; } = [];

    /// <summary>The actions that undo the step. Empty if there are none, or none are needed.</summary>
    public ImmutableArray<StepAction> RollBack { get; init; } = [];

    /// <summary>Whether <c>deploy/site.yml</c> does it too.</summary>
    public bool IsInPlaybook { get; init; }

    /// <summary>The effect on the datacenter's voters. Null if there is none.</summary>
    public QuorumEffect? Quorum { get; init; }
}

/// <summary>Commands for a server before its first step.</summary>
/// <param name="Query">Prints <c>leader = true</c> or <c>leader = false</c>.</param>
/// <param name="Transfer">Makes another server the leader. Null before Consul 1.15.</param>
public sealed record LeaderCheck(StepAction Query, StepAction? Transfer);

/// <summary>
/// One action on each host of a step. The simulator uses its type. People and playbooks get its text.
/// </summary>
/// <param name="Text">A command for root's bash, or an instruction in angle brackets.</param>
public abstract record StepAction(string Text)
{
    /// <summary>Whether the command needs <c>CONSUL_HTTP_TOKEN</c>.</summary>
    public bool NeedsToken { get; init; }

    /// <summary>Whether the command can fail for a moment, so that a playbook repeats it.</summary>
    public bool IsRetried { get; init; }

    /// <summary>Whether a person must set a variable or make a decision, so that no playbook can run it.</summary>
    public bool NeedsInput { get; init; }

    /// <summary>What a person must do, without the angle brackets. Null for a command.</summary>
    public string? ManualTask => this is Instruction or InstallConsul or FetchFile ? Text[1..^1] : null;

    /// <summary>Sends a command's output through a filter. An instruction stays as it is.</summary>
    public StepAction Pipe(string filter) => ManualTask is null ? this with { Text = $"{Text} | {filter}" } : this;

    /// <summary>A command that neither starts nor stops an agent.</summary>
    public static implicit operator StepAction(string command) => new RunCommand(command);

    public sealed override string ToString() => Text;
}

/// <summary>What install.sh does with the agent after installing its files.</summary>
public enum AfterInstall
{
    /// <summary>
    /// Starts it if it is stopped. Restarts a client if the change needs it, but never a running server.
    /// </summary>
    Start,

    /// <summary>Restarts a running server too.</summary>
    Restart,

    LeaveRunning,

    /// <summary>Nothing was installed: the files were only checked.</summary>
    OnlyCheck,
}

/// <summary>Runs the install.sh that <see cref="CopySteps"/> put on the host.</summary>
/// <param name="Force">Whether the machine doesn't have the host's address yet.</param>
public sealed record InstallFiles(
    AfterInstall Then = AfterInstall.Start,
    bool FromOldBundle = false,
    bool Force = false
) : StepAction(Command(DirectoryFor(FromOldBundle), OptionsFor(Then, Force)))
{
    /// <summary>The options of install.sh.</summary>
    public string Options => OptionsFor(Then, Force);

    /// <summary>The usual directory for a host's files, relative to root's home.</summary>
    public static string DirectoryFor(bool isOld) => isOld ? "consulgen-old" : "consulgen-new";

    /// <param name="directory">A word of a shell, relative to root's home.</param>
    public InstallFiles In(string directory) => this with { Text = Command(directory, Options) };

    private static string Command(string directory, string options) => $"~/{directory}/install.sh {options}".TrimEnd();

    private static string OptionsFor(AfterInstall then, bool force)
    {
        var option = then switch
        {
            AfterInstall.Restart => "--restart",
            AfterInstall.LeaveRunning => "--no-start",
            AfterInstall.OnlyCheck => "--dry-run",
            _ => "",
        };
        return force ? $"{option} --force".TrimStart() : option;
    }
}

/// <summary>Builds a bundle, or copies it to hosts. A playbook has its own way to do that.</summary>
/// <param name="IsForHosts">Whether it is one of the copy commands, of which there can be hundreds.</param>
public sealed record CopyBundle(string Text, bool IsForHosts = false) : StepAction(Text);

/// <summary>Puts a release of Consul on the host, beside the one that runs. install.sh switches to it.</summary>
public sealed record InstallConsul(string Version, string Path)
    : StepAction($"<put the Consul {Version} binary at `{Path}`. install.sh switches to it>");

/// <summary>Copies a file, such as a snapshot, away from the host.</summary>
public sealed record FetchFile(string Path) : StepAction($"<copy {Path} to another machine>");

/// <summary>Creates the missing secrets on the operator's machine.</summary>
/// <param name="AreFirst">Whether the cluster had no CA, gossip key or other shared secret yet.</param>
public sealed record CreateSecrets(ChangePaths Paths, bool AreFirst = false)
    : StepAction($"consulgen secrets {Paths.New.Inventory} -o {Paths.Secrets}{(AreFirst ? " --new-cluster" : "")}");

/// <summary>Writes the new bundle's ACL policies and tokens to the cluster.</summary>
public sealed record WriteAcl(ChangePaths Paths) : StepAction(Paths.Playbook(withSecrets: true, " --tags acl"));

/// <summary>A command that changes no agent's state.</summary>
internal sealed record RunCommand(string Text) : StepAction(Text);

/// <summary>Adds a temporary firewall rule for one network. There can be hundreds.</summary>
internal sealed record AllowNetwork(string Text) : StepAction(Text);

/// <summary>Loads a host's firewall rules from its files, which removes temporary rules.</summary>
internal sealed record LoadFirewall(string Text) : StepAction(Text);

/// <summary>Makes the agent leave the cluster and stop.</summary>
public sealed record LeaveCluster(string Text) : StepAction(Text);

public sealed record StopAgent(string Text) : StepAction(Text);

/// <summary>Starts the agent with its old files.</summary>
public sealed record StartAgent(string Text) : StepAction(Text);

public sealed record ReloadAgent(string Text) : StepAction(Text);

/// <summary>Writes a <see cref="JoinFile"/>.</summary>
internal sealed record WriteJoinFile(string Text) : StepAction(Text);

/// <summary>Something that a person must do.</summary>
/// <param name="Equivalent">The action that has the same effect on the agent. Null if there is none.</param>
public sealed record Instruction(string What, StepAction? Equivalent = null) : StepAction($"<{What}>");

/// <summary>A condition for the next step: as text for people, and as expected output for programs.</summary>
/// <param name="Expected">Text after a command, such as <c>4 voters, including server4</c>. Without a command, text
/// after "Wait until", such as <c>every port answers</c>.</param>
public sealed record WaitCondition(string Expected)
{
    /// <summary>The host on which <see cref="Command"/> runs. Null if a person must check the condition.</summary>
    public string? Host { get; init; }

    public StepAction? Command { get; init; }

    /// <summary>The expected output of <see cref="Command"/>. Empty if a person must check it.</summary>
    public ImmutableArray<ExpectedLine> Lines { get; init; } = [];

    /// <summary>For people, if the command changes something: an instruction without a period. Else null.</summary>
    public string? Instruction { get; init; }

    /// <summary>Seconds to wait first, because the command can report an old state.</summary>
    public int Delay { get; init; }

    /// <summary>Seconds after which a playbook gives up.</summary>
    public int Timeout { get; init; } = 120;

    /// <summary>For people, if the output is too long to read: a command that reduces it, and its result.</summary>
    public (StepAction Command, string Expected)? Summary { get; init; }

    public static WaitCondition Create(
        string host,
        StepAction command,
        string expected,
        params ReadOnlySpan<ExpectedLine> lines
    ) =>
        new(expected)
        {
            Host = host,
            Command = command,
            Lines = [.. lines],
        };
}

/// <summary>Expected lines in a command's output.</summary>
/// <param name="Pattern">A POSIX extended regular expression, as for <c>grep -E</c>.</param>
/// <param name="Count">The number of matching lines. Null for one or more.</param>
public sealed record ExpectedLine(string Pattern, int? Count = null)
{
    /// <summary>Whether the number of matches before the step is also enough.</summary>
    public bool AcceptsPreviousCount { get; init; }

    /// <summary>Whether <see cref="Count"/> is a minimum, and counts matches instead of lines.</summary>
    public bool OrMore { get; init; }

    /// <summary>Escapes special characters.</summary>
    public static string Escape(string text) =>
        string.Concat(
            text.Select(c => ".[\\()*+?{|^$".Contains(c, StringComparison.Ordinal) ? $"\\{c}" : c.ToString())
        );
}
