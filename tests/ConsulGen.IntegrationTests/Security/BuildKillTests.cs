using System.Diagnostics;

namespace ConsulGen.Tests.Security;

/// <summary>
/// Kills builds of 300 hosts at random moments. Afterwards, all files belong to either the old or the new bundle, and
/// the next build completes it.
/// </summary>
[Trait("Category", "Process")]
public sealed class BuildKillTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [ConditionalFact(Needs.Time)]
    public void a_build_that_is_killed_never_mixes_two_bundles()
    {
        var watch = new Stopwatch();
        foreach (var port in new[] { 80, 81 })
        {
            _scratch.Write($"{port}/x.yml", Inventory(port));
            watch.Restart();
            var command = Command(port, $"right/{port}");
            Assert.Equal(0, Run.Program(command[0], command[1..]).ExitCode);
            watch.Stop();
        }

        var (random, there) = (new Random(Fuzz.First), 80);
        Assert.Equal(0, Tool.Run("build", Source(there), "-o", _scratch["out"], "-q").ExitCode);
        for (var round = 0; round < Fuzz.Kills(4); round++)
        {
            var next = 161 - there;
            var pause = (random.Next(1, (int)watch.ElapsedMilliseconds) / 1000.0).ToString(
                "0.000",
                CultureInfo.InvariantCulture
            );
            Run.Program("timeout", ["--signal", "KILL", pause, .. Command(next, "out")]);

            if (!IsPartOf(there))
            {
                Assert.True(IsPartOf(next), $"round {round}: neither the old bundle nor the new one");
                there = next;
            }

            var after = round % 2 == 0 ? there : 161 - there;
            Assert.Equal(0, Tool.Run("build", Source(after), "-o", _scratch["out"], "-q").ExitCode);
            Assert.Equal(["x"], Directory.GetFileSystemEntries(_scratch["out"]).Select(Path.GetFileName));
            Assert.True(IsWhole(after));
            there = after;
        }
    }

    private string Source(int port) => _scratch[$"{port}/x.yml"];

    private string[] Command(int port, string output) =>
        [.. Tool.Program, "build", Source(port), "-o", _scratch[output], "-q"];

    private bool IsWhole(int port) =>
        Run.Program("diff", ["-rq", _scratch[$"right/{port}/x"], _scratch["out/x"]]).ExitCode == 0;

    private bool IsPartOf(int port) =>
        Run.Program("diff", ["-rq", _scratch[$"right/{port}/x"], _scratch["out/x"]])
            .Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .All(line => line.StartsWith("Only in " + _scratch["right"], StringComparison.Ordinal));

    private static string Inventory(int port) =>
        $$"""
            consul: { version: 1.21.4 }
            services: { web: { port: {{port}} } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { "c[1:297]": { address: "c[1:297].example.com" } } }

            """;
}
