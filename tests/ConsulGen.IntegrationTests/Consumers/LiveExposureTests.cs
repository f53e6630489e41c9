namespace ConsulGen.Tests.Consumers;

[Collection(nameof(OneAtATime))]
public sealed class LiveExposureTests
{
    [ConditionalTheory(Needs.Lab, "openssl")]
    [ConsulSince("1.21.4")]
    public void a_stranger_can_do_what_the_model_says(string version)
    {
        var topology = Inputs.CompileFile(Repository.PathOf("tests/lab/scenarios/strangers.yml")).Topology;
        // To listen, the stranger would have to be on the route between two hosts.
        var expected =
            from exposure in topology.Effects.Exposures
            where exposure.Ability != Ability.Listen
            select $"stranger: {exposure.Path.Agent.Datacenter} {exposure.Ability}";

        var lines = Lab.RunScenario("strangers", version, name: "strangers").Split('\n');

        Assert.Equal(
            expected.Distinct().Order(StringComparer.Ordinal),
            lines.Where(line => line.StartsWith("stranger: ", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        );
    }
}
