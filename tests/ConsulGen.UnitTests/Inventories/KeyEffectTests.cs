using System.Collections.Concurrent;

namespace ConsulGen.Tests.Inventories;

/// <summary>
/// A law: each accepted key has an effect, or gets a finding. Each of ConsulGen's own keys is added to an inventory
/// that lacks the feature which it belongs to. The bundle, the input of a deployment, the required secrets or the
/// findings must then change.
/// </summary>
public sealed class KeyEffectTests
{
    private const string Datacenter = "datacenters.dc1";
    private const string Clients = Datacenter + ".clients";
    private const string Balancers = Datacenter + ".load_balancers";
    private const string External = Datacenter + ".external_services.x";
    private const string ReadByCommands = "Only the commands that start a deployment read it.";
    private const string ForTemplates = "Placeholders, templates and custom rules can read any variable.";

    /// <summary>No security, firewall, load balancer, monitoring, pool, service or app.</summary>
    private const string Plain = """
        consul: { version: 2.1.1 }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { web1: { address: 10.0.1.1 } } }
        """;

    /// <summary>What a mapping has beside the tested key: its required keys, or those that turn it off.</summary>
    private static readonly Dictionary<string, string> Surroundings = new()
    {
        ["acl"] = "{ enabled: false }",
        ["apps.x"] = "{ user: shop }",
        ["apps.x.files.x"] = "{ text: a }",
        ["consul"] = "{ version: 2.1.1, service_manager: supervisor, install: external, binary: /opt/bin/consul }",
        ["consul.service_manager"] = "{ start: [/bin/a], stop: [/bin/b], pid: [/bin/c] }",
        ["files.x"] = "{ text: a, dest: /etc/issue }",
        ["kv.x"] = "{ value: a }",
        ["lint.custom.x"] = "{ for: host, assert: 'false', message: A rule. }",
        ["prepared_queries.x"] = "{ service: web }",
        ["prometheus"] = "{ scrape_agents: true, alertmanagers: [] }",
        [Balancers] = "{ listeners: { servers: [server] }, hosts: { lb1: { address: 10.0.2.1 } } }",
        [External] = "{ address: 10.0.9.9, registered_by: s1, services: { nfs: { port: 2049 } } }",
    };

    /// <summary>Values for the keys whose examples are defaults, or don't fit here. The key is a path's end.</summary>
    private static readonly Dictionary<string, string> Values = new()
    {
        ["clients.consul"] = "{ user: agent }",
        ["apps.x.files"] = "{ a: { text: a } }",
        ["files"] = "{ issue: { text: a, dest: /etc/issue } }",
        ["listeners"] = "{ servers: [http] }",
        ["load_balancers.consul"] = "{ user: agent }",
        ["templates"] = "{ haproxy.cfg: with-lf.ini }",
        ["tls.ca"] = "/etc/pki/ca.pem",
        ["tls.cert"] = "/etc/pki/agent.pem",
        ["tls.key"] = "/etc/pki/agent-key.pem",
        ["x.services"] = "{ smb: { port: 445 } }",
    };

    /// <summary>Keys whose effect this test can't see, or that need none, with the reason.</summary>
    private static readonly Dictionary<string, string> Exceptions = new()
    {
        ["apps.x.registers"] = "It declares services that others may look up, for lint and plan.",
        ["apps.x.user"] = "It is required, and owns the token that the app gets as soon as ACLs are on.",
        ["apps.x.uses.keys"] = "A plan names the app if a change affects these keys.",
        ["consulgen"] = "It has only one value.",
        ["deploy"] = ReadByCommands,
        ["deploy.ansible_inventory"] = ReadByCommands,
        ["deploy.api"] = ReadByCommands,
        ["deploy.secrets"] = ReadByCommands,
        ["extends"] = "Its effect is that of the base's keys.",
        ["lint.severity"] = "It is a policy for future findings too.",
        ["prometheus.address"] = "A plan warns if a host of the inventory at this address moves.",
        ["secrets"] = "The profile `production` reports an unused secret. Others allow it during a migration.",
        ["vars"] = ForTemplates,
        [Balancers + ".vars"] = ForTemplates,
        [Clients + ".vars"] = ForTemplates,
    };

    private static readonly ConcurrentDictionary<string, string> Outcomes = [];

    public static TheoryData<string> Keys => [.. OwnKeys.All.Keys];

    [Theory]
    [MemberData(nameof(Keys))]
    public void a_key_has_an_effect_or_gets_a_finding(string key)
    {
        var path = key.Replace("alerts.rules.x", "alerts.rules.ConsulAgentDown", StringComparison.Ordinal).Split('.');
        var without = Outcomes.GetOrAdd(CreateInventory(path, value: null), yaml => Describe(Inputs.Compile(yaml)));
        var attempts = ListValues(key).Select(value => Inputs.Compile(CreateInventory(path, value)));
        var accepted = attempts.Where(inventory => !inventory.Findings.Any(OwnKeys.IsRejection)).Take(2).ToList();
        // Other rules can reject each value, such as for a key that conflicts with its surroundings.
        if (accepted.Count == 0)
        {
            var findings = attempts.SelectMany(inventory => inventory.Findings).Where(OwnKeys.IsRejection);
            Assert.False(findings.All(finding => finding.Rule == "wrong-type"), $"Add a value for {key}.");
            return;
        }

        // One of two values can be the default. A finding can also be about the whole mapping with the key.
        var hasEffect = accepted.Exists(inventory =>
            inventory.Findings.Any(finding => finding.Rule == UnusedSettings.Rule) || Describe(inventory) != without
        );
        Assert.True(hasEffect || Exceptions.ContainsKey(key), $"{key} is silently ignored.");
        Assert.False(hasEffect && Exceptions.ContainsKey(key), $"{key} needs no exception.");
    }

    [Fact]
    public void each_exception_is_a_key() => Assert.Empty(Exceptions.Keys.Except(OwnKeys.All.Keys));

    private static IEnumerable<JsonNode> ListValues(string key) =>
        Values.FirstOrDefault(value => $".{key}".EndsWith($".{value.Key}", StringComparison.Ordinal)).Value is { } yaml
            ? [InventoryJson.Parse($"value: {yaml}")["value"]!]
            : OwnKeys.ListSamples(OwnKeys.All[key]);

    /// <param name="value">Null for only the mappings around the key.</param>
    private static string CreateInventory(string[] path, JsonNode? value)
    {
        var inventory = InventoryJson.Parse(Plain);
        if (path.Contains("pool"))
            inventory.Child(Datacenter.Split('.'))["networks"] = new JsonArray("10.0.0.0/16");
        if (path[0] == "prometheus")
            inventory["agent"] = InventoryJson.Parse("{ client_addr: 0.0.0.0 }");
        var parent = inventory;
        for (var length = 1; length < path.Length; length++)
        {
            if (Surroundings.TryGetValue(string.Join('.', path[..length]), out var others))
                parent[path[length - 1]] = InventoryJson.Parse(others);
            parent = parent.Child(path[length - 1]);
        }

        if (value is not null)
            parent[path[^1]] = value.DeepClone();
        return inventory.ToYaml();
    }

    /// <summary>Leaves out the copy of the inventory, and the hashes of that.</summary>
    private static string Describe(Compilation inventory)
    {
        var findings = inventory.Findings.Select(f => $"{f.Severity} {f.Rule} {f.Message} {f.Help}");
        var files =
            from file in inventory.Build(new DeployEmitter(), vendor: true)?.Files ?? []
            where file.Path is not ("deploy/source.json" or Manifest.FileName)
            where !file.Path.EndsWith(".py", StringComparison.Ordinal)
            select $"{file.Path}\n{file.Text}";
        var secrets = inventory.Topology.RequiredSecrets.Clusters.SelectMany(cluster => cluster.Values);
        var names = inventory.Topology.RequiredSecrets.Clusters.SelectMany(c => c.Certificates, (_, one) => one.Names);
        files = files.Concat(names.Select(ofOne => string.Join(' ', ofOne)));
        return string.Join('\n', [.. findings, .. files, .. secrets.Select(secret => $"{secret.Kind}")]);
    }
}
