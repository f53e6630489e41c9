using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Reads the effective <c>consul</c> block of a host. Its values become paths and parts of units, so special characters
/// are errors.
/// </summary>
internal sealed class InstallReader(FindingBag findings)
{
    /// <param name="consul">The block after expansion.</param>
    public ConsulInstall Read(MapValue consul)
    {
        var defaults = ConsulInstall.Default;
        var user = ReadWord(consul, "user", defaults.User, NamePatterns.IsUser, NamePatterns.UserHelp);
        var version = ReadVersion(consul);
        return new ConsulInstall(version ?? defaults.Version)
        {
            IsPinned = version is not null,
            Binary = ReadPath(consul, "binary", defaults.Binary),
            ConfigDir = ReadPath(consul, "config_dir", defaults.ConfigDir),
            ConfigFormat = SettingWords.Parse<ConfigFormat>(consul.Text("config_format")) ?? defaults.ConfigFormat,
            User = user,
            Group = ReadWord(consul, "group", user, NamePatterns.IsUser, NamePatterns.UserHelp),
            ServiceManager = ReadServiceManager(consul) ?? defaults.ServiceManager,
            ServiceCommands = [.. ReadServiceCommands(consul)],
            Method = SettingWords.Parse<InstallMethod>(consul.Text("install")) ?? defaults.Method,
            Checksums = [.. consul.Map("sha256").Entries.Select(entry => (entry.Key, $"{entry.Value}"))],
            HasSandbox = consul.Flag("sandbox") ?? defaults.HasSandbox,
            Unit = ReadUnit(consul),
            UnitDir = ReadPath(consul, "unit_dir", defaults.UnitDir),
            Source = consul,
        };
    }

    private static IEnumerable<(string Name, string Line)> ReadServiceCommands(MapValue consul) =>
        from entry in consul.Map("service_manager").Entries
        where entry.Value is ListValue { Items.IsEmpty: false }
        select (entry.Key, Shell.Line(entry.Value.Texts()));

    private ServiceManager? ReadServiceManager(MapValue consul)
    {
        if (consul["service_manager"] is not MapValue commands)
        {
            // Only a map chooses commands. A placeholder can give the word, which the schema doesn't see.
            var named = SettingWords.Parse<ServiceManager>(consul.Text("service_manager"));
            return named == ServiceManager.Commands ? null : named;
        }

        foreach (var name in (string[])["start", "stop", "pid"])
            if (commands[name] is not ListValue { Items.IsEmpty: false })
                findings.Add(
                    "missing-key",
                    commands.Span,
                    $"`service_manager` has no `{name}` command.",
                    "Set `start`, `stop` and `pid`, each to a list such as `[sv, start, consul]`."
                );
        return ServiceManager.Commands;
    }

    private ConsulVersion? ReadVersion(MapValue consul)
    {
        if (consul["version"] is not ScalarValue { Kind: not ScalarKind.Null } value)
            return null;
        if (ConsulVersion.Parse(value.Text) is not { } version)
        {
            // The schema check reports other types.
            if (value.Kind == ScalarKind.String)
                findings.Add(
                    "unsupported-version",
                    value.Span,
                    $"`{value.Text.Truncate()}` is not a Consul release.",
                    ReleaseLine.SuggestVersion(value.Text)
                );
            return null;
        }

        if (version < ConsulVersion.Oldest)
            findings.Add(
                "unsupported-version",
                value.Span,
                $"ConsulGen doesn't support Consul {version}. The oldest supported release is {ConsulVersion.Oldest}.",
                $"Upgrade the hosts to Consul {ConsulVersion.Oldest} or later, and set `consul.version` to that "
                    + $"release."
            );
        return version;
    }

    private string ReadUnit(MapValue consul)
    {
        var unit = ReadWord(consul, "unit", ConsulInstall.Default.Unit, NamePatterns.IsUnit, NamePatterns.UnitHelp);
        NamePatterns.CheckPortable(unit + ".service", consul["unit"]?.Span ?? consul.Span, findings);
        return unit.EndsWith(".service", StringComparison.Ordinal) ? unit[..^".service".Length] : unit;
    }

    private string ReadPath(MapValue consul, string key, string defaultValue)
    {
        var path = ReadWord(consul, key, defaultValue, NamePatterns.IsAbsolutePath, NamePatterns.PathHelp);
        // Of the binary's path, the bundle has at most the directory, for its scripts.
        var inBundle = key == "binary" ? ConsulInstall.FindScriptDir(path) : path;
        NamePatterns.CheckPortable(inBundle, consul[key]?.Span ?? consul.Span, findings);
        return path.Length > 1 ? path.TrimEnd('/') : defaultValue;
    }

    private string ReadWord(MapValue consul, string key, string defaultValue, Func<string, bool> isValid, string help)
    {
        if (consul[key] is not ScalarValue { Kind: ScalarKind.String } value)
            return defaultValue;
        if (isValid(value.Text))
            return value.Text;
        findings.Add(
            key is "user" or "group" or "unit" ? "invalid-name" : "invalid-path",
            value.Span,
            $"`{value.Text.Truncate()}` is not a valid value for `{key}`.",
            help
        );
        return defaultValue;
    }
}

/// <summary>Checks paths in the files of agents. It reports a shared setting once for all its hosts.</summary>
internal sealed class PathChecks(FindingBag findings)
{
    private readonly Dictionary<SourceSpan, string> _reported = [];
    private readonly HashSet<object> _checkedPaths = new(ReferenceEqualityComparer.Instance);
    private (ConsulInstall? Install, MapValue? Supervisor) _checkedDirectories;

    public void Check(HostResolver.Draft draft, Agent agent)
    {
        // ConsulGen writes no files for these hosts, which can run any operating system.
        if (!agent.IsManaged)
            return;
        CheckPaths(agent.Config);
        CheckDirectories(draft, agent.Install);
    }

    /// <summary>
    /// Reports paths that aren't absolute or have special characters, which systemd, supervisor and install.sh can't
    /// use.
    /// </summary>
    private void CheckPaths(MapValue config)
    {
        foreach (var key in (ReadOnlySpan<string>)["data_dir", "log_file", "pid_file"])
        {
            if (config[key] is SecretValue secret)
                findings.Add(
                    "invalid-path",
                    secret.Span,
                    $"`{key}` is a secret, but systemd needs to know this path.",
                    "Write the path."
                );
            if (config[key] is not ScalarValue { Kind: ScalarKind.String } path)
                continue;
            var isNew = _checkedPaths.Add(path);
            if (!isNew || NamePatterns.IsAbsolutePath(path.Text))
                continue;
            // An empty log_file or pid_file means no file, but the agent doesn't start without data_dir.
            if (path.Text.Length == 0 && key != "data_dir")
                continue;
            if (_reported.TryAdd(path.Span, key))
                findings.Add(
                    "invalid-path",
                    path.Span,
                    path.Text.Length == 0
                        ? $"`{key}` is empty, but must be a path."
                        : $"`{path.Text.Truncate()}` is not a valid value for `{key}`.",
                    PortablePath.HasWindowsDrive(path.Text)
                        ? "ConsulGen writes files only for Linux. For a Windows host, set `managed: false`."
                        : NamePatterns.PathHelp
                );
        }
    }

    /// <summary>
    /// Reports a directory for units or configuration whose path is also that of one of the agent's files.
    /// </summary>
    private void CheckDirectories(HostResolver.Draft draft, ConsulInstall install)
    {
        // Hosts of a group follow each other, so skip a host with the same settings as the one before.
        if (!draft.Level.Supervisor.HasPlaceholders && _checkedDirectories == (install, draft.Level.Supervisor))
            return;
        _checkedDirectories = (install, draft.Level.Supervisor);
        var directory = install.Supervisor
            ? draft.Placeholders.Expand(draft.Level.Supervisor, "supervisor").Text("conf_dir") ?? "/"
            : install.UnitDir;
        var unit = install.Supervisor ? directory : $"{directory}/{install.Unit}.service";
        // Consul reads each name with these extensions in its configuration directory as a file.
        var inside = directory.StartsWith(install.ConfigDir + "/", StringComparison.Ordinal)
            ? directory[(install.ConfigDir.Length + 1)..].Split('/')[0]
            : "";
        var isFile =
            inside.EndsWith(".json", StringComparison.Ordinal) || inside.EndsWith(".hcl", StringComparison.Ordinal);
        if (!isFile && !(install.ConfigDir + "/").StartsWith(unit + "/", StringComparison.Ordinal))
            return;
        var span = install.Source["unit_dir"]?.Span ?? install.Source["config_dir"]?.Span ?? draft.Host.Span;
        if (install.Supervisor && !isFile)
            return;
        findings.Add(
            "invalid-path",
            span,
            $"`{(isFile ? directory : install.ConfigDir)}` can't be a directory, because the agent has a file with "
                + "this path.",
            "Use another directory."
        );
    }
}
