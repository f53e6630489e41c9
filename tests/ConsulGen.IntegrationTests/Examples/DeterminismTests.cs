using YamlDotNet.RepresentationModel;
using YamlNode = YamlDotNet.RepresentationModel.YamlNode;

namespace ConsulGen.Tests.Examples;

/// <summary>The same inventory gives the same bytes on every machine.</summary>
public class DeterminismTests
{
    public static TheoryData<string> Names => [.. Repository.Inventories];

    /// <summary>A release of each known line.</summary>
    public static IEnumerable<string> Versions =>
        UpgradePath.Lines.Append(ConsulVersion.Newest).Select(v => v.ToString());

    [Theory]
    [MemberData(nameof(Names))]
    public void a_culture_changes_nothing(string name)
    {
        var expected = Build(name);
        foreach (var culture in new[] { "tr-TR", "ar-SA", "de-DE" })
            AssertEqual(expected, WithCulture(culture, () => Build(name)));
    }

    [Theory]
    [SampleData(nameof(Names))]
    public void the_order_of_keys_changes_nothing(string name)
    {
        var expected = Build(name);
        for (var seed = 1; seed <= 5; seed++)
        {
            var shuffled = new SourceText(name + ".yml", Shuffle(name, new Random(seed)));
            AssertEqual(expected, Inputs.Built(Inputs.CompileFiles([shuffled], name)));
        }
    }

    [Fact]
    public void every_version_builds_the_same_twice()
    {
        foreach (var version in Versions)
        {
            var yaml = $$"""
                name: any
                consul: { version: {{version}} }
                agent: { data_dir: /opt/consul, log_level: INFO, client_addr: 0.0.0.0 }
                lint: { ignore: { ip-versions-differ: "the bundle must contain both kinds of addresses" } }
                services: { web: { port: 80, tags: [a], meta: { at: "${address}" },
                  checks: [{ tcp: "localhost:80", interval: 10s }] } }
                datacenters:
                  dc1: { servers: { hosts: { "a[1:3]": { address: "10.0.0.[1:3]" } } } }
                  dc2: { servers: { hosts: { "b[1:3]": { address: "fd00::[1:3]" } } },
                    clients: { hosts: { c: { address: c.example.com } } } }
                prometheus: { scrape_agents: true, alerts: true, alertmanagers: [] }
                """;
            var compilation = Inputs.Compile(yaml);
            Assert.False(compilation.HasErrors, version);
            AssertEqual(Inputs.Built(compilation), WithCulture("tr-TR", () => Inputs.Built(Inputs.Compile(yaml))));
        }
    }

    private static Bundle Build(string name) =>
        Inputs.Built(Inputs.CompileFile(Repository.PathOf($"inventories/{name}.yml")));

    private static void AssertEqual(Bundle expected, Bundle actual)
    {
        Assert.Equal(expected.Name, actual.Name);
        Assert.Equal(expected.Files.AsEnumerable(), actual.Files.AsEnumerable());
    }

    private static T WithCulture<T>(string culture, Func<T> action)
    {
        var before = CultureInfo.CurrentCulture;
        try
        {
            CultureInfo.CurrentCulture = CultureInfo.GetCultureInfo(culture);
            return action();
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    private static string Shuffle(string name, Random random)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(File.ReadAllText(Repository.PathOf($"inventories/{name}.yml"))));
        Shuffle(stream.Documents[0].RootNode, random);
        using var writer = new StringWriter(CultureInfo.InvariantCulture);
        stream.Save(writer, assignAnchors: false);
        return writer.ToString().Replace("\n...\n", "\n", StringComparison.Ordinal);
    }

    private static void Shuffle(YamlNode node, Random random)
    {
        if (node is YamlSequenceNode sequence)
        {
            foreach (var item in sequence)
                Shuffle(item, random);
        }
        else if (node is YamlMappingNode mapping)
        {
            var entries = mapping.Children.ToArray();
            random.Shuffle(entries);
            mapping.Children.Clear();
            foreach (var (key, value) in entries)
            {
                Shuffle(value, random);
                mapping.Add(key, value);
            }
        }
    }
}
