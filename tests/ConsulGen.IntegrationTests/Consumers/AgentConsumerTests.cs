namespace ConsulGen.Tests.Consumers;

/// <summary>Real agents read their configuration.</summary>
public class AgentConsumerTests
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    public static TheoryData<string> Agents =>
        [.. BundleHost.Samples.Where(h => h.Agent is not null).Select(h => h.Key)];

    public static TheoryData<string> Inventories => [.. Repository.Inventories];

    [Theory]
    [MemberData(nameof(Agents))]
    public void every_file_can_be_parsed(string key)
    {
        var host = BundleHost.Of(key);

        var files = host.Files.Where(f => LocalPath.GetDirectoryName(f) == host.Setting("config_dir")).ToList();

        Assert.NotEmpty(files);
        Assert.All(files, f => Assert.NotEmpty(Parse(f, host.Read(f))));
    }

    [Theory]
    [MemberData(nameof(Inventories))]
    public void hcl_and_json_are_equivalent(string inventory)
    {
        var hcl = Build(inventory, "hcl");
        var json = Build(inventory, "json");

        Assert.NotEmpty(hcl);
        Assert.Equal(hcl.Keys.Order(StringComparer.Ordinal), json.Keys.Order(StringComparer.Ordinal));
        Assert.All(hcl, f =>
            Assert.True(JsonNode.DeepEquals(f.Value, json[f.Key]), $"{f.Key}: {f.Value} {json[f.Key]}")
        );
    }

    /// <summary>With the directory and the secrets as install.sh creates them.</summary>
    [Theory]
    [ConsulData]
    [ConsulData(Missing = true)]
    public void consul_finds_the_installed_configuration_valid(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();

        var ran = Run.Program(
            ConsulDataAttribute.Binary(host.Agent!)!,
            ["validate", root.Path + host.Setting("config_dir")]
        );

        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
        Assert.Equal("Configuration is valid!", ran.Out.Trim());
    }

    /// <summary>The agents' files, by path without extension.</summary>
    private static Dictionary<string, JsonNode> Build(string inventory, string format)
    {
        var path = $"inventories/{inventory}.yml";
        var text = Regex.Replace(File.ReadAllText(Repository.PathOf(path)), @"(?<=config_format: )\w+", format);
        var sources = new List<SourceText> { new(path, text) };
        // Only one file of an inventory can set the format.
        if (!text.Contains("config_format: ", StringComparison.Ordinal))
            sources.Add(new SourceText("format.yml", $"consul: {{ config_format: {format} }}\n"));
        var bundle = Inputs.CompileFiles(sources, inventory).Build();
        Assert.NotNull(bundle);
        return bundle
            .Files.Where(f =>
                f.Path.Contains("/rootfs/", StringComparison.Ordinal)
                // These are for other programs.
                && !f.Path.Contains("-apps/", StringComparison.Ordinal)
                && f.Path.EndsWith("." + format, StringComparison.Ordinal)
            )
            .ToDictionary(
                f => Path.ChangeExtension(f.Path, null),
                f => (JsonNode)Parse(f.Path, f.Text),
                StringComparer.Ordinal
            );
    }

    // Another test checks the JSON writer with a different reader.
    private static JsonObject Parse(string path, string text) =>
        JsonNode.Parse(
            path.EndsWith(".hcl", StringComparison.Ordinal) ? JsonWriter.Write(HclReader.Read(text)) : text,
            documentOptions: Strict
        ) as JsonObject
        ?? throw new JsonException($"{path} is no object");
}
