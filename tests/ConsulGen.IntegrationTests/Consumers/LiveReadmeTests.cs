namespace ConsulGen.Tests.Consumers;

/// <summary>Follows a bundle's README word for word on new machines.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveReadmeTests
{
    /// <summary>The README assumes the usual names of the inventory and the bundle's directory.</summary>
    private const string Prepare = """
        cd ~ && cp "$INVENTORY" inventory.yml && ln -s bundles output
        (cd output/* && copy_programs)
        """;

    [ConditionalTheory(Needs.Lab, "supervisord")]
    [ConsulSince("1.8.4", "ha-lb")]
    [ConsulSince("1.8.4", "multi-dc")]
    [ConsulSince("1.8.4", "one-host")]
    [ConsulSince("1.8.4", "production")]
    [ConsulSince("1.8.4", "supervisor")]
    [ConsulSince("1.8.4", "two-agents")]
    public void ansible_starts_a_cluster(string version, string name)
    {
        var inventory = Lab.Example(name, version);
        var topology = Inputs.Compile(inventory).Topology;
        var readme = Inputs.Build(inventory).Text("README.md");
        var prometheus = Inputs.Build(inventory).Files.FirstOrDefault(file => file.Path == "prometheus/README.md");

        var output = Lab.Run(
            name,
            inventory,
            $"""
            {Prepare}
            {string.Join('\n', topology.ExternalServices.Select(StartOnOwnMachine))}
            {Block(readme, "Deploy").TrimEnd()} --yes --new-cluster
            add_host prometheus 10.255.0.1
            on prometheus 'groupadd --system prometheus'
            {Regex.Match(prometheus?.Text ?? "", "(?s)```sh\n(.*?)```").Groups[1].Value}
            echo "== verify"
            {Block(readme, "Verify")}
            """
        );

        var verified = output[output.LastIndexOf("== verify", StringComparison.Ordinal)..];
        CheckMembers(readme, topology.Agents.Length, verified);

        static string StartOnOwnMachine(Core.Topologies.ExternalService external) =>
            $"""
            add_host {external.Machine} {external.Address}
            on {external.Machine} systemd-run --quiet python3 -m http.server {external.Service.Definition.Text("port")}
            """;
    }

    [ConditionalTheory(Needs.Lab, "git", "dig", "jq", "script")]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void the_readme_starts_and_changes_a_cluster(string version) =>
        Follow("readme", "init", ReadInventory(version, "init"));

    [ConditionalTheory(Needs.Lab, "git", "dig", "jq", "script", "supervisord")]
    [ConsulSince("1.7.3", "ha-lb")]
    [ConsulSince("1.7.3", "one-host")]
    [ConsulSince("1.7.3", "supervisor")]
    [ConsulSince("1.7.3", "two-agents")]
    [ConsulSince("1.7.3", "external")]
    public void the_readme_starts_and_changes_other_clusters(string version, string name) =>
        Follow("readme", name, ReadInventory(version, name), "RESTARTS=1");

    [ConditionalTheory(Needs.Lab, "git", "dig", "jq", "script")]
    [ConsulSince("1.7.3")]
    public void the_readme_of_external_hosts_starts_and_changes_a_cluster(string version) =>
        Follow("readme", "init", MakeExternal(ReadInventory(version, "init")), "RESTARTS=1");

    [ConditionalTheory(Needs.Lab, "rsync", "git", "dig", "jq", "script")]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void a_copy_starts_a_cluster(string version) =>
        Follow("readme-copy", "ha-lb", ReadInventory(version, "ha-lb"));

    [ConditionalTheory(Needs.Lab, "rsync", "git", "dig", "jq", "script", "supervisord")]
    [ConsulSince("1.7.3", "init")]
    [ConsulSince("1.7.3", "one-host")]
    [ConsulSince("1.7.3", "supervisor")]
    [ConsulSince("1.7.3", "two-agents")]
    [ConsulSince("1.7.3", "external")]
    public void a_copied_cluster_gets_changes(string version, string name) =>
        Follow("readme-copy", name, ReadInventory(version, name), "CHANGES=1");

    [ConditionalTheory(Needs.Lab, "rsync")]
    [ConsulSince("1.7.3")]
    public void a_team_copies_changes_with_its_own_role(string version) =>
        Lab.RunScenario("own-role", version, name: "own-role");

    [ConditionalTheory(Needs.Lab, "rsync")]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void a_copy_takes_no_directory_from_others(string version) =>
        Lab.RunScenario("directories", version, name: "external");

    [ConditionalTheory(Needs.Lab, "rsync")]
    [ConsulSince("1.7.3")]
    public void no_copy_locks_a_machine(string version) => Lab.RunScenario("copies", version, name: "external");

    private static void Follow(string scenario, string name, string inventory, string variable = "") =>
        Lab.Run(name, inventory, $"{variable} bash {Shell.Word($"{Lab.Scenarios}/{scenario}.sh")}");

    private static string ReadInventory(string version, string name)
    {
        var inventory = name switch
        {
            "init" => Initialize(),
            "external" => File.ReadAllText(Repository.PathOf("tests/lab/scenarios/external.yml")),
            _ => Lab.Example(name, version),
        };
        return Regex.Replace(inventory, "version: [0-9.]+", "version: " + version);
    }

    /// <summary>Leaves the hosts of <c>init</c>'s inventory to the playbook.</summary>
    private static string MakeExternal(string inventory) =>
        inventory
            .Replace("tls: true", "tls: { https: true }", StringComparison.Ordinal)
            .Replace("\nagent:", "\nagent:\n  addresses: { https: 0.0.0.0 }", StringComparison.Ordinal)
        + "deploy: { hosts: external, api: 'https://10.0.0.1:8501' }\n";

    private static string Initialize()
    {
        using var directory = new ScratchDirectory();
        Assert.Equal(0, Tool.Run("init", directory["inventory.yml"]).ExitCode);
        return File.ReadAllText(directory["inventory.yml"]);
    }

    /// <summary>Comments after the commands contain the expected output.</summary>
    private static void CheckMembers(string readme, int agents, string output)
    {
        var section = Block(readme, "Verify");
        Assert.Equal(agents, Regex.Count(output, @" alive +(server|client) "));
        Assert.Equal(Sum(@"# (\d+) voters?"), Regex.Count(output, @" (leader|follower) +true "));
        Assert.Equal(Regex.Count(section, "one is the leader"), Regex.Count(output, @" leader +true "));

        int Sum(string pattern) =>
            Regex.Matches(section, pattern).Sum(m => int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    private static string Block(string readme, string title) => string.Join('\n', Blocks(readme, title));

    private static List<string> Blocks(string readme, string title)
    {
        const RegexOptions Lines = RegexOptions.Multiline | RegexOptions.Singleline;
        var section = Regex.Match(readme, $"^## {title}\n(.*?)(^## |\\z)", Lines).Groups[1].Value;
        return [.. Regex.Matches(section, "^```sh\n(.*?)^```$", Lines).Select(m => m.Groups[1].Value)];
    }
}
