namespace ConsulGen.Tests.Engine;

/// <summary>
/// Runs the Python tests of <c>tests/ConsulGen.Deploy.Tests</c>. They need real bundles, which are built here. With
/// <c>ENGINE_FIXTURES</c>, these stay in that directory, so that you can run the Python tests by themselves.
/// </summary>
public sealed class EngineTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    private string Fixtures => Environment.GetEnvironmentVariable("ENGINE_FIXTURES") ?? _scratch.Path;

    private static string Deployments =>
        Environment.GetEnvironmentVariable("CONSULGEN_DEPLOYMENTS") ?? (Fuzz.IsLong ? "300" : "20");

    public void Dispose() => _scratch.Dispose();

    [ConsumerFact("python3")]
    public void the_engine_keeps_its_promises_in_the_simulator()
    {
        var directory = Recreate("simulator");
        var commands = JsonNode.Parse(RunPython("-m", "simulator", directory, "--list-commands"))!.AsArray();
        foreach (var command in commands.Select(c => c!.AsArray().Select(word => (string)word!).ToArray()))
            if (command is ["cp", var source, var target])
                Copy(source, target);
            else if (Tool.Run(command) is { ExitCode: not 0 } failed)
                Assert.Fail($"{string.Join(' ', command)}: {failed.Out}{failed.Error}");

        RunPython("-m", "unittest", "test_layout", "test_units", "test_hosts", "test_keys", "test_boot");
        RunPython("-m", "unittest", "test_pool_checks", "test_restart", "test_ownership", "test_round_trips");
        RunPython("-m", "unittest", "test_stories", "test_histories", "test_seams", "test_federation", "test_pools");
        RunPython("-m", "simulator", directory, "--deployments", Deployments);
        RunPython("-m", "simulator", directory, "--federation", "--deployments", Fuzz.IsLong ? "60" : "10");
        RunPython("-m", "simulator", directory, "--deployments", Deployments, "--pools");
    }

    [ConsumerFact("python3")]
    public void the_engine_takes_the_steps_of_each_plan_case()
    {
        var directory = Recreate("plan");
        // The simulator can't boot the machines of a pool, so it would have no servers.
        var built = Cases
            .All("plan")
            .Where(name => !Cases.Change("plan", name).New.Contains(" size: ", StringComparison.Ordinal))
            .Where(name => TryBuild(name, Path.Join(directory, name)))
            .ToList();

        Assert.InRange(built.Count, 100, int.MaxValue);
        RunPython("-m", "unittest", "test_plan_cases");
    }

    /// <summary>False if an inventory has errors, or needs secrets that only its owner has.</summary>
    private static bool TryBuild(string name, string directory)
    {
        var (old, next) = Cases.Change("plan", name);
        foreach (var (side, text) in new[] { ("old", old), ("new", next) })
        {
            Directory.CreateDirectory($"{directory}/{side}-inventory");
            File.WriteAllText(InventoryOf(side), text);
        }

        var plan = Tool.Run("plan", InventoryOf("old"), InventoryOf("new"), "--format", "json");
        File.WriteAllText($"{directory}/plan.json", plan.Out);
        if (TryPrepare("old"))
        {
            Copy($"{directory}/old-secrets", $"{directory}/new-secrets");
            if (TryPrepare("new"))
            {
                // As the plan tells you to.
                if (plan.Out.Contains("--rotate ", StringComparison.Ordinal))
                    RotateGossipKeys();
                return true;
            }
        }

        Directory.Delete(directory, recursive: true);
        return false;

        // The file's name is the cluster's default name.
        string InventoryOf(string side) => $"{directory}/{side}-inventory/prod.yml";

        void RotateGossipKeys()
        {
            var secrets = $"{directory}/old-secrets";
            foreach (var key in Directory.GetFiles(secrets, "gossip.key", SearchOption.AllDirectories))
            {
                var name = Path.GetRelativePath(secrets, key);
                Tool.Run("secrets", InventoryOf("new"), "-o", $"{directory}/new-secrets", "--rotate", name);
            }
        }

        bool TryPrepare(string side)
        {
            string[] secrets = ["secrets", InventoryOf(side), "-o", $"{directory}/{side}-secrets"];
            return Tool.Run("build", InventoryOf(side), "-o", $"{directory}/{side}").ExitCode == 0
                && (Tool.Run(secrets).ExitCode == 0 || Tool.Run([.. secrets, "--new-cluster"]).ExitCode == 0);
        }
    }

    private static void Copy(string source, string target)
    {
        if (!Directory.Exists(source))
            return;
        Directory.CreateDirectory(target);
        // `secrets` refuses a directory that others can open.
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(target, File.GetUnixFileMode(source));
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Join(target, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private string Recreate(string name)
    {
        var directory = Path.Join(Fixtures, name);
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
        return directory;
    }

    private string RunPython(params string[] arguments)
    {
        var ran = Run.Program(
            "python3",
            ["-B", .. arguments],
            directory: Repository.PathOf("tests/ConsulGen.Deploy.Tests"),
            minutes: 60,
            environment: [("PYTHONPATH", Repository.PathOf("src/ConsulGen.Deploy")), ("ENGINE_FIXTURES", Fixtures)]
        );
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran.Out;
    }
}
