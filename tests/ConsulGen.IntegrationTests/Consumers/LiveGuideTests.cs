using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>Runs the guides' commands that need a host. <c>DocPageTests</c> runs the others.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveGuideTests(ITestOutputHelper log)
{
    [ConditionalTheory(Needs.Lab, "dig", "keepalived", "nft", "supervisord")]
    [ConsulSince("1.17.0")]
    public void the_guides_show_how_to_check_a_result(string version) =>
        log.WriteLine(Lab.RunScenario("guides", version, name: "guides"));
}
