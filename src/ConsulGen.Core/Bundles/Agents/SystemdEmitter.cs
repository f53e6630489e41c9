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
    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!agent.Install.Systemd)
            return [];
        var unit = templates.Render("consul.service", Systemd.Argument, new SystemdModel(agent));
        unit = Systemd.Override(unit, ApiWait.AddToOverrides(agent));
        if (RaftReplay.IsProtected(agent))
            unit = BindAddressEmitter.PassSocketToAgent(unit, agent);
        var path = $"{agent.Install.UnitDir}/{agent.Install.Unit}.service";
        return [HostFile.CreateUnit(path, unit)];
    }
}

internal sealed class SystemdModel(Agent agent)
{
    private const string Run = "/run/";
    private const string TmpDir = "TMPDIR=";
    private const long StandardFileLimit = 65536;

    private static readonly string[] TempDirectories = ["/tmp", "/var/tmp"];
    private static readonly string[] HomeDirectories = ["/home", "/root", "/run/user"];

    private readonly List<string> _written = [.. AgentPaths.WritableDirectories(agent)];
    private readonly List<string> _read = [.. AgentFiles.ReadFiles(agent), agent.Install.Binary];

    public string NodeName => agent.Name;

    public string Role => agent.Role.Name;

    public string Datacenter => agent.Datacenter;

    public string User => agent.Install.User;

    public string Group => agent.Install.Group;

    public string Binary => agent.Install.Binary;

    public string ConfigDir => agent.Install.ConfigDir;

    public string ConfigFile => AgentConfigFile.PathOf(agent);

    /// <inheritdoc cref="Bundles.ApiWait.CreateCommand"/>
    public string? ApiWait => Bundles.ApiWait.CreateCommand(agent);

    public string StopSeconds { get; } = ServiceTimes.Stop;

    /// <summary>The limit of open files, which is at least what the agent's settings need.</summary>
    public string FileLimit =>
        Math.Max(StandardFileLimit, RequiredFileLimit.ForAgent(agent)).ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// systemd doesn't start the agent if one of these is missing. The agent creates those below /tmp, which is empty
    /// after a reboot. The others exist since the installation.
    /// </summary>
    public IEnumerable<string> WritableDirectories =>
        _written
            .Where(path => !path.StartsWith(Run, StringComparison.Ordinal))
            .Select(path => Array.Find(TempDirectories, top => StandardDirectories.IsBelow(path, top)) ?? path)
            .Distinct();

    /// <summary>Relative to /run. systemd creates them.</summary>
    public IEnumerable<string> RuntimeDirectories =>
        _written.Where(path => path.StartsWith(Run, StringComparison.Ordinal)).Select(path => path[Run.Length..]);

    public string RuntimeDirectoryMode => AgentPaths.ModeOf(agent, "/run");

    public bool HasSandbox => agent.Install.HasSandbox;

    public bool UsesHome => Uses(HomeDirectories);

    public bool UsesTmp => Uses(TempDirectories);

    /// <summary>Whether it has a port below 1024.</summary>
    public bool HasPrivilegedPort => PortName.All.Any(name => agent.Ports[name.Name].Number is > 0 and < 1024);

    /// <summary>
    /// Servers write each snapshot to TMPDIR first (hashicorp/consul issue 3997). The directory can be shared, so we
    /// don't create it or change its owner. /tmp and /var/tmp are writable anyway.
    /// </summary>
    public IEnumerable<string> TemporaryDirectories
    {
        get
        {
            var environment = agent.Systemd.Map("Service").Entries.Where(entry => entry.Key == "Environment");
            var variables = environment.SelectMany(entry => OverrideValues.Read(entry)).SelectMany(SplitVariables);
            var assignments = variables.Where(variable => variable.StartsWith(TmpDir, StringComparison.Ordinal));
            var paths = assignments.Select(assignment => assignment[TmpDir.Length..].TrimEnd('/'));
            return paths.Where(path => NamePatterns.IsAbsolutePath(path) && !TempDirectories.Contains(path));

            static string[] SplitVariables(string line) =>
                line.Replace("\"", "", StringComparison.Ordinal).Split(' ', '\'');
        }
    }

    private bool Uses(string[] directories) =>
        _read
            .Concat(_written)
            .Concat(TemporaryDirectories)
            .Append(ConfigDir)
            .Any(path => Array.Exists(directories, top => StandardDirectories.IsBelow(path, top)));
}
