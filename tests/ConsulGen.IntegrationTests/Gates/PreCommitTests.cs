namespace ConsulGen.Tests.Gates;

/// <summary>pre-commit runs the hook of <c>.pre-commit-hooks.yaml</c> with an installed consulgen.</summary>
[Trait("Category", "Process")]
public sealed class PreCommitTests
{
    [ConditionalTheory("git", "pre-commit")]
    [InlineData("inventory.yml")]
    [InlineData("inventories/prod.yml")]
    public void the_hook_finds_what_a_commit_forgot(string inventory)
    {
        using var scratch = new ScratchDirectory();
        AddHook(scratch, arguments: "");
        var path = scratch["team/" + inventory];
        Tool.Run("init", path);

        Assert.Matches(@"(?s)their bundles\.+Failed.*bundle-outdated", RunHook(scratch));
        Tool.Run("build", path, "-o", scratch["team/output"]);
        Assert.Matches(@"their bundles\.+Passed", RunHook(scratch));
    }

    /// <summary>The layout of the guide to environments, with the arguments of <c>docs/review/ci.md</c>.</summary>
    [ConditionalFact("git", "pre-commit")]
    public void the_hook_runs_if_only_an_included_file_changes()
    {
        using var scratch = new ScratchDirectory();
        AddHook(scratch, Regex.Match(DocPage.Text("docs/review/ci.md"), @"args: \[.*\]").Value);
        Tool.Run("init", scratch["team/shared/base.yml"]);
        Run.Program("git", ["init", "-q"], directory: scratch["team"]);
        foreach (var name in (string[])["staging", "production"])
        {
            var path = scratch.Write($"team/{name}.yml", "extends: shared/base.yml\n");
            Assert.Equal(0, Tool.Run("build", path, "-o", scratch["team/output"]).ExitCode);
        }

        const string Commit = "git add . && git -c user.name=a -c user.email=a@example.org commit -qm Start";
        Assert.Equal(0, Run.Program("bash", ["-c", Commit], directory: scratch["team"]).ExitCode);
        File.AppendAllText(scratch["team/shared/base.yml"], "zoen: a\n");

        Assert.Matches(@"(?s)their bundles\.+Failed.*`zoen` is not a valid key", RunHook(scratch));
    }

    private static void AddHook(ScratchDirectory scratch, string arguments)
    {
        var hooks = File.ReadAllText(Repository.PathOf(".pre-commit-hooks.yaml"))
            .Replace("entry: packaging/ci/hook", $"entry: env {Tool.Command}", StringComparison.Ordinal)
            .Replace("language: script", $"language: system\n  {arguments}", StringComparison.Ordinal);
        var indented = string.Concat(hooks.Split('\n').Select(line => $"      {line}\n"));
        scratch.Write("team/.pre-commit-config.yaml", "repos:\n  - repo: local\n    hooks:\n" + indented);
    }

    private static string RunHook(ScratchDirectory scratch)
    {
        const string Script = "git init -q && git add . && PRE_COMMIT_HOME=$PWD/../home pre-commit run --color never";
        var ran = Run.Program("bash", ["-c", Script], directory: scratch["team"]);
        return ran.Out + ran.Error;
    }
}
