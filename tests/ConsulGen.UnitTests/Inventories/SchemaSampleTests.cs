using Newtonsoft.Json.Linq;

namespace ConsulGen.Tests.Inventories;

public class SchemaSampleTests
{
    private const string Host = """
        { address: 10.0.0.1, zone: a, managed: true, consul: { version: 1.22.7 }, firewall: nftables,
          environment: { A: b }, agent: { node_meta: { rack: a }, ports: { dns: 53 }, retry_interval: 5s },
          services: { web: { port: 80, tags: [a, b], checks: [{ tcp: "a:1", interval: 5s }] } } }
        """;

    private static readonly string[] Words = ["x", "0", "70000", "-5", "1.5", "true", "null", "[]", "{}", "\"${a}\""];

    [Fact]
    public void keeps_one_of_the_hosts_that_differ_only_in_free_values()
    {
        var hosts = Enumerable.Range(1, 50).Select(i => $"{{ address: 10.0.0.{i}, zone: z{i} }}");

        var sample = (YamlMapping)SchemaSample.Create(Parse(hosts), new InventorySchema().Root);

        var kept = "datacenters dc1 clients hosts".Split(' ').Aggregate(sample, (map, key) => (YamlMapping)map[key]!);
        Assert.Single(kept.Entries);
    }

    [Fact]
    public void is_valid_only_if_the_whole_inventory_is()
    {
        var random = new Random(1);
        var schema = new InventorySchema().Root;
        var words = Regex.Matches(Host, @"""[^""]*""|[\w.]+");
        var results = new HashSet<bool>();
        for (var round = 0; round < 400; round++)
        {
            var word = words[random.Next(words.Count)];
            var isKey = Host[word.Index + word.Length] == ':';
            var edited = Host.Remove(word.Index, word.Length)
                .Insert(word.Index, isKey ? "other" : Words[random.Next(Words.Length)]);
            var root = Parse([Host, Host, edited, Host]);

            var isValid = IsValid(root);

            Assert.True(isValid == IsValid(SchemaSample.Create(root, schema)), edited);
            results.Add(isValid);
        }

        Assert.Equal(2, results.Count);

        bool IsValid(YamlNode node) =>
            schema.Validate(JToken.Load(new YamlJsonReader(node, isExpanded: false))).Count == 0;
    }

    private static YamlMapping Parse(IEnumerable<string> hosts)
    {
        var entries = string.Join(", ", hosts.Select((host, i) => $"h{i}: {host.ReplaceLineEndings(" ")}"));
        var text = $"datacenters: {{ dc1: {{ clients: {{ hosts: {{ {entries} }} }} }} }}";
        return YamlReader.Read(new SourceText("inventory.yml", text), new FindingBag())!;
    }
}
