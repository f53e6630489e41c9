namespace ConsulGen.Tests.Commands;

[Collection(CurrentDirectory.Name)]
public sealed class FixedLinkTests
{
    [ConditionalFact(Needs.Unix)]
    public void a_link_is_followed_from_its_own_directory()
    {
        const string hosts =
            "acl: false\ndatacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }\n";
        using var scratch = new ScratchDirectory();
        var path = scratch.Write("real.yml", "consul: { version: 1.21.4 }\nagent: { Log_Level: INFO }\n" + hosts);
        File.CreateSymbolicLink(scratch["link.yml"], "real.yml");
        var run = CurrentDirectory.Run(scratch.Path, "lint", "link.yml", "--fix");
        Assert.Equal(
            (0, "consul: { version: 1.21.4 }\nagent: { log_level: INFO }\n" + hosts),
            (run.ExitCode, File.ReadAllText(path))
        );
    }
}
