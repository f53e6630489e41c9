using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// What an agent runs with: its configuration files and its command, joined in Consul's order. It reads old files and
/// new ones in the same simple way, and shares only the parser of HCL and JSON with the import that it checks.
/// </summary>
/// <param name="Services">Definitions by ID.</param>
/// <param name="Command">The lines of the unit, program, container or script that start the agent.</param>
internal sealed partial record EffectiveConfig(MapValue Config, MapValue Services, string Command)
{
    /// <param name="files">In the order in which Consul reads them.</param>
    /// <param name="command">Empty if no file starts the agent.</param>
    /// <param name="variables">Texts that can set the variables in the command.</param>
    /// <param name="running">The command line of its process, if that is known.</param>
    public static EffectiveConfig Read(
        IEnumerable<SourceText> files,
        string command,
        IEnumerable<SourceText> variables,
        string? running = null
    )
    {
        var flags = Flags(running ?? WithVariables(FindStartLine(command), variables)).ToList();
        var config = files
            .Select(f => Gathered(Plain(ConfigText.Read(f, new FindingBag()) ?? MapValue.Empty)))
            // Lists of flags come first, and their other values win (agent/config/builder.go).
            .Prepend(MapValue.Derived(flags.Where(f => f.Value is ListValue)))
            .Append(Nested(flags.Where(f => f.Value is not ListValue)))
            .Aggregate(MapValue.Empty, Joined);
        var services = new Dictionary<string, Value>(StringComparer.Ordinal);
        foreach (var service in (config["services"] as ListValue)?.Items.OfType<MapValue>() ?? [])
            if ((service.Text("id") ?? service.Text("name")) is { } id)
                services[id] =
                    service.Without("id").Text("name") == id ? service.Without("id", "name") : service.Without("id");
        return new EffectiveConfig(
            config.Without("services"),
            MapValue.Derived(services.Select(s => (s.Key, s.Value))),
            command
        );
    }

    /// <summary>The path of the Consul binary, or null if the command has no absolute path.</summary>
    public string? Binary =>
        BinaryPath().Match(AgentCommand.WithoutDoubleSlashes(StartLine)) is { Success: true } path ? path.Value : null;

    public string StartLine => FindStartLine(Command);

    /// <summary>The settings of the unit or program, such as <c>User</c>. Lists are joined with spaces.</summary>
    public Dictionary<string, string> Directives { get; } = ReadDirectives(Command);

    private static string FindStartLine(string command) =>
        ReadDirectives(command).GetValueOrDefault("ExecStart", command);

    private static Dictionary<string, string> ReadDirectives(string text)
    {
        var values = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        var isProgram = text.Contains("[program:", StringComparison.Ordinal);
        foreach (var line in IniText.Lines(new SourceText("", text), indented: isProgram))
        {
            if (line.Section is "Unit" or "Install" || line.Setting is not var (key, value))
                continue;
            // In supervisor's files, a comment starts with a space and a semicolon.
            value = isProgram ? value.Split(" ;")[0].Trim() : value;
            // An empty value resets a directive, but this one drops all capabilities.
            if (value.Length == 0 && key != "CapabilityBoundingSet")
                values.Remove(key);
            else if (UnitReader.IsList(key) && values.TryGetValue(key, out var earlier))
                earlier.Add(value);
            else
                values[key] = [value];
        }

        return values.ToDictionary(v => v.Key, v => string.Join(' ', v.Value), StringComparer.Ordinal);
    }

    /// <summary><c>NodeName</c>, <c>Node_Name</c> and <c>node_name</c> are the same key.</summary>
    private static string Key(string name)
    {
        var key = new StringBuilder();
        for (var i = 0; i < name.Length; i++)
        {
            if (
                i > 0
                && char.IsUpper(name[i])
                && (
                    char.IsLower(name[i - 1])
                    || (i + 1 < name.Length && char.IsLower(name[i + 1]) && name[i - 1] != '_')
                )
            )
                key.Append('_');
            key.Append(char.ToLowerInvariant(name[i]));
        }

        return key.ToString();
    }

    private static MapValue Plain(MapValue map)
    {
        var plain = MapValue.Derived(
            map.Entries.Where(e => e.Value is not ScalarValue { Kind: ScalarKind.Null })
                .Select(e => (Key(e.Key), Plain(e.Value)))
                .DistinctBy(e => e.Item1)
        );
        // Consul before 1.1 had checks with a line for a shell.
        return plain["args"] is null && plain["interval"] is not null && plain.Text("script") is { } script
            ? Joined(plain.Without("script"), MapValue.Derived(("args", ListValue.From(["/bin/sh", "-c", script]))))
            : plain;
    }

    private static Value Plain(Value value) =>
        value switch
        {
            MapValue map => Plain(map),
            ListValue list => new ListValue([.. list.Items.Select(Plain)]),
            ScalarValue { Text: "true" or "false" } scalar => ScalarValue.From(scalar.Text == "true"),
            // "8500", 8500 and 8.5e3 are the same port, and Consul cuts off a fraction.
            ScalarValue scalar when ParseWholeNumber(scalar.Text) is { } number => ScalarValue.From(number),
            ScalarValue scalar => ScalarValue.From(scalar.Text),
            _ => value,
        };

    private static long? ParseWholeNumber(string text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            return null;
        var startsAsNumber = char.IsAsciiDigit(text[0]) || text[0] == '-';
        return startsAsNumber && Math.Abs(number) is >= 1 and < long.MaxValue ? (long)number : null;
    }

    /// <summary>
    /// A block <c>service</c> is one more of <c>services</c>. A file can also be a service alone, as the API takes it.
    /// </summary>
    private static MapValue Gathered(MapValue config)
    {
        if ((config["name"] ?? config["id"]) is not null)
            config = MapValue.Derived(("service", config));
        foreach (var (one, many) in new[] { ("service", "services"), ("check", "checks") })
            if ((config[one] ?? config[many]) is not null)
                config = Joined(
                    config.Without(one, many),
                    MapValue.Derived((many, new ListValue([.. Items(config[many]), .. Items(config[one])])))
                );
        return config;
    }

    private static ImmutableArray<Value> Items(Value? value) => value is null ? [] : List(value).Items;

    private static ListValue List(Value value) => value as ListValue ?? new ListValue([value]);

    public static MapValue Joined(MapValue first, MapValue second)
    {
        var entries = first.Entries.ToDictionary(e => e.Key, e => e.Value, StringComparer.Ordinal);
        foreach (var (key, _, value) in second.Entries)
            entries[key] = (entries.GetValueOrDefault(key), value) switch
            {
                (MapValue a, MapValue b) => Joined(a, b),
                // HCL has a block as a list of one.
                (ListValue { Items: [MapValue a] }, MapValue b) => Joined(a, b),
                (MapValue a, ListValue { Items: [MapValue b] }) => Joined(a, b),
                (ListValue a, _) => new ListValue([.. a.Items, .. List(value).Items]),
                _ => value,
            };
        return MapValue.Derived(entries.Select(e => (e.Key, e.Value)));
    }

    private static MapValue Nested(IEnumerable<(string Path, Value Value)> flags) =>
        flags
            .Select(f => f.Path.Split('.').Reverse().Aggregate(f.Value, (value, key) => MapValue.Derived((key, value))))
            .Cast<MapValue>()
            .Aggregate(MapValue.Empty, Joined);

    private static IEnumerable<(string Path, Value Value)> Flags(string command)
    {
        var lists = new Dictionary<string, ListValue>(StringComparer.Ordinal);
        foreach (Match flag in Flag().Matches(command))
        {
            var name = flag.Groups["name"].Value;
            var value = flag.Groups["value"].Value.Trim('"', '\'');
            if (name == "dev")
                foreach (
                    var (key, text) in new (string, Value)[]
                    {
                        ("bootstrap_expect", ScalarValue.From(1)),
                        ("server", ScalarValue.From(true)),
                    }
                )
                    yield return (key, text);
            else if (AgentFlags.KeyOf(name) is { } key)
                switch (key.Type)
                {
                    case "bool":
                        yield return (key.Path, ScalarValue.From(value != "false"));
                        break;
                    case "list<string>":
                        lists[key.Path] = new ListValue([
                            .. lists.GetValueOrDefault(key.Path)?.Items ?? [],
                            ScalarValue.From(value),
                        ]);
                        break;
                    case "map<string,string>":
                        yield return (
                            $"{key.Path}.{value.Split(':')[0]}",
                            ScalarValue.From(value[(value.IndexOf(':', StringComparison.Ordinal) + 1)..])
                        );
                        break;
                    default:
                        yield return (key.Path, Plain(ScalarValue.From(value)));
                        break;
                }
        }

        foreach (var (path, list) in lists)
            yield return (path, list);
    }

    private static string WithVariables(string command, IEnumerable<SourceText> variables) =>
        Variable()
            .Replace(command, use =>
                variables.Select(v => ValueOf(use.Groups[1].Value, v.Text)).OfType<string>().FirstOrDefault(use.Value)
            );

    /// <summary>Of <c>NAME=value</c>, with quotes around the value or around all.</summary>
    private static string? ValueOf(string variable, string text)
    {
        var set = Regex.Match(text, $"(\"?)(?<![\\w$]){variable}=([\"']?)");
        if (!set.Success)
            return null;
        var rest = text[(set.Index + set.Length)..];
        var quote = set.Groups[1].Value + set.Groups[2].Value;
        return rest.Split(quote.Length > 0 ? [quote[0], '\n'] : [' ', '\t', '\n'])[0];
    }

    /// <summary>
    /// Also as items of a list in YAML. The value follows a blank or an equals sign. A text in quotes that contains
    /// flags is a command for a shell.
    /// </summary>
    [GeneratedRegex(
        """(?<=^|[\s"'\[,])--?(?<name>[a-z][a-z0-9-]*)(?:(?:=|["']?[,\s\\]+(?:-\s+)?(?!["']?-[a-z]))"""
            + """(?<value>\{\{.*?\}\}|"(?:(?! -)[^"])*"|'(?:(?! -)[^'])*'|[^\s"'\],]+))?"""
    )]
    private static partial Regex Flag();

    [GeneratedRegex(@"\$\{?(?!MAINPID)([A-Za-z_]\w*)\}?")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<=^|[\s=])/[\w./-]*consul(?= +agent\s)")]
    private static partial Regex BinaryPath();
}
