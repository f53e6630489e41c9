namespace ConsulGen.Tests.Planning;

/// <summary>
/// Which intention applies to a call from <c>web</c> to <c>api</c>, according to <c>mesh-traffic-denied</c>.
/// </summary>
public class DeniedCallTests
{
    private const string Allow = "default_intention_policy: allow";

    private const string Deny = "default_intention_policy: deny";

    [Theory]
    [InlineData("api", "web")]
    [InlineData("api", "*")]
    [InlineData("*", "web")]
    [InlineData("*", "*")]
    public void an_existing_intention_allows_the_call(string called, string caller) =>
        Assert.Empty(Said(Allow, Intention(called, caller, "allow"), Deny, Intention(called, caller, "allow")));

    [Theory]
    [InlineData("db", "web")]
    [InlineData("api", "db")]
    [InlineData("API", "web")]
    public void an_intention_for_other_services_does_not_allow_it(string called, string caller) =>
        Assert.Contains(
            "no intention",
            Said(Allow, Intention(called, caller, "allow"), Deny, Intention(called, caller, "allow")),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("api", "*", "*", "web", true)]
    [InlineData("api", "web", "api", "*", true)]
    [InlineData("*", "web", "*", "*", true)]
    [InlineData("*", "web", "api", "*", false)]
    public void the_most_specific_intention_decides(
        string denied,
        string caller,
        string allowed,
        string allowedCaller,
        bool isDenied
    )
    {
        var allowing = Intention(allowed, allowedCaller, "allow");

        var said = Said(Deny, allowing, Deny, $"{allowing}, {Intention(denied, caller, "deny")}");

        Assert.Equal(isDenied, said.Contains("because an intention denies these calls", StringComparison.Ordinal));
        Assert.Equal(isDenied, said.Length > 0);
    }

    [Fact]
    public void an_intention_added_with_the_deny_policy_is_too_late() =>
        Assert.Contains(
            "for a while",
            Said(Allow, "", Deny, Intention("api", "web", "allow")),
            StringComparison.Ordinal
        );

    [Fact]
    public void a_removed_intention_is_reported() =>
        Assert.Contains(
            "Keep the intention",
            Said(Deny, Intention("api", "web", "allow"), Deny, ""),
            StringComparison.Ordinal
        );

    [Fact]
    public void old_releases_get_a_command_to_create_the_intention() =>
        Assert.Contains(
            "consul intention create web api",
            Said(
                "acl: { enabled: true, default_policy: allow }",
                "",
                "acl: { enabled: true, default_policy: deny }",
                "",
                "1.8.4"
            ),
            StringComparison.Ordinal
        );

    /// <summary>The result depends on a pattern, or on the running cluster.</summary>
    [Theory]
    [InlineData(
        Deny,
        "{ kind: service-intentions, name: api, sources: [{ name: web, permissions: [{ action: deny, http: { "
            + "path_regex: /.* } }] }] }"
    )]
    [InlineData(
        "config_entries: { bootstrap: [{ kind: service-intentions, name: api, sources: [{ name: web, action: allow }] "
            + "}] }, "
            + Deny,
        ""
    )]
    public void unknown_intentions_are_not_reported(string agent, string entries) =>
        Assert.Empty(Said(Allow, "", agent, entries));

    [Fact]
    public void a_call_that_was_already_denied_is_not_reported() =>
        Assert.Empty(Said(Deny, "", Deny, Intention("api", "web", "deny")));

    private static string Intention(string called, string caller, string action) =>
        $"{{ kind: service-intentions, name: \"{called}\", sources: [{{ name: \"{caller}\", action: {action} }}] }}";

    private static string Said(
        string before,
        string entriesBefore,
        string after,
        string entriesAfter,
        string version = "1.18.2"
    ) =>
        RiskPage.Render(
            RiskPage.Plan(Inventory(version, before, entriesBefore), Inventory(version, after, entriesAfter)),
            "mesh-traffic-denied"
        );

    private static string Inventory(string version, string agent, string entries) =>
        $$"""
            consul: { version: {{version}} }
            agent: { ports: { grpc: 8502 }, connect: { enabled: true }, {{agent}} }
            config_entries: [{{entries}}]
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  hosts:
                    web1:
                      address: 10.0.1.1
                      services:
                        web:
                          port: 80
                          connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: api,
                            local_bind_port: 5000 }] } } }
                    api1: { address: 10.0.1.2, services: { api: { port: 81, connect: { sidecar_service: {} } } } }
            """;
}
