using ConsulGen.Secrets;

namespace ConsulGen.Tests.Schema;

/// <summary>If one of these tests fails, read <c>tests/formats/README.md</c>.</summary>
public sealed class StoredFormatTests
{
    private static readonly Compilation Current = Inputs.Compile(
        """
        consul: { version: 2.1.0 }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """
    );

    [Fact]
    public void each_manifest_is_read_and_the_newest_is_written()
    {
        var samples = FormatSamples.Read("manifest", Manifest.OwnFormat);
        Assert.All(samples, sample => Assert.Equal(["README.md", "manifest.json"], Manifest.Parse(sample)!.Paths));
        Assert.Equal(samples[^1], Manifest.Parse(samples[^1])!.Write().Text);
    }

    [Fact]
    public void each_index_is_read_and_the_newest_has_all_fields()
    {
        var samples = FormatSamples.Read("index", SecretIndex.OwnFormat);
        foreach (var sample in samples)
            Assert.Equal(2, SecretIndex.TryParse(sample)!.Secrets[SecretReference.GossipKey].Lineage.Length);

        var newest = JsonNode.Parse(samples[^1])!;
        var entries = newest["secrets"]!.AsObject().Select(secret => secret.Value);
        Assert.Equal(ListProperties(typeof(SecretIndex)), ListFields([newest]));
        Assert.Equal(ListProperties(typeof(IndexEntry)), ListFields(entries));
    }

    [Fact]
    public void each_recorded_inventory_is_read_and_the_newest_is_written()
    {
        var samples = FormatSamples.Read("source", InventorySource.OwnFormat);
        foreach (var deployed in samples.Select(Current.CompileDeployed))
        {
            Assert.False(deployed!.HasErrors);
            Assert.Equal(5, deployed.Topology.Datacenters.Single().Servers.Length);
        }

        Assert.Equal(samples[^1], Current.CompileDeployed(samples[^1])!.Source.Text);
        var newer = JsonNode.Parse(samples[^1])!;
        newer["format"] = InventorySource.OwnFormat + 1;
        Assert.Null(Current.CompileDeployed(newer.ToJsonString()));
    }

    private static SortedSet<string> ListFields(IEnumerable<JsonNode?> objects) =>
        [.. objects.SelectMany(one => one!.AsObject()).Select(pair => pair.Key)];

    private static SortedSet<string> ListProperties(Type type) =>
        [
            .. from property in type.GetProperties()
            where property.CanWrite
            select JsonNamingPolicy.SnakeCaseLower.ConvertName(property.Name),
        ];
}
