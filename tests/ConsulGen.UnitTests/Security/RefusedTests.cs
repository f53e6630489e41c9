namespace ConsulGen.Tests.Security;

/// <summary>Findings for exactly what Consul and supervisor refuse.</summary>
public class RefusedTests
{
    [Theory]
    [InlineData("agent: { retry_interval: \"${vars.v}\" }", "10", "value-not-allowed")]
    [InlineData("agent: { retry_interval: \"${vars.v}\" }", "10s", "")]
    [InlineData("agent: { retry_interval: \"${vars.v}\" }", "1m30s", "")]
    [InlineData("supervisor: { startsecs: \"${vars.v}\" }", "x", "invalid-directive")]
    [InlineData("supervisor: { startsecs: \"${vars.v}\" }", "7", "")]
    [InlineData("supervisor: { process_name: \"${vars.v}\" }", "a b", "invalid-directive")]
    [InlineData("supervisor: { process_name: \"${vars.v}\" }", "%(program_name)s", "")]
    [InlineData("supervisor: { stdout_logfile: \"${vars.v}\" }", "/var/log/%2e", "invalid-override")]
    [InlineData("supervisor: { stdout_logfile: \"${vars.v}\" }", "/var/log/%", "invalid-override")]
    [InlineData("supervisor: { stdout_logfile: \"${vars.v}\" }", "/var/log/%%2e", "")]
    public void expanded_placeholders_are_checked(string setting, string value, string rule)
    {
        var findings = Inputs
            .Compile(
                $"consul: {{ version: 1.21.4, service_manager: supervisor }}\nvars: {{ v: \"{value}\" }}\n{setting}\n"
                    + "datacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }\n"
            )
            .Findings;
        Assert.Equal(rule, string.Join(", ", findings.Select(f => f.Rule)));
    }
}
