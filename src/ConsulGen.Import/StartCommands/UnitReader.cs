using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Reads the systemd units that start an agent.</summary>
internal static partial class UnitReader
{
    /// <summary>Directives of <c>[Unit]</c> that the inventory keeps.</summary>
    private static readonly ImmutableHashSet<string> Dependencies =
    [
        .. "After Before BindsTo Conflicts OnFailure PartOf Requires RequiresMountsFor Wants".Split(' '),
    ];

    /// <summary>
    /// Reads how a systemd unit and its drop-ins start Consul. Null if the unit doesn't start an agent.
    /// </summary>
    /// <param name="files">The unit, and then its drop-ins.</param>
    /// <param name="fileAt">The text of the same machine's file at an absolute path; null if it isn't there.</param>
    /// <param name="name">Null for the name of the file.</param>
    /// <param name="running">The command of the unit's agent, if that is known.</param>
    public static Launch? Read(
        ImmutableArray<UnitFile> files,
        string? directory,
        Func<string, SourceText?> fileAt,
        FindingBag findings,
        string? name = null,
        AgentCommand? running = null
    )
    {
        var source = files[0].Source;
        var lines = MergeDirectives(files);
        if (name?.Split('@') is [_, var instance])
            lines = lines.ConvertAll(l => l.WithText(LaunchSettings.Instance().Replace(l.Text, _ => instance)));
        var start = lines.FindLast(l => l.Setting?.Key == "ExecStart");
        var variables = ReadVariables(lines, fileAt);
        var command = start is null ? null : running ?? ReadCommand(start, variables, findings);
        if (command is not null || files.Any(file => UnreadFiles.MentionsAgent(file.Source.Text)))
            UnitSyntax.Check(files, lines, findings);
        if (start is null || command is null)
            return null;
        // Variables that the command contained aren't needed in the environment.
        var used = SystemdWords.ListVariables(start.Text).ToHashSet(StringComparer.Ordinal);
        lines.RemoveAll(l => l.Setting is ("Environment", var set) && SplitWords(set).All(IsUsed));
        // Drop the commands that prepare the directory of the PID file. The new unit has a RuntimeDirectory for it.
        var runtime = ImportPath.ParentOf(command.Values.Text("pid_file") ?? "");
        lines.RemoveAll(l => l.Setting is ("ExecStartPre", var before) && OnlyPrepares(before, [runtime]));
        name = (name ?? Path.GetFileNameWithoutExtension(source.Path).TrimEnd('@')).Replace('@', '-');
        // The unit's directory identifies the host, even if a drop-in has the command.
        var launch = new Launch(start.Span.Path == source.Path ? start.Span : new(source, 1, 1, 1), name, command);
        var install = LaunchSettings.ReadInstall(launch, Last("User"), Last("Group"), findings);
        var isOurs = LaunchSettings.IsOfBundle(source);
        // Only a bundle's unit keeps its directory. A package owns its unit, so the new unit goes to the default
        // directory, where it hides that one.
        if (directory is not null && directory != ConsulInstall.Default.UnitDir && isOurs)
            install = install.With("unit_dir", directory);
        if (!isOurs || Last("ProtectSystem") is null)
            install = install.With("sandbox", false);
        (string Name, Value Settings)[] sections =
        [
            ("Service", LaunchSettings.Keep(lines, source, name, GeneratedUnit.Systemd, findings)),
            ("Unit", isOurs ? MapValue.Empty : ReadDependencies(files, findings)),
        ];
        if (!isOurs)
            ReportInstallSection(files, findings);
        return launch with
        {
            UnitFiles = files,
            Variables = [.. variables.Where(variable => variable.Value != "").Select(variable => variable.Key)],
            Directives = [.. ListDirectives(files, "Service")],
            Consul = install,
            Systemd = MapValue.Derived(sections.Where(s => s.Settings is MapValue { IsEmpty: false })),
        };

        IniLine? Last(string key) => lines.FindLast(l => l.Setting?.Key == key);

        bool IsUsed(string assignment) => used.Contains(assignment.Split('=')[0]);
    }

    /// <summary>Whether a command only creates these directories below /run, or sets their owner or mode.</summary>
    public static bool OnlyPrepares(string command, IEnumerable<string> directories)
    {
        var words = command.TrimStart('-', '+', '!').Split(' ');
        var runtime = directories.Select(StandardDirectories.Current).Where(d => ImportPath.ParentOf(d) == "/run");
        var paths = words.Skip(1).Where(word => word.Contains('/', StringComparison.Ordinal)).ToList();
        return Path.GetFileName(words[0]) is "chmod" or "chown" or "install" or "mkdir"
            && paths.Count > 0
            && paths.TrueForAll(path => runtime.Contains(StandardDirectories.Current(path).TrimEnd('/')));
    }

    /// <summary>The directives of a unit's <c>[Service]</c> section that are valid, each with its position.</summary>
    public static MapValue ReadService(ImmutableArray<UnitFile> files) =>
        MapValue.Sorted(
            from line in MergeDirectives(files)
            where files.All(file => file.FindProblem(line) is null)
            let value = new ScalarValue(ScalarKind.String, line.Setting!.Value.Value) { Origin = new(line.Span) }
            group (Value)value by line.Setting!.Value.Key into values
            select new Entry(
                values.Key,
                values.First().Span,
                values.Count() == 1 ? values.First() : new ListValue([.. values]) { Origin = values.First().Origin }
            )
        );

    /// <summary>An empty value resets a directive. Otherwise, lists grow and the last other value wins.</summary>
    private static List<IniLine> MergeDirectives(ImmutableArray<UnitFile> files)
    {
        var lines = ListDirectives(files, "Service");
        var merged = new List<IniLine>();
        foreach (var directive in lines.GroupBy(line => line.Setting!.Value.Key))
        {
            var all = directive.ToList();
            var lastReset = all.FindLastIndex(line => line.Setting!.Value.Value == "");
            var valid = all.Skip(lastReset + 1);
            merged.AddRange(IsList(directive.Key) ? valid : valid.TakeLast(1));
        }

        return merged;
    }

    /// <summary>The lines of a section, without those that <see cref="UnitSyntax"/> reports as ignored.</summary>
    public static IEnumerable<IniLine> ListDirectives(ImmutableArray<UnitFile> files, string section) =>
        from file in files
        from line in file.Directives
        where line.Section == section && UnitSyntax.IsRead(line, file)
        where !LaunchSettings.IsOfBundle(file.Source) || !StartGuards.IsGuard(line)
        select line;

    /// <summary>Whether systemd adds the values of a repeated directive.</summary>
    public static bool IsList(string directive) => ListDirective().IsMatch(directive);

    [GeneratedRegex(
        "^(?:Environment|Exec|IO(?:Device|Read|Write)|IPAddress|DeviceAllow|SystemCallFilter|RestrictAddress)"
            + "|Paths$|Groups$|Capabilit|Credential"
    )]
    private static partial Regex ListDirective();

    /// <summary>The directives of <c>[Unit]</c> that ask for more than a network.</summary>
    private static MapValue ReadDependencies(ImmutableArray<UnitFile> files, FindingBag findings)
    {
        const string Online = "network-online.target";
        var settings = new List<(string Key, Value Value)>();
        foreach (var group in ListDirectives(files, "Unit").GroupBy(l => l.Setting!.Value.Key))
        {
            var words = group.SelectMany(l => l.Setting!.Value.Value.Split(' ', '\t'));
            var units = words.Except(["", "network.target", Online]);
            if (!units.Any() || group.Key is "Description" or "Documentation" or "ConditionFileNotEmpty")
                continue;
            if (!Dependencies.Contains(group.Key) || units.Any(LaunchSettings.Instance().IsMatch))
                LaunchSettings.ReportLeftOut(group.First(), findings);
            else
                settings.Add((group.Key, LaunchSettings.ToValue(string.Join(' ', units))));
        }

        return MapValue.Derived(settings);
    }

    /// <summary>Reports what <c>systemctl enable</c> does for the unit, besides starting it with the machine.</summary>
    private static void ReportInstallSection(ImmutableArray<UnitFile> files, FindingBag findings)
    {
        foreach (var line in ListDirectives(files, "Install"))
            if (line.Setting is not (("WantedBy", "multi-user.target" or "default.target") or ("DefaultInstance", _)))
                LaunchSettings.ReportLeftOut(line, findings);
    }

    private static Dictionary<string, string> ReadVariables(List<IniLine> lines, Func<string, SourceText?> fileAt)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        // Files override Environment=, wherever they are in the unit (systemd.exec(5)).
        foreach (var (key, value) in lines.Select(line => line.Setting!.Value).OrderBy(s => s.Key == "EnvironmentFile"))
        {
            // systemd ignores a missing file if its path starts with "-".
            var assignments = key switch
            {
                "Environment" => SplitAssignments(value),
                "EnvironmentFile" when fileAt(value.TrimStart('-')) is { } file => EnvironmentFile.Read(file.Text),
                _ => [],
            };
            foreach (var (name, text) in assignments)
                variables[name] = text;
        }

        return variables;
    }

    private static IEnumerable<(string Name, string Value)> SplitAssignments(string value) =>
        from word in SplitWords(value)
        let parts = word.Split('=', 2)
        where parts.Length == 2
        select (parts[0], parts[1]);

    /// <summary>What a shell would make of a broken line still shows whether it is an agent's.</summary>
    public static ImmutableArray<string> SplitWords(string value)
    {
        var text = value.Replace("%%", "%", StringComparison.Ordinal);
        return SystemdWords.Split(text) ?? ShellWords.Split(text);
    }

    private static AgentCommand? ReadCommand(IniLine start, Dictionary<string, string> variables, FindingBag findings)
    {
        var text = start.Setting!.Value.Value;
        var command = AgentCommand.Find(SystemdWords.Expand(SplitWords(text), variables), start.Span, findings);
        var specifier = Specifier().Matches(text).FirstOrDefault(match => match.Value != "%%");
        if (command is not null && specifier is not null)
            findings.Add(
                ImportRules.Todo,
                start.Span,
                $"The command contains {specifier.Value}, whose value only systemd knows.",
                "Write that value into the inventory."
            );
        return command;
    }

    [GeneratedRegex("%[%A-Za-z]")]
    private static partial Regex Specifier();

    /// <summary>Whether the command of a unit or program contains one of these file names.</summary>
    public static bool StartsAny(SourceText source, IReadOnlySet<string> scripts)
    {
        var lines = IniFile.Parse(source).Directives.Concat(IniFile.ParseSupervisor(source).Directives);
        var commands = lines.Where(line => line.Setting?.Key is "ExecStart" or "command");
        var words = commands.SelectMany(line => ShellWords.Split(line.Setting!.Value.Value));
        return words.Any(word => scripts.Contains(Path.GetFileName(word)));
    }
}
