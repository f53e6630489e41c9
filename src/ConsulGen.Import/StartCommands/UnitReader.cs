using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Reads systemd units and supervisor programs that start an agent.</summary>
internal static partial class UnitReader
{
    private const string StandardPrograms = "/etc/supervisor/conf.d";

    /// <summary>How an agent starts and stops. The playbook relies on these, so no old value is kept.</summary>
    private static readonly ImmutableHashSet<string> Replaced =
    [
        .. "ExecReload GuessMainPID KillMode KillSignal NotifyAccess PIDFile RemainAfterExit Type".Split(' '),
        "PermissionsStartOnly",
        .. "autostart numprocs process_name stopsignal".Split(' '),
    ];

    /// <summary>What the inventory has in its own keys, such as <c>consul.user</c>.</summary>
    private static readonly ImmutableArray<string> CommandAndOwner = ["ExecStart", "Group", "User", "command", "user"];

    /// <summary>Directives of <c>[Unit]</c> that the inventory keeps.</summary>
    private static readonly ImmutableHashSet<string> Dependencies =
    [
        .. "After Before BindsTo Conflicts OnFailure PartOf Requires RequiresMountsFor Wants".Split(' '),
    ];

    /// <summary>Whether every takeover changes this directive or option in this way.</summary>
    public static bool IsSetByConsulGen(string key, bool wasSet) =>
        Replaced.Contains(key)
        || (!wasSet && GeneratedUnit.Systemd.Keys.Concat(GeneratedUnit.Supervisor.Keys).Contains(key));

    /// <summary>
    /// Reads how a systemd unit and its drop-ins start Consul. Null if the unit doesn't start an agent.
    /// </summary>
    /// <param name="fileAt">The text of the same machine's file at an absolute path; null if it isn't there.</param>
    /// <param name="name">Null for the name of the file.</param>
    /// <param name="running">The command of the unit's agent, if that is known.</param>
    public static Launch? Systemd(
        SourceText source,
        ImmutableArray<SourceText> dropIns,
        string? directory,
        Func<string, SourceText?> fileAt,
        FindingBag findings,
        string? name = null,
        AgentCommand? running = null
    )
    {
        ImmutableArray<SourceText> files = [source, .. dropIns];
        var lines = MergeDirectives(files);
        if (name?.Split('@') is [_, var instance])
            lines = lines.ConvertAll(l => l with { Text = Instance().Replace(l.Text, _ => instance) });
        var start = lines.FindLast(l => l.Setting is ("ExecStart", { Length: > 0 }));
        var variables = Variables(lines.Select(l => l.Setting!.Value), fileAt);
        if (start?.Setting is not { Value: var text })
            return null;
        var command = running ?? AgentCommand.Find(Expand(text, variables), start.Span, findings);
        if (command is null)
            return null;
        // Variables that the command contained aren't needed in the environment.
        var used = VariableName().Matches(text).Select(m => m.Groups[1].Value).ToHashSet(StringComparer.Ordinal);
        lines.RemoveAll(l =>
            l.Setting is ("Environment", var set) && ShellWords.Split(set).All(w => used.Contains(w.Split('=')[0]))
        );
        // Drop the commands that prepare the directory of the PID file. The new unit has a RuntimeDirectory for it.
        var runtime = ImportPath.ParentOf(command.Values.Text("pid_file") ?? "");
        lines.RemoveAll(l => l.Setting is ("ExecStartPre", var before) && OnlyPrepares(before, [runtime]));
        var user = Last("User");
        var group = Last("Group");
        List<(string, Value)> install = [];
        // Only a bundle's unit keeps its directory. A package owns its unit, so the new unit goes to the default
        // directory, where it hides that one.
        if (directory is not null && directory != ConsulInstall.Default.UnitDir && IsOfBundle(source))
            install.Add(("unit_dir", ScalarValue.From(directory)));
        if (!IsOfBundle(source) || Last("ProtectSystem") is null)
            install.Add(("sandbox", ScalarValue.From(false)));
        name = (name ?? Stem(source)).Replace('@', '-');
        (string Name, Value Settings)[] sections =
        [
            ("Service", Keep(lines, source, name, GeneratedUnit.Systemd, findings)),
            ("Unit", ReadDependencies(files, findings)),
        ];
        // The unit's directory identifies the host, even if a drop-in has the command.
        var span = start.Span.Path == source.Path ? start.Span : new SourceSpan(source, 1, 1, 1);
        return new Launch(span, name, command)
        {
            UnitFiles = files,
            Consul = Install(name, user, group, install),
            Systemd = MapValue.Derived(sections.Where(s => s.Settings is MapValue { IsEmpty: false })),
        };

        string? Last(string key) => lines.FindLast(l => l.Setting?.Key == key)?.Setting?.Value;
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

    /// <summary>The directives of a unit's <c>[Service]</c> section as they are, each with its position.</summary>
    public static MapValue ReadService(ImmutableArray<SourceText> files) =>
        MapValue.Sorted(
            from line in MergeDirectives(files)
            let value = new ScalarValue(ScalarKind.String, line.Setting!.Value.Value) { Origin = new(line.Span, "") }
            group (Value)value by line.Setting!.Value.Key into values
            select new Entry(
                values.Key,
                values.First().Span,
                values.Count() == 1 ? values.First() : new ListValue([.. values]) { Origin = values.First().Origin }
            )
        );

    /// <summary>An empty value resets a directive. Otherwise, lists grow and the last other value wins.</summary>
    private static List<IniLine> MergeDirectives(ImmutableArray<SourceText> files)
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

    private static IEnumerable<IniLine> ListDirectives(ImmutableArray<SourceText> files, string section) =>
        from file in files
        from line in IniFile.Parse(file).Directives
        where line.Section == section && line.Setting is not null
        where !IsOfBundle(file) || !StartGuards.IsGuard(line)
        select line;

    /// <summary>Whether systemd adds the values of a repeated directive.</summary>
    public static bool IsList(string directive) => ListDirective().IsMatch(directive);

    [GeneratedRegex(
        "^(?:Environment|Exec|IO(?:Device|Read|Write)|IPAddress|DeviceAllow|SystemCallFilter|RestrictAddress)"
            + "|Paths$|Groups$|Capabilit|Credential"
    )]
    private static partial Regex ListDirective();

    /// <summary>The directives or options that the inventory gets. The others are reported.</summary>
    /// <param name="name">The name of the unit or program.</param>
    private static MapValue Keep(
        List<IniLine> lines,
        SourceText source,
        string name,
        GeneratedUnit generated,
        FindingBag findings
    )
    {
        var settings = new List<(string Key, Value Value)>();
        var isOurs = IsOfBundle(source);
        foreach (var group in lines.GroupBy(l => l.Setting!.Value.Key, StringComparer.Ordinal))
        {
            var key = group.Key;
            var span = group.First().Span;
            var values = group.Select(l => l.Setting!.Value.Value).Where(v => v.Length > 0).ToList();
            // In a bundle, any other directive comes from the inventory.
            var isReplaced = isOurs ? generated.IsDerived(key) : Replaced.Contains(key);
            var isDefault = values is [var written] && generated.IsDefault(key, written, name);
            if (isReplaced || isDefault || CommandAndOwner.Contains(key))
                continue;
            // Commands and credentials are dropped, because they can name the old files and contain passwords. So are
            // values with `%i`, because the new unit isn't a template and has no instance.
            var isCommand = key.StartsWith("Exec", StringComparison.Ordinal);
            if (isCommand || key == "SetCredential" || values.Exists(Instance().IsMatch))
            {
                ReportDropped(key, span, findings);
                continue;
            }

            if (values.RemoveAll(SecretNames.ContainsSecret) > 0)
                findings.Add(
                    ImportRules.Todo,
                    span,
                    "The environment of this unit contains a secret, which the new unit lacks.",
                    "Put it into an `EnvironmentFile` on the host."
                );
            if (values.Count > 0)
                settings.Add((key, values is [var only] ? TextValue(only) : ListValue.From(values)));
        }

        var remaining = generated.Keys.Except(CommandAndOwner).Except(settings.Select(s => s.Key));
        if (!isOurs)
            findings.Add(
                ImportRules.SetHere,
                new SourceSpan(source, 1, 1, 1),
                $"ConsulGen sets {string.Join(", ", remaining)} itself.",
                "To see the old and new values, add --verify."
            );
        return MapValue.Derived(settings);
    }

    [GeneratedRegex("%[iI]")]
    private static partial Regex Instance();

    /// <summary>The directives of <c>[Unit]</c> that ask for more than a network.</summary>
    private static MapValue ReadDependencies(ImmutableArray<SourceText> files, FindingBag findings)
    {
        const string Online = "network-online.target";
        var settings = new List<(string Key, Value Value)>();
        var lines = ListDirectives(files, "Unit");
        foreach (var group in lines.GroupBy(l => l.Setting!.Value.Key).Where(_ => !IsOfBundle(files[0])))
        {
            var units = group.SelectMany(l => l.Setting!.Value.Value.Split(' ')).Except(["", "network.target", Online]);
            if (!units.Any() || group.Key is "Description" or "Documentation" or "ConditionFileNotEmpty")
                continue;
            if (!Dependencies.Contains(group.Key) || units.Any(Instance().IsMatch))
                ReportDropped(group.Key, group.First().Span, findings);
            else
                settings.Add((group.Key, TextValue(string.Join(' ', units))));
        }

        return MapValue.Derived(settings);
    }

    private static Dictionary<string, string> Variables(
        IEnumerable<(string Key, string Value)> settings,
        Func<string, SourceText?> fileAt
    )
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        // Files override Environment=, wherever they are in the unit (systemd.exec(5)).
        foreach (var (key, value) in settings.OrderBy(s => s.Key == "EnvironmentFile"))
        {
            // systemd ignores a missing file if its path starts with "-".
            var assignments = key switch
            {
                "Environment" => ShellWords.Split(value),
                "EnvironmentFile" when fileAt(value.TrimStart('-')) is { } file =>
                [
                    .. file
                        .Text.Replace("\\\n", "", StringComparison.Ordinal)
                        .Split('\n')
                        .Select(l => l.Trim())
                        .Where(l => !l.StartsWith('#'))
                        .Select(Assigned),
                ],
                _ => [],
            };
            foreach (var assignment in assignments)
                if (assignment.Split('=', 2) is [var name, var text])
                    variables[name] = text;
        }

        return variables;
    }

    /// <summary><c>NAME="a b"</c> and <c>NAME=a b</c> as one word.</summary>
    private static string Assigned(string line) => string.Join(' ', ShellWords.Split(line));

    /// <summary><c>$NAME</c> becomes several words, and <c>${NAME}</c> one.</summary>
    private static ImmutableArray<string> Expand(string command, Dictionary<string, string> variables)
    {
        var words = new List<string>();
        foreach (var word in ShellWords.Split(command))
            if (word.StartsWith('$') && variables.TryGetValue(word[1..], out var value))
                words.AddRange(ShellWords.Split(value));
            else
                words.Add(VariableName().Replace(word, m => variables.GetValueOrDefault(m.Groups[1].Value, m.Value)));
        return [.. words];
    }

    [GeneratedRegex(@"\$\{?([A-Za-z_][A-Za-z0-9_]*)\}?")]
    private static partial Regex VariableName();

    /// <param name="only">The name of a program. Null for all that start an agent.</param>
    /// <param name="running">The command of that program's agent, if that is known.</param>
    public static IEnumerable<Launch> Supervisor(
        SourceText source,
        string? directory,
        FindingBag findings,
        string? only = null,
        AgentCommand? running = null
    )
    {
        var programs = IniFile
            .Parse(source, indented: true)
            .Directives.Where(l => l.Section.StartsWith("program:", StringComparison.Ordinal))
            // A comment starts with a space and a semicolon.
            .Select(l => l with { Text = l.Text.Split(" ;")[0].TrimEnd() })
            .Where(l => l.Setting is not null)
            .GroupBy(l => l.Section["program:".Length..].Trim(), StringComparer.Ordinal);
        foreach (var program in programs.Where(p => p.Key == (only ?? p.Key)))
        {
            var lines = program.Reverse().DistinctBy(l => l.Setting!.Value.Key).ToList();
            if (lines.Find(l => l.Setting?.Key == "command") is not { Setting: var (_, text), Span: var span })
                continue;
            if ((running ?? AgentCommand.Find(ShellWords.Split(text), span, findings)) is not { } command)
                continue;
            var user = lines.Find(l => l.Setting?.Key == "user")?.Setting?.Value;
            var environment = lines.Find(l => l.Setting?.Key == "environment");
            lines.RemoveAll(l => l.Setting?.Key == "environment");
            var options = Keep(lines, source, program.Key, GeneratedUnit.Supervisor, findings);
            // With options for a log of errors, a generated program has no redirection unless the inventory sets it.
            const string Redirect = Core.Formats.Supervisor.RedirectOption;
            var redirection = lines.Find(l => l.Setting?.Key == Redirect)?.Setting?.Value.Split(' ')[0];
            if (redirection is not null && Core.Formats.Supervisor.ListErrorLogOptions(options).Any())
                options = Merge.Maps(options, MapValue.Derived((Redirect, ScalarValue.From(redirection))));
            yield return new Launch(span, program.Key, command)
            {
                Consul = Install(program.Key, user, null, [("service_manager", ScalarValue.From("supervisor"))]),
                Environment = environment is null ? MapValue.Empty : ReadEnvironment(environment, findings),
                Supervisor =
                    directory is null or StandardPrograms
                        ? options
                        : Merge.Maps(options, MapValue.Derived(("conf_dir", ScalarValue.From(directory)))),
            };
        }
    }

    /// <summary>Splits supervisor's option <c>environment</c> into names and values, as supervisor does.</summary>
    public static IEnumerable<(string Name, string Value)> SplitEnvironment(string option) =>
        from pair in SupervisorVariable().Matches(option)
        select (pair.Groups["name"].Value, pair.Groups["value"].Value.Trim('"', '\''));

    /// <summary>The variables of a supervisor program that the inventory can have. The others are reported.</summary>
    private static MapValue ReadEnvironment(IniLine line, FindingBag findings)
    {
        var variables = new Dictionary<string, Value>();
        foreach (var (name, value) in SplitEnvironment(line.Setting!.Value.Value))
        {
            var hasExpression = value.Contains("%(", StringComparison.Ordinal);
            if (SecretNames.ContainsSecret($"{name}={value}"))
                findings.Add(
                    ImportRules.Todo,
                    line.Span,
                    "The environment of this program contains a secret, which the new program lacks.",
                    "Put it into a file on the host."
                );
            else if (hasExpression)
                findings.Add(
                    ImportRules.Todo,
                    line.Span,
                    $"The new program lacks the variable {name.Truncate()}, because only supervisor knows its value.",
                    "Write its value below `environment`."
                );
            else
                variables[name] = ScalarValue.From(value.Replace("%%", "%", StringComparison.Ordinal));
        }

        return MapValue.Derived(variables.Select(variable => (variable.Key, variable.Value)));
    }

    [GeneratedRegex("""(?<name>[A-Za-z_][A-Za-z0-9_]*)\s*=\s*(?<value>"[^"]*"|'[^']*'|[^,\s]*)""")]
    private static partial Regex SupervisorVariable();

    /// <summary>Whether the command of a unit or program contains one of these file names.</summary>
    public static bool StartsAny(SourceText source, IReadOnlySet<string> scripts)
    {
        var commands = IniFile.Parse(source).Directives.Where(line => line.Setting?.Key is "ExecStart" or "command");
        var words = commands.SelectMany(line => ShellWords.Split(line.Setting!.Value.Value));
        return words.Any(word => scripts.Contains(Path.GetFileName(word)));
    }

    private static ScalarValue TextValue(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? ScalarValue.From(number)
            : ScalarValue.From(text);

    /// <summary>The unit's name without its extension and its instance after <c>@</c>.</summary>
    private static string Stem(SourceText source) =>
        source.Path[(source.Path.LastIndexOf('/') + 1)..].Split('.')[0].TrimEnd('@');

    private static MapValue Install(string unit, string? user, string? group, List<(string, Value)> others)
    {
        if (unit != "consul" && NamePatterns.IsUnit(unit))
            others.Add(("unit", ScalarValue.From(unit)));
        return Merge.Maps(MapValue.Derived(others), Owner(user, group));
    }

    /// <summary>Keys of <c>consul</c>. Without a user, systemd and supervisor run a program as root.</summary>
    public static MapValue Owner(string? user, string? group)
    {
        var owner = new List<(string Key, Value Value)>();
        if (user is not { Length: > 0 })
            user = "root";
        if (user != "consul" && NamePatterns.IsUser(user))
            owner.Add(("user", ScalarValue.From(user)));
        if (group is { Length: > 0 } && group != user && NamePatterns.IsUser(group))
            owner.Add(("group", ScalarValue.From(group)));
        return MapValue.Derived(owner);
    }

    public static bool IsOfBundle(SourceText source) =>
        source.Text.StartsWith("# Generated by consulgen", StringComparison.Ordinal);

    private static void ReportDropped(string key, SourceSpan span, FindingBag findings) =>
        findings.Add(
            ImportRules.NotCarriedOver,
            span,
            $"The new unit doesn't have this {TruncatedText.Truncate(key)}.",
            "To keep it, set it below `systemd` or `supervisor`."
        );
}
