namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A machine in its own namespaces that runs systemd as its first process. Root's home directory contains Consul and
/// bundles.
/// </summary>
internal static class SystemdMachine
{
    public const string Address = "10.79.0.1";

    /// <summary>Runs a bash script on the machine.</summary>
    /// <param name="bundles">Names of bundles with their inventories.</param>
    /// <returns>The script's output.</returns>
    public static string Tell(string version, string story, params (string Name, string Inventory)[] bundles)
    {
        using var directory = new ScratchDirectory();
        Directory.CreateDirectory(directory["bundles"]);
        foreach (var (name, inventory) in bundles)
        {
            // All are versions of one cluster, because a host refuses the files of another.
            var bundle = Inputs.Built(Inputs.Compile(inventory, "prod"), vendor: true);
            new BundleWriter(directory["new"], new()).Write(bundle, force: false);
            Directory.Move(directory["new/prod"], directory["bundles/" + name]);
        }

        directory.Write("story", story);
        directory.Write("said", "");
        directory.Write("root/empty", "");
        const string Own = "--mount --pid --net --uts --ipc --propagation private --fork --kill-child";
        var ran = Run.Program(
            "unshare",
            [
                .. Own.Split(' '),
                "bash",
                "-c",
                Boot,
                "bash",
                directory.Path,
                ConsulBinaries.Path(version),
            ],
            minutes: 10
        );
        Assert.True(ran.ExitCode == 0, ran.Error + File.ReadAllText(directory["said"]));
        return File.ReadAllText(directory["said"]);
    }

    /// <summary>Boots a system with this machine's programs and its own files. It stops after the script.</summary>
    private static readonly string Boot = TestScript.Read("machines/boot-systemd.sh");
}
