using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The variables of <c>consul.service</c>.</summary>
internal sealed record SystemdModel : ITemplateModel
{
    private const string Run = "/run/";
    private const long StandardFileLimit = 65536;

    private static readonly string[] TempDirectories = ["/tmp", "/var/tmp"];
    private static readonly string[] HomeDirectories = ["/home", "/root", "/run/user"];

    /// <summary>Empty unless the template uses it, so that hosts can share the unit.</summary>
    public required string NodeName { get; init; }

    public required string Unit { get; init; }

    public required string Role { get; init; }

    public required string Datacenter { get; init; }

    public required string User { get; init; }

    public required string Group { get; init; }

    /// <inheritdoc cref="UnitNeed.FindSocketGroup"/>
    public required string? SocketGroup { get; init; }

    /// <inheritdoc cref="RequiredMounts"/>
    public required EquatableList<string> Mounts { get; init; }

    public required string Binary { get; init; }

    public required string ConfigDir { get; init; }

    public required string ConfigFile { get; init; }

    /// <summary>Whether the agent may start commands, for script checks, watches or <c>consul exec</c>.</summary>
    public required bool RunsCommands { get; init; }

    /// <inheritdoc cref="Bundles.ApiWait.CreateCommand"/>
    public required string? ApiWait { get; init; }

    public string StopSeconds { get; } = ServiceTimes.Stop;

    /// <summary>The limit of open files, which is at least what the agent's settings need.</summary>
    public required string FileLimit { get; init; }

    /// <summary>
    /// The directories outside /run that the agent can write to. systemd doesn't start the agent if one of them is
    /// missing. /tmp is empty after a reboot, so /tmp and /var/tmp are listed in place of their subdirectories.
    /// </summary>
    public required EquatableList<string> WritableDirectories { get; init; }

    /// <summary>The agent's directories below /run, relative to /run. systemd creates them at each start.</summary>
    public required EquatableList<string> RuntimeDirectories { get; init; }

    public required string RuntimeDirectoryMode { get; init; }

    public required bool HasSandbox { get; init; }

    public required bool UsesHome { get; init; }

    public required bool UsesTmp { get; init; }

    /// <summary>Whether the agent listens on a port below 1024.</summary>
    public required bool HasPrivilegedPort { get; init; }

    /// <summary>
    /// The directories that the inventory sets as TMPDIR, except /tmp and /var/tmp, which are always writable.
    /// Servers write each snapshot to TMPDIR first (hashicorp/consul issue 3997). Other programs can share the
    /// directory, so ConsulGen doesn't create it or change its owner.
    /// </summary>
    public required EquatableList<string> TemporaryDirectories { get; init; }

    public static SystemdModel FromAgent(Agent agent, bool withName)
    {
        var install = agent.Install;
        var written = AgentPaths.WritableDirectories(agent);
        EquatableList<string> temporary = [.. ListTemporaryDirectories(agent)];
        List<string> used = [install.Binary, install.ConfigDir, .. written, .. temporary];
        used.AddRange(AgentFiles.ReadFiles(agent));
        var mounts = RequiredMounts.ListFor(agent, [.. written, .. temporary, .. AgentPaths.OutputDirectories(agent)]);
        var fileLimit = Math.Max(StandardFileLimit, RequiredFileLimit.ForAgent(agent));
        return new SystemdModel
        {
            NodeName = withName ? agent.Name : "",
            Unit = install.Unit,
            Role = agent.Role.Name,
            Datacenter = agent.Datacenter,
            User = install.User,
            Group = install.Group,
            SocketGroup = UnitNeed.FindSocketGroup(agent)?.Name,
            Mounts = [.. mounts],
            Binary = install.Binary,
            ConfigDir = install.ConfigDir,
            ConfigFile = AgentConfigFile.PathOf(agent),
            RunsCommands = AgentScript.MayRunAny(agent),
            ApiWait = Bundles.ApiWait.CreateCommand(agent),
            FileLimit = fileLimit.ToString(CultureInfo.InvariantCulture),
            WritableDirectories = [.. written.Where(path => !IsBelowRun(path)).Select(ToTempRoot).Distinct()],
            RuntimeDirectories = [.. written.Where(IsBelowRun).Select(path => path[Run.Length..])],
            RuntimeDirectoryMode = AgentPaths.ModeOf(agent, "/run"),
            HasSandbox = install.HasSandbox,
            UsesHome = used.Concat(ListAddedPaths(agent)).Any(path => FindParent(path, HomeDirectories) is not null),
            UsesTmp = used.Exists(path => FindParent(path, TempDirectories) is not null),
            HasPrivilegedPort = PortName.All.Any(name => agent.Ports[name.Name].Number is > 0 and < 1024),
            TemporaryDirectories = temporary,
        };
    }

    private static bool IsBelowRun(string path) => path.StartsWith(Run, StringComparison.Ordinal);

    private static string ToTempRoot(string path) => FindParent(path, TempDirectories) ?? path;

    private static string? FindParent(string path, string[] directories)
    {
        foreach (var directory in directories)
            if (StandardDirectories.IsBelow(path, directory))
                return directory;
        return null;
    }

    private static IEnumerable<string> ListTemporaryDirectories(Agent agent) =>
        from variable in AgentVariable.ListAll(agent)
        where variable.Name == "TMPDIR"
        let path = variable.Text.TrimEnd('/')
        where NamePatterns.IsAbsolutePath(path) && !TempDirectories.Contains(path)
        select path;

    /// <summary>The inventory's <c>ReadWritePaths</c>, which the sandbox must not hide.</summary>
    private static IEnumerable<string> ListAddedPaths(Agent agent) =>
        (agent.Systemd.At("Service", "ReadWritePaths")?.Texts() ?? [])
            .SelectMany(Systemd.SplitWords)
            .Select(path => path.TrimStart('-', '+'));
}
