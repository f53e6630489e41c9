namespace ConsulGen.Tests.Gates;

/// <summary>A Git repository in which a team commits <c>prod.yml</c> and all that <c>prepare</c> writes.</summary>
internal sealed class TeamRepository : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    /// <summary>Commits the inventory to the branch <c>main</c>.</summary>
    public TeamRepository(string inventory)
    {
        _scratch.Write("repository/prod.yml", inventory);
        _scratch.Write("password", "test");
        Git("init", "-q", "-b", "main");
        Git("config", "user.name", "test");
        Git("config", "user.email", "test@example.org");
        Git("config", "gc.auto", "0");
        Prepare("--new-cluster");
        Commit();
    }

    public string this[string path] => _scratch["repository/" + path];

    /// <summary>Commits a branch from <c>main</c> that replaces a text in the inventory.</summary>
    public void AddBranch(string name, string text, string replacement)
    {
        Git("checkout", "-q", "-b", name, "main");
        var inventory = File.ReadAllText(this["prod.yml"]);
        Assert.Equal(1, inventory.AsSpan().Count(text));
        File.WriteAllText(this["prod.yml"], inventory.Replace(text, replacement, StringComparison.Ordinal));
        Prepare();
        Commit();
    }

    /// <summary>Combines two branches in the work tree, and returns the paths with conflicts.</summary>
    /// <param name="command">Git's <c>merge</c>, <c>rebase</c> or <c>cherry-pick</c>.</param>
    public string[] Merge(string ours, string theirs, string command = "merge")
    {
        Git("checkout", "-q", "--force", "--detach", ours);
        Git("clean", "-qdf");
        var merged = Run.Program("git", [command, theirs], directory: this[""]);
        var conflicts = Git("diff", "--name-only", "--diff-filter=U");
        Assert.True(merged.ExitCode == 0 || conflicts.Length > 0, merged.ToString());
        return conflicts;
    }

    public void Prepare(params string[] options)
    {
        string[] secrets = ["--secrets", this["secrets"], "--vault-password-file", _scratch["password"]];
        var ran = Tool.Run(["prepare", this["prod.yml"], "-o", this["output"], .. secrets, .. options]);
        Assert.True(ran.ExitCode == 0, ran.ToString());
    }

    /// <summary>Runs the checks of a pull request, and returns the output of those that fail.</summary>
    public string[] RunGate()
    {
        ProgramResult[] checks =
        [
            Tool.Run("build", this["prod.yml"], "-o", this["output"], "--check"),
            Tool.Run("secrets", this["prod.yml"], "-o", this["secrets"], "--check"),
        ];
        return [.. checks.Where(check => check.ExitCode != 0).Select(check => check.Out + check.Error)];
    }

    public void Commit()
    {
        Git("add", "-A");
        Git("commit", "-q", "-m", "change");
    }

    /// <summary>Runs Git, which must succeed, and returns the lines of its output.</summary>
    public string[] Git(params string[] arguments)
    {
        var ran = Run.Program("git", arguments, directory: this[""]);
        Assert.True(ran.ExitCode == 0, ran.ToString());
        return ran.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    public void Dispose() => _scratch.Dispose();
}
