using ConsulGen.Secrets;

namespace ConsulGen.Tests.Schema;

/// <summary>Opens what released programs have stored. If a test fails, read <c>tests/formats/README.md</c>.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class ReleasedFormatTests
{
    private static readonly Compilation Current = Inputs.Compile(
        "{ acl: true, datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } } }"
    );

    [Fact]
    public void manifests_open_whole()
    {
        foreach (var sample in Read("manifest.json", count: 4))
        {
            var manifest = Manifest.Parse(sample)!;
            var files = JsonNode.Parse(sample)!["files"]!.AsArray().GetValues<string>();
            Assert.Equal(files.Append("manifest.json").Distinct().Order(), manifest.Paths.Order());
            if (ReadFormat(sample) == Manifest.OwnFormat)
                Assert.Equal(WithoutVersion(sample), WithoutVersion(manifest.Write().Text));
        }

        static string WithoutVersion(string text) => Regex.Replace(text, "\"consulgen\": .*", "");
    }

    [Fact]
    public void indexes_open_whole()
    {
        foreach (var sample in Read("index.json", count: 5))
        {
            var written = JsonNode.Parse(SecretIndex.TryParse(sample)!.Write())!.AsObject();
            // The first format has no number.
            if ((int)written["format"]! == 0)
                written.Remove("format");
            Assert.True(JsonNode.DeepEquals(JsonNode.Parse(sample), written), sample);
        }
    }

    [Fact]
    public void recorded_inventories_open_whole()
    {
        foreach (var sample in Read("source.json", count: 4))
        {
            var deployed = Current.CompileDeployed(sample)!;
            Assert.False(deployed.HasErrors);
            Assert.Equal(6, deployed.Topology.Hosts.Count());
            // Version 0.2.0 also recorded a line that only confirms a default. The engine's convert_source drops it.
            var converted = sample.Replace(",\n    \"tls: false\"", "", StringComparison.Ordinal);
            if (ReadFormat(sample) == InventorySource.OwnFormat)
                Assert.Equal(converted, deployed.Source.Text);
        }
    }

    [Fact]
    public void saved_audits_open_whole()
    {
        foreach (var sample in Read("audit.json", count: 4))
        {
            var written = ObservedJson.Write(ObservedJson.Parse(Encoding.UTF8.GetBytes(sample))!);
            Assert.Empty(ListValues(JsonNode.Parse(sample), "").Except(ListValues(JsonNode.Parse(written), "")));
        }
    }

    /// <summary>The engine and <c>install.sh</c> convert each older form into this one.</summary>
    [Fact]
    public void identities_have_the_form_of_the_newest_records()
    {
        var directory = Repository.PathOf("tests/formats/518d9afb7");
        var hosts = Current.CompileDeployed(File.ReadAllText($"{directory}/source.json"))!.Topology.Hosts;
        Assert.All(
            ["server1", "web1", "lb1"],
            name =>
                Assert.Contains(
                    $"identity={HostIdentity.FromHost(hosts.Single(host => host.Name == name))}",
                    File.ReadAllLines($"{directory}/record-{name}.txt")
                )
        );
    }

    [Fact]
    public void baselines_hide_what_they_hid_and_the_newest_is_written()
    {
        using var scratch = new ScratchDirectory();
        const string inventory = "inventory-with-findings.yml";
        scratch.Write(inventory, File.ReadAllText(Repository.PathOf($"tests/formats/{inventory}")));
        string[] lint = ["lint", scratch[inventory], "--baseline", scratch["baseline.json"]];
        var newest = File.ReadAllText(Repository.PathOf("tests/formats/baseline-4.json"));
        var third = File.ReadAllText(Repository.PathOf("tests/formats/baseline-3.json"));
        foreach (var sample in Read("baseline.json", count: 4).Concat([third, newest]))
        {
            scratch.Write("baseline.json", sample);
            var reported = Tool.Run(lint).Out;
            Assert.All(ListEntries(sample), entry =>
                Assert.DoesNotContain($" {entry.Split(": ")[1]}: ", reported, StringComparison.Ordinal)
            );
        }

        Tool.Run([.. lint, "--write-baseline"]);
        var written = File.ReadAllText(scratch["baseline.json"]);
        Assert.Equal(ReadFormat(newest), ReadFormat(written));
        // Rules come and go, but this one shows the form of an entry.
        var unknown = ListEntries(newest).Single(line => line.Contains("unknown-agent-key", StringComparison.Ordinal));
        Assert.Contains(unknown, ListEntries(written));

        static IEnumerable<string> ListEntries(string text) =>
            JsonNode.Parse(text)!["findings"]!.AsObject().Select(entry => entry.Key);
    }

    private static List<string> Read(string file, int count)
    {
        var paths = FormatSamples.ListReleased(file);
        Assert.True(paths.Count >= count);
        return paths.ConvertAll(File.ReadAllText);
    }

    private static int ReadFormat(string json) => (int)JsonNode.Parse(json)!["format"]!;

    private static IEnumerable<string> ListValues(JsonNode? node, string path) =>
        node switch
        {
            JsonObject map => map.SelectMany(entry => ListValues(entry.Value, $"{path}.{entry.Key}")),
            JsonArray list => list.SelectMany((item, index) => ListValues(item, $"{path}[{index}]")),
            _ => [$"{path}={node?.ToJsonString()}"],
        };
}
