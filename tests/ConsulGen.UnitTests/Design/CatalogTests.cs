namespace ConsulGen.Tests.Design;

/// <summary>Each class is in its catalog, and catalogs are sorted.</summary>
public class CatalogTests
{
    [Fact]
    public void every_emitter_is_in_the_catalog()
    {
        Type[] kinds =
        [
            typeof(IAgentEmitter),
            typeof(IHostEmitter),
            typeof(ILoadBalancerEmitter),
            typeof(ITopologyEmitter),
        ];
        var written = typeof(EmitterCatalog)
            .Assembly.GetTypes()
            .Where(t => t.IsClass && kinds.Any(k => k.IsAssignableFrom(t)));
        var listed = EmitterCatalog
            .Agents.Cast<object>()
            .Concat(EmitterCatalog.Hosts)
            .Concat(EmitterCatalog.LoadBalancers)
            .Concat(EmitterCatalog.Topology)
            .Select(e => e.GetType());
        Assert.Equal(
            written.Select(t => t.Name).Order(StringComparer.Ordinal),
            listed.Select(t => t.Name).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void profiles_name_only_existing_rules()
    {
        var rules = ProfileCatalog.Rows.Select(r => r.Rule).ToList();
        Assert.Equal(rules.Distinct().Order(StringComparer.Ordinal), rules);
        Assert.All(ProfileCatalog.Rows, row =>
        {
            var rule = RuleCatalog.All[row.Rule];
            Assert.True(rule is { IsConfigurable: true, IsForProduction: false }, row.Rule);
            Assert.False(row.Dev is null && row.Production is null, row.Rule);
            Assert.True(row.Dev is null || row.Dev < rule.Severity, row.Rule);
            Assert.True(row.Production is null || row.Production > rule.Severity, row.Rule);
        });
    }

    [Fact]
    public void names_and_titles_keep_their_form()
    {
        foreach (var rule in RuleCatalog.All.Values)
        {
            Assert.Matches("^[a-z]+(-[a-z]+)*$", rule.Name);
            Assert.False(rule.Title.EndsWith('.'), rule.Title);
            Assert.True(char.IsUpper(rule.Title[0]), rule.Title);
        }
    }
}
