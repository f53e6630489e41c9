namespace ConsulGen.Tests.Security;

/// <summary>No password or private key reaches a bundle, from whichever key.</summary>
public sealed class BundleSecretTests
{
    private const string Password = "Xk29fjs83ksLq0";

    private static readonly Dictionary<string, string> Files = new()
    {
        ["site.key"] = $"-----BEGIN EC PRIVATE KEY-----\n{Password}\n-----END EC PRIVATE KEY-----\n",
        ["unit.liquid"] = $"[Service]\nExecStart=/bin/true\nEnvironment=DB_PASSWORD={Password}\n",
        ["neutral.liquid"] = "[Service]\nExecStart=/bin/true\nEnvironment=DB_PASSWORD={{ vars.x }}\n",
        ["vars.liquid"] = "[Service]\nExecStart=/bin/true {{ vars.db_password }}\n",
    };

    [Theory]
    [InlineData("files: { a: { source: site.key, dest: /etc/a } }")]
    [InlineData($"files: {{ a: {{ text: 'password = {Password}', dest: /etc/a }} }}")]
    [InlineData($"vars: {{ x: {Password} }}\nfiles: {{ a: {{ text: 'secret: {{{{ vars.x }}}}', dest: /etc/a }} }}")]
    [InlineData($"apps: {{ shop: {{ user: shop, files: {{ a.conf: {{ text: 'password = {Password}' }} }} }} }}")]
    [InlineData($"backup: {{ after: [curl, -T, '${{file}}', 'https://backup:{Password}@example.org/'] }}")]
    [InlineData($"backup: {{ after: [curl, -u, 'backup:{Password}', 'https://example.org/'] }}")]
    [InlineData($"kv: {{ shop/db: 'postgres://shop:{Password}@db/shop' }}")]
    [InlineData("templates: { consul.service: unit.liquid }")]
    [InlineData($"vars: {{ db_password: {Password} }}\ntemplates: {{ consul.service: vars.liquid }}")]
    [InlineData($"vars: {{ x: {Password} }}\ntemplates: {{ consul.service: neutral.liquid }}")]
    [InlineData($"vars: {{ pass: a1b2c, db_password: {Password} }}\ntemplates: {{ consul.service: vars.liquid }}")]
    [InlineData($"header: 'From https://git:{Password}@example.org/'")]
    public void a_secret_is_one_error_that_does_not_show_it(string line)
    {
        using var scratch = new ScratchDirectory();
        foreach (var (name, text) in Files)
            scratch.Write(name, text);
        var path = scratch.Write("prod.yml", Write(line));

        var build = Tool.Run("build", path, "-o", scratch["output"]);
        Assert.Equal(1, build.ExitCode);
        var error = Assert.Single(Regex.Matches(build.Out, "error .*")).Value;
        Assert.Matches("secret-in-bundle|plaintext-secret-in-key", error);
        Assert.DoesNotContain(Password, build.Out + build.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(scratch["output"]));
    }

    [Theory]
    [InlineData($"vars: {{ db_password: {Password} }}")]
    [InlineData("apps: { shop: { user: shop, files: { a.conf: { text: 'Authorization: Bearer {{ token }}' } } } }")]
    [InlineData("# consulgen:ignore secret-in-bundle an example\nfiles: { a: { text: 'token = a1b2', dest: /etc/a } }")]
    [InlineData("services: { web: { port: 80, tags: [lb.sticky.cookie=true], meta: { requires_token: 'true' } } }")]
    [InlineData("backup: { after: [gpg, --encrypt, --recipient, backup, '${file}'] }")]
    [InlineData("backup: { after: [openssl, enc, -pass, 'file:/root/backup.key', -in, '${file}'] }")]
    [InlineData("environment: { DB_PASSWORD: /run/secrets/db }")]
    public void what_is_no_secret_in_the_bundle_builds(string line) =>
        Assert.Empty(Inputs.Findings(Write(line)).Where(f => f.Severity > Severity.Info).Select(Inputs.Show));

    [Fact]
    public void a_list_of_hosts_is_searched_as_a_whole()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("hosts.json", $$"""{ "s1": { "address": "10.0.0.1", "db_password": "{{Password}}" } }""");
        var path = scratch.Write(
            "prod.yml",
            "consul: { version: 2.1.1 }\ndatacenters: { dc1: { servers: { hosts_from: { file: hosts.json } } } }"
        );

        var lint = Tool.Run("lint", path);
        Assert.Matches(@"error secret-in-bundle: .* line 1 of \S*hosts.json \(db_password\)", lint.Out);
        Assert.DoesNotContain(Password, lint.Out, StringComparison.Ordinal);
    }

    public static TheoryData<string> Examples => [.. Repository.Inventories];

    [Theory]
    [MemberData(nameof(Examples))]
    public void the_merged_files_of_an_example_have_its_settings(string name) =>
        AssertMergedFilesHaveSettings(ExampleBundles.Compile(name));

    [Theory]
    [InlineData("connect: { ca_config: { a: b, auth_method: { type: approle, params: { id: { secret: s } } } } }")]
    [InlineData("service: { name: web, port: 80, token: { secret: s } }")]
    [InlineData("check: { name: up, ttl: 10s, token: { secret: s } }")]
    [InlineData("cloud: { resource_id: a, client_secret: { secret: s } }")]
    public void a_secret_does_not_cost_the_rest_of_its_mapping(string keys) =>
        AssertMergedFilesHaveSettings(Inputs.Compile(Write($"secrets: {{ s: {{ env: S }} }}\nagent: {{ {keys} }}")));

    private static void AssertMergedFilesHaveSettings(Compilation inventory) =>
        Assert.All(inventory.Topology.Agents, agent =>
        {
            var secrets = SecretSplit.SecretsOf(agent with { Services = [] });
            var merged = ConfigMerge.Merge([SecretSplit.WithoutSecrets(agent.Config), secrets]);
            Assert.True(ValueComparison.AreEqual(ConfigMerge.Merge([agent.Config]), merged), agent.Name);
        });

    private static string Write(string line) =>
        $$"""
        consul: { version: {{ConsulVersion.Recommended}} }
        acl: true
        {{line}}
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """;
}
