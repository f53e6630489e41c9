namespace ConsulGen.Tests.Commands;

/// <summary>No plain secret is written where Git takes it, and no check passes if Git has one.</summary>
public sealed class SecretLeakTests : SecretsFixture
{
    [ConditionalFact("git")]
    public void a_tracked_plain_secret_fails_the_check_and_is_not_replaced()
    {
        Git("init", "-q");
        Succeed(Secured, "--new-cluster");
        Git("add", "--force", "keys");

        Says("Git tracks plain secrets", Fail(Secured, "--check"));
        Says("Git tracks files", Fail(Secured, "--rotate", "all"));
    }

    [ConditionalFact("git")]
    public void the_teams_own_ignore_file_must_hide_the_secrets()
    {
        Git("init", "-q");
        Write(".gitignore", "*.bak\n");

        Says("Git would commit plain secrets", Fail(Secured, "--new-cluster"));
    }

    [ConditionalFact("git", "base64")]
    public void a_filter_counts_only_if_it_has_changed_the_file()
    {
        Git("init", "-q");
        Scratch.Write(".gitattributes", "keys/** filter=hide\n");
        Git("config", "filter.hide.clean", "base64");
        Git("config", "filter.hide.smudge", "base64 -d");
        Succeed(Secured, "--new-cluster");
        Git("add", "keys");
        Succeed(Secured, "--check");

        Git("config", "--remove-section", "filter.hide");
        Git("add", "--renormalize", "keys");
        Says("Git tracks plain secrets", Fail(Secured, "--check"));
    }

    [ConditionalFact("git")]
    public void a_tracked_vault_password_fails_the_check()
    {
        Git("init", "-q");
        Scratch.Write(".gitignore", "/password\n");
        string[] vault = ["--vault-password-file", Scratch.Write("password", "correct horse\n")];
        Succeed(Secured, ["--new-cluster", .. vault]);
        Git("add", ".");
        Succeed(Secured, ["--check", .. vault]);

        Git("add", "--force", "password");
        Says("Git tracks the Vault password", Fail(Secured, ["--check", .. vault]));
    }

    [ConditionalFact("git")]
    public void a_link_to_a_vault_password_elsewhere_is_no_leak()
    {
        using var home = new ScratchDirectory();
        Git("init", "-q");
        File.CreateSymbolicLink(Scratch["password"], home.Write("password", "correct horse\n"));
        string[] vault = ["--vault-password-file", Scratch["password"]];
        Succeed(Secured, ["--new-cluster", .. vault]);
        Git("add", ".");

        Succeed(Secured, ["--check", .. vault]);
    }

    [ConditionalFact("git")]
    public void a_tracked_copy_of_a_secret_fails_the_check_wherever_it_is()
    {
        Git("init", "-q");
        Succeed(Secured, "--new-cluster");
        Scratch.Write("notes/a.txt", $"Use {Read("management.token")} for that.");
        Scratch.Write("notes/b.yml", "key: |\n  " + Read("ca-key.pem").Replace("\n", "\n  ", StringComparison.Ordinal));
        Scratch.Write("notes/c.txt", Uuid);
        Git("add", ".");

        Assert.Matches(@"plain copies of the secrets of prod: \S*a.txt\W+(and )?\S*b.yml\.", Fail(Secured, "--check"));
    }

    [Fact]
    public void encrypting_uncovers_no_plain_copy()
    {
        Succeed(Secured, "--new-cluster");
        Write("management.token.bak", Read("management.token"));

        Says("management.token.bak", Fail(Secured, "--vault-password-file", Scratch.Write("password", "horse\n")));
    }

    [Fact]
    public void a_secret_of_the_cluster_does_not_reach_the_bundle()
    {
        const string Inventory = Secured + "deploy: { secrets: keys }\n";
        Succeed(Inventory, "--new-cluster");
        Scratch.Write("note", Read("management.token"));
        Scratch.Write("prod.yml", Inventory + "files: { note: { source: note, dest: /etc/note } }");

        Says("has the cluster's secret `management.token`", Build().Out);
    }

    [ConditionalFact("git")]
    public void an_ignored_file_reaches_only_an_ignored_bundle()
    {
        Git("init", "-q");
        Scratch.Write("private", "anything\n");
        Scratch.Write("prod.yml", Secured + "files: { own: { source: private, dest: /etc/own } }");
        Scratch.Write(".git/info/exclude", "/private\n");
        Assert.Equal(0, Build().ExitCode);

        Scratch.Write(".gitignore", "/private\n/output\n");
        Assert.Equal(0, Build().ExitCode);

        Scratch.Write(".gitignore", "/private\n");
        Says("because of the pattern `/private` at `.gitignore:1`", Build().Out);

        Git("add", "--force", "private");
        Assert.Equal(0, Build().ExitCode);
    }

    [ConditionalTheory("git")]
    [InlineData("/login\n*.json\n", "", 1)]
    [InlineData("/login\n**/etc/app/credential\n", "", 0)]
    [InlineData("/login\n**/web1/rootfs/etc/app/credential\n", "", 1)]
    [InlineData("/login\n", "output/** filter=git-crypt\n", 1)]
    [InlineData("", "login filter=git-crypt\n", 1)]
    [InlineData("", "login filter=git-crypt\ncredential filter=git-crypt\n", 0)]
    [InlineData("", "login filter=git-crypt-ops\ncredential filter=git-crypt\n", 1)]
    [InlineData("/output\n", "login filter=git-crypt\n", 0)]
    public void a_protected_file_reaches_only_files_that_are_protected_too(string ignored, string filters, int exitCode)
    {
        Git("init", "-q");
        Scratch.Write(".gitignore", ignored);
        Scratch.Write(".gitattributes", filters);
        Scratch.Write("prod.yml", Secured + "files: { own: { source: login, dest: /etc/app/credential } }");
        // The second has the form of a secret, which must not matter.
        foreach (var text in (string[])["Zebra9911xq\n", "password = Zebra9911xq\n"])
        {
            Scratch.Write("login", text);
            var build = Build();
            Assert.True(build.ExitCode == exitCode, build.Out + build.Error);
            Assert.Equal(exitCode, Regex.Count(build.Out, "error secret-in-bundle: .*login.*, but its content"));
        }
    }

    [ConditionalTheory("git")]
    [InlineData("kv: { shop/login: { file: private.yml } }", "anything", "/output/prod/cluster")]
    [InlineData("extends: private.yml", "agent: { log_level: debug }", "/output")]
    [InlineData(
        "hosts_from: { file: private.yml, vars: [pin] }\nagent: { node_meta: { a: '${vars.pin}' } }\nvars: { pin: x }",
        """{ "web9": { "address": "10.0.1.9", "pin": "zebra-stripes" } }""",
        "/output/prod/hosts/dc1/web9"
    )]
    public void each_way_from_an_ignored_file_into_the_bundle_is_checked(string keys, string text, string destination)
    {
        var clients = keys.Contains("hosts_from", StringComparison.Ordinal) ? "clients: { hosts_from: {} }," : "";
        const string Servers = "servers: { hosts: { s1: { address: 10.0.0.1 } } }";
        var datacenters = $"datacenters: {{ dc1: {{ {clients} {Servers} }} }}";
        Git("init", "-q");
        Scratch.Write("private.yml", text);
        Scratch.Write("prod.yml", $"consul: {{ version: 2.1.1 }}\nacl: false\n{keys}\n{datacenters}");

        Scratch.Write(".gitignore", "/private.yml\n");
        Says("Git ignores", Build().Out);

        Scratch.Write(".gitignore", $"/private.yml\n{destination}\n");
        Assert.Equal(0, Build().ExitCode);
    }

    [ConditionalFact("git")]
    public void a_file_of_a_filter_builds_if_it_is_no_secret()
    {
        const string Files = "files: { own: { source: motd, dest: /etc/motd } }";
        Git("init", "-q");
        Scratch.Write("motd", "Welcome\n");
        Scratch.Write(".gitattributes", "motd filter=keywords\n");
        Scratch.Write("prod.yml", Secured + Files);
        Assert.Equal(0, Build().ExitCode);

        Scratch.Write(".gitattributes", "motd filter=git-crypt\n");
        Scratch.Write("prod.yml", Secured + "# consulgen:ignore secret-in-bundle it is public\n" + Files);
        Assert.Equal(0, Build().ExitCode);
    }

    [ConditionalTheory("git")]
    [InlineData("source: login", "login")]
    [InlineData("text: '{{ vars.pin | upcase }}'", "hosts.json")]
    [InlineData("text: x }, other: { dest: /etc/app/b, text: '${vars.pin}'", "hosts.json")]
    public void a_plan_shows_no_value_that_git_encrypts(string content, string origin)
    {
        Git("init", "-q");
        Scratch.Write(".gitattributes", $"{origin} filter=git-crypt\noutput/** filter=git-crypt\n");
        Scratch.Write("prod.yml", WithListedHost($"files: {{ own: {{ dest: /etc/app/a, {content} }} }}"));
        WriteValue("zebra-before");
        Git("add", ".");
        Git("-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "first");
        WriteValue("zebra-after");

        var plan = Tool.Run("plan", Scratch["prod.yml"], "--base", "HEAD", "-o", Scratch["output"]).Out;

        Says("files./etc/app/", plan);
        Assert.DoesNotContain("zebra", plan, StringComparison.OrdinalIgnoreCase);

        void WriteValue(string value)
        {
            Scratch.Write("login", value + "\n");
            Scratch.Write("hosts.json", $$"""{ "web9": { "address": "10.0.1.9", "pin": "{{value}}" } }""");
            Assert.Equal(0, Build().ExitCode);
        }
    }

    [ConditionalTheory("git")]
    [InlineData("kv: { shop/motto: { file: private.yml } }", "motto VALUE", "~ key shop/motto")]
    [InlineData("extends: private.yml", "agent: { node_meta: { a: VALUE } }", "(hidden)")]
    [InlineData("extends: private.yml\nagent: { node_meta: { a: 'x-${vars.v}' } }", "vars: { v: VALUE }", "(hidden)")]
    [InlineData("templates: { consul.service: private.yml }", "UNIT# VALUE", "(hidden)")]
    public void a_plan_shows_no_text_of_another_file_that_git_encrypts(string keys, string text, string shown)
    {
        Git("init", "-q");
        Scratch.Write(".gitattributes", "private.yml filter=git-crypt\noutput/** filter=git-crypt\n");
        Scratch.Write("prod.yml", Secured + keys);
        WriteValue("zebra-before");
        Git("add", ".");
        Git("-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "first");
        WriteValue("zebra-after");

        var plan = Tool.Run("plan", Scratch["prod.yml"], "--base", "HEAD", "-o", Scratch["output"]).Out;

        Says(shown, plan);
        Assert.DoesNotContain("zebra", plan, StringComparison.Ordinal);

        void WriteValue(string value)
        {
            var unit = Tool.Run("template", "consul.service").Out;
            Scratch.Write("private.yml", text.Replace("VALUE", value).Replace("UNIT", unit) + "\n");
            Assert.Equal(0, Build().ExitCode);
        }
    }

    [ConditionalFact("git")]
    public void a_filter_of_liquid_does_not_hide_a_protected_value()
    {
        Git("init", "-q");
        Scratch.Write(".gitignore", "hosts.json\n*.env\n");
        Scratch.Write("hosts.json", """{ "web9": { "address": "10.0.1.9", "pin": "zebra-stripes" } }""");
        const string Plain = "a: { dest: /etc/a.env, text: '{{ vars.pin }}' }";
        Scratch.Write("prod.yml", WithListedHost($"files: {{ {Plain} }}"));
        Assert.Equal(0, Build().ExitCode);

        const string Encoded = "b: { dest: /etc/b, text: '{{ vars.pin | base64_encode }}' }";
        Scratch.Write("prod.yml", WithListedHost($"files: {{ {Plain}, {Encoded} }}"));
        Assert.Matches("error encrypted-variable: .*rootfs/etc/b`", Build().Out);
    }

    [Theory]
    [InlineData("$ANSIBLE_VAULT;1.1;AES256\n3132\n", "Ansible Vault has encrypted it")]
    [InlineData("\ufeff$ANSIBLE_VAULT;1.2;AES256;prod\r\n3132\r\n", "Ansible Vault has encrypted it")]
    [InlineData("\0GITCRYPT\0abc", "git-crypt unlock")]
    public void no_host_gets_ciphertext(string text, string expected)
    {
        File.WriteAllText(Scratch["rclone.conf"], text);
        Scratch.Write("prod.yml", Secured + "files: { own: { source: rclone.conf, dest: /etc/rclone.conf } }");

        var build = Build();
        Assert.Equal(1, build.ExitCode);
        Says(expected, build.Out);
    }

    [ConditionalFact("git")]
    public void a_copy_of_an_export_fails_the_check_without_the_secrets()
    {
        Git("init", "-q");
        Succeed(Secured, "--new-cluster");
        Assert.Equal(0, Tool.Run("export", Scratch["prod.yml"], "--secrets", Keys, "-o", Scratch["export"]).ExitCode);
        Directory.Delete(Keys, recursive: true);
        Scratch.Write("shop/secrets.json", $$"""{ "tenant": "{{Uuid}}" }""");
        Scratch.Write("example.management.token", $"{Guid.Empty}\n");
        Git("add", ".");
        Assert.DoesNotContain("plain copies", Check(), StringComparison.Ordinal);

        foreach (var name in (string[])["secrets.json", "tls/agent-key.pem"])
        {
            var copy = "roles/web1-" + Path.GetFileName(name);
            Scratch.Write(copy, File.ReadAllText(Scratch["export/web1/rootfs/etc/consul.d/" + name]));
            Git("add", copy);
            Assert.Matches($@"plain copies of the secrets of prod: \S*{copy}\.", Check());
            Git("rm", "-qf", copy);
        }

        string Check() => Tool.Run("check", Scratch["prod.yml"], "-o", Scratch["output"]).ToString();
    }

    [ConditionalFact("git")]
    public void git_ignores_a_copy_of_an_exported_host()
    {
        Git("init", "-q");
        Succeed(Secured, "--new-cluster");
        Assert.Equal(0, Tool.Run("export", Scratch["prod.yml"], "--secrets", Keys, "-o", Scratch["export"]).ExitCode);
        Directory.Move(Scratch["export/web1"], Scratch["web1"]);

        Git("check-ignore", "web1/install.conf");
    }

    private static string WithListedHost(string keys) =>
        Presets + $$"""
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts_from: { file: hosts.json, vars: [pin] }, {{keys}} }
            """;

    private ProgramResult Build() => Tool.Run("build", Scratch["prod.yml"], "-o", Scratch["output"]);

    private void Git(params string[] arguments)
    {
        var ran = Run.Program("git", arguments, directory: Scratch.Path);
        Assert.True(ran.ExitCode == 0, ran.ToString());
    }
}
