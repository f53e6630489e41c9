namespace ConsulGen.Tests.Consumers;

/// <summary>The lab runs only at night. These tests show at once if a new error stops one of its inventories.</summary>
public sealed class LabInventoryTests
{
    /// <summary>Most scenarios run with the recommended release, and upgrades start from the written one.</summary>
    private static readonly string[] Versions = [$"{ConsulVersion.Recommended}", Lab.WrittenVersion];

    public static TheoryData<string> Scenarios => [.. ListNames(Lab.Scenarios, "*.yml")];

    public static TheoryData<string> Examples => [.. Repository.Inventories];

    public static TheoryData<string> Failures => [.. LiveFailureTests.Variants.Keys];

    public static TheoryData<string> VirtualMachines =>
        [.. ListNames(Repository.PathOf("tests/vm/scenarios"), "*.sh").Where(name => name != "common")];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void the_inventory_of_a_scenario_builds(string name) => Build(version => Lab.Inventory(name, version));

    [Theory]
    [MemberData(nameof(Examples))]
    public void an_example_builds_for_the_lab(string name) => Build(version => Lab.Example(name, version));

    [Theory]
    [MemberData(nameof(Failures))]
    public void the_inventory_of_a_failure_builds(string variant) =>
        Build(version => LiveFailureTests.Variants[variant].Replace("VERSION", version, StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(VirtualMachines))]
    public void the_inventory_of_a_virtual_machine_builds(string scenario)
    {
        var script = File.ReadAllText(Repository.PathOf($"tests/vm/scenarios/{scenario}.sh"));
        var written = Regex.Match(script, "(?s)write_inventory <<END\n(.*?\n)END\n").Groups[1].Value;
        // As write_inventory completes it.
        const string Deploy = "deploy: { hosts: external, api: 'http://127.0.0.1:8500' }\n";

        Build(version => Deploy + written.Replace("$version", version, StringComparison.Ordinal));
    }

    private static void Build(Func<string, string> inventoryForVersion)
    {
        foreach (var version in Versions)
        {
            using var directory = new ScratchDirectory();
            var inventory = directory.WriteExactly("prod.yml", inventoryForVersion(version));

            var built = Tool.Run("build", inventory, "-o", directory["output"]);

            Assert.True(built.ExitCode == 0, $"With Consul {version}:\n{built.Out}{built.Error}");
        }
    }

    private static IEnumerable<string> ListNames(string directory, string pattern) =>
        Directory
            .GetFiles(directory, pattern)
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .Order(StringComparer.Ordinal);
}
