namespace ConsulGen.Tests.Commands;

/// <summary>What Spring and other Java applications need from their agents, keys and services.</summary>
public sealed class JavaAppTests : IDisposable
{
    private const string Spring = "apps: { shop: { preset: spring, user: shop } }";
    private const string Password = "made-up-81kqPw7v";

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("1.4.5", "", null)]
    [InlineData("1.5.0", "", "10m")]
    [InlineData("1.21.4", "agent: { discovery_max_stale: 2m }", "2m")]
    public void spring_gets_stale_answers_where_they_work(string version, string agent, string? expected)
    {
        var inventory = Write("", $"{Spring}\n{agent}", version);

        var config = Build(inventory, "consul.hcl");

        var stale = Regex.Match(config, "discovery_max_stale = \"(.*)\"");
        Assert.Equal(expected, stale.Success ? stale.Groups[1].Value : null);
        Assert.DoesNotContain("discovery_max_stale", Tool.Run("lint", inventory).Out, StringComparison.Ordinal);
    }

    [Fact]
    public void spring_without_stale_answers_gets_a_warning() =>
        Assert.Contains(
            "warning app-setting-overridden",
            Lint("", Spring + "\nagent: { discovery_max_stale: 0s }"),
            StringComparison.Ordinal
        );

    [Fact]
    public void an_app_whose_name_is_no_spring_name_needs_an_application() =>
        Assert.Contains(
            "has no `application`",
            Lint("", "apps: { 1shop: { preset: spring, user: shop } }"),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("preset: spring", "Spring reads no CA")]
    [InlineData("files: { a.env: { text: 'ADDR={{ api_address }}' } }", "without a scheme")]
    [InlineData("files: { a.env: { text: 'ADDR={{ api_url }}' } }", null)]
    [InlineData("preset: traefik", null)]
    public void an_app_must_be_able_to_use_https_if_there_is_no_http(string app, string? reason)
    {
        var clients = $"apps: {{ shop: {{ user: shop, {app} }} }}\nagent: {{ ports: {{ http: -1 }} }}";

        AssertCannotConnect(reason, Lint("tls: { https: true }", clients));
    }

    [Theory]
    [InlineData("shop", "", "which the user shop can't open")]
    [InlineData("shop", ", unix_sockets: { mode: '0666' }", null)]
    [InlineData("shop", ", unix_sockets: { mode: '0700' }", "which the user shop can't open")]
    [InlineData("root", "", null)]
    public void an_app_without_a_preset_must_be_able_to_open_the_socket(string user, string more, string? reason)
    {
        var agent = $"agent: {{ addresses: {{ http: 'unix:///run/consul/http.sock' }}{more} }}";

        AssertCannotConnect(reason, Lint("", $"apps: {{ shop: {{ user: {user} }} }}\n{agent}"));
    }

    [Theory]
    [InlineData("a.yml", "limit: 6\n  color: red\n", 2)]
    [InlineData("a.YAML", "a: 1\n---\nb: [1\n", 4)]
    [InlineData("a.yml", "a:\n  b: 1\n  c: [b, b]\n  b: 2\n", 4)]
    [InlineData("a.yml", "a: &a 1\nb: *a\nc: *c\n", 3)]
    [InlineData("a.json", "{}\n{}\n", 2)]
    [InlineData("a.json", "{\n  \"a\": 1,\n}\n", 3)]
    public void a_syntax_error_in_the_file_of_a_key_is_reported_at_its_line(string name, string text, int line) =>
        Assert.Matches($@"{name}:{line}:1: warning key-file-invalid", LintKeyFile(name, text));

    [Theory]
    [InlineData("a.yml", "a: 1\n---\na: ${A:2}\nb: { a: a }\n")]
    [InlineData("a.yml", "")]
    [InlineData("a.properties", "limit: 6\n  color: red\n")]
    [InlineData("a.yml", "password: ${DB_PASSWORD:unset}\nclient-secret: '{cipher}AQBvaGVsbG8'\n")]
    [InlineData("a.yml", "# password: see the wiki\ntoken:\n  lifetime: 3600\npassword-file: /etc/a\n")]
    [InlineData("a.yml", "url: amqp://shop:${PASSWORD}@mq/\nshow-password: false\npassword: ENC(abcd)\n")]
    [InlineData("a.yml", "reset-password: /account/reset\naccess-token: 3600\na: 1 # password: changeme\n")]
    [InlineData("a.json", """{ "password": "@db.password@", "token": { "a": [] } }""")]
    public void a_harmless_file_gets_no_finding(string name, string text)
    {
        _directory.Write(name, text);
        // The finding for this file shows that lint has read the files.
        _directory.Write("broken.json", "{");

        var report = Lint($"kv: {{ config/shop/data: {{ file: {name} }}, other: {{ file: broken.json }} }}", "");

        var finding = Assert.Single(Regex.Matches(report, @"(?m)^.*: \w+ (key-file|plaintext)"));
        Assert.Contains("broken.json:", finding.Value, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.yml", $"spring:\n  datasource:\n    password: {Password}\n", 3)]
    [InlineData("a.yml", $"api-key: |\n  {Password}\n", 1)]
    [InlineData("a.yml", $"a: 1\n  password: {Password}\n", 2)]
    [InlineData("a.json", $$"""{ "db": { "password": "{{Password}}" } }""", 1)]
    [InlineData("a.properties", $"a=1\nspring.datasource.password={Password}\n", 2)]
    [InlineData("a.yml", $"url: jdbc:postgresql://db/shop?user=shop&password={Password}\n", 1)]
    [InlineData("a.yml", $"url: amqp://shop:{Password}@mq/\n", 1)]
    [InlineData("a.yml", $"a: 1\n  password: '!{Password}'\n", 2)]
    [InlineData("a.yml", $"password: \"my # {Password}\"\n", 1)]
    public void a_secret_in_the_file_of_a_key_is_reported_without_its_value(string name, string text, int line)
    {
        var report = LintKeyFile(name, text);

        Assert.Contains(
            $"plaintext-secret-in-key: A secret is in plain text in line {line} of `{name}`",
            report,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(Password, report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"kv: {{ config/shop/data: 'password: {Password}' }}")]
    [InlineData($"kv: {{ config/shop/data: {{ value: '{{\"password\": \"{Password}\"}}' }} }}")]
    public void a_secret_on_the_line_of_its_key_is_hidden(string keys)
    {
        var report = Lint(keys, "");

        Assert.Contains("plaintext-secret-in-key", report, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, report, StringComparison.Ordinal);
    }

    [Fact]
    public void a_plan_hides_the_password_in_a_url_of_a_file()
    {
        _directory.Write("old.properties", $"a=1\nuri=mongodb://shop:{Password}@db/shop\n");
        _directory.Write("new.properties", "a=1\nuri=${URI}\n");
        File.Move(Write("kv: { shop/data: { file: old.properties } }", ""), _directory["old.yml"]);

        var plan = Tool.Run("plan", _directory["old.yml"], Write("kv: { shop/data: { file: new.properties } }", ""));

        Assert.Contains("mongodb://shop:(hidden)", plan.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(Password, plan.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_key_that_is_named_like_a_file_is_checked_too() =>
        Assert.Contains("key-file-invalid", Lint("kv: { config/shop.yml: 'a: [' }", ""), StringComparison.Ordinal);

    [Fact]
    public void a_tag_that_is_inherited_and_added_appears_once()
    {
        var inventory = Write(
            "services: { web: { port: 80, tags: [dc1, v2], check: { args: [a, -v], interval: 9s } } }\n"
                + "agent: { enable_local_script_checks: true }",
            "services: { web: { tags+: [v2, blue, '${datacenter}'], check: { args+: [-v] } } }"
        );

        var service = Build(inventory, "service-web.hcl");

        Assert.Contains("""tags = ["dc1", "v2", "blue"]""", service, StringComparison.Ordinal);
        Assert.Contains("""args = ["a", "-v", "-v"]""", service, StringComparison.Ordinal);
    }

    private static void AssertCannotConnect(string? reason, string report)
    {
        if (reason is null)
            Assert.DoesNotContain(" error ", report, StringComparison.Ordinal);
        else
            Assert.Matches($"error app-cannot-connect: .*{reason}", report);
    }

    private string Write(string top, string clients, string version = "1.21.4") =>
        _directory.Write(
            "prod.yml",
            $$"""
            consul: { version: {{version}} }
            {{top}}
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  hosts: { c1: { address: 10.0.1.1 } }
                  {{clients.Replace("\n", "\n      ", StringComparison.Ordinal)}}
            """
        );

    private string Lint(string top, string clients) => Tool.Run("lint", Write(top, clients)).Out;

    private string LintKeyFile(string name, string text)
    {
        _directory.Write(name, text);
        return Lint($"kv: {{ config/shop/data: {{ file: {name} }} }}", "");
    }

    /// <returns>A file of the client's configuration.</returns>
    private string Build(string inventory, string name)
    {
        var result = Tool.Run("build", inventory, "-o", _directory["output"]);
        Assert.True(result.ExitCode == 0, result.Out);
        return File.ReadAllText(_directory[$"output/prod/hosts/dc1/c1/rootfs/etc/consul.d/{name}"]);
    }
}
