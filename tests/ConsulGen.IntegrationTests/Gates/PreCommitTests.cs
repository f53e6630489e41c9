namespace ConsulGen.Tests.Gates;

/// <summary>pre-commit runs the hooks of <c>.pre-commit-hooks.yaml</c> with an installed consulgen.</summary>
[Trait("Category", "Process")]
public sealed class PreCommitTests
{
    [ConditionalFact("git", "pre-commit")]
    public void the_hooks_find_what_a_commit_forgot()
    {
        using var request = new PullRequest();
        var hooks = File.ReadAllText(Repository.PathOf(".pre-commit-hooks.yaml"))
            .Replace("packaging/ci/consulgen", "consulgen", StringComparison.Ordinal)
            .Replace("language: script", "language: system", StringComparison.Ordinal)
            .Replace(
                "--check --quiet\n",
                "--check --quiet\n  args: [inventories/prod.yml]\n",
                StringComparison.Ordinal
            );
        var indented = string.Concat(hooks.Split('\n').Select(line => $"      {line}\n"));
        File.WriteAllText(
            Path.Join(request.Job, ".pre-commit-config.yaml"),
            "repos:\n  - repo: local\n    hooks:\n" + indented
        );
        var ran = request.Step(
            "git add . && pre-commit run --all-files --color never",
            [KeyValuePair.Create("PRE_COMMIT_HOME", Path.Join(request.Temp, "pre-commit"))]
        );
        Assert.Equal(1, ran.ExitCode);
        Assert.Matches("check Consul inventories\\.+Passed", ran.Out);
        Assert.Matches("check that the Consul bundle is up to date\\.+Failed", ran.Out);
        Assert.Contains("consul.hcl", ran.Out, StringComparison.Ordinal);
    }
}
