namespace ConsulGen.Tests.Engine;

/// <summary>Runs the Python tests of <c>tests/ConsulGen.Deploy.Tests</c>, and the simulator.</summary>
[Trait("Category", "Engine")]
public sealed class EngineTests(EngineFixture engine) : IClassFixture<EngineFixture>
{
    public static TheoryData<string, string> PythonTests
    {
        get
        {
            var rows = new TheoryData<string, string>();
            foreach (var file in Directory.GetFiles(EngineFixture.TestDirectory, "test_*.py"))
            {
                var module = Path.GetFileNameWithoutExtension(file);
                foreach (var test in ListTests(module))
                    rows.Add(module, test);
            }

            return rows;
        }
    }

    [ConditionalTheory("python3")]
    [MemberData(nameof(PythonTests))]
    public void passes(string module, string test)
    {
        var errors = engine.RunModule(module);

        // Otherwise, a test that only Python finds could fail unnoticed.
        Assert.Equal(ListTests(module).Select(name => $"{module}.{name}").Order(), errors.Select(e => e.Key).Order());
        if ((string)errors[$"{module}.{test}"]! is [_, ..] error)
            Assert.Fail(error);
    }

    [ConditionalFact("python3")]
    public void keeps_its_promises_in_the_simulator() => Simulate("300");

    [ConditionalFact("python3")]
    public void keeps_its_promises_with_pools() => Simulate("300", "--pools");

    [ConditionalFact("python3")]
    public void keeps_its_promises_with_three_datacenters() => Simulate("60", "--federation");

    /// <summary>Each as <c>Class.method</c>. Reads the source, because tests are also listed without Python.</summary>
    private static IEnumerable<string> ListTests(string module)
    {
        var className = "";
        foreach (var line in File.ReadLines(Path.Join(EngineFixture.TestDirectory, module + ".py")))
            if (line.Split('(', ':')[0].Split(' ') is ["class", var name])
                className = name;
            else if (line.StartsWith("    def test", StringComparison.Ordinal))
                yield return $"{className}.{line.Split('(')[0].Split(' ')[^1]}";
    }

    /// <summary><c>CONSULGEN_DEPLOYMENTS</c> replaces the number of deployments.</summary>
    private void Simulate(string deployments, params string[] options)
    {
        deployments = Environment.GetEnvironmentVariable("CONSULGEN_DEPLOYMENTS") ?? deployments;
        engine.RunPython(["-m", "simulator", engine.SimulatorBundles, "--deployments", deployments, .. options]);
    }
}
