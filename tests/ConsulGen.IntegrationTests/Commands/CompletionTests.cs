namespace ConsulGen.Tests.Commands;

/// <summary>Real shells read the completions, and real man programs read the manual page.</summary>
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
[Trait("Category", "Process")]
public sealed class CompletionTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public CompletionTests()
    {
        _scratch.Write("inventory one.yml", "");
        Directory.CreateDirectory(_scratch["inventories"]);
        var program = _scratch.Write("bin/consulgen", $"#!/bin/sh\nexec {Tool.Command} \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose() => _scratch.Dispose();

    /// <summary>The typed words with <c>|</c> between them, and the suggestions.</summary>
    public static TheoryData<string, string[]> BashLines => new()
    {
        { "co", ["completion"] },
        { "--v", ["--version"] },
        { "help|tra", ["transition"] },
        { "build|--ch", ["--check"] },
        { "lint|--format|g", ["github", "gitlab"] },
        { "lint|--format|=|sa", ["sarif"] },
        { "lint|--format|=", ["text", "json", "sarif", "github", "gitlab", "junit"] },
        { "lint|x.yml|--fail-on|w", ["warning"] },
        { "lint|inv", ["inventories", "inventory one.yml"] },
        { "lint|a|--format|json|b|inv", ["inventories", "inventory one.yml"] },
        { "lint|--baseline|inv", ["inventories", "inventory one.yml"] },
        { "build|-o|inv", ["inventories"] },
        { "build|--output|=|o|--check|inv", ["inventories", "inventory one.yml"] },
        { "prepare|-q|x.yml|inv", ["inventories", "inventory one.yml"] },
        { "inspect|-q|x.yml|inv", [] },
        { "inspect|--host|inv", [] },
        { "init|--preset|si", ["single"] },
        { "init|inv", ["inventories", "inventory one.yml"] },
        { "explain|even", ["even-server-count"] },
        { "explain|even-server-count|even", [] },
        { "completion|z", ["zsh"] },
        { "no-such-command|x", [] },
    };

    [ConditionalTheory(Needs.Unix, "bash")]
    [SampleData(nameof(BashLines))]
    public void bash_completes(string words, string[] expected)
    {
        const string driver =
            """source "$1"; COMP_WORDS=(consulgen "${@:2}"); COMP_CWORD=$(($# - 1)); _consulgen; """
            + """((${#COMPREPLY[@]} == 0)) || printf '%s\n' "${COMPREPLY[@]}" """;
        var ran = RunShell("bash", ["-c", driver, "bash", Script("bash"), .. words.Split('|')]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        Assert.Equal(expected.Order(StringComparer.Ordinal), Lines(ran.Out));
    }

    [ConditionalTheory("fish")]
    [InlineData("consulgen co", "completion")]
    [InlineData("consulgen lint --format g", "github", "gitlab")]
    [InlineData("consulgen lint --format=g", "--format=github", "--format=gitlab")]
    [InlineData("consulgen build -o inv", "inventories/")]
    [InlineData("consulgen lint inv", "inventories/", "inventory one.yml")]
    [InlineData("consulgen explain even", "even-server-count")]
    [InlineData("consulgen build rules --che", "--check")]
    public void fish_completes(string line, params string[] expected)
    {
        const string complete = "source $argv[1]; complete -C $argv[2]";
        var ran = RunShell("fish", ["--no-config", "-c", complete, Script("fish"), line]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        Assert.Equal(expected, Lines(ran.Out).Select(l => l.Split('\t')[0]));
    }

    /// <summary>Functions that print their arguments stand for those of zsh, which need a terminal.</summary>
    [ConditionalTheory("zsh")]
    [InlineData("build -o x", "files -/")]
    [InlineData("lint --format=s", "text json sarif")]
    [InlineData("bu", " build:")]
    public void zsh_completes(string line, string expected)
    {
        const string driver = """
            compdef() {}; compset() {}; _files() { print files $@ }; _describe() { print -r -- ${(P)2} }
            source $1; words=(consulgen ${=2}); CURRENT=$#words; PREFIX=$words[-1]; _consulgen
            """;
        var ran = RunShell("zsh", ["-f", "-c", driver, "zsh", Script("zsh"), line]);
        Assert.Contains(expected, ran.Out, StringComparison.Ordinal);
    }

    [ConditionalFact("zsh")]
    public void zsh_loads_the_completion_from_fpath_and_with_source()
    {
        var script = Script("zsh");
        File.Copy(script, _scratch["_consulgen"]);
        foreach (
            var load in new[]
            {
                "fpath=($2 $fpath); autoload -U compinit; compinit -u -D",
                "autoload -U compinit; compinit -u -D; source $1",
            }
        )
        {
            var ran = Run.Program(
                "zsh",
                ["-f", "-c", load + "; print $_comps[consulgen]", "zsh", script, _scratch.Path]
            );
            Assert.Equal((0, "_consulgen\n", ""), (ran.ExitCode, ran.Out, ran.Error));
        }
    }

    [ConditionalFact(Needs.Unix, "bash")]
    public void bash_parses() => Parses("bash");

    [ConditionalFact("zsh")]
    public void zsh_parses() => Parses("zsh");

    [ConditionalFact("fish")]
    public void fish_parses() => Parses("fish");

    [ConditionalFact("shellcheck")]
    public void the_bash_completion_passes_shellcheck()
    {
        var ran = Run.Program("shellcheck", ["-s", "bash", Script("bash")]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Out));
    }

    [ConditionalFact("groff")]
    public void groff_formats_the_page_without_a_warning()
    {
        var ran = Run.Program("groff", ["-man", "-Tutf8", "-P-cbou", "-ww", Page()]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        Assert.Contains("EXIT STATUS", ran.Out, StringComparison.Ordinal);
    }

    [ConditionalFact("mandoc")]
    public void mandoc_misses_only_the_date()
    {
        var warnings = Lines(Run.Program("mandoc", ["-T", "lint", "-W", "warning", Page()]).Out);
        Assert.EndsWith("WARNING: missing date, using \"\": TH", Assert.Single(warnings), StringComparison.Ordinal);
    }

    /// <summary>The scripts ask the program for suggestions, so it is in <c>PATH</c>.</summary>
    private ProgramResult RunShell(string shell, string[] arguments) =>
        Run.Program(
            shell,
            arguments,
            directory: _scratch.Path,
            environment: [("PATH", $"{_scratch["bin"]}:{Environment.GetEnvironmentVariable("PATH")}")]
        );

    private void Parses(string shell)
    {
        var ran = Run.Program(shell, ["-n", Script(shell)]);
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
    }

    private string Script(string shell) => _scratch.Write("script", Tool.Run("completion", shell).Out);

    private string Page() => _scratch.Write("consulgen.1", Tool.Run("man").Out);

    private static List<string> Lines(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
}
