namespace ConsulGen.Tests.Planning;

/// <summary>A known bug is a risk only for the change that sets it off, in the versions that have it.</summary>
public sealed class KnownBugTriggeredTests
{
    private const string Check = "check: { tcp: 'localhost:80', interval: 9s }";
    private const string Alias = "services: { web: { port: 80 }, app: { port: 81, check: { alias_service: web } } }";

    private const string Entries =
        "config_entries: [{ kind: service-splitter, name: web, splits: [{ weight: 100 }] }, "
        + "{ kind: proxy-defaults, name: global, config: { protocol: http<|, local_connect_timeout_ms: 900> } }]";

    [Theory]
    [InlineData("1.4.3", "1.4.4", "services: { web: { port: 80, " + Check + " }<, db: { port: 54 }|> }", true)]
    [InlineData("1.4.3", "1.4.4", "services: { web: { port: 80, " + Check + " }, db: { port: <54|55> } }", false)]
    [InlineData("1.5.1", "1.5.2", Alias + "\nagent: { enable_syslog: <false|true> }", true)]
    [InlineData("1.5.1", "1.5.2", Alias + "\nagent: { log_level: <info|warn> }", false)]
    [InlineData("1.17.2", "1.17.3", Entries, true)]
    public void a_change_sets_off_a_bug(string version, string fixedVersion, string keys, bool isReported)
    {
        Assert.Equal(isReported, IsReported(version, keys));
        Assert.False(IsReported(fixedVersion, keys));
    }

    private static bool IsReported(string version, string keys)
    {
        var yaml = $$"""
            consul: { version: {{version}} }
            {{keys}}
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """;
        var plan = RiskPage.Plan(Choose("${old}"), Choose("${new}"));
        Assert.Empty(plan.Errors);
        return plan.Risks.Any(risk => risk.Rule == "known-bug-triggered");

        string Choose(string side) => Regex.Replace(yaml, @"<(?<old>.*?)\|(?<new>.*?)>", side);
    }
}
