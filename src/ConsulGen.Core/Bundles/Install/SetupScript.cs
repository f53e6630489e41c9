using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The variables of <c>setup.sh</c>, which adds what Git and a copy of <c>rootfs</c> don't keep: the user,
/// directories, owners, modes and enabled units. <c>host/copy.sh</c> reads the paths that it notes.
/// </summary>
/// <param name="placed">The host's files of the bundle.</param>
/// <param name="secrets">The files that <c>export</c> adds.</param>
internal sealed partial class SetupScript(Host host, List<HostFile> placed, IEnumerable<CopiedFile> secrets)
    : ITemplateModel
{
    public const string FileName = "setup.sh";

    private readonly Agent? _agent = host as Agent;

    /// <summary>A directory of the agent.</summary>
    /// <param name="Condition">Commands for sh that succeed if the script may give it this owner.</param>
    public sealed record Directory(string Path, string Mode, string Owner, string? Condition) : ITemplateModel;

    public string Address => host.Address;

    /// <summary>server, client or load balancer.</summary>
    public string Role => _agent?.Role.Name ?? "load balancer";

    public string? Version => _agent?.Version.ToString();

    public string Unit => host.Unit;

    public string? User => _agent?.Install.User;

    public string? Group => _agent?.Install.Group;

    /// <summary>The file that an agent writes at its first start.</summary>
    public string? NodeIdFile => DataDirectory is { } path ? path + "/node-id" : null;

    /// <summary>A file of the load balancer's proxy that only ConsulGen writes. Null for an agent.</summary>
    public string? ProxyFile =>
        placed.Find(file => file is { Kind: FileKind.Proxy or FileKind.Site, Effect: FileEffect.Reload })?.Path;

    /// <summary>The directories that the agent writes to. Parents come first.</summary>
    public List<Directory> Directories => field ??= _agent is null ? [] : ListWrittenDirectories(_agent);

    /// <summary>The directories for the output of the agent's unit or program, which root writes.</summary>
    public IEnumerable<string> OutputDirectories => _agent is null ? [] : AgentPaths.OutputDirectories(_agent);

    /// <summary>Null if other programs may need the directory, as they do if it has Consul's binary.</summary>
    public Directory? ConfigDirectory =>
        _agent is not null && HasOwnConfigDirectory(_agent) && _agent.Install.ConfigDir != DataDirectory
            ? AgentPaths
                .Directories(_agent)
                .Where(one => one.Path == _agent.Install.ConfigDir && one.Mode.Length > 0)
                .Select(one => new Directory(host.ResolveLinks(one.Path), one.Mode, one.Owner, Condition: null))
                .FirstOrDefault()
            : null;

    /// <summary>The files of the bundle, and the secrets that <c>export</c> adds, in ordinal order of paths.</summary>
    public List<CopiedFile> Files =>
        field ??= [
            .. placed
                .Select(file => new CopiedFile(file.Path, file.Mode, file.Owner, file.Group))
                .Concat(secrets.Where(file => !file.Path.Any(char.IsControl)))
                .DistinctBy(file => file.Path)
                .OrderBy(file => file.Path, StringComparer.Ordinal),
        ];

    /// <summary>The units of other packages, which must read our files once.</summary>
    public IEnumerable<string> RunningUnits =>
        ListUnits()
            .Where(unit => unit.Kind != ExtraUnitKind.Dedicated || unit == ExtraUnit.TeamKeepalived)
            .OrderBy(unit => unit.Kind != ExtraUnitKind.Oneshot)
            .Select(unit => unit.Name);

    /// <summary>The systemd units to enable and start.</summary>
    public IEnumerable<string> Units =>
        ListUnits().Where(unit => unit.Kind != ExtraUnitKind.Oneshot).Select(unit => unit.Name);

    /// <summary>The command that starts an agent without systemd.</summary>
    public string? StartCommand =>
        _agent?.Install switch
        {
            null or { Systemd: true } => null,
            // A later `update` would restart the agent if its program has changed.
            { Supervisor: true } => Shell.Line("supervisorctl", "update", Unit),
            var install => Shell.Line("bash", "-c", install.ServiceCommands.First(one => one.Name == "start").Line)
                + " </dev/null",
        };

    private string? DataDirectory => _agent?.DataDirectory is { } path ? host.ResolveLinks(path.TrimEnd('/')) : null;

    public HostFile Render(TemplateSet templates) => new(FileName, templates.Render(FileName, Shell.Word, this));

    private static bool HasOwnConfigDirectory(Agent agent) =>
        ConsulName().IsMatch(agent.Install.ConfigDir)
        && !StandardDirectories.IsBelow(agent.Install.Binary, agent.Install.ConfigDir);

    /// <summary>The names in a directory of a new agent that lead to its own files, as options of <c>ls</c>.</summary>
    private IEnumerable<string> IgnoreOwnEntries(Agent agent, string directory)
    {
        var paths = OutputDirectories.Append(agent.Install.ConfigDir).Append(agent.Install.Binary);
        var names =
            from path in paths.Concat(Files.Select(file => file.Path))
            where path != directory && StandardDirectories.IsBelow(path, directory)
            select path[directory.Length..].Split('/')[1];
        return names.Distinct().SelectMany(name => new[] { "-I", name });
    }

    private List<Directory> ListWrittenDirectories(Agent agent)
    {
        var directories = AgentPaths.ListCreatedAtStart(agent);
        return directories.ConvertAll(one => new Directory(one.Path, one.Mode, one.Owner, DescribeCondition(one.Path)));

        string DescribeCondition(string path)
        {
            var parent = directories.Find(one => one.Path != path && StandardDirectories.IsBelow(path, one.Path));
            // In the agent's own directory, an existing path can be a link that the agent has put there.
            var isFree = parent is null
                ? Shell.Line(["is_unused", path, .. IgnoreOwnEntries(agent, path)])
                : $"[ -d {Shell.Word(parent.Path)} ] && [ ! -e {Shell.Word(path)} ]";
            var hasData = DataDirectory is { } data && StandardDirectories.IsBelow(data, path);
            return hasData ? $"is_new && {isFree}" : isFree;
        }
    }

    /// <summary>The main unit is the last, so that its firewall starts earlier.</summary>
    private IEnumerable<ExtraUnit> ListUnits()
    {
        var main = host switch
        {
            LoadBalancer { Kind.Unit: var name } when name + ".service" == ExtraUnit.Nginx.Name => ExtraUnit.Nginx,
            LoadBalancer { Kind.Unit: var name } => new ExtraUnit(name + ".service", ExtraUnitKind.Dedicated),
            Agent { Install.Systemd: true } => new ExtraUnit(Unit + ".service", ExtraUnitKind.Dedicated),
            _ => null,
        };
        return placed.Select(file => file.ExtraUnit).Append(main).OfType<ExtraUnit>().Distinct();
    }

    /// <summary>A directory such as <c>consul</c>, <c>consul.d</c> or <c>consul-server1</c>, or one below it.</summary>
    [GeneratedRegex(@"/consul(?!-template)(?:[-_./0-9]|\z)")]
    private static partial Regex ConsulName();
}
