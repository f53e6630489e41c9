namespace ConsulGen.Tests.Security;

/// <summary>In each combination of the security settings, a stranger can do only what the inventory allows.</summary>
public sealed class StrangerTests
{
    private const string Password = "server_name: c.example.org, auth_basic_user_file: /etc/users";
    private const string Certificate = "ssl_certificate: /etc/c.pem, ssl_certificate_key: /etc/c.key";
    private const string AutoEncrypt = "{ clients: auto_encrypt }";
    private const string AllowsAll = "{ default_policy: allow }";

    /// <summary>The values of each key. Null leaves the key out.</summary>
    private static readonly (string Key, string?[] Values)[] Settings =
    [
        ("gossip", [null, "true", "false"]),
        ("tls", [null, "true", "false", AutoEncrypt]),
        ("firewall", [null, "nftables"]),
        ("ui", [null, "true", "{ allow: [10.9.0.0/16] }"]),
        ("site", [null, $"{{ {Password} }}", $"{{ {Password}, {Certificate} }}"]),
        ("prometheus", [null, "{ scrape_agents: true, address: 10.0.9.1 }"]),
    ];

    [Theory]
    [InlineData(null)]
    [InlineData("true")]
    [InlineData("false")]
    [InlineData(AllowsAll)]
    public void each_ability_is_allowed_in_so_many_words(string? acl)
    {
        var built = 0;
        foreach (var settings in ListCombinations(acl))
        {
            var inventory = Write(settings);
            var compilation = Inputs.CompileExactly(inventory);
            if (compilation.Findings.Any(finding => finding.Severity == Severity.Error))
                continue;
            built++;
            var effects = compilation.Topology.Effects;
            foreach (var exposure in effects.Exposures)
                Assert.True(
                    exposure.IsAllowed && Allows(settings, exposure),
                    $"{exposure.Ability} at {exposure.Path.Describe()}:\n{inventory}"
                );
            var isRestricted = settings["site"] is not null || settings["ui"]?.Contains("allow") is true;
            if (isRestricted)
                Assert.False(effects.AccessPaths.Any(p => p is { IsApi: true, AdmitsStrangers: true }), inventory);
        }

        Assert.InRange(built, 20, 400);
    }

    /// <summary>Reads only the inventory's words, and so checks the model's own decision.</summary>
    private static bool Allows(Dictionary<string, string?> settings, Exposure exposure) =>
        exposure switch
        {
            { Ability: Ability.Listen } => settings["tls"] == "false" && settings["site"] != $"{{ {Password} }}",
            _ when settings["acl"] == "false" => true,
            { Ability: Ability.Join } => settings[exposure.Path.IsGossip ? "gossip" : "tls"] == "false",
            _ => settings["acl"] == AllowsAll,
        };

    private static IEnumerable<Dictionary<string, string?>> ListCombinations(string? acl)
    {
        IEnumerable<Dictionary<string, string?>> combinations = [new() { ["acl"] = acl }];
        foreach (var (key, values) in Settings)
            combinations = combinations.SelectMany(known => values.Select(value => With(known, key, value)));
        return combinations;

        static Dictionary<string, string?> With(Dictionary<string, string?> known, string key, string? value) =>
            new(known) { [key] = value };
    }

    private static string Write(Dictionary<string, string?> settings)
    {
        var lines = settings.Where(s => s.Value is not null && s.Key != "site").Select(s => $"{s.Key}: {s.Value}");
        return $$"""
            consul: { version: {{ConsulVersion.Recommended}} }
            {{string.Join('\n', lines)}}
            datacenters:
              dc1:
                servers: { site: {{settings["site"] ?? "null"}}, hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { web1: { address: 10.0.1.1 } } }
            """;
    }
}
