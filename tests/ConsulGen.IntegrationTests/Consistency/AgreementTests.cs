namespace ConsulGen.Tests.Consistency;

/// <summary>
/// Lint, generated files, README and plan agree about voters, quorum and the primary
/// datacenter. Covers editions, read replicas, redundancy zones, federation, and different spellings.
/// </summary>
public class AgreementTests
{
    private const string EvenCount = "even-server-count";

    public static TheoryData<Edition, int, int, string?, Addresses, bool> Combinations
    {
        get
        {
            var data = new TheoryData<Edition, int, int, string?, Addresses, bool>();
            foreach (var edition in Enum.GetValues<Edition>())
                foreach (var servers in (int[])[3, 4, 5])
                    foreach (var replicas in (int[])[0, 1, 2])
                        foreach (var primary in (string?[])[null, "dc2", "DC2"])
                            // Voters in a single zone are tried with only one kind of address, to save time.
                            foreach (var addresses in Enum.GetValues<Addresses>())
                                data.Add(
                                    edition,
                                    servers,
                                    replicas,
                                    primary,
                                    addresses,
                                    edition == Edition.Enterprise && addresses == Addresses.Wildcard
                                );
            return data;
        }
    }

    [Theory]
    [SampleData(nameof(Combinations))]
    public void all_commands_agree_about_an_inventory(
        Edition edition,
        int servers,
        int replicas,
        string? primary,
        Addresses addresses,
        bool areTogether
    )
    {
        var inventory = new Inventory(edition, servers, replicas, primary, addresses, areTogether);
        var (old, next) = (Compile(inventory.Yaml("info")), Compile(inventory.Yaml("warn")));
        // An even number of servers is the only allowed error.
        Assert.DoesNotContain(old.Findings, f => f.Severity == Severity.Error && f.Rule != EvenCount);
        var topology = old.Topology;

        foreach (var datacenter in topology.Datacenters)
        {
            CheckLint(old, datacenter, inventory);
            CheckFiles(datacenter, inventory);
        }

        CheckReadme(topology, inventory);
        // With errors, a plan has no steps.
        if (!old.HasErrors)
            CheckPlan(Planner.CreatePlan(old, next)!, inventory);
    }

    /// <summary>If a new read replica can vote in this edition, the steps wait for its vote.</summary>
    [Theory]
    [InlineData(Edition.Community, true)]
    [InlineData(Edition.Enterprise, false)]
    [InlineData(Edition.EnterpriseWithZones, false)]
    public void a_plan_waits_for_the_right_number_of_voters(Edition edition, bool votes)
    {
        const string Ignored = "lint: { ignore: { even-server-count: a test } }\n";
        var inventory = new Inventory(edition, 3, 0, null, Addresses.Plain, false);
        var plan = Planner.CreatePlan(
            Compile(Ignored + inventory.Yaml("info")),
            Compile(Ignored + (inventory with { Servers = 4, Replicas = 1 }).Yaml("info"))
        )!;
        Assert.Equal(votes ? 4 : 3, Assert.Single(plan.Stages, s => s.Action == StageAction.Add).Voters);
        Assert.Equal(votes, PlanText.Order(plan).Any(line => line.Contains("it votes", StringComparison.Ordinal)));
    }

    private static void CheckLint(Compilation compilation, Datacenter datacenter, Inventory inventory)
    {
        Assert.Equal(inventory.Voters % 2 == 0, Says(EvenCount, $"has {inventory.Voters} {inventory.Noun}"));
        Assert.Equal(inventory.Voters == 1, Says("single-server", $"has only 1 {inventory.Noun}."));
        Assert.Equal(
            inventory is { ZoneTakesQuorum: true, Voters: >= 3 },
            Says("no-zone-spread", $"All {inventory.Voters} {inventory.Noun}s")
                || Says("zone-holds-quorum", $"of the {inventory.Voters} {inventory.Noun}s")
        );

        bool Says(string rule, string what) =>
            compilation.Findings.Any(f =>
                f.Rule == rule
                && f.Message.Split(' ', '.').Contains(datacenter.Name, StringComparer.Ordinal)
                && f.Message.Contains(what, StringComparison.Ordinal)
            );
    }

    /// <summary>Read replicas don't count for bootstrap_expect in either edition.</summary>
    private static void CheckFiles(Datacenter datacenter, Inventory inventory) =>
        Assert.Equal(
            datacenter.Servers.Select((_, i) => i < inventory.Unmarked ? inventory.Unmarked : (int?)null),
            datacenter.Servers.Select(s => s.Config.Number("bootstrap_expect"))
        );

    private static void CheckReadme(Topology topology, Inventory inventory)
    {
        var bundle = BundleBuilder.Build(topology, new DeployEmitter(), vendor: true);
        var files = bundle.Part(0).ToDictionary(f => f.Path, f => f.Text);
        var failures = inventory.Tolerance switch
        {
            0 => "stops accepting writes",
            1 => "keeps working if one server",
            var count => Invariant($"keeps working if {count} servers"),
        };
        foreach (var datacenter in topology.Datacenters)
            Assert.Contains($"{datacenter.Name} {failures}", files["README.md"], StringComparison.Ordinal);
        Assert.Contains(Invariant($"# {inventory.Voters} voter"), files["README.md"], StringComparison.Ordinal);
        if (inventory.IsFederated)
            AssertBefore("\"datacenter\":\"dc2\"", "\"datacenter\":\"dc1\"", files["deploy/contract.json"]);
    }

    private static void CheckPlan(ChangePlan plan, Inventory inventory)
    {
        Assert.Equal(inventory.Tolerance == 0, plan.Stages.Any(s => s.StopsWrites));
        var summary = PlanText.Summary(plan).First();
        Assert.Contains($"tolerates {inventory.Tolerance} server", summary, StringComparison.Ordinal);
    }

    private static void AssertBefore(string first, string second, string text) =>
        Assert.InRange(
            text.IndexOf(first, StringComparison.Ordinal),
            0,
            text.IndexOf(second, StringComparison.Ordinal)
        );

    private static Compilation Compile(string yaml) =>
        Inputs.CompileFiles([new SourceText("inventory.yml", yaml)], "agreement");

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);

    public enum Edition
    {
        Community,

        Enterprise,

        /// <summary>Enterprise with each server in one of three redundancy zones.</summary>
        EnterpriseWithZones,
    }

    public enum Addresses
    {
        Plain,

        /// <summary>Agents bind to 0.0.0.0.</summary>
        Wildcard,

        /// <summary>IPv6 addresses in a spelling that Consul doesn't use.</summary>
        Long,
    }

    /// <param name="AreTogether">Whether all voters are in one zone.</param>
    private sealed record Inventory(
        Edition Edition,
        int Servers,
        int Replicas,
        string? Primary,
        Addresses Addresses,
        bool AreTogether
    )
    {
        public bool IsFederated => Primary is not null;

        public int Unmarked => Servers - Replicas;

        /// <summary>The servers that can have each vote, computed independently of the tested code.</summary>
        public ImmutableArray<int[]> Votes =>
            Edition switch
            {
                Edition.Community => [.. Enumerable.Range(0, Servers).Select(i => (int[])[i])],
                Edition.Enterprise => [.. Enumerable.Range(0, Unmarked).Select(i => (int[])[i])],
                _ => [.. Enumerable.Range(0, Unmarked).GroupBy(i => i % 3).Select(z => z.ToArray())],
            };

        public int Voters => Votes.Length;

        /// <summary>The word that lint uses.</summary>
        public string Noun => Voters == Servers ? "server" : "voter";

        public bool ZoneTakesQuorum => Votes.GroupBy(v => ZoneOf(v[0])).Any(z => z.Count() > Tolerance);

        private int ZoneOf(int server) => AreTogether && server < Unmarked ? 0 : server % 3;

        public int Tolerance =>
            Voters switch
            {
                1 or 2 => 0,
                3 or 4 => 1,
                _ => 2,
            };

        public string Yaml(string logLevel)
        {
            var yaml = new StringBuilder("consulgen: 1\n").Append(
                CultureInfo.InvariantCulture,
                $"consul: {{ version: 1.18.2{(Edition == Edition.Community ? "" : "+ent")} }}\n"
            );
            yaml.Append(
                CultureInfo.InvariantCulture,
                $"agent:\n  log_level: {logLevel}\n  telemetry: {{ disable_hostname: "
                    + $"{(logLevel == "info" ? "true" : "false")} }}\n"
            );
            if (Edition != Edition.Community)
                yaml.Append("  license_path: /etc/consul.d/license.hclic\n");
            if (Edition == Edition.EnterpriseWithZones)
                yaml.Append("  autopilot: { redundancy_zone_tag: rack }\n  node_meta: { rack: \"${zone}\" }\n");
            if (Addresses == Addresses.Wildcard)
                yaml.Append("  bind_addr: 0.0.0.0\n  advertise_addr: \"${address}\"\n");
            if (Primary is not null)
                yaml.Append(CultureInfo.InvariantCulture, $"  primary_datacenter: {Primary}\n");
            yaml.Append("datacenters:\n");
            for (var dc = 1; dc <= (IsFederated ? 2 : 1); dc++)
            {
                yaml.Append(CultureInfo.InvariantCulture, $"  dc{dc}:\n    servers:\n      hosts:\n");
                for (var i = 1; i <= Servers; i++)
                    yaml.Append(
                        CultureInfo.InvariantCulture,
                        $"        dc{dc}-{i}: {{ address: "
                            + $"{(Addresses == Addresses.Long ? $"\"FD00:0:0:{dc}::0{i}\"" : $"10.{dc}.0.{i}")}, "
                            + $"node_id: 00000000-0000-0000-0000-0000000000{dc}{i}, zone: z{ZoneOf(i - 1)}"
                            + $"{(i > Unmarked ? ", agent: { read_replica: true }" : "")} }}\n"
                    );
            }

            return yaml.ToString();
        }
    }
}
