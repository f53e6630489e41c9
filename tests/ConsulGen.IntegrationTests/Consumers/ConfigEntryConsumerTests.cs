using System.Collections.Concurrent;

namespace ConsulGen.Tests.Consumers;

/// <summary><c>consul validate</c> and lint agree about each configuration entry in a case with all kinds.</summary>
public class ConfigEntryConsumerTests
{
    /// <summary>The entries about which they are meant to differ in this release, each with the reason.</summary>
    private static IEnumerable<string> ListExplained(ConsulVersion release)
    {
        // Later releases take the item of a list of one.
        if (release >= new ConsulVersion(1, 6, 0) && release < new ConsulVersion(1, 8, 0))
            yield return """{"kind":"service-defaults","name":"web","protocol":["http"]}""";
        // Consul drops an empty map from a list, so the gateway would lack the service that you meant.
        if (release >= new ConsulVersion(1, 8, 0))
            yield return """{"kind":"terminating-gateway","name":"web","services":[{}]}""";
        // The keys of entries are known up to one release. In later ones, an unknown key may be a new one.
        if (release > EntryKeys.Instance.ReadUpTo)
        {
            yield return """{"kind":"mesh","name":"mesh"}""";
            yield return """{"kind":"service-router","name":"web","routes":[{"match":{"http":{"query_param":"""
                + """[{"exact":"x","name":"x","prefix":"y"}]}}}]}""";
            yield return """{"kind":"terminating-gateway","name":"web","services":"""
                + """[{"CAFile":"/a","meta":{},"name":"api"}]}""";
        }
    }

    public static TheoryData<string> Versions => ConsulBinaries.Versions;

    [ConditionalTheory(Needs.Consul)]
    [MemberData(nameof(Versions))]
    public void lint_agrees_with_consul_validate_about_entries(string version)
    {
        var release = ConsulVersion.Parse(version) ?? throw new InvalidOperationException(version);
        // The release doesn't have the key yet.
        if (!AllowedValues.ConfigEntryKinds.KnownTo(release).Any())
            return;
        var (differences, explained) = (new ConcurrentBag<string>(), new ConcurrentBag<string>());
        using var directory = new ScratchDirectory();
        var entries = Entries();
        Assert.True(entries.Count > 100);
        Parallel.For(0, entries.Count, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, i =>
        {
            var file = directory.Write(
                FormattableString.Invariant($"{i}.json"),
                $$"""
                { "bind_addr": "127.0.0.1", "data_dir": "/opt/consul", "server": true,
                  "config_entries": { "bootstrap": [{{entries[i]}}] } }
                """
            );
            var ran = Run.Program(ConsulBinaries.Path(version), ["validate", file]);
            var errors = Inputs
                .Compile(Inventory(version, entries[i]))
                // Only a leader notices conflicts between entries.
                .Findings.Where(f => f.Severity == Severity.Error && f.Rule != "config-entry-conflict")
                .Select(Inputs.Show)
                .ToList();
            if ((ran.ExitCode == 0) == (errors.Count == 0))
                return;
            if (ListExplained(release).Contains(entries[i]))
                explained.Add(entries[i]);
            else
                differences.Add(
                    $"{entries[i]}\n  validate: {ran.Out}{ran.Error}\n  lint: {string.Join(" | ", errors)}"
                );
        });

        Assert.True(differences.IsEmpty, string.Join("\n", differences.Order(StringComparer.Ordinal)));
        Assert.Equal(ListExplained(release).Order(), explained.Order());
    }

    private static List<string> Entries()
    {
        var compiled = Inputs.CompileFile(Repository.PathOf("tests/ConsulGen.UnitTests/Cases/lint/config-entries.yml"));
        var agent = compiled.Topology.Agents[0];
        return agent.Config.At("config_entries", "bootstrap") is ListValue list
            ?
            [
                .. list
                    .Items.OfType<MapValue>()
                    .Select(e => System.Text.Json.Nodes.JsonNode.Parse(JsonWriter.Write(e))!.ToJsonString()),
            ]
            : [];
    }

    private static string Inventory(string version, string entry) =>
        $$"""
            { "consul": { "version": "{{version}}" }, "agent": { "config_entries": { "bootstrap": [{{entry}}] } },
              "datacenters": { "dc1": { "servers": { "hosts": { "s[1:3]": { "address": "10.0.0.[1:3]" } } } } } }
            """;
}
