namespace ConsulGen.Tests.Commands;

[Collection(CurrentDirectory.Name)]
public sealed class AnsibleStyleTests : IDisposable
{
    private static readonly string Example = Repository.PathOf("inventories/beacons/prod.yml");

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public Task the_example_gives_each_host_its_own_instances()
    {
        // In a repository, an inventory with a list of hosts needs Git.
        foreach (var name in (string[])["prod.yml", "hosts.json"])
            _scratch.Write($"example/{name}", File.ReadAllText(Repository.PathOf($"inventories/beacons/{name}")));
        var built = Tool.Run("build", _scratch["example/prod.yml"], "-o", _scratch.Path, "--fail-on", "warning");
        Assert.True(built.ExitCode == 0, built.Out);
        var files =
            from path in Directory.GetFiles(_scratch["beacons"], "service-*", SearchOption.AllDirectories)
            let name = Path.GetRelativePath(_scratch["beacons"], path).Replace('\\', '/')
            orderby name
            select new BundleFile(name, File.ReadAllText(path));
        return Snapshot.CheckFiles(files, "beacons");
    }

    [Fact]
    public void inspect_shows_the_file_that_a_variable_comes_from() =>
        Assert.Matches(@"vars.env .*prod.*hosts.json:\d+", Tool.Run("inspect", Example, "--host", "beacon1").Out);

    [Fact]
    public void the_plan_sees_a_changed_variable_and_a_service_that_changes_hands()
    {
        var export = File.ReadAllText(Repository.PathOf("inventories/beacons/hosts.json"));
        _scratch.Write("hosts.json", export.Replace("9003", "9004", StringComparison.Ordinal));
        var managed = File.ReadAllText(Example).Replace("managed: false, ", "", StringComparison.Ordinal);
        var next = _scratch.Write("prod.yml", managed);

        var plan = Tool.Run("plan", Example, next).Out;

        Assert.Contains("9003 -> 9004", plan, StringComparison.Ordinal);
        Assert.Contains("exactly one tool installs", plan, StringComparison.Ordinal);
    }

    [Fact]
    public void prepare_goes_on_after_an_inventory_with_errors()
    {
        static string Write(int network, string more = "") =>
            "consul: { version: 2.1.1 }\nacl: false\n" + more
            + "datacenters: { dc1: { servers: { hosts: { 's[1:3]': { address: '10.0." + network + ".[1:3]' } } } } }";

        string[] paths =
        [
            _scratch.Write("a.yml", Write(1)),
            _scratch.Write("b.yml", Write(2, "wibble: 1\n")),
            _scratch.Write("c.yml", Write(3)),
        ];

        Assert.Equal(1, Tool.Run(["prepare", .. paths, "-o", _scratch["out"]]).ExitCode);
        Assert.Equal(["a", "c"], Directory.GetDirectories(_scratch["out"]).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("weights", "services.NAME.weights")]
    [InlineData("meta_labels", "prometheus.jobs.NAME.meta_labels")]
    [InlineData("${name}", "The name of the inventory.")]
    [InlineData("${item.port}", "the current item")]
    [InlineData("blackbox", "prometheus.")]
    public void explain_searches_keys_placeholders_and_descriptions(string word, string expected)
    {
        var result = Tool.Run("explain", word);
        Assert.Equal(0, result.ExitCode);
        Assert.Contains(expected, result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/health", "`http://${address}:PORT/health`")]
    [InlineData("https:///health", "`https://${address}:PORT/health`")]
    [InlineData(":8080/health", "`http://${address}:8080/health`")]
    public void a_url_without_a_host_is_an_error(string url, string help)
    {
        var findings = Inputs.Findings(
            $"services: {{ a: {{ port: 80, checks: [{{ http: '{url}', interval: 10s }}] }} }}\n"
                + "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }"
        );
        var invalid = findings.Single(finding => finding.Rule == "invalid-check-target");
        Assert.Contains(help, invalid.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void a_file_in_place_of_hosts_gets_a_hint() =>
        Assert.Contains(
            Inputs.Findings("datacenters: { dc1: { servers: { hosts: { from: hosts.ini } } } }"),
            finding => finding.Help?.Contains("`hosts_from: {", StringComparison.Ordinal) is true
        );
}
