namespace ConsulGen.Tests.Planning;

/// <summary>
/// Plans with <c>deploy.hosts: external</c>. They are no cases in <c>Cases/plan</c>, because the engine must take all
/// steps of those.
/// </summary>
public sealed class ExternalHostsTests
{
    private const string Inventory = """
        consul: { version: 2.1.0 }
        deploy: { hosts: external, api: "http://10.0.0.1:8500", allow_http: true }
        datacenters:
          dc1:
            servers:
              agent: { client_addr: 0.0.0.0 }
              hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }

        """;

    private const string Key = "kv: { app/mode: fast }\n";

    [Fact]
    public void own_tools_get_only_their_steps() =>
        Assert.Equal(
            ["Take a snapshot.", "Restart server[1:3], one at a time, the leader last."],
            PlanText.Order(RiskPage.Plan(Inventory, Inventory + Key + "agent: { disable_coordinates: true }"))
        );

    [Fact]
    public void a_new_server_gets_its_token_before_the_old_one_is_removed()
    {
        var old = Inventory + "acl: true";
        var plan = RiskPage.Plan(old, old.Replace("[1:3]", "[2:4]", StringComparison.Ordinal));

        Assert.Collection(
            plan.Deployment!.ExportCommands,
            line => Assert.Matches("^consulgen secrets ", line),
            line => Assert.Matches("^consulgen apply .* --prune server1 ", line),
            line => Assert.Matches("^consulgen export ", line),
            line => Assert.Matches("^# In the order of this plan, .*`install.sh remove`", line)
        );
    }

    [Theory]
    [InlineData("[1:3]", "[2:4]", true)]
    [InlineData("addr: 0.0.0.0", "addr: 127.0.0.1", true)]
    [InlineData("client_addr", "ports: { http: 8400 }, client_addr", true)]
    [InlineData("[1:3]", "[1:5]", false)]
    [InlineData("addr: 0.0.0.0", "addr: '127.0.0.1 {{ GetPrivateIP }}'", false)]
    public void a_plan_warns_if_nothing_will_answer_at_the_api(string old, string next, bool warns)
    {
        var plan = RiskPage.Plan(Inventory, Inventory.Replace(old, next, StringComparison.Ordinal));

        Assert.Equal(warns, plan.Risks.Any(risk => risk.Rule == "server-without-api"));
    }

    [Fact]
    public void the_help_for_a_new_check_names_an_option_of_install_sh()
    {
        var plan = RiskPage.Plan(
            Inventory + "services: { web: { port: 80 } }",
            Inventory + "services: { web: { port: 80, check: { tcp: 'localhost:80', interval: 5s } } }"
        );

        var risk = Assert.Single(plan.Risks, risk => risk.Rule == "checks-start-critical");
        Assert.Contains("--restart-when-safe", risk.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void a_change_without_hosts_keeps_its_steps() =>
        Assert.Equal(
            ["Write the keys and prepared queries."],
            PlanText.Order(RiskPage.Plan(Inventory, Inventory + Key))
        );
}
