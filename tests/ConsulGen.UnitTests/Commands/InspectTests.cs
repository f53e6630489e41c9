using NJsonSchema;

namespace ConsulGen.Tests.Commands;

/// <summary><c>inspect --format json</c>. The documentation pages test the text format.</summary>
public sealed class InspectTests : IDisposable
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        secrets: { gossip_key: { env: CONSUL_GOSSIP_KEY } }
        agent: { log_level: INFO, encrypt: { secret: gossip_key },
          acl: { tokens: { agent: 5ad1c7a2-83b5-4b0a-9c11-0f2d3a1e7b44 } } }
        datacenters:
          dc1:
            servers: { hosts: { "node[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { web: { port: 80, meta: { note: "say \"hi\"" } } }
              agent: { addresses: { dns: "${address}" } }
              hosts: { "web[1:3]": { address: "10.0.1.[1:3]" } }
          dc2: { servers: { hosts: { node1: { address: 10.1.0.1 } } } }
        """;

    private static readonly Lazy<Task<JsonSchema>> Schema = new(() =>
        JsonSchema.FromJsonAsync(File.ReadAllText(Repository.PathOf("schemas/inspect.schema.json")))
    );

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task json_has_types_and_places_and_no_secret()
    {
        var result = Tool.Run("inspect", _directory.Write("x.yml", Inventory), "--host", "web2", "--format", "json");
        Assert.Empty((await Schema.Value).Validate(result.Out));
        Assert.DoesNotContain("5ad1c7a2", result.Out, StringComparison.Ordinal);
        var values = JsonNode.Parse(result.Out)!["hosts"]![0]!["values"]!
            .AsArray()
            .ToDictionary(v => (string)v!["key"]!, v => v!, StringComparer.Ordinal);
        Assert.Equal(80, (int)values["services.web.port"]["value"]!);
        Assert.Equal("say \"hi\"", (string?)values["services.web.meta.note"]["value"]);
        Assert.Equal("gossip_key", (string?)values["agent.encrypt"]["value"]!["secret"]);
        Assert.Equal("(hidden)", (string?)values["agent.acl.tokens.agent"]["value"]);
        Assert.Equal("10.0.1.2", (string?)values["agent.addresses.dns"]["value"]);
        Assert.Equal(3, (int)values["agent.log_level"]["places"]![0]!["line"]!);
        Assert.Equal(
            ("derived", "default"),
            ((string?)values["agent.node_name"]["from"], (string?)values["consul.user"]["from"])
        );
    }

    /// <summary>Firewalls, backups and files of a host are shown like the agent's keys.</summary>
    [Theory]
    [InlineData("backup: { every: 1h, keep: 24 }", "backup: { every: 1h, keep: 3 }", "backup.keep")]
    [InlineData("backup: {}", "backup: { run_on: leader }", "backup.run_on")]
    [InlineData("firewall: nftables", "firewall: firewalld", "firewall.tool")]
    [InlineData(
        "firewall: nftables",
        "firewall: { tool: nftables, allow: { http: [10.9.0.0/16] } }",
        "firewall.allow.http"
    )]
    [InlineData("dns_forward: dnsmasq", "dns_forward: unbound", "dns_forward")]
    [InlineData(
        "files: { m: { dest: /etc/m, text: a } }",
        "files: { m: { dest: /etc/m, text: a, mode: \"0600\" } }",
        "files.m.mode"
    )]
    [InlineData("vars: { a: \"${node_name}\" }", "vars: { a: \"${datacenter}\" }", "vars.a")]
    public void all_settings_of_a_host_are_shown(string old, string next, string key)
    {
        var before = _directory.Write("old.yml", $"{old}\n{Inventory}");
        var after = _directory.Write("new.yml", $"{next}\n{Inventory}");
        Assert.NotEqual(ValueIn(before), ValueIn(after));

        string? ValueIn(string path) =>
            JsonNode.Parse(Tool.Run("inspect", path, "--format", "json").Out)!["hosts"]![0]!["values"]!
                .AsArray()
                .FirstOrDefault(v => (string?)v!["key"] == key)
                ?["value"]?.ToJsonString();
    }

    [Fact]
    public void an_unexpected_second_inventory_is_wrong_usage()
    {
        var path = _directory.Write("x.yml", Inventory);
        Assert.Equal(2, Tool.Run("inspect", path, path).ExitCode);
    }
}
