using ConsulGen.Secrets;

namespace ConsulGen.Tests.Support;

/// <summary>
/// The secrets of an example, whose comments list the commands that have made them. The commands of one of two
/// examples continue those of the other.
/// </summary>
internal static class ExampleSecrets
{
    public static PlanSettings CreateSettings(string old, Compilation next)
    {
        const string Command = "# consulgen secrets ";
        var yaml = next.Sources[0].Text;
        var oldSteps = ListComments(old, Command);
        var newSteps = ListComments(yaml, Command);
        if (oldSteps.Count == 0 || newSteps.Count == 0)
            return new PlanSettings();

        using var scratch = new ScratchDirectory();
        var inventory = scratch.Write("example.yml", "consul: { version: 2.1.1 }\n" + yaml);
        var indexes = new List<SecretIndex?>();
        foreach (var step in oldSteps.Count > newSteps.Count ? oldSteps : newSteps)
        {
            var result = Tool.RunIn([], ["secrets", inventory, "-o", scratch["keys"], .. step.Split(' ')], new Clock());
            Assert.True(result.ExitCode == 0, result.Error);
            indexes.Add(SecretIndex.TryParse(File.ReadAllText(scratch["keys/index.json"])));
        }

        var cluster = next.Topology.RequiredSecrets.Clusters.Single();
        var removed = ListComments(yaml, "# An earlier commit has removed ");
        var change = new SecretsChange(cluster, "index.json", indexes[oldSteps.Count - 1], indexes[newSteps.Count - 1])
        {
            Returning = removed.ConvertAll(name => new SecretReference(name.TrimEnd('.'))),
        };
        return new PlanSettings
        {
            Secrets = [change],
            Today = ListComments(yaml, "# Today is ").SingleOrDefault()?.TrimEnd('.'),
        };
    }

    /// <summary>The rest of each line with this start.</summary>
    private static List<string> ListComments(string yaml, string start) =>
        [.. yaml.Split(start).Skip(1).Select(rest => rest.Split('\n')[0])];

    private sealed class Clock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);
    }
}
