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
            prometheus: { address: 10.0.1.1, token_file: null, jobs: { web: { tags: [web] } } }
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

    [Theory]
    [InlineData("", false)]
    [InlineData("acl: { enabled: true }", true)]
    public void a_denying_client_hides_its_metrics_only_if_the_servers_have_acls(string servers, bool isDenied)
    {
        const string Prometheus = "prometheus: { address: 10.0.1.1, token_file: null, scrape_agents: true }";
        var findings = Lint(servers, $"client_addr: 0.0.0.0, {Denying}", rest: Prometheus);
        Assert.Equal(isDenied, findings.Exists(f => f.Rule == "scrape-without-token"));
    }

    [Theory]
    [InlineData("deny", "allow", false)]
    [InlineData("allow", "deny", true)]
    public void the_client_decides_about_a_watch_of_its_own_service(string servers, string client, bool isDenied)
    {
        const string Watch = "watches: [{ type: agent_service, service_id: web, args: [/bin/true] }]";
        var findings = Lint(WritePolicy(servers), $"{Watch}, {WritePolicy(client)}");
        Assert.Equal(isDenied, findings.Exists(f => f.Rule == "watch-token-missing"));

        static string WritePolicy(string policy) => $"acl: {{ enabled: true, default_policy: {policy} }}";
    }

    [Fact]
    public void the_help_for_the_ui_of_an_allowing_client_names_its_own_settings()
    {
        var inventory = WithClients("ui: true, agent: { acl: { default_policy: allow } }");
        var finding = Assert.Single(Inputs.Findings(inventory));
        Assert.Contains("`acl.default_policy: deny` on the agent", finding.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void nothing_is_claimed_about_the_unknown_policy_of_an_unmanaged_client()
    {
        const string Clients = "managed: false, acl: false, agent: { client_addr: 0.0.0.0, acl: { enabled: true } }";
        Assert.DoesNotContain(Inputs.Findings(WithClients(Clients)), f => Says(f, Agent));
    }

    [Theory]
    [InlineData("acl: { default_policy: allow }")]
    [InlineData("agent: { acl: { down_policy: allow } }")]
    public void the_plan_says_that_a_client_opens_only_its_own_endpoints(string clients)
    {
        using var output = new StringWriter();
        new PlanTextFormat(color: false, output).Write(RiskPage.Plan(WithClients("acl: true"), WithClients(clients)));
        Assert.Matches("protection-removed: .* the agent's own endpoints", output.ToString());
    }

    private static string WithClients(string keys) =>
        $$"""
        consul: { version: {{ConsulVersion.Recommended}} }
        acl: true
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { {{keys}}, hosts: { c1: { address: 10.0.1.1 } } }
        """;

    private static bool Says(Finding? finding, string text) =>
        finding?.Message.Contains(text, StringComparison.Ordinal) is true;

    private static List<Finding> Lint(
        string servers,
        string client,
        Profile profile = default,
        bool managed = true,
        string rest = ""
    )
    {
        var flag = managed ? "true" : "false";
        var inventory = $$"""
            consul: { version: 1.22.7 }
            secrets: { token: { env: TOKEN } }
            datacenters:
              dc1:
                servers: { managed: {{flag}}, agent: { {{servers}} }, hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { c1: { address: 10.0.1.1, agent: { {{client}} } } } }
            {{rest}}
            """;
        var compilation = Inputs.CompileFiles([new SourceText("a.yml", inventory)], "a", profile);
        Assert.IsType<CompiledInventory>(compilation);
        return [.. compilation.Findings];
    }
}
