namespace ConsulGen.Tests.Planning;

/// <summary>A difference is "Not checked" until a rule has judged it.</summary>
public sealed class CoverageTests
{
    [Theory]
    [InlineData("novel")]
    [InlineData("agent.novel")]
    [InlineData("agent.tls.defaults.novel")]
    [InlineData("apps.novel")]
    [InlineData("services.novel")]
    [InlineData("prepared_queries.novel")]
    [InlineData("prometheus.jobs.novel")]
    [InlineData("config_entries.service-resolver.novel")]
    public void a_key_that_no_rule_knows_is_not_judged(string key)
    {
        var topology = SecuredCluster.Compile().Topology;
        var web = topology.Datacenters[0].Clients[0].Services[0].Definition;
        var difference = new Difference(key, key, 1, 2) { OldOwner = web, NewOwner = web };
        Assert.False(UncheckedChanges.IsJudged(difference, new TopologyChange(topology, topology, HostChanges.None)));
    }

    [Fact]
    public void each_agent_key_of_a_rule_exists()
    {
        var keys = RiskCatalog.Rules.SelectMany(rule => rule.JudgedKeys);
        Assert.All(
            keys.Select(key => key.Split('.', 2)).Where(parts => parts[0] == "agent"),
            parts => Assert.NotNull(AgentKeys.Instance.Find(parts[1]))
        );
    }

    /// <summary>The plan sees an inherited key on its hosts. For any other key, someone must compare it.</summary>
    [Fact]
    public void no_top_level_key_is_new_to_the_plan()
    {
        const string Compared = "config_entries consulgen datacenters deploy extends federation header hosts_from id "
            + "imported imported_from kv lint name port_sets prepared_queries prometheus risks secrets "
            + "templates traits";
        var keys = InventorySchema.File.GetProperty("properties").EnumerateObject().Select(key => key.Name);
        Assert.Empty(keys.Where(key => LevelKey.Find(key) is null).Except(Compared.Split(' ')));
    }
}
