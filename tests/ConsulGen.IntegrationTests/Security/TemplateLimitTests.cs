namespace ConsulGen.Tests.Security;

/// <summary>Limits that take seconds to reach.</summary>
public class TemplateLimitTests
{
    [ConditionalFact(Needs.Time)]
    public void a_template_that_loops_for_hours_is_a_finding()
    {
        const string Loops =
            "{% for i in (1..9999) %}{% for j in (1..9999) %}{% for k in (1..9999) %}{% endfor %}{% endfor %}{% "
            + "endfor %}";
        using var directory = new ScratchDirectory();
        directory.Write("t.liquid", Loops);
        var inventory = directory.Write(
            "own.yml",
            """
            consul: { version: 1.21.4 }
            files: { t: { template: t.liquid, dest: /etc/t } }
            datacenters: { dc1: { servers: { hosts: { "node[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """
        );

        var result = Tool.Run("lint", inventory);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("steps", result.Out, StringComparison.Ordinal);
    }
}
