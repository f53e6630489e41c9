namespace ConsulGen.Import;

/// <summary>Reads systemd units and supervisor programs that start an agent.</summary>
internal static partial class UnitReader
{
    private const string StandardUnits = "/etc/systemd/system";
    private const string StandardPrograms = "/etc/supervisor/conf.d";

    /// <summary>The usual limit of open files, which ConsulGen's units have too.</summary>
    private const string StandardFileLimit = "65536";

    /// <summary>Directives for which ConsulGen's units and programs have values of their own.</summary>
    public static readonly ImmutableHashSet<string> Replaced =
    [
        "ExecReload",
        "KillMode",
        "KillSignal",
        "Restart",
        "RestartSec",
        "Type",
        "autorestart",
        "autostart",
        "redirect_stderr",
        "stdout_logfile",
        "stopsignal",
    ];

    /// <summary>Prefixes of the directives that the inventory keeps.</summary>
    private static readonly ImmutableArray<string> KeptDirectives =
    [
        "CPU",
        "Environment",
        "IO",
        "Limit",
        "MemoryHigh",
        "MemoryLimit",
        "MemoryLow",
        "MemoryMax",
        "MemoryMin",
        "MemorySwap",
        "Nice",
        "OOM",
        "Slice",
        "Tasks",
        "TimeoutStop",
    ];

    private static readonly ImmutableHashSet<string> KeptOptions =
    [
        "directory",
        "environment",
        "priority",
        "startretries",
        "startsecs",
        "stopwaitsecs",
        "umask",
    ];

    /// <summary>
    /// Keys that have no effect with their usual values. A bundle has them only if its inventory sets them.
    /// </summary>
    private static readonly ImmutableArray<string> BundleOptions = ["numprocs", "process_name"];

    /// <summary>Directives that ConsulGen's units always contain.</summary>
    private static readonly ImmutableHashSet<(string Key, string Value)> Standard =
    [
        ("LimitNOFILE", StandardFileLimit),
        ("TimeoutStopSec", ServiceTimes.Stop + "s"),
        ("startsecs", ServiceTimes.Start),
        ("stopwaitsecs", ServiceTimes.Stop),
    ];

    /// <param name="fileAt">The text of the same machine's file at an absolute path; null if it isn't there.</param>
    public static IEnumerable<Launch> Systemd(
        SourceText source,
        ImmutableArray<SourceText> dropIns,
        string? directory,
        Func<string, SourceText?> fileAt,
        FindingBag findings
    )
    {
        ImmutableArray<SourceText> files = [source, .. dropIns];
        var lines = MergeDirectives(files);
        var start = lines.FindLast(l => l.Setting is ("ExecStart", { Length: > 0 }));
        var variables = Variables(lines.Select(l => l.Setting!.Value), fileAt);
        if (
            start?.Setting is not var (_, text)
            || AgentCommand.Find(Expand(text, variables), start.Span, findings) is not { } command
        )
            yield break;
        // Variables that the command contained aren't needed in the environment.
        var used = VariableName().Matches(text).Select(m => m.Groups[1].Value).ToHashSet(StringComparer.Ordinal);
        lines.RemoveAll(l =>
            l.Setting is ("Environment", var set) && ShellWords.Split(set).All(w => used.Contains(w.Split('=')[0]))
        );
        var settings = ReadKeptDirectives(lines, findings);
        foreach (var file in files)
            ReportDropped(
                lines
                    .Where(l => l.Span.Path == file.Path)
                    .Select(l => l.Setting?.Key ?? "")
                    .Where(k => !IsKept(k) && k is not ("ExecStart" or "Group" or "User"))
                    .Concat(Dependencies(file)),
                file,
                findings
            );
        // The unit's directory identifies the host, even if a drop-in has the command.
        var span = start.Span.Path == source.Path ? start.Span : new SourceSpan(source, 1, 1, 1);
        yield return new Launch(span, Stem(source), command)
        {
            UnitFiles = files,
            Consul = Install(
                Stem(source),
                Last("User"),
                Last("Group"),
                directory is null or StandardUnits ? [] : [("unit_dir", ScalarValue.From(directory))]
            ),
            Systemd = settings.Count == 0 ? MapValue.Empty : MapValue.Derived(("Service", MapValue.Derived(settings))),
        };

        string? Last(string key) => lines.FindLast(l => l.Setting?.Key == key)?.Setting?.Value;
    }

    /// <summary>An empty value resets a directive. Otherwise, lists grow and the last other value wins.</summary>
    private static List<IniText.Line> MergeDirectives(ImmutableArray<SourceText> files) =>
        [
            .. files
                .SelectMany(f => IniText.Lines(f))
                .Where(l => l is { Section: "Service", Setting: not null })
                .GroupBy(l => l.Setting!.Value.Key, StringComparer.Ordinal)
                .SelectMany(lines =>
                    lines
                        .Reverse()
                        .TakeWhile(l => l.Setting is not (_, ""))
                        .Take(IsList(lines.Key) ? int.MaxValue : 1)
                        .Reverse()
                ),
        ];

    /// <summary>Whether systemd adds the values of a repeated directive.</summary>
    public static bool IsList(string directive) => ListDirective().IsMatch(directive);

    [GeneratedRegex("^(?:Environment|Exec|IO(?:Device|Read|Write))|Paths$")]
    private static partial Regex ListDirective();

    private static List<(string Key, Value Value)> ReadKeptDirectives(List<IniText.Line> lines, FindingBag findings)
    {
        var settings = new List<(string Key, Value Value)>();
        foreach (
            var group in lines
                .Where(l => IsKept(l.Setting?.Key ?? ""))
                .GroupBy(l => l.Setting?.Key ?? "", StringComparer.Ordinal)
        )
        {
            var values = group.Select(l => l.Setting?.Value ?? "").Where(v => v.Length > 0).ToList();
            if (values is [var written] && Standard.Contains((group.Key, written)))
                continue;
            if (values.RemoveAll(SecretNames.ContainsSecret) > 0)
                ReportSecret(findings, group.First().Span);
            if (values.Count > 0)
                settings.Add((group.Key, values is [var only] ? TextValue(only) : ListValue.From(values)));
        }

        return settings;
    }

    /// <summary>Directives of <c>[Unit]</c> that ask for more than a network and a configuration.</summary>
    private static IEnumerable<string> Dependencies(SourceText unit) =>
        IniText
            .Lines(unit)
            .Where(l => l is { Section: "Unit", Setting: not null })
            .Select(l => l.Setting!.Value)
            .Where(s => s.Key is not ("Description" or "Documentation" or "ConditionFileNotEmpty"))
            .Where(s => s.Value.Split(' ').Any(u => u is not ("network.target" or "network-online.target")))
            .Select(s => s.Key);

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
    private static ImmutableArray<string> Expand(string command, Dictionary<string, string> variables) =>
        [
            .. ShellWords
                .Split(command)
                .SelectMany(word =>
                    word is ['$', .. var name] && variables.TryGetValue(name, out var words)
                        ? ShellWords.Split(words)
                        : [VariableName().Replace(word, m => variables.GetValueOrDefault(m.Groups[1].Value, m.Value))]
                ),
        ];

    [GeneratedRegex(@"\$\{?([A-Za-z_][A-Za-z0-9_]*)\}?")]
    private static partial Regex VariableName();

    public static IEnumerable<Launch> Supervisor(SourceText source, string? directory, FindingBag findings)
    {
        var lines = IniText
            .Lines(source, indented: true)
            .Where(l => l.Section.StartsWith("program:", StringComparison.Ordinal));
        foreach (var program in lines.GroupBy(l => l.Section, StringComparer.Ordinal))
        {
            var settings = new Dictionary<string, (string Value, SourceSpan Span)>(StringComparer.Ordinal);
            // A comment starts with a space and a semicolon.
            foreach (var line in program)
                if (line.Setting is var (key, value))
                    settings[key] = ((" " + value).Split(" ;")[0].Trim(), line.Span);
            if (!settings.TryGetValue("command", out var start))
                continue;
            if (AgentCommand.Find(ShellWords.Split(start.Value), start.Span, findings) is not { } command)
                continue;
            var name = program.Key["program:".Length..].Trim();
            var own = settings
                .Where(s =>
                    (KeptOptions.Contains(s.Key) || (IsOfBundle(source) && BundleOptions.Contains(s.Key)))
                    && s.Value.Value.Length > 0
                    && !Standard.Contains((s.Key, s.Value.Value))
                )
                .ToList();
            ReportDropped(
                settings.Keys.Where(k => !KeptOptions.Contains(k) && k is not ("command" or "user")),
                source,
                findings
            );
            foreach (var secret in own.Where(s => SecretNames.ContainsSecret(s.Value.Value)))
                ReportSecret(findings, secret.Value.Span);
            yield return new Launch(start.Span, name, command)
            {
                Consul = Install(
                    name,
                    settings.GetValueOrDefault("user").Value,
                    null,
                    [("service_manager", ScalarValue.From("supervisor"))]
                ),
                Supervisor = MapValue.Derived([
                    .. own.Where(s => !SecretNames.ContainsSecret(s.Value.Value))
                        .Select(s => (s.Key, (Value)TextValue(s.Value.Value))),
                    .. directory is null or StandardPrograms
                        ? []
                        : new[] { ("conf_dir", (Value)ScalarValue.From(directory)) },
                ]),
            };
        }
    }

    /// <summary>Whether the command of a unit or program contains one of these file names.</summary>
    public static bool StartsAny(SourceText source, IReadOnlySet<string> scripts) =>
        IniText
            .Lines(source)
            .Any(l =>
                l.Setting is ("ExecStart" or "command", var command)
                && ShellWords.Split(command).Any(w => scripts.Contains(Path.GetFileName(w)))
            );

    private static ScalarValue TextValue(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? ScalarValue.From(number)
            : ScalarValue.From(text);

    /// <summary>The unit's name without its extension and its instance after <c>@</c>.</summary>
    private static string Stem(SourceText source) =>
        source.Path[(source.Path.LastIndexOf('/') + 1)..].Split('.')[0].TrimEnd('@');

    private static bool IsKept(string key) => KeptDirectives.Any(k => key.StartsWith(k, StringComparison.Ordinal));

    /// <summary>Without a user, systemd and supervisor run a program as root.</summary>
    private static MapValue Install(string unit, string? user, string? group, IEnumerable<(string, Value)> more)
    {
        var install = new List<(string Key, Value Value)>(more);
        if (user is not { Length: > 0 })
            user = "root";
        if (user != "consul" && NamePatterns.IsUser(user))
            install.Add(("user", ScalarValue.From(user)));
        if (group is { Length: > 0 } && group != user && NamePatterns.IsUser(group))
            install.Add(("group", ScalarValue.From(group)));
        if (unit != "consul" && NamePatterns.IsUnit(unit))
            install.Add(("unit", ScalarValue.From(unit)));
        return MapValue.Derived(install);
    }

    public static bool IsOfBundle(SourceText source) =>
        source.Text.StartsWith("# Generated by consulgen", StringComparison.Ordinal);

    private static void ReportDropped(IEnumerable<string> keys, SourceText source, FindingBag findings)
    {
        var names = keys.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        // ConsulGen wrote this file.
        if (names.Count == 0 || IsOfBundle(source))
            return;
        foreach (var group in names.GroupBy(Replaced.Contains))
        {
            var list = string.Join(", ", group.Select(n => TruncatedText.Truncate(n)));
            findings.Add(
                group.Key ? ImportRules.SetHere : ImportRules.NotCarriedOver,
                new SourceSpan(source, 1, 1, 1),
                group.Key ? $"ConsulGen sets {list} itself." : $"The inventory doesn't have this file's {list}.",
                "To keep the old values, set them in `systemd` or `supervisor`."
            );
        }
    }

    private static void ReportSecret(FindingBag findings, SourceSpan span) =>
        findings.Add(
            ImportRules.NotCarriedOver,
            span,
            "The environment of this unit contains a secret.",
            "Put it into an `EnvironmentFile` on the host."
        );
}
