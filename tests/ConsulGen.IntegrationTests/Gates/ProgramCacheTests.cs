namespace ConsulGen.Tests.Gates;

/// <summary>CI jobs build the program once for each state of its sources. A fake compiler counts the builds.</summary>
public sealed class ProgramCacheTests
{
    /// <summary>Makes a repository of ConsulGen, and the checkout of a job.</summary>
    private static readonly string Setup = TestScript.Read("gates/create-repositories.sh");

    [ConditionalFact("git", "curl", "jq")]
    public void only_other_sources_are_built_again()
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Setup).Error);

        Assert.Equal(1, CountBuilds(scratch, "echo one >src/code"));
        Assert.Equal(1, CountBuilds(scratch, "echo text >README.md"));
        Assert.Equal(2, CountBuilds(scratch, "echo two >src/code"));
        Assert.Equal(3, CountBuilds(scratch, "mv schemas/schema schemas/renamed"));
        Assert.Single(Directory.GetDirectories(scratch["job/.consulgen-cache"]));
    }

    [ConditionalFact("git", "curl", "jq")]
    public void a_committed_cache_is_refused()
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Setup).Error);
        CountBuilds(scratch, "true");

        var ran = StartJob(scratch, "git -C ../job add .consulgen-cache");

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("Remove .consulgen-cache from Git", ran.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(scratch["job/.consulgen-cache"]));
    }

    [ConditionalFact("git", "curl", "jq")]
    public void the_program_is_native_only_if_clang_can_link_it()
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Setup).Error);
        scratch.Write("bin/uname", "#!/bin/sh\necho Linux\n");
        scratch.Write("bin/clang", "#!/bin/sh\nexit 1\n");
        CountBuilds(scratch, "chmod 755 ../bin/*");
        scratch.Write("bin/clang", "#!/bin/sh\nwhile [ \"$1\" != -o ]; do shift; done\ntouch \"$2\"\n");
        CountBuilds(scratch, "echo other >src/code");

        var builds = File.ReadAllLines(scratch["bin/builds"]);
        Assert.Contains("-p:Precompiled=true", builds[0], StringComparison.Ordinal);
        Assert.Contains("-p:Native=true", builds[1], StringComparison.Ordinal);
    }

    private static int CountBuilds(ScratchDirectory scratch, string change)
    {
        var ran = StartJob(scratch, change);
        Assert.True(ran.ExitCode == 0, ran.Error);
        return File.ReadAllLines(scratch["bin/builds"]).Length;
    }

    /// <summary>Commits a change of ConsulGen, and runs the <c>before_script</c> of the job for GitLab.</summary>
    private static ProgramResult StartJob(ScratchDirectory scratch, string change)
    {
        var text = new SourceText("job", File.ReadAllText(Repository.PathOf("packaging/gitlab-ci.yml")));
        var job = (YamlMapping)YamlReader.Read(text, new FindingBag())!["consulgen"]!;
        var lines = ((YamlSequence)job["before_script"]!).Items.Cast<YamlScalar>().Select(line => line.Text);
        return Bash(
            scratch,
            $"""
            PATH=$PWD/bin:$PATH CONSULGEN_REVISION=main CONSULGEN_SOURCE=file://$PWD/origin clone=$PWD/clone
            rm -rf clone
            cd origin
            {change}
            git add -A
            git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m change
            cd ../job
            {string.Join('\n', lines).Replace("/tmp/consulgen", "$clone", StringComparison.Ordinal)}
            """
        );
    }

    private static ProgramResult Bash(ScratchDirectory scratch, string script) =>
        Run.Program("env", [$"REPOSITORY={Repository.Root}", "bash", "-euc", script], directory: scratch.Path);
}
