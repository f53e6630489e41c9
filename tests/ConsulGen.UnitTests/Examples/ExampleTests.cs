namespace ConsulGen.Tests.Examples;

/// <summary>The inventories in <c>inventories/</c>, and their bundles in <c>output/</c>.</summary>
public class ExampleTests
{
    public static TheoryData<string> Names => [.. Repository.Inventories];

    public static TheoryData<string> Bundles => [.. BundleNames];

    public static TheoryData<string> BundlesWithHosts =>
        [.. BundleNames.Where(name => Directory.Exists(Repository.PathOf($"output/{name}/hosts")))];

    private static IEnumerable<string> BundleNames =>
        Directory.GetDirectories(Repository.PathOf("output")).Select(directory => Path.GetFileName(directory));

    [Theory]
    [MemberData(nameof(Bundles))]
    public void no_bundle_is_without_its_inventory(string name)
    {
        var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null);

        var inventories = new InventoryLoader([FindInventory(name)], Profile.Default, context).LoadAll();

        Assert.Contains(name, inventories.Select(inventory => inventory.Name));
    }

    [Theory]
    [MemberData(nameof(BundlesWithHosts))]
    public void the_files_of_a_bundle_have_no_warning_that_its_inventory_lacks(string name)
    {
        var files = Tool.Run("lint", Repository.PathOf($"output/{name}/hosts"), "--fail-on", "warning");

        Assert.True(files.ExitCode < 2, files.Error);
        Assert.Empty(ListWarnings(files).Except(ListWarnings(Tool.Run("lint", FindInventory(name)))));

        static IEnumerable<string> ListWarnings(ProgramResult result) =>
            Regex.Matches(result.Out, @": (warning|error) [a-z-]+:").Select(match => match.Value);
    }

    [Fact]
    public void the_tokens_that_a_bundle_hides_are_not_called_missing()
    {
        var linted = Tool.Run("lint", Repository.PathOf("output/one-host/hosts"));

        Assert.Contains("a committed bundle doesn't show", linted.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("-token-missing", linted.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void the_templates_of_a_pool_are_not_linted_as_files_of_agents()
    {
        var linted = Tool.Run("lint", Repository.PathOf("output/prod/pools"));

        Assert.Equal((2, ""), (linted.ExitCode, linted.Out));
        Assert.Contains("no files of agents", linted.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void the_files_of_a_bundle_keep_the_warnings_that_no_inventory_ignores()
    {
        using var scratch = new ScratchDirectory();
        var yaml = File.ReadAllText(Repository.PathOf("inventories/two-agents.yml"));
        var inventory = scratch.Write("inventories/two-agents.yml", yaml);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", scratch["output"]).ExitCode);
        scratch.Write("inventories/two-agents.yml", yaml.Replace("single-server:", "#", StringComparison.Ordinal));

        Assert.Equal((true, false), Lint());
        File.Delete(inventory);
        Assert.Equal((true, true), Lint());

        (bool, bool) Lint()
        {
            var report = Tool.Run("lint", scratch["output/two-agents/hosts/dc1"]).Out;
            return (Has("single-server"), Has("data-in-temporary-directory"));

            bool Has(string rule) => report.Contains($"warning {rule}", StringComparison.Ordinal);
        }
    }

    /// <summary>The environments are built from their own directory, so their manifests name only a file.</summary>
    private static string FindInventory(string bundle)
    {
        var path = Assert.Single(EarlierBuilds.ReadHeaders(Repository.PathOf($"output/{bundle}"))).Inventory!;
        return Repository.PathOf(path.Split('/') is [_] ? $"inventories/environments/{path}" : path);
    }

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
