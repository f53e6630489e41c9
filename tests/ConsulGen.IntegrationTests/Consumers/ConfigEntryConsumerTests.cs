using System.Collections.Concurrent;

namespace ConsulGen.Tests.Consumers;

/// <summary><c>consul validate</c> and lint agree about each configuration entry in a case with all kinds.</summary>
public class ConfigEntryConsumerTests
{
    /// <summary>Explained differences, by release and entry.</summary>
    private static readonly Dictionary<(string Version, string Entry), string> Explained = new()
    {
        [("1.6", """{"kind":"service-defaults","name":"web","protocol":["http"]}""")] =
            "later releases take the item of a list of one",
        [("1.7", """{"kind":"service-defaults","name":"web","protocol":["http"]}""")] = "the same",
        [("1.8", """{"kind":"terminating-gateway","name":"web","services":[{}]}""")] =
            "an empty map is no item of a list to these releases",
        [("1.10", """{"kind":"terminating-gateway","name":"web","services":[{}]}""")] =
            "an empty map is no item of a list to these releases",
        [("1.12", """{"kind":"terminating-gateway","name":"web","services":[{}]}""")] =
            "an empty map is no item of a list to these releases",
        [("1.18", """{"kind":"terminating-gateway","name":"web","services":[{}]}""")] =
            "an empty map is no item of a list to these releases",
        [("1.21", """{"kind":"terminating-gateway","name":"web","services":[{}]}""")] =
            "an empty map is no item of a list to these releases",
    };

    public static TheoryData<string> Versions => ConsulBinaries.Versions;

    [ConsulTheory]
    [MemberData(nameof(Versions))]
    public void lint_agrees_with_consul_validate_about_entries(string version)
    {
        var release = ConsulVersion.Parse(version) ?? throw new InvalidOperationException(version);
        // The release doesn't have the key yet.
        if (!AllowedValues.ConfigEntryKinds.KnownTo(release).Any())
            return;
        var line = FormattableString.Invariant($"{release.Major}.{release.Minor}");
        var (differences, explained) = (new ConcurrentBag<string>(), new ConcurrentBag<(string, string)>());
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
            if (Explained.ContainsKey((line, entries[i])))
                explained.Add((line, entries[i]));
            else
                differences.Add(
                    $"{entries[i]}\n  validate: {ran.Out}{ran.Error}\n  lint: {string.Join(" | ", errors)}"
                );
        });

        Assert.True(differences.IsEmpty, string.Join("\n", differences.Order(StringComparer.Ordinal)));
        Assert.Equal(Explained.Keys.Where(k => k.Version == line).Order(), explained.Order());
    }

    private static List<string> Entries()
    {
        var compiled = Inputs.CompileFile(Repository.PathOf("tests/ConsulGen.UnitTests/Cases/lint/config-entries.yml"));
        var agent = (compiled.Topology ?? throw new InvalidOperationException("nothing was read")).Agents[0];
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
