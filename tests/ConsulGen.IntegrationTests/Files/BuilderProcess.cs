using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace ConsulGen.Tests.Files;

/// <summary>
/// A separate process that builds bundles, so that a test can kill it or change its umask. The test assembly starts
/// itself, and this module initializer runs before its empty entry point.
/// </summary>
internal static class BuilderProcess
{
    private const string Variable = "CONSULGEN_TEST_BUILD";

    public static Bundle First { get; } = BundleOf(0);

    /// <summary>Changes, adds, removes and keeps files of <see cref="First"/>.</summary>
    public static Bundle Second { get; } = BundleOf(1);

    /// <summary>Builds <see cref="First"/> and <see cref="Second"/> in turn until it is killed.</summary>
    public static Process StartBuilding(string output)
    {
        var process = Run.Start(
            "dotnet",
            ["exec", typeof(BuilderProcess).Assembly.Location],
            environment: [(Variable, "forever " + output)]
        );
        Assert.Equal("ready", process.StandardOutput.ReadLine());
        return process;
    }

    public static void BuildOnce(string output, string umask)
    {
        var ran = Run.Program(
            "sh",
            ["-c", "umask \"$1\" && exec dotnet exec \"$2\"", "sh", umask, typeof(BuilderProcess).Assembly.Location],
            environment: [(Variable, "once " + output)]
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    [ModuleInitializer]
    internal static void TakeOver()
    {
        if (Environment.GetEnvironmentVariable(Variable)?.Split(' ', 2) is not [var mode, var output])
            return;
        var writer = new BundleWriter(output, new());
        writer.Write(First, force: false);
        Console.WriteLine("ready");
        while (mode == "forever")
        {
            writer.Write(Second, force: false);
            writer.Write(First, force: false);
        }

        Environment.Exit(0);
    }

    private static Bundle BundleOf(int turn) =>
        OutputDirectory.BundleOf(
            Enumerable
                .Range(0, 150)
                .SelectMany(host =>
                    new[]
                    {
                        new BundleFile($"hosts/h{host}/same", $"{host}\n"),
                        new BundleFile($"hosts/h{host}/changes", $"{host} {turn}\n"),
                        new BundleFile($"hosts/h{host}/t{turn}/moves.sh", $"{host} {turn}\n", executable: true),
                    }
                )
        );
}
