namespace ConsulGen.Tests.Planning;

/// <summary>
/// Creates two inventories of a datacenter in different phases of gossip encryption, TLS and ACLs, while agents are
/// added, removed, moved and renamed. The same seed gives the same change.
/// </summary>
internal sealed class RandomSecurity(int seed)
{
    private static readonly string[] Gossip =
    [
        "",
        ", encrypt: { secret: key }, encrypt_verify_incoming: false, encrypt_verify_outgoing: false",
        ", encrypt: { secret: key }, encrypt_verify_incoming: false, encrypt_verify_outgoing: true",
        ", encrypt: { secret: key }",
    ];

    private const string Files = ", ca_file: /c/ca.pem, cert_file: /c/agent.pem, key_file: /c/agent-key.pem";

    private static readonly string[] Tls =
    [
        "",
        Files,
        Files + ", verify_outgoing: true",
        Files + ", verify_outgoing: true, verify_incoming: true",
    ];

    private static readonly string[] Acl =
    [
        "",
        ", acl: { enabled: true, default_policy: allow }",
        ", acl: { enabled: true, default_policy: allow, tokens: { default: { secret: token } } }",
        ", acl: { enabled: true, default_policy: deny, tokens: { default: { secret: token } } }",
        ", acl: { enabled: true, default_policy: deny, enable_token_persistence: true }",
    ];

    /// <summary>Directories of the agent, which move while it is stopped.</summary>
    private static readonly string[] Homes =
    [
        "",
        "",
        "",
        ", user: hashi, group: hashi",
        ", unit: agent",
        ", service_manager: supervisor",
        ", config_dir: /etc/agent",
    ];

    private static readonly string[] Joins =
    [
        "",
        "",
        "",
        ", retry_join: [10.0.0.1, 10.0.0.2]",
        ", retry_join: [10.0.0.3]",
    ];

    private const string Given = ", ca_file: /c/ca.pem, verify_outgoing: true, auto_encrypt: { tls: true }";

    private readonly Random _random = new(seed);

    public ChangePlan Plan()
    {
        var tls = _random.Next(Tls.Length + 1);
        int[] phases = [_random.Next(Gossip.Length), tls, _random.Next(Acl.Length), tls];
        var old = Inventory(phases, isOld: true);
        int[] last = [Gossip.Length - 1, Tls.Length, Acl.Length - 1, Tls.Length];
        // Most changes only move by one phase.
        for (var i = 0; i < phases.Length; i++)
            if (_random.Next(3) == 0)
                phases[i] = Math.Clamp(phases[i] + _random.Next(-1, 2), 0, last[i]);
        if (_random.Next(2) == 0)
            phases[3] = phases[1];
        var next = Inventory(phases, isOld: false);
        return Planner.CreatePlan(Compile("old.yml", old), Compile("new.yml", next))!;
    }

    private static Compilation Compile(string path, string yaml) =>
        Inputs.CompileFiles([new SourceText(path, yaml)], "random");

    private string Inventory(int[] phases, bool isOld)
    {
        var text = new StringBuilder();
        text.Append(
            CultureInfo.InvariantCulture,
            $"consul: {{ version: 1.10.11{Homes[_random.Next(Homes.Length)]} }}\nsecrets: {{ key: {{ env: KEY }}, "
                + $"token: {{ env: TOKEN }} }}\n"
        );
        text.Append(
            CultureInfo.InvariantCulture,
            $"agent: {{ log_level: {(isOld || _random.Next(2) == 0 ? "INFO" : "WARN")}, data_dir: /opt/consul"
        );
        text.Append(Gossip[phases[0]])
            .Append(Acl[phases[2]])
            .Append(Joins[_random.Next(Joins.Length)])
            .Append(" }\ndatacenters:\n  dc1:\n    servers:\n");
        // If clients get their certificates from servers, servers have all TLS settings.
        var tls = phases[1] < Tls.Length ? Tls[phases[1]] : Tls[^1] + ", auto_encrypt: { allow_tls: true }";
        text.Append(CultureInfo.InvariantCulture, $"      agent: {{ log_rotate_max_files: 3{tls} }}\n");
        Hosts(text, "s", 0, _random.Next(4) == 0 ? 5 : 3, isOld);
        tls = phases[3] < Tls.Length ? Tls[phases[3]] : Given;
        text.Append(CultureInfo.InvariantCulture, $"    clients:\n      agent: {{ log_rotate_max_files: 3{tls} }}\n");
        Hosts(text, "c", 1, _random.Next(1, 4), isOld);
        return text.ToString();
    }

    private void Hosts(StringBuilder text, string name, int net, int count, bool isOld)
    {
        text.Append("      hosts:\n");
        for (var i = 1; i <= count; i++)
        {
            var fate = isOld ? 9 : _random.Next(10);
            var (part, number) = fate switch
            {
                1 => (net, i + 40),
                2 => (net, (i % count) + 1),
                3 when i == 1 => (1 - net, i),
                _ => (net, i),
            };
            text.Append(
                CultureInfo.InvariantCulture,
                $"        {name}{(fate == 0 ? i + 20 : i)}: {{ address: 10.0.{part}.{number} }}\n"
            );
        }
    }
}
