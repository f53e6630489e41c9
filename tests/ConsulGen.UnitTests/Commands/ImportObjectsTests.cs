namespace ConsulGen.Tests.Commands;

/// <summary>What <c>import</c> makes of Consul's answers. <c>LiveImportTests</c> and the lab ask a real one.</summary>
public sealed class ImportObjectsTests
{
    private static readonly MapValue Hosts = MapValue.InOrder(
        ("consulgen", ScalarValue.From(1)),
        ("deploy", MapValue.InOrder(("api", ScalarValue.From("http://127.0.0.1:8500")))),
        ("datacenters", MapValue.InOrder(("dc1", MapValue.Empty), ("dc2", MapValue.Empty)))
    );

    private static ClusterInventory Import(params (string Path, string Json)[] answers) => Import(false, answers);

    private static ClusterInventory Import(bool skipsValues, params (string Path, string Json)[] answers)
    {
        var known = answers.ToDictionary(a => a.Path, a => a.Json);
        var live = new LiveObjects(
            paths => [.. paths.Select(p =>
                new Observation<JsonNode>(JsonNode.Parse(known.GetValueOrDefault(p, "[]")))
            )],
            "files"
        )
        {
            Secrets = new SecretGuess(["planted-in-use"]),
            SkipsValues = skipsValues,
        };
        live.Read(["dc1", "dc2"], ["app"], hasAcls: true);
        return ClusterInventory.Create(Hosts, "", live);
    }

    private static ClusterInventory ImportKey(string name, string value) => ImportKeys((name, value));

    private static ClusterInventory ImportKeys(params (string Name, string Value)[] keys)
    {
        var items =
            from key in keys
            let text = Convert.ToBase64String(Encoding.UTF8.GetBytes(key.Value))
            select $$"""{"Key": "{{key.Name}}", "Flags": 0, "Value": "{{text}}"}""";
        return Import(("kv/app?dc=dc2&recurse", $"[{string.Join(", ", items)}]"));
    }

    [Fact]
    public void the_states_of_terraform_are_left_out_with_their_chunks_and_locks()
    {
        var inventory = ImportKeys(
            ("app/small", """{"version": 4, "serial": 1, "lineage": "x"}"""),
            ("app/small/.lock", ""),
            ("app/small-env:test", """{"serial": 1, "lineage": "x"}"""),
            ("app/large", """{"current-hash": "ab", "chunks": ["app/large/tfstate.ab/0"]}"""),
            ("app/large/tfstate.ab/0", "a part"),
            ("app/new/.lock", ""),
            ("app/new/.lockinfo", "{}"),
            ("app/small/region", """{"serial": 1}""")
        );

        Assert.Equal(1, inventory.Objects);
        Assert.Contains("app/small/region", inventory.Text, StringComparison.Ordinal);
        Assert.Contains(inventory.Notes, note => note.Contains("state of Terraform", StringComparison.Ordinal));
    }

    [Fact]
    public void keys_with_similar_names_get_different_files()
    {
        string[] names = ["a-/b", "a/-b", "a--b", "a/b", "a---b", "a/-/b", "a/B", "a/b-", "a/b/"];

        var inventory = ImportKeys([.. names.Select(name => ("app/" + name, "two\nlines"))]);

        Assert.Equal(names.Length, inventory.Files.Keys.Distinct(StringComparer.OrdinalIgnoreCase).Count());
    }

    [Theory]
    [InlineData("file-system-certificate", "/etc/site/key", 1)]
    [InlineData("file-system-certificate", "-----BEGIN EC PRIVATE KEY-----", 0)]
    [InlineData("inline-certificate", "planted", 0)]
    public void a_certificate_is_imported_only_if_its_key_is_a_path(string kind, string key, int objects)
    {
        var json = $$"""[{"Kind": "{{kind}}", "Name": "site", "Certificate": "/etc/cert", "PrivateKey": "{{key}}"}]""";

        var inventory = Import(($"config/{kind}?dc=dc1", json));

        Assert.Equal(objects, inventory.Objects);
    }

    [Fact]
    public void a_description_loses_the_mark_of_consulgen()
    {
        var inventory = Import(
            ("acl/policies?dc=dc1", """[{"ID": "1"}]"""),
            ("acl/policy/1?dc=dc1", """{"Name": "a", "Description": "Ours (consulgen p)", "Rules": "acl=\"read\""}"""),
            ("acl/roles?dc=dc1", """[{"Name": "r", "Description": " (consulgen p)", "Policies": [{"Name": "a"}]}]""")
        );

        Assert.Equal(2, inventory.Objects);
        Assert.Contains("Ours", inventory.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("(consulgen", inventory.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("app/db/password", "planted")]
    [InlineData("app/secrets/db", "planted")]
    [InlineData("app/url", "postgres://app:planted@db/app")]
    [InlineData("app/settings", "db:\n  password: planted\n")]
    [InlineData("app/settings", "{\"apiKey\": \"planted\"}")]
    [InlineData("app/id", "0a1b2c3d-0000-4000-8000-000000000000")]
    [InlineData("app/tls", "-----BEGIN EC PRIVATE KEY-----\nplanted")]
    [InlineData("app/db/pw", "planted")]
    [InlineData("app/db/pwd", "planted")]
    [InlineData("app/dbPassword2", "planted")]
    [InlineData("app/stripe_key", "planted")]
    [InlineData("app/session/salt", "planted")]
    [InlineData("app/cache", "redis://:planted@cache:6379")]
    [InlineData("app/db", "postgres://app:plan/ted@db/app")]
    [InlineData("app/db", "Server=db;Uid=app;Pwd=planted;")]
    [InlineData("app/db", "app:planted@tcp(db:3306)/app")]
    [InlineData("app/db", "jdbc:mysql://db/app?user=app&password=planted")]
    [InlineData("app/db", "<db><password>planted</password></db>")]
    [InlineData("app/settings", "db.pass = planted")]
    [InlineData("app/settings", "export JWT_SECRET=planted")]
    [InlineData("app/settings", "{\"config\": \"{\\\"pw\\\": \\\"planted\\\"}\"}")]
    [InlineData("app/header", "Bearer plantedplanted")]
    [InlineData("app/users", "admin:$apr1$planted$planted")]
    [InlineData("app/git", "ghp_" + "plantedplantedplanted")]
    [InlineData("app/alerts", "https://hooks.slack.com/services/planted")]
    [InlineData("app/errors", "https://plantedplantedplanted@sentry.example/1")]
    [InlineData("app/mail", "0123456789abcdef0123456789abcdef")]
    [InlineData("app/seed", "x7Kq2mZ9vB4nR8tL1wYc5HdF")]
    [InlineData("app/ca", "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\nx7Kq2mZ9vB4nR8tL1wYc5HdF")]
    [InlineData("app/note", "ask with planted-in-use")]
    public void a_key_that_looks_secret_is_named_and_left_out(string name, string value)
    {
        var inventory = ImportKey(name, value);

        Assert.Contains($"Left out key {name} in dc2. Reason: it seems to contain a secret.", inventory.Notes);
        Assert.Equal((0, 0), (inventory.Objects, inventory.Files.Count));
        Assert.DoesNotContain("planted", inventory.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("True")]
    [InlineData("0640")]
    [InlineData("https://shop.example.org:8443/v2/Orders?page=1")]
    [InlineData("postgres://app@db.service.consul:5432/app")]
    [InlineData("org.example.billing.InvoiceNumberGeneratorV2")]
    [InlineData("{\"cache_key\": \"orders\", \"password_file\": \"/run/db\", \"timeout\": 30}")]
    [InlineData("${HOME} and $${HOME}")]
    [InlineData("two\r\nlines: ${x}")]
    [InlineData("-----BEGIN PUBLIC KEY-----\nx7Kq2mZ9vB4nR8tL1wYc5HdF\n-----END PUBLIC KEY-----\n")]
    public void a_value_stays_as_it_is_in_its_own_datacenter(string value)
    {
        var inventory = ImportKey("app/a", value);

        var compilation = Inputs.CompileFiles(
            [new SourceText("prod.yml", inventory.Text)],
            "prod",
            read: (path, _) => new FileResult(new SourceText(path, inventory.Files[path]))
        );
        Assert.Equal([("dc2", value)], compilation.Topology.KvPairs.Select(pair => (pair.Datacenter, pair.Value)));
    }

    [Fact]
    public void can_list_the_names_of_keys_without_their_values()
    {
        var inventory = Import(
            skipsValues: true,
            ("kv/app?dc=dc2&keys", """["app/a"]"""),
            ("kv/app?dc=dc2&recurse", """[{"Key": "app/a", "Flags": 0, "Value": "eA=="}]""")
        );

        Assert.Equal(0, inventory.Objects);
        Assert.Contains("# - app/a in dc2\n", inventory.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("${auth_method_type}-${auth_method_name}", 1)]
    [InlineData("job-${value.job}", 0)]
    public void an_auth_method_is_imported_if_it_names_tokens_as_consul_does_by_default(string format, int objects)
    {
        const string Listed = """[{"Name": "ci"}]""";
        var method = $$"""
            { "Name": "ci", "Type": "jwt", "TokenNameFormat": "{{format}}",
              "Config": { "JWKSURL": "https://ci.example/keys" } }
            """;

        var inventory = Import(
            ("acl/auth-methods?dc=dc1", Listed),
            ("acl/auth-methods?dc=dc2", Listed),
            ("acl/auth-method/ci?dc=dc1", method),
            ("acl/auth-method/ci?dc=dc2", method)
        );

        Assert.Equal(objects, inventory.Objects);
    }

    [Fact]
    public void an_object_that_needs_one_that_is_left_out_is_left_out_too()
    {
        var inventory = Import(
            ("acl/policies?dc=dc1", """[{"ID": "1"}]"""),
            ("acl/policy/1?dc=dc1", """{"Name": "a/b", "Rules": "operator = \"read\""}"""),
            ("acl/roles?dc=dc1", """[{"Name": "r", "Policies": [{"Name": "a/b"}]}, {"Name": "s", "New": 1}]""")
        );

        Assert.Equal(0, inventory.Objects);
        Assert.Equal(["policy a/b", "role r", "role s"], inventory.Notes[1..].Select(note => note[9..].Split('.')[0]));
    }
}
