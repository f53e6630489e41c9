namespace ConsulGen.Tests.Bundles;

/// <summary>Hosts share rendered files, and a plan skips unchanged agents. Neither may change a result.</summary>
public class CacheTests
{
    private const string Unit = "/etc/systemd/system/consul.service";

    [Fact]
    public void a_bundle_is_the_same_without_the_cache()
    {
        var fleets = Fuzz.Seeds.Select(seed => new RandomFleet(seed).Compile()).Where(f => !f.HasErrors).ToList();

        Assert.True(fleets.Count > Fuzz.Count * 3 / 4, $"only {fleets.Count} of {Fuzz.Count} fleets are valid");
        Assert.Contains(fleets, fleet => fleet.Topology.Pools.Any());
        Assert.All(fleets, fleet => Assert.Equal(ListFiles(WithoutCache(fleet).Topology), ListFiles(fleet.Topology)));
    }

    [Fact]
    public void a_plan_is_the_same_without_the_cache_and_skips_no_changed_host()
    {
        var (skipped, changed) = (0, 0);
        foreach (var seed in Fuzz.Seeds)
        {
            var fleet = new RandomFleet(seed);
            var old = fleet.Compile();
            fleet.Change();
            var next = fleet.Compile();
            if (old.HasErrors || next.HasErrors)
                continue;
            var (plainOld, plainNext) = (WithoutCache(old), WithoutCache(next));

            var plan = Planner.CreatePlan(old, next)!;

            Assert.Equal($"{PlanJson.Create(Planner.CreatePlan(plainOld, plainNext)!)}", $"{PlanJson.Create(plan)}");
            foreach (var agent in plan.Change.Agents.Where(agent => agent is { Old: not null, New: not null }))
            {
                var oldFiles = new HostPart(agent.Old!, plainOld.Topology).Files;
                var differs = !oldFiles.SequenceEqual(new HostPart(agent.New!, plainNext.Topology).Files);
                Assert.True(differs == !agent.Files.IsEmpty, $"seed {seed}, {agent.Agent.Name}:\n{fleet}");
                changed += differs ? 1 : 0;
                skipped += HostEffects.HaveSameInputs(agent.Old!, old.Topology, agent.New!, next.Topology) ? 1 : 0;
            }
        }

        Assert.True(skipped > Fuzz.Count && changed > Fuzz.Count, $"{skipped} were skipped, and {changed} changed");
    }

    [Fact]
    public void a_plan_skips_each_agent_that_has_only_moved_in_its_file()
    {
        const string Inventory = """
            consul: { version: 2.1.1 }
            gossip: true
            tls: { https: true }
            acl: true
            firewall: nftables
            backup: true
            dns_forward: dnsmasq
            secrets: { agent_token: { env: TOKEN } }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients:
                  envoy: true
                  apps: { patroni: { scope: main } }
                  files: { motd: { dest: /etc/motd, text: "{{ node_name }}" } }
                  services: { web: { port: 80, connect: { sidecar_service: {} } } }
                  hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }
            """;
        var (old, next) = (Inputs.Compile(Inventory).Topology, Inputs.Compile("# moved\n" + Inventory).Topology);

        Assert.All(
            old.Agents.Zip(next.Agents),
            pair => Assert.True(HostEffects.HaveSameInputs(pair.First, old, pair.Second, next), pair.First.Name)
        );
    }

    [Theory]
    [InlineData("ours", true)]
    [InlineData("{{ role }} of {{ datacenter }} in {{ zone }}", true)]
    [InlineData("{{ node_name }}", false)]
    [InlineData("{{ address }}", false)]
    public void hosts_share_a_unit_unless_its_template_reads_what_differs(string comment, bool isShared)
    {
        const string Inventory = """
            consul: { version: 2.1.1 }
            gossip: true
            tls: true
            acl: true
            firewall: nftables
            templates: { consul.service: own.liquid }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients:
                  hosts:
                    web: { address: 10.0.1.1, zone: a, services: { web: { port: 80 } } }
                    db: { address: 10.0.1.2, zone: a, agent: { log_level: warn } }
            """;
        var own = $"{TemplateSet.BuiltInText("consul.service")}# {comment}\n";
        FileReader read = (path, _) => new FileResult(new SourceText(path, own));
        var topology = Inputs.CompileFiles([new SourceText("prod.yml", Inventory)], "prod", read: read).Topology;

        var files = topology.Datacenters[0].Clients.Select(client => HostEffects.ListFiles(client, topology)).ToList();

        Assert.Equal(isShared, ReferenceEquals(files[0][Unit].Content, files[1][Unit].Content));
        Assert.Same(files[0]["/etc/nftables.d/consul.nft"].Content, files[1]["/etc/nftables.d/consul.nft"].Content);
    }

    [Fact]
    public void numbers_that_differ_only_in_their_spelling_give_different_units()
    {
        var topology = Inputs
            .Compile(
                """
                consul: { version: 2.1.1 }
                datacenters:
                  dc1:
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients:
                      hosts:
                        a: { address: 10.0.1.1, systemd: { Service: { Environment: V=1, Nice: 05 } } }
                        b: { address: 10.0.1.2, systemd: { Service: { Environment: V=1, Nice: 5 } } }
                """
            )
            .Topology;

        var units = topology.Datacenters[0].Clients.Select(c => HostEffects.ListFiles(c, topology)[Unit].Content.Text);

        Assert.Equal(["Nice=05", "Nice=5"], units.Select(unit => Regex.Match(unit, "Nice=.*").Value));
    }

    [Fact]
    public void another_spelling_of_a_number_in_an_own_template_is_not_checked()
    {
        var plan = Planner.CreatePlan(Compile("1.10"), Compile("1.1"))!;

        Assert.Equal(Verdict.NotChecked, plan.Verdict);

        static Compilation Compile(string number)
        {
            var unit = TemplateSet.BuiltInText("consul.service") + "Alias=v{{ vars.v }}.service\n";
            var inventory = $$"""
                consul: { version: 2.1.1 }
                gossip: true
                tls: true
                acl: true
                vars: { v: {{number}} }
                templates: { consul.service: own.liquid }
                datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
                """;
            FileReader read = (path, _) => new FileResult(new SourceText(path, unit));
            return Inputs.CompileFiles([new SourceText("prod.yml", inventory)], "prod", read: read);
        }
    }

    [Fact]
    public void the_plan_compares_an_own_file_of_an_app_on_each_host()
    {
        var plan = Planner.CreatePlan(Compile("old"), Compile("new"))!;

        var changed = plan.Change.Agents.Where(agent => agent.Files.Any(file => file.Kind == FileKind.App));
        Assert.Equal("web2", Assert.Single(changed).Agent.Name);

        static Compilation Compile(string word) =>
            Inputs.Compile(
                $$"""
                consul: { version: 1.21.4 }
                datacenters:
                  dc1:
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients:
                      apps:
                        a:
                          user: a
                          files: { a.conf: { text: "a {% if node_name == 'web2' %}{{word}}{% endif %}" } }
                      hosts: { "web[1:3]": { address: "10.0.1.[1:3]" } }
                """
            );
    }

    private static CompiledInventory WithoutCache(CompiledInventory inventory) =>
        inventory with { Topology = inventory.Topology.With(inventory.Topology.Templates.WithCache(false)) };

    private static List<(string Path, string Text)> ListFiles(Topology topology)
    {
        var bundle = BundleBuilder.Build(topology);
        return [.. Enumerable.Range(0, bundle.Parts).SelectMany(bundle.Part).Select(file => (file.Path, file.Text))];
    }
}
