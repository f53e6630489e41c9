namespace ConsulGen.Tests.Gates;

/// <summary>
/// In a release, <c>packaging/ci/consulgen</c> downloads the program that <c>packaging/pin</c> chose. The release here
/// is a directory with a fake program.
/// </summary>
public sealed class ReleasedProgramTests
{
    /// <summary>Makes a release and a clone that uses it.</summary>
    private const string Release = """
        mkdir release clone fake
        printf '#!/bin/sh\necho "released: $*"\n' >fake/consulgen
        chmod 755 fake/consulgen
        for system in linux-x64 linux-arm64 linux-musl-x64 macos-arm64 macos-x64; do
            tar -C fake -czf release/consulgen-$system.tar.gz consulgen
        done
        cp -r "$REPOSITORY/packaging" clone
        clone/packaging/sums release
        clone/packaging/pin 9.8.7 "file://$PWD/release" release/SHA256SUMS
        """;

    [ConditionalFact("bash", "curl", "tar")]
    public void a_release_downloads_its_program_once()
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Release).Error);
        var first = Bash(scratch, "clone/packaging/ci/consulgen lint 'a b'");
        Assert.Equal(("released: lint a b\n", "", 0), (first.Out, first.Error, first.ExitCode));
        var second = Bash(scratch, "rm -r release; clone/packaging/ci/consulgen lint");
        Assert.Equal(("released: lint\n", "", 0), (second.Out, second.Error, second.ExitCode));
        Assert.Contains(
            "CONSULGEN_REVISION: v9.8.7\n",
            File.ReadAllText(scratch["clone/packaging/gitlab-ci.yml"]),
            StringComparison.Ordinal
        );
    }

    [ConditionalFact("bash", "curl", "tar")]
    public void a_changed_download_never_runs()
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Release).Error);
        var ran = Bash(
            scratch,
            """
            printf '#!/bin/sh\necho changed\n' >fake/consulgen
            for archive in release/*.tar.gz; do tar -C fake -czf "$archive" consulgen; done
            clone/packaging/ci/consulgen lint
            """
        );
        Assert.Equal(("", 2), (ran.Out, ran.ExitCode));
        Assert.Contains("has a wrong checksum. Don't use it.", ran.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(scratch["clone/artifacts"], "*", SearchOption.AllDirectories));
    }

    [ConditionalTheory("bash", "curl", "tar")]
    [InlineData("9.8.7", "installed")]
    [InlineData("9.8.70", "released")]
    public void the_hook_takes_an_installed_program_only_with_its_own_version(string version, string expected)
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal("", Bash(scratch, Release).Error);
        scratch.Write("clone/Directory.Build.props", "<Project>\n  <Version>9.8.7</Version>\n</Project>\n");
        scratch.Write(
            "bin/consulgen",
            $"#!/bin/sh\n[ $1 = --version ] && echo 'consulgen {version} (native AOT)' || echo installed: $1\n"
        );
        var ran = Bash(scratch, "chmod +x bin/consulgen; PATH=$PWD/bin:$PATH clone/packaging/ci/hook check");
        Assert.Equal(($"{expected}: check\n", 0), (ran.Out, ran.ExitCode));
    }

    private static ProgramResult Bash(ScratchDirectory scratch, string script) =>
        Run.Program("env", [$"REPOSITORY={Repository.Root}", "bash", "-euc", script], directory: scratch.Path);
}
