namespace ConsulGen.Tests.Consumers;

/// <summary><c>install.sh</c> installs the hosts of the examples into directories.</summary>
public class InstallConsumerTests
{
    public static TheoryData<string> Hosts => [.. BundleHost.Samples.Select(h => h.Key)];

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
