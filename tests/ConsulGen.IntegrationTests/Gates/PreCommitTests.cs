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
        var hooks = File.ReadAllText(Repository.PathOf(".pre-commit-hooks.yaml"))
            .Replace("entry: packaging/ci/consulgen", $"entry: env {Tool.Command}", StringComparison.Ordinal)
            .Replace("language: script", "language: system", StringComparison.Ordinal);
        var indented = string.Concat(hooks.Split('\n').Select(line => $"      {line}\n"));
        scratch.Write("team/.pre-commit-config.yaml", "repos:\n  - repo: local\n    hooks:\n" + indented);
        var path = scratch["team/" + inventory];
        Tool.Run("init", path);

        Assert.Matches(@"(?s)their bundles\.+Failed.*bundle-outdated", RunHook(scratch));
        Tool.Run("build", path, "-o", scratch["team/output"]);
        Assert.Matches(@"their bundles\.+Passed", RunHook(scratch));
    }

    private static string RunHook(ScratchDirectory scratch)
    {
        const string Script = "git init -q && git add . && PRE_COMMIT_HOME=$PWD/../home pre-commit run --color never";
        var ran = Run.Program("bash", ["-c", Script], directory: scratch["team"]);
        return ran.Out + ran.Error;
    }
}
