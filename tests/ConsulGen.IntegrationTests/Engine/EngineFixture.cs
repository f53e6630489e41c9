namespace ConsulGen.Tests.Engine;

/// <summary>
/// Builds the bundles that the engine's Python tests need, and runs Python on them. With <c>ENGINE_FIXTURES</c>, the
/// bundles stay in that directory, so that you can run Python yourself.
/// </summary>
public sealed class EngineFixture : IDisposable
{
    private readonly ScratchDirectory _scratch = new();
    private readonly Dictionary<string, Lazy<JsonObject>> _reports = [];
    private readonly Lazy<string> _simulatorBundles;

    public EngineFixture() => _simulatorBundles = new(BuildSimulatorBundles);

    public static string TestDirectory { get; } = Repository.PathOf("tests/ConsulGen.Deploy.Tests");

    /// <summary>The tests share Python's bytecode. Compiling takes longer than most runs of the engine.</summary>
    public static IReadOnlyList<(string, string)> BytecodeVariables { get; } =
        [("PYTHONPYCACHEPREFIX", Repository.PathOf("artifacts/pycache")), ("PYTHONDONTWRITEBYTECODE", "")];

    /// <summary>The directory with the bundles and secrets of the simulator. The first call builds them.</summary>
    public string SimulatorBundles => _simulatorBundles.Value;

    private string Root => Environment.GetEnvironmentVariable("ENGINE_FIXTURES") ?? _scratch.Path;

    public void Dispose() => _scratch.Dispose();

    /// <summary>The errors of each test of a module, by the test's ID. Each module runs only once.</summary>
    public JsonObject RunModule(string module)
    {
        _reports.TryAdd(module, new(CreateReport));
        return _reports[module].Value;

        JsonObject CreateReport()
        {
            _ = module == "test_plan_cases" ? BuildPlanCases() : SimulatorBundles;
            RunPython("report.py", module, _scratch["report.json"]);
            return JsonNode.Parse(File.ReadAllText(_scratch["report.json"]))!.AsObject();
        }
    }

    /// <summary>Returns the standard output. Fails the test if Python fails.</summary>
    public string RunPython(params string[] arguments)
    {
        var ran = Run.Program(
            "python3",
            arguments,
            directory: TestDirectory,
            minutes: 360, // In .ci/labs, the simulator gets little time until the last scenario has ended.
            environment:
            [
                ("PYTHONPATH", Repository.PathOf("src/ConsulGen.Deploy")),
                ("ENGINE_FIXTURES", Root),
                .. BytecodeVariables,
            ]
        );
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran.Out;
    }

    private string BuildSimulatorBundles()
    {
        var directory = Recreate("simulator");
        var commands = JsonNode.Parse(RunPython("-m", "simulator", directory, "--list-commands"))!.AsArray();
        foreach (var command in commands.Select(c => c!.AsArray().Select(word => (string)word!).ToArray()))
            if (command is ["cp", var source, var target])
                Copy(source, target);
            else if (Tool.Run(command) is { ExitCode: not 0 } failed)
                Assert.Fail($"{string.Join(' ', command)}: {failed.Out}{failed.Error}");
        return directory;
    }

    private string BuildPlanCases()
    {
        var directory = Recreate("plan");
        // The simulator can't boot the machines of a pool, so it would have no servers.
        var built = Cases
            .All("plan")
            .Where(name => !Cases.Change("plan", name).New.Contains(" size: ", StringComparison.Ordinal))
            .Count(name => TryBuild(name, Path.Join(directory, name)));

        Assert.InRange(built, 100, int.MaxValue);
        return directory;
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
            return Inputs.TryWriteVendored(InventoryOf(side), $"{directory}/{side}")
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
        var directory = Path.Join(Root, name);
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
        return directory;
    }
}
