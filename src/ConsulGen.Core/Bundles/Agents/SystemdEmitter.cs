using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes an agent's systemd unit. The inventory's directives have priority. Tried with systemd 252 and Consul 1.1.0 to
/// 1.10.11.
/// </summary>
internal sealed class SystemdEmitter : IAgentEmitter, ICachedEmitter
{
    public FileKind Kind => FileKind.Unit;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates) =>
        agent.Install.Systemd
            ? [HostFile.CreateUnit($"{agent.Install.UnitDir}/{agent.Install.Unit}.service", Render(agent, templates))]
            : [];

    public static IniFile Render(Agent agent, TemplateSet templates)
    {
        var unit = IniFile.Parse(templates.Render("consul.service", Systemd.Argument, new SystemdModel(agent)));
        Systemd.Override(unit, agent.Systemd);
        var assignments = agent.Variables.Select(variable => Systemd.Assignment(variable.Name, variable.Text));
        Systemd.Override(unit, MapValue.Nest(["Service", "Environment"], ListValue.From(assignments)));
        StartGuards.AddToUnit(unit, agent);
        return unit;
    }
}

internal sealed class SystemdModel(Agent agent) : ITemplateModel
{
    private const string Run = "/run/";
    private const long StandardFileLimit = 65536;

    private static readonly string[] TempDirectories = ["/tmp", "/var/tmp"];
    private static readonly string[] HomeDirectories = ["/home", "/root", "/run/user"];

    private readonly List<string> _writtenDirectories = [.. AgentPaths.WritableDirectories(agent)];
    private readonly List<string> _readFiles = [.. AgentFiles.ReadFiles(agent), agent.Install.Binary];

    public string NodeName => agent.Name;

    public string Unit => agent.Install.Unit;

    public string Role => agent.Role.Name;

    public string Datacenter => agent.Datacenter;

    public string User => agent.Install.User;

    public string Group => agent.Install.Group;

    /// <inheritdoc cref="UnitNeed.FindSocketGroup"/>
    public string? SocketGroup => UnitNeed.FindSocketGroup(agent)?.Name;

    /// <inheritdoc cref="RequiredMounts"/>
    public IEnumerable<string> Mounts =>
        RequiredMounts.ListFor(
            agent,
            [.. _writtenDirectories, .. TemporaryDirectories, .. AgentPaths.OutputDirectories(agent)]
        );

    public string Binary => agent.Install.Binary;

    public string ConfigDir => agent.Install.ConfigDir;

    public string ConfigFile => AgentConfigFile.PathOf(agent);

    /// <summary>Whether the agent may start commands, for script checks, watches or <c>consul exec</c>.</summary>
    public bool RunsCommands => AgentScript.MayRunAny(agent);

    /// <inheritdoc cref="Bundles.ApiWait.CreateCommand"/>
    public string? ApiWait => Bundles.ApiWait.CreateCommand(agent);

    public string StopSeconds { get; } = ServiceTimes.Stop;

    /// <summary>The limit of open files, which is at least what the agent's settings need.</summary>
    public string FileLimit =>
        Math.Max(StandardFileLimit, RequiredFileLimit.ForAgent(agent)).ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// The directories outside /run that the agent can write to. systemd doesn't start the agent if one of them is
    /// missing. /tmp is empty after a reboot, so /tmp and /var/tmp are listed in place of their subdirectories.
    /// </summary>
    public IEnumerable<string> WritableDirectories =>
        _writtenDirectories
            .Where(path => !path.StartsWith(Run, StringComparison.Ordinal))
            .Select(path => Array.Find(TempDirectories, top => StandardDirectories.IsBelow(path, top)) ?? path)
            .Distinct();

    /// <summary>The agent's directories below /run, relative to /run. systemd creates them at each start.</summary>
    public IEnumerable<string> RuntimeDirectories =>
        _writtenDirectories
            .Where(path => path.StartsWith(Run, StringComparison.Ordinal))
            .Select(path => path[Run.Length..]);

    public string RuntimeDirectoryMode => AgentPaths.ModeOf(agent, "/run");

    public bool HasSandbox => agent.Install.HasSandbox;

    public bool UsesHome => UsesPathBelow(HomeDirectories) || AddsPathBelow(HomeDirectories);

    public bool UsesTmp => UsesPathBelow(TempDirectories);

    /// <summary>Whether the agent listens on a port below 1024.</summary>
    public bool HasPrivilegedPort => PortName.All.Any(name => agent.Ports[name.Name].Number is > 0 and < 1024);

    /// <summary>
    /// The directories that the inventory sets as TMPDIR, except /tmp and /var/tmp, which are always writable.
    /// Servers write each snapshot to TMPDIR first (hashicorp/consul issue 3997). Other programs can share the
    /// directory, so ConsulGen doesn't create it or change its owner.
    /// </summary>
    public IEnumerable<string> TemporaryDirectories =>
        from variable in AgentVariable.ListAll(agent)
        where variable.Name == "TMPDIR"
        let path = variable.Text.TrimEnd('/')
        where NamePatterns.IsAbsolutePath(path) && !TempDirectories.Contains(path)
        select path;

    /// <summary>Whether the inventory's <c>ReadWritePaths</c> has such a path. The sandbox would hide it.</summary>
    private bool AddsPathBelow(string[] directories) =>
        (agent.Systemd.At("Service", "ReadWritePaths")?.Texts() ?? [])
            .SelectMany(Systemd.SplitWords)
            .Any(path => Array.Exists(directories, top => StandardDirectories.IsBelow(path.TrimStart('-', '+'), top)));

    private bool UsesPathBelow(string[] directories) =>
        _readFiles
            .Concat(_writtenDirectories)
            .Concat(TemporaryDirectories)
            .Append(ConfigDir)
            .Any(path => Array.Exists(directories, top => StandardDirectories.IsBelow(path, top)));
}
