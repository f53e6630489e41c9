namespace ConsulGen.Tests.Planning;

/// <summary>Each phase of a feature is compatible with its neighbors, and no phase can be skipped.</summary>
public sealed class PhaseTests
{
    private const string Agents = """
        datacenters:
          dc1:
            servers:
              hosts:
                "node[1:3]": { address: "10.0.0.[1:3]" }
            clients:
              hosts:
                "web[1:4]": { address: "10.0.1.[1:4]" }
        """;

    private const string Federation = """
        datacenters:
          dc1:
            servers:
              hosts:
                "node[1:3]": { address: "10.0.0.[1:3]" }
          dc2:
            servers:
              hosts:
                "node[4:6]": { address: "10.0.0.[4:6]" }
        """;

    private const string Files = "ca_file: /tls/ca.pem, cert_file: /tls/agent.pem, key_file: /tls/agent-key.pem";

    /// <summary>The <c>agent</c> settings in each phase.</summary>
    private static readonly Dictionary<string, string[]> Phases = new()
    {
        ["gossip-encryption-changed"] =
        [
            "",
            "encrypt: { secret: key }, encrypt_verify_incoming: false, encrypt_verify_outgoing: false",
            "encrypt: { secret: key }, encrypt_verify_incoming: false, encrypt_verify_outgoing: true",
            "encrypt: { secret: key }",
        ],
        ["tls-changed"] =
        [
            "",
            $"{Files}",
            $"{Files}, verify_outgoing: true, verify_server_hostname: true",
            $"{Files}, verify_outgoing: true, verify_server_hostname: true, verify_incoming: true",
        ],
        ["tls-changed "] =
        [
            "",
            $"tls: {{ defaults: {{ {Files} }} }}",
            $"tls: {{ defaults: {{ {Files}, verify_outgoing: true }} }}",
            $"tls: {{ defaults: {{ {Files}, verify_outgoing: true, verify_incoming: true }} }}",
        ],
        ["acl-enforced"] =
        [
            "",
            "acl: { enabled: true, default_policy: allow }",
            "acl: { enabled: true, default_policy: allow, tokens: { agent: { secret: token } } }",
            "acl: { enabled: true, default_policy: deny, tokens: { agent: { secret: token } } }",
        ],
    };

    /// <summary>The way back from <c>deny</c> to <c>allow</c> needs an acceptance.</summary>
    public static TheoryData<string, int, int> Steps() =>
        Changes((what, from, to) => Math.Abs(from - to) == 1 && (what, from, to) != ("acl-enforced", 3, 2));

    /// <summary>Turning ACLs off, or adding a token early, skips no phase.</summary>
    public static TheoryData<string, int, int> Skips() =>
        Changes((what, from, to) => Math.Abs(from - to) > 1 && (what != "acl-enforced" || to == 3));

    [Theory]
    [MemberData(nameof(Steps))]
    public void a_single_phase_is_not_blocked(string what, int from, int to) =>
        Assert.All([Agents, Federation], hosts =>
            Assert.DoesNotContain(Plan(what, from, to, hosts).Risks, d => d.Severity == Severity.Error)
        );

    [Theory]
    [MemberData(nameof(Skips))]
    public void a_skipped_phase_is_blocked(string what, int from, int to) =>
        Assert.All([Agents, Federation], hosts =>
            Assert.Contains(Plan(what, from, to, hosts).Risks, d =>
                d.Severity == Severity.Error && d.Rule == what.TrimEnd()
            )
        );

    [Theory]
    [InlineData(0, 3)]
    [InlineData(1, 3)]
    public void a_skipped_phase_of_gossip_leads_to_the_transition(int from, int to) =>
        Assert.Contains(
            "`consulgen transition gossip-encryption old.yml new.yml -o phases`",
            Plan("gossip-encryption-changed", from, to, Agents).Risks.Single(d => d.Severity == Severity.Error).Help,
            StringComparison.Ordinal
        );

    /// <summary><c>transition</c> only turns encryption on.</summary>
    [Theory]
    [InlineData("gossip-encryption-changed", 3, 0)]
    [InlineData("gossip-encryption-changed", 3, 1)]
    [InlineData("tls-changed", 3, 0)]
    public void a_skipped_phase_on_the_way_back_names_the_phases(string what, int from, int to) =>
        Assert.StartsWith(
            "Use one change per phase: turn off",
            Plan(what, from, to, Agents).Risks.Single(d => d.Severity == Severity.Error).Help,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("gossip-encryption", "", "encrypt: { secret: key }")]
    [InlineData("tls", "", $"{Files}, verify_incoming: true, verify_outgoing: true, verify_server_hostname: true")]
    [InlineData("tls", "", $"tls: {{ defaults: {{ {Files}, verify_incoming: true, verify_outgoing: true }} }}")]
    [InlineData("acl", "", "acl: { enabled: true, default_policy: deny, tokens: { agent: { secret: token } } }")]
    [InlineData("acl", "", "acl: { enabled: true, default_policy: deny, enable_token_persistence: true }")]
    [InlineData(
        "ca",
        $"{Files}, verify_incoming: true, verify_outgoing: true",
        "ca_file: /tls/new-ca.pem, cert_file: /tls/new.pem, key_file: /tls/new-key.pem, verify_incoming: true, "
            + "verify_outgoing: true"
    )]
    public void a_transition_takes_the_steps(string name, string old, string next)
    {
        var transition = TransitionCatalog.Find(name) ?? throw new InvalidOperationException(name);
        var from = Compile(Inventory(old, Agents));
        var to = Compile(Inventory(next, Agents));
        Assert.Contains(RiskPage.Plan(Inventory(old, Agents), Inventory(next, Agents)).Risks, NeedsPhases);

        var phases = transition.Phases(from.Compiled, to.Compiled);

        Assert.Null(phases.Problem);
        var before = from;
        foreach (var phase in phases.Phases)
        {
            var after = phase.Compile();
            Assert.DoesNotContain(
                Planner.CreatePlan(before, after)?.Risks ?? throw new InvalidOperationException(phase.Name),
                NeedsPhases
            );
            before = after;
        }

        // Only the hosts know whether other files have another CA, so that is a warning.
        static bool NeedsPhases(Risk risk) => risk.Severity == Severity.Error || risk.Rule == "ca-changed";
    }

    private static Compilation Compile(string yaml) =>
        Inputs.CompileFiles([new SourceText("inventory.yml", yaml)], "inventory");

    private static TheoryData<string, int, int> Changes(Func<string, int, int, bool> isWanted)
    {
        var changes = new TheoryData<string, int, int>();
        foreach (var (what, phases) in Phases)
            for (var from = 0; from < phases.Length; from++)
                for (var to = 0; to < phases.Length; to++)
                    if (isWanted(what, from, to))
                        changes.Add(what, from, to);
        return changes;
    }

    private static ChangePlan Plan(string what, int from, int to, string hosts) =>
        RiskPage.Plan(Inventory(Phases[what][from], hosts), Inventory(Phases[what][to], hosts));

    private static string Inventory(string agent, string hosts) =>
        "secrets: { key: { env: GOSSIP_KEY }, token: { env: AGENT_TOKEN } }\nagent: { primary_datacenter: "
        + $"dc1{(agent.Length == 0 ? "" : ", " + agent)} }}\n{hosts}\n";
}
