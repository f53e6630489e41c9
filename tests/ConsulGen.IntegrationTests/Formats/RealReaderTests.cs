namespace ConsulGen.Tests.Formats;

/// <summary>Our readers and the real programs get the same from random files.</summary>
public sealed class RealReaderTests : IDisposable
{
    private const string Supervisor = "python3:supervisor.options";
    private const string Generator = "/usr/lib/systemd/user-environment-generators/30-systemd-environment-d-generator";

    private const string PrintedWord = """["](?<word>(?:[^"\\]|\\.)*)"|(?<word>[^ \n]+)""";

    /// <summary>Prints the options of a section in each file, and the words of its command. Null is an error.</summary>
    private const string ReadOptions = """
        import configparser, json, shlex, sys
        from supervisor.options import UnhosedConfigParser

        def read(text):
            parser = UnhosedConfigParser()
            if sys.argv[1] == "ansible":
                parser = configparser.ConfigParser(inline_comment_prefixes=";", strict=False)
            try:
                parser.read_string(text)
            except (configparser.Error, AttributeError):
                return None
            options = dict(parser.items("a", raw=True)) if parser.has_section("a") else {}
            try:
                words = shlex.split(options.get("command", ""))
            except ValueError:
                words = None
            return [options, words]

        json.dump([read(text) for text in json.load(sys.stdin)], sys.stdout)
        """;

    private readonly ScratchDirectory _scratch = new();
    private readonly Random _random = new(Sample.CreateSeed(nameof(RealReaderTests)));

    public void Dispose() => _scratch.Dispose();

    [ConditionalTheory(Supervisor)]
    [InlineData("supervisor")]
    [InlineData("ansible")]
    public void configparser_reads_the_same_options_and_words(string program)
    {
        string[] starts = ["command=", "command = ", "Command:", "  command=", "user\t= ", "  ", "\t", "    ", "# "];
        string[] words = ["a", " b", " ", " ; c", "\t# d", "'e f'", "\"g\\\"\\h\"", "\\", "=", ": ", "\u00a0", "'"];
        string[] others = ["", " ", " ; x", "[a]", "[DEFAULT]", "[b] ; x", " [a] y", "[A]"];
        var texts = CreateTexts(() =>
            Pick("[a]\n", "[a]\r\n", "\n[a]\nuser=x\n", "")
            + Repeat(5, () => (_random.Next(4) == 0 ? Pick(others) : CreateOption()) + "\n")
        );

        var input = new JsonArray([.. texts.Select(text => JsonValue.Create(text))]).ToJsonString();
        var ran = Run.Program(Programs.Path(Supervisor), ["-W", "ignore", "-c", ReadOptions, program], input);

        Assert.True(ran.ExitCode == 0, ran.Error);
        var answers = JsonNode.Parse(ran.Out)!.AsArray();
        Assert.InRange(answers.Count(answer => answer is not null), texts.Count / 4, texts.Count - 1);
        foreach (var (text, expected) in texts.Zip(answers))
        {
            var file = new SourceText("a.conf", text);
            var actual = Describe(program == "ansible" ? IniFile.ParseAnsible(file) : IniFile.ParseSupervisor(file));
            Assert.True(JsonNode.DeepEquals(expected, actual), $"{Show(text)}: {expected} != {actual}");
        }

        string CreateOption() => Pick(starts) + Repeat(4, () => Pick(words));

        static JsonArray? Describe(IniFile file)
        {
            if (file.Lines.Any(line => line.Kind == IniLineKind.Invalid))
                return null;
            var options = file.ListOptions()["a"].Select(line => line.Setting!.Value).ToDictionary();
            var words = SupervisorWords.Split(options.GetValueOrDefault("command", ""));
            return new JsonArray(
                new JsonObject(options.Select(option => KeyValuePair.Create(option.Key, (JsonNode?)option.Value))),
                words is null ? null : new JsonArray([.. words.Value.Select(word => JsonValue.Create(word))])
            );
        }
    }

    [ConditionalFact("systemd-analyze")]
    public void systemd_reads_the_same_command_and_refuses_the_same_units()
    {
        string[] words = ["a", " b", "\t", " #c", " >d&", "'e f'", "\"g\\\"\\x68\"", "\\s", "%%", " \\; ", "\u00a0"];
        string[] breaks = [" \\\n", "\\\n  ", " \\\n# x\n", " \\\n ; x \\\n", " \\\r\n", "\\\n\n", "\n", "\"", " ; /b"];
        string[] lines = ["", "", "\n", "# x \\\n", "Nice=1\n", "  x\n", "[Unit]\n", "[Service] \n", "[Service] #\n"];
        var texts = CreateTexts(() =>
            $"[Service]\n{Pick(lines)}{Pick("ExecStart=", " ExecStart = ", "ExecStart=/bin/x\nExecStart=\nExecStart=")}"
            + $"/bin/consul agent {Repeat(8, () => Pick(_random.Next(4) == 0 ? breaks : words))}\n{Pick(lines)}"
        );

        var paths = texts.Select((text, i) => _scratch.WriteExactly($"u{i}.service", text)).ToList();
        string[] verify = ["verify", "--man=no", "--recursive-errors=no", .. paths];
        var ran = Run.Program(Programs.Path("systemd-analyze"), verify, environment: [("SYSTEMD_LOG_LEVEL", "debug")]);

        // It describes each unit that it has loaded, and quotes the words as C does.
        var commands = Regex
            .Matches(ran.Out, @"-> Unit u(\d+)\.service:(?:\n\t\t.*)*?\n\t+Command Line: (.*)")
            .ToDictionary(match => $"u{match.Groups[1]}", match => match.Groups[2].Value);
        Assert.InRange(commands.Count, texts.Count / 4, texts.Count - 1);
        foreach (var (i, text) in texts.Index())
        {
            var printed = commands.GetValueOrDefault($"u{i}");
            var expected = printed is null
                ? null
                : Regex.Matches(printed, PrintedWord).Select(match => Regex.Unescape(match.Groups["word"].Value));
            Assert.Equal($"{Show(text)}: {Join(expected)}", $"{Show(text)}: {Join(ReadCommand(text))}");
        }

        static string Join(IEnumerable<string>? words) => words is null ? "refused" : Show(string.Join('|', words));

        static IEnumerable<string>? ReadCommand(string text)
        {
            var findings = new FindingBag();
            var unit = UnitReader.Read([new(new SourceText("a.service", text))], null, _ => null, findings);
            if (unit is null || findings.Findings.Any(f => Regex.IsMatch(f.Message, "^systemd refuses")))
                return null;
            return UnitReader.SplitWords(unit.Directives.Last(l => l.Setting?.Key == "ExecStart").Setting!.Value.Value);
        }
    }

    /// <summary>This generator has the parser of <c>EnvironmentFile=</c>, and prints what it reads.</summary>
    [ConditionalFact(Needs.LinuxHost, "systemd-analyze")]
    public void systemd_reads_the_same_environment_file()
    {
        string[] words = ["a", " ", "\t", " #b", "'c\n d'", "\"e\\\"\n f\"", "\"g\\\nh\"", "\\\n", "\\i", "=", "\\ j"];
        string[] lines = ["", "", "\n", "# it's\n", " ; X=1\n", "word\n", "\r\n"];
        var text = string.Concat(
            CreateTexts(() => Repeat(5, () => Pick(words)))
                .Select((value, i) => $"{Pick(lines)}V{i}{Pick("=", " = ")}{Pick("x", "'x'")}{value}\n\n")
        );
        _scratch.WriteExactly("environment.d/a.conf", text);

        var printed = Run.Program(Generator, [], environment: [("XDG_CONFIG_HOME", _scratch.Path)]).Out;

        var expected = Regex
            .Matches(printed, $@"(?m)^(?<name>V\d+)=(?:{PrintedWord})$")
            .Select(match => $"{match.Groups["name"]}={Regex.Unescape(match.Groups["word"].Value)}")
            .ToList();
        var actual = EnvironmentFile.Read(text).Where(variable => Regex.IsMatch(variable.Name, @"^V\d+$"));
        Assert.NotEmpty(expected);
        Assert.Equal(expected.Select(Show).Order(), actual.Select(v => Show($"{v.Name}={v.Value}")).Order());
    }

    private static List<string> CreateTexts(Func<string> create) => [.. Enumerable.Range(0, 300).Select(_ => create())];

    private static string Show(string text) => JsonValue.Create(text).ToJsonString();

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Repeat(int most, Func<string> create) =>
        string.Concat(Enumerable.Range(0, _random.Next(1, most + 1)).Select(_ => create()));
}
