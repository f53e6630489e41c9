using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>A file to which systemd or supervisord writes the agent's output. Both open it as root.</summary>
/// <param name="Key">The directive or option that names it.</param>
/// <param name="Path">An absolute path.</param>
public sealed record OutputLog(string Key, string Path, Value Source)
{
    /// <summary>Without a trailing slash.</summary>
    public string Directory => StandardDirectories.Current(Path[..Path.LastIndexOf('/')]);

    /// <summary>
    /// Whether a deployment creates the directory: it is a program's own, outlasts a reboot, and has no specifier such
    /// as <c>%N</c>.
    /// </summary>
    public bool GetsDirectory =>
        StandardDirectories.OwnerOf(Directory) == DirectoryOwner.Program
        && !StandardDirectories.IsBelow(Directory, "/run")
        && !StandardDirectories.IsBelow(Directory, "/tmp")
        && !Directory.Contains('%', StringComparison.Ordinal)
        && NamePatterns.IsAbsolutePath(Directory);

    /// <summary>The logs that the inventory names below <c>systemd</c> or <c>supervisor</c>.</summary>
    public static IEnumerable<OutputLog> UsedBy(Agent agent)
    {
        foreach (var key in (string[])["StandardOutput", "StandardError"])
            if (agent.Install.Systemd && agent.Systemd.At("Service", key) is ScalarValue output)
                if (output.Text.Split(':', 2) is ["file" or "append" or "truncate", ['/', ..] path])
                    yield return new(key, path, output);
        foreach (var key in (string[])["stdout_logfile", "stderr_logfile"])
            if (agent.Install.Supervisor && agent.Supervisor[key] is ScalarValue { Text: ['/', ..] path } log)
                yield return new(key, path, log);
    }
}

/// <summary>
/// A directory or group without which the agent's unit or supervisor program doesn't start, and which no deployment
/// creates.
/// </summary>
/// <param name="Key">The directive or option that names it.</param>
/// <param name="Name">An absolute path, or the name or number of a group.</param>
public sealed record UnitNeed(string Key, string Name, Value Source)
{
    /// <summary>The directives with which systemd creates directories, and their parents (systemd.exec(5)).</summary>
    private static readonly (string Key, string Parent)[] CreatingDirectives =
    [
        ("CacheDirectory", "/var/cache"),
        ("ConfigurationDirectory", "/etc"),
        ("LogsDirectory", "/var/log"),
        ("RuntimeDirectory", "/run"),
        ("StateDirectory", "/var/lib"),
    ];

    /// <summary>The directives whose paths must exist, also by their old names.</summary>
    private static readonly string[] PathDirectives =
    [
        "InaccessibleDirectories",
        "InaccessiblePaths",
        "ReadOnlyDirectories",
        "ReadOnlyPaths",
        "ReadWriteDirectories",
        "ReadWritePaths",
        "WorkingDirectory",
    ];

    public bool IsGroup => !Name.StartsWith('/');

    /// <summary>Whether it is the directory of an <see cref="OutputLog"/>.</summary>
    public bool IsForLog { get; private init; }

    /// <summary>What the inventory's <c>systemd</c> or <c>supervisor</c> names.</summary>
    public static IEnumerable<UnitNeed> ListFor(Agent agent)
    {
        var directories = ListDirectories(agent).Where(need => !need.IsGroup && !Exists(agent, need));
        var groups = ListWords(agent, "Group", "SupplementaryGroups")
            .Where(need => need.IsGroup && need.Name != agent.Install.Group && need.Name != "root");
        return directories.Concat(groups).Where(need => !need.Name.Contains('%', StringComparison.Ordinal));
    }

    /// <summary>
    /// The group that the agent must be in, because it gives its sockets to that group (agent/util.go,
    /// setFilePermissions). Null if it needs none.
    /// </summary>
    public static UnitNeed? FindSocketGroup(Agent agent) =>
        agent.Install.User != "root"
        && agent.Config.Map("unix_sockets")["group"] is ScalarValue { Text.Length: > 0 } group
        && group.Text.All(char.IsAsciiDigit)
        && Listening.HasSocket(agent)
            ? new UnitNeed("unix_sockets.group", group.Text, group)
            : null;

    private static IEnumerable<UnitNeed> ListDirectories(Agent agent)
    {
        foreach (var log in OutputLog.UsedBy(agent))
            yield return new(log.Key, log.Directory + "/", log.Source) { IsForLog = true };
        // A path with a minus sign may be missing. It doesn't start with a slash, so the caller drops it.
        foreach (var need in ListWords(agent, PathDirectives))
            yield return need with { Name = need.Name.TrimStart('+') };
        // A word looks like SOURCE:DESTINATION:OPTIONS.
        foreach (var need in ListWords(agent, "BindPaths", "BindReadOnlyPaths"))
            yield return need with { Name = need.Name.Split(':')[0] };
        if (agent.Install.Supervisor && agent.Supervisor["directory"] is ScalarValue directory)
            yield return new("directory", directory.Text, directory);
    }

    private static IEnumerable<UnitNeed> ListWords(Agent agent, params string[] keys) =>
        from key in keys
        let value = agent.Install.Systemd ? agent.Systemd.At("Service", key) : null
        where value is not (null or ScalarValue { Kind: ScalarKind.Null })
        from line in value.Texts()
        from word in key == "WorkingDirectory" ? [line] : Systemd.SplitWords(line)
        select new UnitNeed(key, word, value);

    /// <summary>Whether each machine has the directory, or gets it from a deployment or from systemd.</summary>
    private static bool Exists(Agent agent, UnitNeed need)
    {
        var path = StandardDirectories.Current(need.Name).TrimEnd('/');
        if (StandardDirectories.IsOnEveryMachine(path))
            return true;
        // systemd opens a log before it creates the unit's RuntimeDirectory, which each stop deletes (tried with 252).
        if (need.IsForLog && agent.Install.Systemd && StandardDirectories.IsBelow(path, "/run"))
            return false;
        string[] created =
        [
            agent.Install.ConfigDir,
            agent.Install.Binary,
            agent.Install.Supervisor ? "/var/log/supervisor" : "",
            .. WritableDirectory.UsedBy(agent).Select(written => StandardDirectories.Current(written.Path)),
            .. OutputLog.UsedBy(agent).Where(log => log.GetsDirectory).Select(log => log.Directory),
            .. agent.CustomFiles.Select(file => file.Path),
            .. CreatingDirectives.SelectMany(directive =>
                ListWords(agent, directive.Key).Select(word => $"{directive.Parent}/{word.Name}")
            ),
        ];
        return Array.Exists(created, own => StandardDirectories.IsBelow(own, path));
    }
}
