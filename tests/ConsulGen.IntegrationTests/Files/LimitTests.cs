using System.Diagnostics;

namespace ConsulGen.Tests.Files;

/// <summary>Endless output, and a full disk.</summary>
public class LimitTests
{
    [ConditionalTheory(Needs.Unix, "bash")]
    [InlineData("yes")]
    [InlineData("yes >&2")]
    public void a_program_that_prints_too_much_is_stopped(string script)
    {
        var result = ExternalProgram.Run(new ProcessStartInfo("bash", ["-c", script]), maxBytes: 1024 * 1024);

        Assert.Equal(ExternalProgram.TooMuchOutput, result.ExitCode);
        Assert.Equal("bash has printed more than 1 MB.", result.Error);
    }

    [ConditionalTheory(Needs.Namespaces, "mount")]
    [InlineData("init disk/prod.yml")]
    [InlineData("import consul.hcl -o disk/prod.yml")]
    [InlineData("transition gossip-encryption old.yml new.yml -o disk")]
    public void a_full_disk_gets_no_empty_file(string command)
    {
        const string Inventory = """
            consul: { version: 2.1.1 }
            acl: false
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

            """;
        using var scratch = new ScratchDirectory();
        scratch.Write("consul.hcl", "server = true\ndata_dir = \"/opt/consul\"\n");
        scratch.Write("old.yml", Inventory);
        scratch.Write("new.yml", Inventory + "gossip: true\n");
        var script = $"""
            mkdir disk && mount -t tmpfs -o size=4k tmpfs disk && echo x >disk/filler || exit
            {Tool.Command} {command}
            echo $? disk/*
            """;

        var ran = Run.Program("unshare", ["-rm", "bash", "-c", script], directory: scratch.Path);

        Assert.Equal("2 disk/filler\n", ran.Out);
        Assert.Contains("No space left", ran.Error, StringComparison.Ordinal);
    }
}
