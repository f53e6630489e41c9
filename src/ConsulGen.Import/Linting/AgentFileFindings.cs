using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Adapts findings for people who have agents' files, and no inventory.</summary>
public static partial class AgentFileFindings
{
    private const string JoinServers = "Set `retry_join` to the addresses of all servers of the agent's datacenter.";
    private const string ExpectServers = "Set `bootstrap_expect` to the number of servers, on all servers.";
    private const string MoveToRole = "Set it only on agents with the other role.";

    /// <summary>
    /// Replacements for help texts that rely on ConsulGen. The help of other rules is cut off before the first sentence
    /// about inventories.
    /// </summary>
    private static readonly Dictionary<string, string> HelpTexts = new(StringComparer.Ordinal)
    {
        ["address-of-another-host"] = "Use an address of this host.",
        ["advertise-address-guessed"] = "Set `advertise_addr` to the address that other agents use.",
        ["agent-without-acl"] =
            "Give these agents the servers' `acl.enabled` and `acl.default_policy`. If that denies, give each a token.",
        ["api-unencrypted"] = "Set `ports.https`, and move the callers there. Then set `addresses.http` to 127.0.0.1.",
        ["api-without-acl"] =
            "Turn on ACLs with `default_policy: deny` on servers and clients, or let the API listen only on 127.0.0.1.",
        ["auto-encrypt-role"] = MoveToRole,
        ["auto-encrypt-without-token"] = "Set `acl.tokens.agent` to a token with `node:write` for this node.",
        ["bootstrap-expect-count"] = ExpectServers,
        ["bootstrap-expect-differs"] = ExpectServers,
        ["datacenter-not-joined"] = "Add servers of the other datacenters to `retry_join_wan`.",
        ["invalid-gossip-key"] = "Set `encrypt` on all agents to one key from `consul keygen`.",
        ["join-other-datacenter"] = JoinServers,
        ["key-not-for-role"] = MoveToRole,
        ["no-join-address"] = JoinServers,
        ["no-servers"] = JoinServers,
        ["path-collision"] = "Give each agent its own address, or its own paths.",
        ["retry-join-unreachable"] = JoinServers,
        ["single-join-address"] = JoinServers,
        ["token-not-for-role"] = MoveToRole,
        ["vault-path-shared"] = "Give each datacenter its own path.",
        ["wan-address-unreachable"] = "Set `advertise_addr_wan` to an address that other datacenters can reach.",
    };

    /// <summary>
    /// Replacements for rules with several causes. The rule names the <c>Cause</c>. The steps in these texts keep a
    /// running cluster up.
    /// </summary>
    private static readonly (string Rule, string Cause, string Help)[] HelpsByCause =
    [
        (
            "acl-off",
            "acl.enabled",
            "Set `acl.enabled: true` with `acl.default_policy: allow` on all agents. Give the agents and applications "
                + "tokens, and then change the policy to `deny`."
        ),
        ("acl-off", "default_policy", "Give all agents and applications tokens. Then set `default_policy: deny`."),
        (
            "gossip-unencrypted",
            "encrypt",
            "Set `encrypt` on all agents to one key from `consul keygen`. In a running cluster, begin with "
                + "`encrypt_verify_outgoing` and `encrypt_verify_incoming` off, and turn them on in this order."
        ),
        (
            "gossip-unencrypted",
            "encrypt_verify_outgoing",
            "Turn on `encrypt_verify_outgoing` on all agents. After that, turn on `encrypt_verify_incoming`."
        ),
        (
            "gossip-unencrypted",
            "encrypt_verify_incoming",
            "When all agents have `encrypt_verify_outgoing`, remove `encrypt_verify_incoming: false`, and restart them."
        ),
        (
            "rpc-unencrypted",
            "verify_outgoing",
            "Give all agents certificates. Then turn on `verify_outgoing` and `verify_server_hostname`. When all "
                + "agents have these, turn on `verify_incoming`."
        ),
        (
            "rpc-unencrypted",
            "verify_incoming",
            "When all agents have certificates and `verify_outgoing`, turn on `verify_incoming` on the servers."
        ),
        (
            "rpc-unencrypted",
            "verify_server_hostname",
            "Give each server a certificate with the name `server.DATACENTER.DOMAIN`, which no client's certificate "
                + "may have. Then turn on `verify_server_hostname` on all agents."
        ),
    ];

    /// <summary>Combines the findings of hosts that repeat a mistake, and rewrites their help.</summary>
    internal static ImmutableArray<Finding> Adapt(ImmutableArray<Finding> findings, ImmutableArray<ImportedHost> hosts)
    {
        var own = hosts.SelectMany(h => (string[])[h.Name, h.Address]).ToHashSet(StringComparer.Ordinal);
        var causes =
            from finding in findings
            group finding by (finding.Span.Path, finding.Rule, Message: Mask(finding.Message)) into inFile
            // A file can have the same mistake twice. The index keeps these apart, so only findings of different files
            // are combined.
            from item in inFile.Index()
            group item.Item by (inFile.Key.Rule, inFile.Key.Message, item.Index);
        var first = causes.ToDictionary(c => c.First(), Combine);
        return [.. findings.Where(first.ContainsKey).Select(f => first[f])];

        string Mask(string text) => Word().Replace(text, word => own.Contains(word.Value) ? "" : word.Value);
    }

    /// <summary>A rule's help without the advice that needs an inventory. Null if nothing is left.</summary>
    public static string? AdaptHelp(string rule, string? cause, string? help)
    {
        foreach (var row in HelpsByCause)
            if (row.Rule == rule && row.Cause == cause)
                return row.Help;
        // Drop everything from the first sentence about inventories, because later sentences can depend on it.
        var sentences = SentenceGap().Split(help ?? "").TakeWhile(s => !InventoryTerm().IsMatch(s));
        return HelpTexts.GetValueOrDefault(rule) ?? (string.Join(' ', sentences) is [_, ..] rest ? rest : null);
    }

    private static Finding Combine(IEnumerable<Finding> equal)
    {
        var first = equal.First();
        var others = equal.Skip(1).Select(f => f.Span.Path).ToList();
        var more = others.Count > 1 ? $" and {Quantity.Format(others.Count - 1, "other file")}" : "";
        return first with
        {
            Message = others is [var next, ..] ? $"{first.Message} The same applies to {next}{more}." : first.Message,
            Help = AdaptHelp(first.Rule, first.Cause, first.Help),
        };
    }

    [GeneratedRegex(@"\w([\w.-]*\w)?")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<=[.?]) (?=[A-Z`])")]
    private static partial Regex SentenceGap();

    [GeneratedRegex(
        @"ConsulGen|consulgen (?!explain)|inventory|install\.sh|\$\{|`((servers|clients)\.)?agent[.`]"
            + @"|`(secrets|firewall|lint\.|consul\.(version|binary)|federation|port_offset|systemd|tls\.clients)"
    )]
    private static partial Regex InventoryTerm();
}
