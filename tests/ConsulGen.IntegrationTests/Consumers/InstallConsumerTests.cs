namespace ConsulGen.Tests.Consumers;

/// <summary>Shells and shellcheck read all scripts of a bundle.</summary>
public class InstallConsumerTests
{
    public static TheoryData<string> Hosts => [.. BundleHost.Samples.Select(h => h.Key)];

    /// <summary>Each different script once.</summary>
    private static IEnumerable<string> Scripts =>
        Directory
            .GetFiles(ExampleBundles.PathOf(), "*", SearchOption.AllDirectories)
            .Prepend(BundleHost.Script)
            .Where(f => File.ReadLines(f).FirstOrDefault("") is ['#', '!', .., 's', 'h'])
            .DistinctBy(File.ReadAllText);

    [ConditionalFact(Needs.LinuxHost)]
    public void bash_can_read_every_script() =>
        Assert.All(Scripts, script => Assert.Equal(new ProgramResult(0, "", ""), Run.Program("bash", ["-n", script])));

    [ConditionalFact("shellcheck")]
    public void scripts_pass_shellcheck()
    {
        var ran = Run.Program(Programs.Path("shellcheck"), ["--norc", .. Scripts]);

        Assert.Equal(new ProgramResult(0, "", ""), ran);
    }

    [ConditionalTheory(Needs.LinuxHost)]
    [SampleData(nameof(Hosts))]
    public void it_installs_every_file_at_its_place_and_then_has_nothing_to_do(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();

        Assert.True(host.FirstInstall.Error.Length == 0, host.FirstInstall.Error);
        Assert.NotEmpty(host.Files);
        Assert.All(host.Files, f => Assert.Equal(host.WithToken(f), File.ReadAllText(root.Path + f)));

        var before = Snapshot(root);
        var second = host.Install(root.Path);

        Assert.True(second.ExitCode == 0, second.Error + second.Out);
        Assert.Equal(before, Snapshot(root));
        Assert.EndsWith(": nothing to do\n", second.Out, StringComparison.Ordinal);
    }

    /// <summary>Mode, owner and path of everything, and size, inode and times of files.</summary>
    private static string[] Snapshot(ScratchDirectory root)
    {
        const string Format = "%y %m %U:%G %p";
        return Run.Program(
                "find",
                [root.Path, "-type", "d", "-printf", Format + "\n", "-o", "-printf", Format + " %s @%i %T@ %C@\n"]
            )
            .Out.Split('\n')
            .Order(StringComparer.Ordinal)
            .ToArray();
    }
}
