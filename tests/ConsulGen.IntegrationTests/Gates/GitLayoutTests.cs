using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Gates;

/// <summary><c>--base</c> sees a commit as its checkout would show it, or fails.</summary>
[Trait("Category", "Process")]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class GitLayoutTests : IDisposable
{
    private const string Base = "gossip: true\ntls: true\nacl: true\nagent: { log_level: WARN }\n";

    private const string Servers = """
        consul: { version: 2.1.1 }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    private readonly ScratchDirectory _repository = new();

    public GitLayoutTests() => Git("init", "-q");

    public void Dispose() => _repository.Dispose();

    [ConditionalTheory("git")]
    [InlineData("inventory.yml", "shared/base.yml")]
    [InlineData("shared/prod.yml", "base.yml")]
    public void a_submodule_is_read_at_the_commit_that_the_base_records(string inventory, string extended)
    {
        _repository.Write(inventory, $"extends: {extended}\n" + Servers);
        Git("init", "-q", "shared");
        foreach (var level in new[] { "WARN", "DEBUG" })
        {
            _repository.Write("shared/base.yml", Base.Replace("WARN", level));
            Commit("shared");
            Commit();
        }

        Assert.StartsWith("No change", Consulgen(0, $"check {inventory} --no-bundle --base HEAD"));
        Assert.Contains("WARN -> DEBUG", Consulgen(0, $"check {inventory} --no-bundle --base HEAD~"));

        Git("update-index", "--cacheinfo", $"160000,{new string('1', 40)},shared");
        Git("commit", "-qm", "a commit that the submodule lacks");
        Assert.Contains("git -C shared fetch origin 1111", Consulgen(2, $"plan {inventory} --base HEAD"));
    }

    [ConditionalFact(Needs.Unix, "git", "base64")]
    public void files_that_a_filter_stores_are_compared_by_their_content()
    {
        PrepareWithFilter("*");
        Assert.StartsWith("No change", Consulgen(0, "check --base HEAD --fail-on warning"));

        _repository.Write("base.yml", Base.Replace("WARN", "DEBUG"));
        Consulgen(0, "build");
        Assert.Matches("(?s)^Safe.*WARN -> DEBUG", Consulgen(0, "check --base HEAD --fail-on warning"));

        Directory.Delete(_repository["secrets"], recursive: true);
        Consulgen(0, "prepare --new-cluster");
        Commit();
        Assert.Contains("or were created again", Consulgen(1, "check --base HEAD~"));
    }

    [ConditionalFact(Needs.Unix, "git", "base64")]
    public void an_old_index_of_secrets_that_cannot_be_read_fails_the_gate()
    {
        PrepareWithFilter("secrets/**");
        Git("rm", "-q", ".gitattributes");

        Assert.Contains("can't be read in the base revision", Consulgen(1, "plan --base HEAD"));
    }

    [ConditionalFact("git")]
    public void an_object_above_the_limit_is_refused_by_its_size()
    {
        _repository.Write("inventory.yml", new string(' ', Limits.Bytes + 1));
        Commit();
        _repository.Write("inventory.yml", Servers);

        Assert.Contains("old/inventory.yml is larger than 16 MB", Consulgen(2, "plan --base HEAD"));
    }

    [ConditionalFact("git")]
    public void a_damaged_index_is_no_proof_that_git_tracks_no_secrets()
    {
        _repository.Write("inventory.yml", Base + Servers);
        Consulgen(0, "prepare --new-cluster");
        _repository.Write(".git/index", "damaged");

        Assert.Contains("Git can't read the repository", Consulgen(2, "check"));
    }

    [ConditionalFact(Needs.Unix, "git", "base64")]
    public void more_inventories_do_not_start_git_more_often()
    {
        Assert.Equal(CountStarts(2), CountStarts(4));

        int CountStarts(int inventories)
        {
            for (var i = inventories - 2; i < inventories; i++)
            {
                _repository.Write($"inventories/c{i}.yml", Base + Servers.Replace("10.0.", $"10.{i}."));
                Consulgen(0, $"prepare inventories/c{i}.yml --new-cluster");
            }

            AddFilter("secrets/**");
            // git-crypt's files start with a zero too. Only Git can tell whether an unknown filter has changed a text.
            Git("config", "filter.code.clean", @"printf '\0'; base64");
            Git("config", "filter.code.smudge", "tail -c +2 | base64 -d");
            Commit();
            var trace = _repository[$".git/trace{inventories}"];
            string[] command = [$"GIT_TRACE={trace}", .. Tool.Program, "check", "--base", "HEAD"];
            Assert.StartsWith("No change", Run.Program("/usr/bin/env", command, directory: _repository.Path).Out);
            return File.ReadLines(trace).Count(line => line.Contains("built-in: git"));
        }
    }

    private void PrepareWithFilter(string pattern)
    {
        AddFilter(pattern);
        _repository.Write("base.yml", Base);
        _repository.Write("inventory.yml", "extends: base.yml\n" + Servers);
        Consulgen(0, "prepare --new-cluster");
        Commit();
    }

    private void AddFilter(string pattern)
    {
        Git("config", "filter.code.clean", "base64");
        Git("config", "filter.code.smudge", "base64 -d");
        _repository.Write(".gitattributes", $"{pattern} filter=code\n.git* !filter\n");
    }

    private void Commit(string directory = ".")
    {
        Git("-C", directory, "add", "--all", "--force");
        Git("-C", directory, "commit", "-qm", "change");
    }

    private void Git(params string[] arguments)
    {
        string[] author = ["-c", "user.name=t", "-c", "user.email=t@example.org"];
        var ran = Run.Program("git", [.. author, .. arguments], directory: _repository.Path);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    private string Consulgen(int exitCode, string line)
    {
        string[] arguments = [.. Tool.Program.Skip(1), .. line.Split(' ')];
        var ran = Run.Program(Tool.Program[0], arguments, directory: _repository.Path);
        Assert.True(ran.ExitCode == exitCode, $"{line}: {ran.ExitCode}\n{ran.Out}{ran.Error}");
        return ran.Out + ran.Error;
    }
}
