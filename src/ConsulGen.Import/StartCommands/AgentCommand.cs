using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>An agent's command line, converted to configuration keys.</summary>
/// <param name="Binary">The path or name.</param>
/// <param name="Lists">Values that come before the lists of files.</param>
/// <param name="Values">Values that override files (agent/config/builder.go).</param>
/// <param name="Paths">The values of <c>-config-dir</c> and <c>-config-file</c>.</param>
public sealed record AgentCommand(string Binary, MapValue Lists, MapValue Values, ImmutableArray<string> Paths)
{
    /// <summary>Longer than any real command.</summary>
    private const int MaxWords = 10_000;

    private static readonly string[] FlagsWithoutKey = ["config-dir", "config-file", "config-format", "dev", "hcl"];

    /// <summary>
    /// Whether the command has <c>-dev</c>. With <c>-dev</c>, an agent is a server that keeps its data in memory.
    /// </summary>
    public bool IsDev { get; init; }

    /// <summary>The values of <c>-hcl</c>. They override files and flags, wherever they stand.</summary>
    public ImmutableArray<ConfigFile> Fragments { get; private init; } = [];

    /// <summary>Whether it names files, or has a variable that could name them.</summary>
    public bool MayReadFiles { get; private init; }

    /// <summary>
    /// Whether the command sets the format of its files. With <c>-config-format</c>, Consul reads files of any name.
    /// </summary>
    public bool HasFormat { get; private init; }

    /// <summary>Whether it contains the agent's role or addresses.</summary>
    public bool IsComplete =>
        Fragments
            .Select(fragment => fragment.Config)
            .Append(Values)
            .Any(map => (map["server"] ?? map["data_dir"] ?? map["bind_addr"] ?? map["node_name"]) is not null);

    /// <summary>Finds a command that starts an agent, also within a shell command. Null if there is none.</summary>
    public static AgentCommand? Find(ImmutableArray<string> words, SourceSpan span, FindingBag findings)
    {
        if (words.Length > MaxWords)
            return null;
        for (var i = 0; i < words.Length; i++)
        {
            if (i > 0 && words[i] == "agent" && IsConsul(words[i - 1]))
            {
                ReportContainer(words[..i], span, findings);
                ReportWrapper(words[..(i - 1)], span, findings);
                // After a program with the prefix @, systemd expects the name of the process.
                var isRenamed = i == 2 && words[0].TakeWhile(Prefixes.Contains).Contains('@');
                return Read(words[isRenamed ? 0 : i - 1].TrimStart(Prefixes), words[(i + 1)..], span, findings);
            }

            var isShellLine = words[i].Contains("consul agent ", StringComparison.Ordinal);
            if (isShellLine && FindInShellLine(words[i], span, findings) is { } inner)
                return inner;
        }

        return null;
    }

    /// <param name="words">The words of a command before <c>agent</c>.</param>
    private static void ReportContainer(IEnumerable<string> words, SourceSpan span, FindingBag findings)
    {
        if (words.Any(w => Path.GetFileName(w) is "docker" or "podman"))
            findings.Add(
                ImportRules.Todo,
                span,
                "This command starts a container. The inventory runs its agent directly on a machine.",
                "Check the image's settings, and the container's ports and volumes."
            );
    }

    /// <summary>Reports a program that gives the agent variables or a priority, and then runs it.</summary>
    /// <param name="words">The words of a command before the binary.</param>
    private static void ReportWrapper(ImmutableArray<string> words, SourceSpan span, FindingBag findings)
    {
        var setsVariables = words.Any(word => word.Contains('=', StringComparison.Ordinal));
        foreach (var name in words.Select(word => Path.GetFileName(word)).Distinct())
            if (name is "chrt" or "ionice" or "nice" or "numactl" or "taskset" || (name == "env" && setsVariables))
                findings.Add(
                    ImportRules.LeftOut,
                    span,
                    $"The new unit starts the agent without `{name}` and its settings.",
                    name == "env"
                        ? "Write its variables below `environment`."
                        : "Set the same below `systemd.Service`, with a directive such as `Nice` or `CPUAffinity`."
                );
    }

    /// <summary>Looks at each command of a line such as <c>sleep 5; consul agent …</c>.</summary>
    private static AgentCommand? FindInShellLine(string line, SourceSpan span, FindingBag findings)
    {
        for (var at = 0; at < line.Length; at++)
            if (Find(ShellWords.Split(line, ref at).Remove(line), span, findings) is { } command)
                return command;
        return null;
    }

    /// <summary>Prefixes of programs in systemd units.</summary>
    private static readonly char[] Prefixes = ['-', '@', ':', '+', '!'];

    /// <summary>Such as <c>/usr/bin/consul</c> or <c>consul-1.20</c>, but not <c>consul-esm</c>.</summary>
    private static bool IsConsul(string word)
    {
        var name = word[(word.LastIndexOf('/') + 1)..].TrimStart(Prefixes).Split(':')[0];
        if (!name.StartsWith("consul", StringComparison.Ordinal))
            return false;
        var suffix = name["consul".Length..].TrimStart('-', '_', 'v');
        return suffix is "" or "ent" or "exe" or ".exe" || char.IsAsciiDigit(suffix[0]);
    }

    public static bool IsConfigFile(string path) => Path.GetExtension(path) is ".hcl" or ".json";

    /// <summary>
    /// Reads the flags of <c>consul agent</c> as settings and paths. Flags that it can't convert are findings.
    /// </summary>
    /// <param name="words">The arguments after <c>agent</c>.</param>
    public static AgentCommand Read(string binary, ImmutableArray<string> words, SourceSpan span, FindingBag findings)
    {
        var lists = new List<MapValue>();
        var values = new List<MapValue>();
        var paths = ImmutableArray.CreateBuilder<string>();
        var fragments = new List<ConfigFile?>();
        var isDev = false;
        for (var i = 0; i < words.Length; i++)
        {
            if (words[i].FirstOrDefault(LookalikeCharacters.Contains) is not '\0' and var pasted && IsPasted(words[i]))
                findings.Add(
                    ConfigText.SyntaxRule,
                    span,
                    $"The command contains {LookalikeCharacters.Describe(pasted)}, which Consul takes as it is.",
                    "Type it again in ASCII."
                );
            if (!words[i].StartsWith('-'))
            {
                // The last word can be the start of 2>&1.
                var startsRedirection = i == words.Length - 1 && words[i] is "1" or "2";
                if (!startsRedirection)
                    ReportArgument(words[i], span, findings);
                continue;
            }

            var nameAndValue = words[i].TrimStart('-').Split('=', 2);
            var name = nameAndValue[0];
            var value = nameAndValue.ElementAtOrDefault(1);
            var key = AgentFlags.KeyOf(name);
            if (!AgentFlags.Exists(name) && !FlagsWithoutKey.Contains(name))
                findings.Add(ConfigText.FormRule, span, $"Consul has no flag -{name.Split()[0].Truncate()}.");
            if (value is null && key?.Type == "bool" && words.ElementAtOrDefault(i + 1) is "true" or "false")
            {
                value = words[++i];
                var help = $"Write `-{name}={value}`.";
                findings.Add(ConfigText.FormRule, span, $"Consul refuses a separate value for -{name}.", help);
            }

            var takesNext = value is null && key?.Type != "bool" && name != "dev" && i + 1 < words.Length;
            if (takesNext && (key is not null || !words[i + 1].StartsWith('-')))
                value = words[++i];
            if (name is "config-dir" or "config-file")
                paths.Add(WithoutDoubleSlashes(value ?? "").TrimEnd('/'));
            // The flag's value is HCL even if the command is in a JSON file.
            else if (name == "hcl")
                fragments.Add(ConfigFile.ReadKnown(new($"{span.Path} -hcl", value ?? ""), findings));
            else if (key is not null)
                (key.Type == "list<string>" ? lists : values).Add(At(key, value ?? "true", span));
            else if (name == "dev")
                isDev = true;
        }

        // `-dev` sets defaults that files can override (agent/config/default.go, DevSource). Only those that a cluster
        // needs are added here.
        if (isDev)
            lists.Insert(
                0,
                MapValue.Derived(("bootstrap_expect", ScalarValue.From(1)), ("server", ScalarValue.From(true)))
            );
        binary = WithoutDoubleSlashes(binary);
        return new AgentCommand(binary, ConfigMerge.Merge(lists), ConfigMerge.Merge(values), paths.ToImmutable())
        {
            IsDev = isDev,
            Fragments = [.. fragments.OfType<ConfigFile>()],
            HasFormat = words.Any(w => w.TrimStart('-').StartsWith("config-format", StringComparison.Ordinal)),
            MayReadFiles = paths.Count > 0 || words.Any(w => w.StartsWith('$')),
        };
    }

    /// <summary>Whether a lookalike is in the place of a flag's dash, of a quote, or of the space after it.</summary>
    private static bool IsPasted(string word) =>
        LookalikeCharacters.Contains(word[0])
        || word.Split('=', 2) is [var name, var value]
            && (LookalikeCharacters.AreIn(name) || value is ['“' or '‘', ..] || value.Any(LookalikeCharacters.IsSpace));

    /// <summary>Replaces <c>//</c> in a path, which an inventory would reject.</summary>
    public static string WithoutDoubleSlashes(string path) => path.Replace("//", "/", StringComparison.Ordinal);

    /// <summary>
    /// Reports an argument without a flag. The message shows it only if it is a variable, because any other text can be
    /// a secret.
    /// </summary>
    private static void ReportArgument(string argument, SourceSpan span, FindingBag findings) =>
        findings.Add(
            ImportRules.Todo,
            span,
            ShellWords.VariableIn(argument) is null
                ? "The command has an argument that belongs to no flag."
                : $"The command contains {TemplateText.Describe(argument)}, whose value isn't in these files.",
            "Add its settings to the inventory."
        );

    /// <summary>Creates nested maps for the key's path, with a flag's text in the key's type.</summary>
    private static MapValue At(AgentKey key, string text, SourceSpan span)
    {
        var origin = new Origin(span);
        // The words of Go's strconv.ParseBool.
        if (key.Type == "bool" && text is "1" or "t" or "T" or "TRUE" or "True")
            text = "true";
        if (key.Type == "bool" && text is "0" or "f" or "F" or "FALSE" or "False")
            text = "false";
        if (key.Type == "map<string,string>" && !text.Contains(':', StringComparison.Ordinal))
            text += ":";
        Value value = new ScalarValue(ScalarKind.String, text) { Origin = origin };
        if (key.Type == "map<string,string>" && text.Split(':', 2) is [var name, var content])
            value = MapValue.Sorted(
                [new Entry(name, span, new ScalarValue(ScalarKind.String, content) { Origin = origin })],
                origin
            );
        foreach (var part in key.Path.Split('.').Reverse())
            value = MapValue.Sorted([new Entry(part, span, value)], origin);
        return new ConfigDecoder(new FindingBag()).Decode((MapValue)value, "");
    }
}

/// <summary>A command that starts an agent, with the settings of its unit or program.</summary>
/// <param name="Name">The name of the unit or program. Null for a command line.</param>
public sealed record Launch(SourceSpan Span, string? Name, AgentCommand Command)
{
    public SourceText Source => Span.Source ?? throw new InvalidOperationException("The command has no file.");

    /// <summary>The inventory's <c>consul</c> block.</summary>
    public MapValue Consul { get; init; } = MapValue.Empty;

    public MapValue Systemd { get; init; } = MapValue.Empty;

    public MapValue Supervisor { get; init; } = MapValue.Empty;

    /// <summary>The variables of a supervisor program. Those of a unit stay in <see cref="Systemd"/>.</summary>
    public MapValue Environment { get; init; } = MapValue.Empty;

    /// <summary>The names of a unit's variables, also of those in its <c>EnvironmentFile</c>.</summary>
    public ImmutableArray<string> Variables { get; init; } = [];

    /// <summary>The lines of the unit's <c>[Service]</c>, or the options of the program.</summary>
    public ImmutableArray<IniLine> Directives { get; init; } = [];

    /// <summary>A systemd unit and its drop-ins, in the order in which systemd reads them.</summary>
    public ImmutableArray<UnitFile> UnitFiles { get; init; } = [];
}
