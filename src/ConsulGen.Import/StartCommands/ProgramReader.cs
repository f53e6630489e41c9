using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reads the programs of supervisor that start an agent.</summary>
internal static class ProgramReader
{
    private const string Prefix = "program:";
    private const string StandardPrograms = "/etc/supervisor/conf.d";

    /// <param name="only">The name of a program. Null for all that start an agent.</param>
    /// <param name="running">The command of that program's agent, if that is known.</param>
    public static List<Launch> Read(
        SourceText source,
        string? directory,
        FindingBag findings,
        string? only = null,
        AgentCommand? running = null
    )
    {
        var file = IniFile.ParseSupervisor(source);
        var launches = new List<Launch>();
        foreach (var (name, lines) in ListPrograms(file).Where(program => program.Name == (only ?? program.Name)))
            if (ReadCommand(name, lines, running, findings) is var (span, command))
            {
                var launch = new Launch(span, name, command) { Directives = CheckOptions(name, lines, findings) };
                launches.Add(AddOptions(launch, directory, findings));
            }

        if (launches.Count > 0 || UnreadFiles.MentionsAgent(source.Text))
            ReportBroken(file, source, findings);
        return launches;
    }

    /// <summary>Each program with its options, including those of <c>[DEFAULT]</c>.</summary>
    public static IEnumerable<(string Name, List<IniLine> Options)> ListPrograms(IniFile file) =>
        from section in file.ListOptions()
        where section.Key.StartsWith(Prefix, StringComparison.Ordinal)
        select (section.Key[Prefix.Length..].Trim(), section.ToList());

    /// <summary>A group is a part of a program's name in <c>supervisorctl</c>, which scripts can rely on.</summary>
    /// <param name="files">The files of one host. A group needn't be in the file of its programs.</param>
    public static void ReportGroups(IEnumerable<SourceText> files, IEnumerable<Launch> launches, FindingBag findings)
    {
        var names = launches.Where(l => l.Consul.Text("service_manager") == "supervisor").Select(l => l.Name!).ToList();
        if (names.Count == 0)
            return;
        var withGroups = files.Where(file => file.Text.Contains("[group:", StringComparison.Ordinal));
        foreach (var line in withGroups.SelectMany(file => IniFile.ParseSupervisor(file).Directives))
        {
            if (line.Section.Split(':', 2) is not ["group", var group] || line.Setting is not ("programs", var list))
                continue;
            var programs = list.Split(',', StringSplitOptions.TrimEntries);
            foreach (var name in names.Intersect(programs))
                findings.Add(
                    ImportRules.LeftOut,
                    line.Span,
                    $"The new file of supervisor has no [group:{group.Truncate()}], so the agent's name changes "
                        + $"from `{group.Truncate()}:{name.Truncate()}` to `{name.Truncate()}`.",
                    "Use the new name with `supervisorctl`. Move the group's other programs to a file of their own."
                );
        }
    }

    /// <summary>Reports the options that supervisor can't use, and returns the others.</summary>
    private static ImmutableArray<IniLine> CheckOptions(string program, List<IniLine> options, FindingBag findings)
    {
        var valid = new OrderedDictionary<string, IniLine>();
        foreach (var line in options)
        {
            var (name, value) = line.Setting!.Value;
            if (DirectiveProblem.FindInSupervisorName(name) is { } typo)
            {
                // Such an option can be for another kind of section.
                if (line.Section != "DEFAULT")
                    findings.Add(ImportRules.MisspelledDirective, line.Span, typo.Message, typo.Help);
            }
            else if (name != "command" && SupervisorWords.Expand(value, program) is null)
                ReportBroken(line.Span, "A percent sign starts no expression.", "Write `%%` for it.", findings);
            else if (DirectiveProblem.FindInSupervisorValue(name, value.Trim()) is { } problem)
                findings.Add(ImportRules.InvalidDirective, line.Span, problem.Message, problem.Help);
            else
                valid[name] = line;
        }

        foreach (var (name, problem) in DirectiveProblem.FindSupervisorConflicts(Read))
            findings.Add(ImportRules.InvalidDirective, valid[name].Span, problem.Message, problem.Help);
        return [.. valid.Values];

        string? Read(string name) => valid.TryGetValue(name, out var line) ? line.Setting?.Value : null;
    }

    /// <summary>One such mistake keeps supervisor from starting any program.</summary>
    private static void ReportBroken(IniFile file, SourceText source, FindingBag findings)
    {
        if (source.MarkedEncoding is not null)
            ConfigFile.ReportByteOrderMark(source, "supervisor", findings);
        foreach (var line in file.Lines.Where(line => line.Kind == IniLineKind.Invalid))
            ReportBroken(
                line.Span,
                "This line is neither a section nor an option of one.",
                "Write `NAME=VALUE` below `[program:NAME]`. Indent each line that continues a value.",
                findings
            );
    }

    private static void ReportBroken(SourceSpan span, string cause, string help, FindingBag findings) =>
        findings.Add(ConfigText.SyntaxRule, span, $"supervisor can't use this file. {cause}", help);

    private static (SourceSpan Span, AgentCommand Command)? ReadCommand(
        string program,
        List<IniLine> options,
        AgentCommand? running,
        FindingBag findings
    )
    {
        if (options.Find(line => line.Setting?.Key == "command") is not { Setting: var (_, text), Span: var span })
            return null;
        if (running is not null)
            return (span, running);
        var expanded = SupervisorWords.Expand(text, program);
        var words = SupervisorWords.Split(expanded ?? text);
        // What a shell would make of a broken command still shows whether it is an agent's.
        if (AgentCommand.Find(words ?? ShellWords.Split(text.Replace('\n', ' ')), span, findings) is not { } command)
            return null;
        if (expanded is null)
            ReportBroken(span, "A percent sign starts no expression.", "Write `%%` for it.", findings);
        if (words is null)
            ReportBroken(span, "A quote isn't closed.", "Close it. ` ;` and ` #` start a comment in it too.", findings);
        return (span, command);
    }

    private static Launch AddOptions(Launch launch, string? directory, FindingBag findings)
    {
        var lines = launch.Directives.ToList();
        var environment = Find("environment");
        var others = lines.FindAll(line => line != environment);
        var options = LaunchSettings.Keep(others, launch.Source, launch.Name!, GeneratedUnit.Supervisor, findings);
        // With options for a log of errors, a generated program has no redirection unless the inventory sets it.
        var redirection = Find(Supervisor.RedirectOption)?.Setting?.Value;
        if (redirection is not null && Supervisor.ListErrorLogOptions(options).Any())
            options = options.With(Supervisor.RedirectOption, redirection);
        if (directory is not (null or StandardPrograms))
            options = options.With("conf_dir", directory);
        var install = LaunchSettings.ReadInstall(launch, Find("user"), null, findings);
        return launch with
        {
            Consul = install.With("service_manager", "supervisor"),
            Environment = environment is null ? MapValue.Empty : ReadEnvironment(environment, findings),
            Supervisor = options,
        };

        IniLine? Find(string key) => lines.Find(line => line.Setting?.Key == key);
    }

    /// <summary>The variables of a program that the inventory can have. The others are reported.</summary>
    private static MapValue ReadEnvironment(IniLine line, FindingBag findings)
    {
        var option = line.Setting!.Value.Value;
        if (!SupervisorWords.IsEnvironment(option))
            AddTodo("Import can't read a part of this environment.", "Write its variables below `environment`.");
        var variables = new Dictionary<string, Value>();
        foreach (var (name, value) in SupervisorWords.SplitEnvironment(option))
        {
            if (SecretSearch.MayContain($"{name}={value}"))
                AddTodo(
                    "The environment of this program contains a secret, which the new program lacks.",
                    "Put it into a file on the host."
                );
            else if (value.Contains("%(", StringComparison.Ordinal))
                AddTodo(
                    $"The new program lacks the variable {name.Truncate()}, because only supervisor knows its value.",
                    "Write its value below `environment`."
                );
            else
                variables[name] = ScalarValue.From(value.Replace("%%", "%", StringComparison.Ordinal));
        }

        return MapValue.Derived(variables.Select(variable => (variable.Key, variable.Value)));

        void AddTodo(string message, string help) => findings.Add(ImportRules.Todo, line.Span, message, help);
    }
}
