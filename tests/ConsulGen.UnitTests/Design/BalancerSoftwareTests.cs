namespace ConsulGen.Tests.Design;

/// <summary>The places that must know each <see cref="BalancerSoftware"/>, and that the compiler can't check.</summary>
public sealed class BalancerSoftwareTests
{
    private static readonly string[] Names = [.. BalancerSoftware.All.Select(software => software.Name)];

    [Fact]
    public void the_schema_lists_it_for_the_key_software()
    {
        var keys = InventorySchema.File.GetProperty("definitions").GetProperty("trait").GetProperty("properties");
        var words = keys.GetProperty("software").GetProperty("enum").EnumerateArray().Select(word => word.GetString());
        Assert.Equal(Names, words.OfType<string>());
    }

    [Fact]
    public void the_emitter_catalog_has_its_emitter() =>
        Assert.Equal(Names, EmitterCatalog.LoadBalancers.Select(emitter => emitter.Software.Name));

    [Fact]
    public void standard_directories_reserves_its_directory() =>
        Assert.Empty(
            from software in BalancerSoftware.All
            where StandardDirectories.OwnerOf(software.ConfigDirectory) != DirectoryOwner.System
            select software.ConfigDirectory
        );

    [Fact]
    public void the_case_no_defaults_has_a_load_balancer_that_runs_it()
    {
        var topology = Inputs.Compile(Cases.Inventory("emit", "no-defaults")).Topology;
        Assert.Empty(Names.Except(topology.LoadBalancers.Select(balancer => balancer.Software)));
    }
}
