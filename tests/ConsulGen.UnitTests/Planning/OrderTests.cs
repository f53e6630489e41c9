namespace ConsulGen.Tests.Planning;

/// <summary>
/// The order with <c>deploy.hosts: external</c>. It is no case in <c>Cases/plan</c>, because the engine must take all
/// steps of those.
/// </summary>
public sealed class OrderTests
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
    public void a_change_without_hosts_keeps_its_steps() =>
        Assert.Equal(
            ["Write the keys and prepared queries."],
            PlanText.Order(RiskPage.Plan(Inventory, Inventory + Key))
        );
}
