using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What <c>setup.sh</c> does with directories. It takes none from the machine's other programs.</summary>
internal sealed partial class SetupDirectories
{
    private readonly List<CopiedFile> _files;

    /// <summary>The directories that get their own owner and mode.</summary>
    private readonly List<string> _owned = [];

    /// <summary>The directories with only our files: the agent's own configuration, and that of its apps.</summary>
    private readonly List<string> _ownTrees = [];

    /// <param name="files">All files of the copy.</param>
    /// <param name="forOtherUsers">Those of them that a program without root's rights may read.</param>
    public SetupDirectories(Host host, List<CopiedFile> files, List<CopiedFile> forOtherUsers)
    {
        _files = files;
        var agent = host as Agent;
        if (agent is not null)
            AddDirectories(agent);
        foreach (var file in forOtherUsers)
            if (file is not { Owner: "root", Group: "root", Mode: [.., < '4'] })
                AddParents(file.Path);
        OwnParents.Sort(StringComparer.Ordinal);
        SharedParents.Sort(StringComparer.Ordinal);
        if (agent is not null && SharedParents.Count > 0)
            RequireConfiguration(agent);
    }

    /// <summary>The commands that give a new agent its data directory, and the agent's directories above it.</summary>
    public List<string> ForData { get; } = [];

    /// <summary>The commands for the agent's other directories. Parents come first.</summary>
    public List<string> ForOthers { get; } = [];

    /// <summary>The directories that only the copy creates, and that other users than root must enter.</summary>
    public List<string> OwnParents { get; } = [];

    /// <summary>Like <see cref="OwnParents"/>, but another program may have created them.</summary>
    public List<string> SharedParents { get; } = [];

    /// <summary>
    /// A script for sed that turns the paths of the machine's other agents into ours, so that their files keep no
    /// shared parent closed. Null unless a directory in <c>config_dir</c> is named after the agent.
    /// </summary>
    public string? OtherAgentsAsOurs { get; private set; }

    /// <summary>The checks that the agent can use the directories that the script may leave alone.</summary>
    public List<SetupScript.Check> Checks { get; } = [];

    /// <summary>Whether no other program needs the directory, as they do if it has Consul's binary.</summary>
    private static bool HasOwnConfigDirectory(Agent agent) =>
        ConsulName().IsMatch(agent.Install.ConfigDir)
        && !StandardDirectories.IsBelow(agent.Install.Binary, agent.Install.ConfigDir);

    private static string Install(string path, string mode, string owner, string group) =>
        $"install -d -m {mode} -o {Shell.Word(owner)} -g {Shell.Word(group)} {Shell.Word(path)}";

    private static string TestAsAgent(Agent agent, string test, string path) =>
        $"runuser -u {Shell.Word(agent.Install.User)} -g {Shell.Word(agent.Install.Group)} -- test {test} "
        + Shell.Word(path);

    /// <summary>The name can be a whole directory, as in <c>/data/consul/s1/</c>, or end one after a dash.</summary>
    private static string? ReplaceOtherNames(string directory, string name)
    {
        var separator = Math.Max(
            directory.LastIndexOf($"/{name}/", StringComparison.Ordinal),
            directory.LastIndexOf($"-{name}/", StringComparison.Ordinal)
        );
        var start = directory[..(separator + 1)];
        return ConsulName().IsMatch(start) && PlainPath().IsMatch(directory)
            ? $"s,^{start}[^/]*/,{start}{name}/,"
            : null;
    }

    private static string ParentOf(string path) => path[..path.LastIndexOf('/')];

    private void AddDirectories(Agent agent)
    {
        var data = agent.DataDirectory is { } directory ? agent.ResolveLinks(directory.TrimEnd('/')) : null;
        List<string> output = [.. AgentPaths.OutputDirectories(agent)];
        foreach (var written in AgentPaths.ListCreatedAtStart(agent))
            AddWritten(agent, written, data is not null && StandardDirectories.IsBelow(data, written.Path), output);
        foreach (var path in output.ConvertAll(Shell.Word))
            ForOthers.Add($"[ -e {path} ] || install -d {path}");
        if (!agent.Apps.IsEmpty)
            _ownTrees.Add(ParentOf(agent.Apps[0].DirectoryOn(agent)));
        if (!HasOwnConfigDirectory(agent) || agent.Install.ConfigDir == data)
            return;
        foreach (var one in AgentPaths.Directories(agent))
        {
            if (one.Path != agent.Install.ConfigDir || one.Mode.Length == 0)
                continue;
            var path = agent.ResolveLinks(one.Path);
            ForOthers.Add(Install(path, one.Mode, one.Owner, agent.Install.Group));
            _owned.Add(path);
            _ownTrees.Add(path);
        }
    }

    /// <param name="output">The directories for the output of the agent's unit or program.</param>
    private void AddWritten(Agent agent, HostDirectory directory, bool hasData, List<string> output)
    {
        var commands = hasData ? ForData : ForOthers;
        var path = Shell.Word(directory.Path);
        var install = Install(directory.Path, directory.Mode, directory.Owner, directory.Group);
        if (_owned.Find(other => StandardDirectories.IsBelow(directory.Path, other)) is { } parent)
        {
            // In the agent's own directory, an existing path can be a link that the agent has put there.
            commands.Add($"[ ! -d {Shell.Word(parent)} ] || [ -e {path} ] || {install}");
        }
        else
        {
            var entries = $"ls -A -I lost+found {IgnoreOwnEntries(agent, directory.Path, output)}{path}";
            commands.Add($"[ -e {path} ] || install -d {path}");
            commands.Add($"[ ! -O {path} ] || [ -k {path} ] || [ -n \"$({entries})\" ] || {install}");
        }

        _owned.Add(directory.Path);
        // Below /tmp, the agent creates a missing directory itself.
        if (StandardDirectories.IsWorldWritable(ParentOf(directory.Path)))
            return;
        var advice = hasData ? "Mount its disk, or give it" : "Give it";
        var problem = $"The agent cannot write to {directory.Path}. {advice} to {agent.Install.User}.";
        if (!StandardDirectories.IsOnEveryMachine(ParentOf(directory.Path)))
            problem += " That user must also be able to enter its parents.";
        Checks.Add(new(TestAsAgent(agent, "-w", directory.Path), problem));
    }

    /// <summary>The names in a directory of a new agent that lead to its own files, as options of <c>ls</c>.</summary>
    private string IgnoreOwnEntries(Agent agent, string directory, List<string> output)
    {
        List<string> paths = [.. output, agent.Install.ConfigDir, agent.Install.Binary];
        foreach (var file in _files)
            paths.Add(file.Path);
        paths.RemoveAll(path => path == directory || !StandardDirectories.IsBelow(path, directory));
        var names = paths.Select(path => path[directory.Length..].Split('/')[1]);
        return paths.Count == 0 ? "" : string.Concat(names.Distinct().Select(name => $"-I {Shell.Word(name)} "));
    }

    private void AddParents(string file)
    {
        for (var path = ParentOf(file); !StandardDirectories.IsOnEveryMachine(path); path = ParentOf(path))
        {
            if (OwnParents.Contains(path) || SharedParents.Contains(path))
                return;
            if (_owned.Contains(path))
                continue;
            if (_ownTrees.Exists(tree => StandardDirectories.IsBelow(path, tree)))
                OwnParents.Add(path);
            else if (!IsOfSystem(path))
                SharedParents.Add(path);
        }

        // Packages create directories such as /etc/sudoers.d, and some must stay closed.
        static bool IsOfSystem(string path) =>
            path.Split('/') is [_, "root", ..] or [_, "etc", "ssl" or "pki", ..]
            || (
                StandardDirectories.OwnerOf(path) == DirectoryOwner.System
                && StandardDirectories.OwnerOf(ParentOf(path)) == DirectoryOwner.Shared
            );
    }

    private void RequireConfiguration(Agent agent)
    {
        var path = agent.ResolveLinks(agent.Install.ConfigDir);
        if (!SharedParents.Exists(parent => StandardDirectories.IsBelow(path, parent)))
            return;
        var problem = $"The agent cannot read {path}. Open it and its parents to {agent.Install.User}.";
        Checks.Insert(0, new(TestAsAgent(agent, "-r", path), problem));
        OtherAgentsAsOurs = ReplaceOtherNames(path + "/", agent.NodeName);
    }

    /// <summary>A path that needs no escaping in a script for sed.</summary>
    [GeneratedRegex(@"^[\w./-]+\z")]
    private static partial Regex PlainPath();

    /// <summary>A directory such as <c>consul</c>, <c>consul.d</c> or <c>consul-server1</c>, or one below it.</summary>
    [GeneratedRegex(@"/consul(?!-template)(?:[-_./0-9]|\z)")]
    private static partial Regex ConsulName();
}
