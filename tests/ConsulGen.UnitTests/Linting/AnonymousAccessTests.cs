namespace ConsulGen.Tests.Linting;

/// <summary>An agent's own settings protect its endpoints, and the servers' settings protect the data.</summary>
public sealed class AnonymousAccessTests
{
    private const string Agent = "control the agent";
    private const string Data = "change the cluster's data";
    private const string Denying = "acl: { enabled: true, default_policy: deny }";

    /// <summary>The line of the client in <see cref="Lint"/>.</summary>
    private const int ClientLine = 6;

    public static TheoryData<int> Rows => [.. Enumerable.Range(0, AccessCase.All.Count)];

    [Theory]
    [MemberData(nameof(Rows))]
    public void lint_says_what_is_open_at_a_client_and_no_more(int number)
    {
        var row = AccessCase.All[number];
        var findings = Lint(WriteAcl(row.Servers), $"client_addr: 0.0.0.0, {WriteAcl(row.Client)}", Profile.Production);
        var ofClient = findings.FindAll(f => f.Span.Line == ClientLine);

        var api = ofClient.Find(f => f.Rule == "api-without-acl");
        Assert.Equal((row.ControlsAgent, row.ChangesKeys), (Says(api, Agent), Says(api, Data)));
        Assert.True(row.ControlsAgent || !ofClient.Exists(f => Says(f, Agent)));
        Assert.True(row.ChangesKeys || !findings.Exists(f => Says(f, Data)));
        Assert.Equal(!row.Registers, findings.Exists(f => Says(f, " reject ") && Says(f, " c1")));
        if (row.Servers.StartsWith("true", StringComparison.Ordinal))
            Assert.DoesNotContain(ofClient, f => Says(f, "`acl.tokens`"));

        static string WriteAcl(string cell) =>
            "acl: " + AccessCase.CreateAcl(cell, new JsonObject { ["secret"] = "token" }).ToJsonString();
    }

    [Fact]
    public void nothing_is_claimed_about_the_data_of_unknown_servers()
    {
        var findings = Lint("", "client_addr: 0.0.0.0, acl: { tokens: { agent: { secret: token } } }", managed: false);

        Assert.Contains(findings, f => f.Rule == "api-without-acl" && Says(f, Agent));
        Assert.DoesNotContain(findings, f => Says(f, Data) || f.Rule == "acl-not-enabled");
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("acl: { enabled: true }", false)]
    public void a_denying_client_runs_scripts_of_anyone_if_the_servers_lack_acls(string servers, bool isOpen) =>
        Assert.Equal(
            isOpen,
            Lint(servers, $"client_addr: 0.0.0.0, enable_script_checks: true, {Denying}")
                .Exists(f => f.Rule == "remote-script-checks")
        );

    [Theory]
    [InlineData("default", "default-token-is-management")]
    [InlineData("agent", "token-not-for-role")]
    public void the_management_token_works_on_a_client_without_acls(string purpose, string rule)
    {
        const string Servers =
            "acl: { enabled: true, default_policy: deny, tokens: { initial_management: { secret: token } } }";
        Assert.Contains(Lint(Servers, $"acl: {{ tokens: {{ {purpose}: {{ secret: token }} }} }}"), f => f.Rule == rule);
    }

    /// <summary>Prometheus asks the client on its host, but the servers filter the catalog.</summary>
    [Theory]
    [InlineData("deny", "allow", true)]
    [InlineData("allow", "deny", false)]
    public void the_servers_policy_decides_about_service_discovery(string servers, string client, bool isDenied)
    {
        var findings = Inputs.Findings(
            $$"""
            consul: { version: 1.22.7 }
            agent: { acl: { enabled: true } }
            prometheus: { address: 10.0.1.1, token_file: null, jobs: { web: { tag: web } } }
            datacenters:
              dc1:
                servers: { agent: { acl: { default_policy: {{servers}} } }, hosts: { s1: { address: 10.0.0.1 } } }
                clients:
                  agent: { client_addr: 0.0.0.0, acl: { default_policy: {{client}} } }
                  hosts: { c1: { address: 10.0.1.1 } }
            """
        );
        Assert.Equal(isDenied, findings.Any(f => f.Rule == "scrape-without-token"));
    }

    private static bool Says(Finding? finding, string text) =>
        finding?.Message.Contains(text, StringComparison.Ordinal) is true;

    private static List<Finding> Lint(string servers, string client, Profile profile = default, bool managed = true)
    {
        var flag = managed ? "true" : "false";
        var inventory = $$"""
            consul: { version: 1.22.7 }
            secrets: { token: { env: TOKEN } }
            datacenters:
              dc1:
                servers: { managed: {{flag}}, agent: { {{servers}} }, hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { c1: { address: 10.0.1.1, agent: { {{client}} } } } }
            """;
        var compilation = Inputs.CompileFiles([new SourceText("a.yml", inventory)], "a", profile);
        Assert.NotNull(compilation.Topology);
        return [.. compilation.Findings];
    }
}
