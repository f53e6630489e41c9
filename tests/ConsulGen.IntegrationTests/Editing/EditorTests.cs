namespace ConsulGen.Tests.Editing;

/// <summary>yaml-language-server edits the file that <c>init</c> has written, with the schema beside it.</summary>
public sealed partial class EditorTests
{
    /// <summary>A text with <c>|</c> at the cursor, and some items that the editor must offer there.</summary>
    private static readonly (string Text, string Labels)[] Places =
    [
        ("|", "consul datacenters acl"),
        ("tls: |", "true false"),
        ("firewall: |", "nftables"),
        ("agent:\n  |", "data_dir ports"),
        ("agent:\n  ports:\n    |", "dns http"),
        ("agent:\n  log_level: |", "TRACE DEBUG INFO WARN ERROR"),
        ("config_entries:\n  - kind: |", "service-defaults service-resolver"),
        ("config_entries:\n  - kind: service-resolver\n    |", "default_subset subsets"),
        ("config_entries:\n  - kind: service-router\n    routes:\n      - match:\n          |", "http"),
        ("datacenters:\n  dc1:\n    config_entries:\n      - Kind: service-defaults\n        |", "protocol"),
        ("agent:\n  config_entries:\n    bootstrap:\n      - kind: proxy-defaults\n        |", "config"),
        ("acl:\n  policies:\n    shop:\n      |", "file key_prefix service_prefix operator"),
        ("acl:\n  policies:\n    shop:\n      operator: |", "read write deny"),
        ("acl:\n  policies:\n    shop:\n      key_prefix:\n        shop/: |", "read list write deny"),
        ("acl:\n  policies:\n    shop:\n      service:\n        web:\n          |", "policy intentions"),
        ("systemd:\n  |", "Unit Service Install"),
        ("apps:\n  |", "vault patroni"),
        ("apps:\n  vault:\n    |", "storage"),
        ("apps:\n  shop:\n    preset: |", "spring generic"),
        ("apps:\n  shop:\n    preset: spring\n    |", "application"),
        ("lint:\n  ignore:\n    |", "single-server"),
    ];

    /// <summary>A mistake, and a part of its only message.</summary>
    private static readonly (string Text, string Message)[] Mistakes =
    [
        ("agent: { server: maybe }", "Expected true or false."),
        ("agent: { reconnect_timeout: 5x }", "Expected a duration with its unit"),
        ("agent: { log_level: VERBOSE }", "Expected one of DEBUG"),
        ("agent: { ports: { http: 80000 } }", "65535"),
        ("services: { web: { port: 80000 } }", "65535"),
        ("agent: { acl_master_token: { secret: a } }", "deprecated since Consul 1.4.0"),
        ("consul: { version: 1.9.0 }\ndatacenters: { a: { clients: { agent: { ui: true } } } }", "Use ui_config"),
        ("acl: { policies: { a: { service: { web: rw } } } }", "Expected one of read, write, deny."),
        ("acl: { policies: { a: { service: { web: { policy: list } } } } }", "Expected one of read, write, deny."),
        ("acl: { policies: { a: { services: { web: read } } } }", "services is not allowed"),
        ("config_entries: [{ kind: service-default, name: a }]", "Expected one of api-gateway"),
        ("config_entries: [{ kind: service-defaults, protocl: http }]", "protocl is not allowed"),
        ("config_entries: [{ Kind: service-router, Routes: [{ Match: { HTP: {} } }] }]", "HTP is not allowed"),
        ("apps: { a: { preset: sprang } }", "Expected one of consul-template"),
    ];

    private static readonly string[] ValidTexts =
    [
        "datacenters: { dc1: { clients: { hosts: { web17: null, web18: { zone: b } } } } }",
        "agent: { log_level: '${vars.level}', ports: { http: '${vars.port}', dns: -1 }, 'retry_join+': [a] }",
        "agent: { log_level: null, ports: null }\nacl: { policies: { a: null } }\nconfig_entries: null",
        "agent: { log_level: debug }",
        "consul: { version: 1.8.4 }\nagent: { ui: true }",
        "config_entries: [{ Kind: service-router, Name: a, Routes: [{ Match: { HTTP: { PathPrefix: /a } } }] }]",
        "lint: { ignore: { my-custom-rule: later } }",
    ];

    [ConditionalFact(Needs.Node)]
    public void it_completes_what_lint_knows()
    {
        var offers = Ask(complete: Places.Select(place => place.Text), validate: [])["complete"]!.AsArray();

        Assert.All(Places.Zip(offers), pair =>
            Assert.Empty(pair.First.Labels.Split(' ').Except(pair.Second!.AsObject().Select(item => item.Key)))
        );
        Assert.DoesNotContain("[object", offers.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("consul:\n  ", (string?)offers[0]!["consul"]);
        Assert.All(offers[3]!.AsObject(), item =>
        {
            var key = AgentKeys.Instance.Find(item.Key);
            Assert.Null(key?.Deprecated);
            // Only secrets can be a mapping instead of a string.
            Assert.Equal(key is { IsSecret: true }, $"{item.Value}".Contains("secret:", StringComparison.Ordinal));
        });
    }

    [ConditionalFact(Needs.Node)]
    public void it_marks_mistakes()
    {
        var marks = Ask(complete: [], validate: Mistakes.Select(mistake => mistake.Text))["validate"]!.AsArray();

        Assert.All(Mistakes.Zip(marks), pair =>
            Assert.Contains(pair.First.Message, $"{Assert.Single(pair.Second!.AsArray())}", StringComparison.Ordinal)
        );
    }

    [ConditionalFact(Needs.Node)]
    public void it_marks_nothing_in_the_examples_and_guides()
    {
        string[] directories = ["inventories", "src/ConsulGen.Cli/Examples", "src/ConsulGen.Cli/Presets"];
        var files = directories
            .SelectMany(path => Directory.GetFiles(Repository.PathOf(path), "*.yml", SearchOption.AllDirectories))
            .Select(file => File.ReadAllText(file)
                .Replace("@@@@@", $"{ConsulVersion.Recommended}", StringComparison.Ordinal));
        // The guides also have files of other tools, and the tutorial starts with a mistake.
        var blocks = DocPage
            .All.SelectMany(page => YamlBlock().Matches(DocPage.Text(page)))
            .Where(block => SchemaNode.At([block.Groups["key"].Value]) is not null)
            .Select(block => block.Groups["text"].Value.Replace("prot:", "port:", StringComparison.Ordinal))
            .Where(text => !text.Contains("\njobs:\n", StringComparison.Ordinal))
            .ToList();
        List<string> texts = [.. ValidTexts, .. files, .. blocks];

        var marks = Ask(complete: [], validate: texts)["validate"]!.AsArray();

        Assert.InRange(blocks.Count, 50, int.MaxValue);
        Assert.All(texts.Zip(marks), pair => Assert.Equal("[]", pair.Second!.ToJsonString()));
    }

    private static JsonNode Ask(IEnumerable<string> complete, IEnumerable<string> validate)
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal(0, Tool.Run("init", scratch["prod.yml"]).ExitCode);
        var asked = new JsonObject
        {
            ["complete"] = new JsonArray([.. complete]),
            ["validate"] = new JsonArray([.. validate]),
        };
        string[] arguments = [Repository.PathOf("tests/node/editor.cjs"), TestRequirements.NodeModules];
        var ran = Run.Program("node", [.. arguments, scratch["prod.yml"]], asked.ToJsonString());
        Assert.True(ran.ExitCode == 0, ran.Error);
        return JsonNode.Parse(ran.Out)!;
    }

    [GeneratedRegex(@"(?ms)^```yaml[^\n]*\n(?<text>(#[^\n]*\n)*(?<key>\w+):.*?)^```")]
    private static partial Regex YamlBlock();
}
