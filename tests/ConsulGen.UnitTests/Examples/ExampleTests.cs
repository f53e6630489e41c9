namespace ConsulGen.Tests.Examples;

/// <summary>The inventories in <c>inventories/</c>, and their bundles in <c>output/</c>.</summary>
public class ExampleTests
{
    public static TheoryData<string> Names => [.. Repository.Inventories];

    [Theory]
    [MemberData(nameof(Names))]
    public void lints_clean(string name) =>
        Assert.Empty(
            Inputs
                .CompileFile(Repository.PathOf($"inventories/{name}.yml"))
                .Findings.Where(f => !Inputs.IsAboutAge(f))
                .Select(Inputs.Show)
        );

    [Theory]
    [InlineData("production")]
    [InlineData("multi-dc")]
    public void is_ready_for_production(string name)
    {
        var path = Repository.PathOf($"inventories/{name}.yml");
        Assert.Empty(
            Inputs
                .CompileFiles([new SourceText(path, File.ReadAllText(path))], name, Profile.Production)
                .Findings.Select(Inputs.Show)
        );
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void builds_the_committed_bundle(string name)
    {
        var bundle = ExampleBundles.Build(name);
        // The writer also sets file modes.
        if (Repository.Accepts)
            new BundleWriter(Repository.PathOf("output"), new()).Write(bundle, force: true);
        var directory = Repository.PathOf($"output/{bundle.Name}");
        var committed = Directory
            .GetFiles(directory, "*", SearchOption.AllDirectories)
            .Select(f =>
                (
                    Path: Path.GetRelativePath(directory, f).Replace('\\', '/'),
                    Text: Encoding.UTF8.GetString(File.ReadAllBytes(f))
                )
            )
            .OrderBy(f => f.Path, StringComparer.Ordinal);
        Assert.Equal(committed, bundle.Files.Select(f => (f.Path, f.Text)));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void files_are_plain_text(string name)
    {
        foreach (var file in ExampleBundles.Build(name).Files)
        {
            Assert.DoesNotContain('\r', file.Text);
            Assert.False(file.Text.StartsWith('\ufeff'), file.Path);
            Assert.True(
                file.Text.EndsWith('\n') && !file.Text.EndsWith("\n\n", StringComparison.Ordinal),
                $"{file.Path} does not end in one newline"
            );
            Assert.DoesNotContain(file.Text.Split('\n'), line => line.EndsWith(' '));
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void the_manifest_lists_every_file(string name)
    {
        var bundle = ExampleBundles.Build(name);
        Assert.Equal(bundle.Files.Select(f => f.Path), Manifest.Parse(bundle.Text(Manifest.FileName))?.Paths);
        Assert.DoesNotContain(bundle.Files, f => f.Executable);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void has_no_hashes_and_nothing_of_the_engine(string name)
    {
        foreach (var file in ExampleBundles.Build(name).Files)
        {
            Assert.DoesNotMatch(@"^(deploy/|install\.sh)", file.Path);
            Assert.DoesNotMatch("[0-9a-f]{64}", file.Text);
        }
    }

    [Fact]
    public void a_vendored_bundle_has_each_file_of_the_engine()
    {
        var bundle = Inputs.Build(
            "{ deploy: { vendor: true }, datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } } }"
        );
        var source = Repository.PathOf("src/engine");
        var modules = Directory.GetFiles($"{source}/consulgen_deploy", "*.py", SearchOption.AllDirectories);

        foreach (var file in modules.Append($"{source}/site.yml"))
        {
            var path = Path.GetRelativePath(source, file).Replace('\\', '/');
            Assert.Equal(File.ReadAllText(file), bundle.Text("deploy/" + path));
        }

        Assert.Equal(["install.sh"], bundle.Files.Where(f => f.Executable).Select(f => f.Path));
    }

    [Fact]
    public void the_manifest_names_the_version_without_a_commit() =>
        Assert.Equal(
            ProgramVersion.Number,
            (string)JsonNode.Parse(File.ReadAllText(Repository.PathOf("output/ha-lb/manifest.json")))!["consulgen"]!
        );

    [Theory]
    [InlineData("staging", 4)]
    [InlineData("production", 7)]
    public void environments_share_a_base(string name, int hosts)
    {
        var ran = Tool.Run("lint", Repository.PathOf($"inventories/environments/{name}.yml"));
        Assert.Equal(("", $"OK: {hosts} hosts, no problems.\n"), (ran.Out, ran.Error));
    }
}
