namespace ConsulGen.Tests.Commands;

/// <summary>A secret changes only on purpose.</summary>
public sealed class SecretsRotationTests : SecretsFixture
{
    private const string WithPassword = $$"""
        secrets: { password: { env: PASSWORD } }
        agent: { http_config: { response_headers: { a: { secret: password } } } }
        {{Secured}}
        """;

    private static readonly string[] Kinds =
    [
        "index.json",
        "ca.pem",
        "ca-key.pem",
        "next-ca-key.pem",
        "gossip.key",
        "management.token",
        "tokens/",
        "values/",
        "previous/",
        "hosts/dc1/web1.pem",
        "hosts/dc1/web1-key.pem",
    ];

    public static TheoryData<string> KindsOfFiles => [.. Kinds];

    [Fact]
    public void an_export_says_that_a_new_gossip_key_needs_apply()
    {
        Succeed(Secured, "--new-cluster");
        Assert.DoesNotContain("gossip key", Export(), StringComparison.Ordinal);

        Succeed(Secured, "--rotate", "gossip.key");
        Assert.Matches("The gossip key is new.*consulgen apply", Export());

        string Export() => Tool.Run("export", Scratch["prod.yml"], "--secrets", Keys, "-o", Scratch["export"]).Error;
    }

    [Fact]
    public void a_dropped_management_token_is_retired()
    {
        Succeed(Secured, "--new-cluster");
        var dropped = new List<string>();
        for (var i = 0; i < 2; i++)
        {
            dropped.Add(Read("management.token"));
            Succeed(Secured, "--rotate", "management.token");
            Says("isn't finished", Fail(Secured, "--rotate", "management.token"));
            Succeed(Secured, "--drop-previous", "management.token");
        }

        Succeed(Secured);
        var files = Files().Keys.Where(file => file.StartsWith("retired/", StringComparison.Ordinal)).ToList();
        var retired = files.SelectMany(file => JsonNode.Parse(Read(file))!.AsObject()).Select(p => $"{p.Value}");
        Assert.Equal(dropped.Order(), retired.Order());
        Write(files[0], "{}");
        Says(files[0], Fail(Secured));
    }

    [Fact]
    public void a_cluster_has_the_state_key_before_it_switches_to_the_api()
    {
        Succeed(Secured, "--new-cluster");
        var key = Read("state.key");
        Succeed("deploy: { api: 'https://consul.example.org' }\n" + Secured);
        Assert.Equal(key, Read("state.key"));
    }

    [Theory]
    [SampleData(nameof(KindsOfFiles))]
    public void a_damaged_file_is_an_error_that_names_it(string kind)
    {
        Create();
        var other = Read(FindFile(kind));
        Directory.Delete(Keys, recursive: true);
        Create();
        Variables.Clear();
        var file = FindFile(kind);
        var own = Read(file);
        // A conflict between two whole indexes can be repaired.
        var theirs = kind == "index.json" ? other[..^9] : other;
        string[] damages =
        [
            "",
            own[..(own.Length / 2)],
            $"<<<<<<< HEAD\n{own}\n=======\n{theirs}\n>>>>>>> theirs\n",
            other,
            .. Kinds.Where(k => k != kind).Select(FindFile).Select(Read),
        ];
        foreach (var damaged in damages)
        {
            Write(file, damaged);
            var message = Fail(WithPassword);
            // An index of another cluster with the same name shows as files that don't match it.
            Says(file == "index.json" && damaged == other ? Keys : Path.GetFileName(file), message);
        }

        void Create()
        {
            Variables["PASSWORD"] = "hunter2";
            Succeed(WithPassword, "--new-cluster");
            Succeed(WithPassword, "--rotate", "ca");
        }
    }

    [Theory]
    [InlineData("gossip.key", "--rotate gossip.key")]
    [InlineData("tokens.json", "--rotate dc1.web1.agent")]
    [InlineData("management.token", "Restore it")]
    public void a_lost_secret_does_not_come_back_by_itself(string file, string advice)
    {
        Succeed(Secured, "--new-cluster");
        Delete(FindFile(Path.GetFileNameWithoutExtension(file)));
        Says(advice, Fail(Secured));
        Assert.Equal(file == "management.token" ? 1 : 0, Secrets(Secured, "--rotate", file).ExitCode);
    }

    [Fact]
    public void a_lost_certificate_or_key_of_a_host_is_replaced()
    {
        Succeed(Secured, "--new-cluster");
        Delete("hosts/dc1/web1.pem", "hosts/dc1/web2-key.pem");
        Assert.Equal(
            ["replaced    certificate of web1: it is missing", "replaced    certificate of web2: its key is missing"],
            Succeed(Secured).Lines
        );
    }

    [Theory]
    [InlineData("gossip.key", "gossip.key")]
    [InlineData("management.token", "management.token")]
    [InlineData("dc1.web1.agent", "tokens.json#dc1.web1.agent")]
    [InlineData("web1", "hosts/dc1/web1-key.pem")]
    public void a_rotated_secret_keeps_its_previous_value_until_you_drop_it(string name, string reference)
    {
        Succeed(Secured, "--new-cluster");
        var (old, other) = (Read(reference), Read("tokens.json#dc1.web2.agent"));
        Says($"-o {Keys} --drop-previous {name}\n", Succeed(Secured, "--rotate", name).Error);
        Assert.NotEqual(old, Read(reference));
        Assert.Equal((old, other), (PlainSecrets.ReadPrevious(Keys, reference), Read("tokens.json#dc1.web2.agent")));
        Assert.Equal("", Succeed(Secured).Out);
        Says("isn't finished", Fail(Secured, "--rotate", name));

        var files = Files();
        string[] previous = reference.Contains('#', StringComparison.Ordinal) ? [] : [FindFile("previous/")];
        var asksToDeploy = Succeed(Secured, "--drop-previous", name).Error.Contains("Next,", StringComparison.Ordinal);
        Assert.Equal(reference.Contains("token", StringComparison.Ordinal), asksToDeploy);
        string[] retired = name == "management.token" ? [FindFile("retired/")] : [];
        Assert.Equal(["index.json", .. previous, .. retired], ChangedSince(files));
        Says("nothing to do", Succeed(Secured, "--drop-previous", name).Error);
    }

    [Fact]
    public void another_value_in_a_file_or_variable_needs_a_rotation()
    {
        const string Inventory = "secrets: { gossip_key: { env: KEY } }\n" + Secured;
        Succeed(Inventory, "--new-cluster");
        var old = Read("gossip.key");
        Variables["KEY"] = old;
        Says("Change it there first", Fail(Inventory, "--rotate", "gossip.key"));
        Variables["KEY"] = Key;
        Says("KEY has another value", Fail(Inventory));
        Succeed(Inventory, "--rotate", "gossip.key");
        Assert.Equal((Key, old), (Read("gossip.key"), PlainSecrets.ReadPrevious(Keys, "gossip.key")));

        Write("management.token", Uuid);
        Says("management.token is not the one in index.json", Fail(Inventory));
        Succeed(Inventory, "--rotate", "management.token");
        Assert.Equal(Uuid, Read("management.token"));
    }

    [Fact]
    public void a_forgotten_from_needs_a_cancel()
    {
        var (certificate, key) = CompanyCa();
        Scratch.Write("company/ca.pem", certificate);
        Scratch.Write("company/ca-key.pem", key);
        string[] rotate = ["--rotate", "ca", "--from", Scratch["company"]];
        Succeed(Secured, "--new-cluster");
        Succeed(Secured, "--rotate", "ca");

        Says("--cancel ca", Fail(Secured, rotate));
        Says("--from has no effect", Secrets(Secured, "--activate", "ca", "--from", Scratch["company"]).Error);
        Succeed(Secured, "--cancel", "ca");
        Succeed(Secured, rotate);
        Succeed(Secured, "--activate", "ca");
        Succeed(Secured, "--drop-previous", "ca");

        Assert.Equal(certificate, Read("ca.pem"));
    }

    [Fact]
    public void a_run_that_was_killed_after_its_commit_is_finished_and_not_advanced()
    {
        Succeed(Secured, "--new-cluster");
        var oldIndex = Files()["index.json"];
        Succeed(Secured, "--rotate", "all");
        var rotated = Files();
        Write(".committed/index.json", rotated["index.json"]);
        Write("index.json", oldIndex);

        var again = Tool.Run("secrets", Scratch[InventoryFile], "-o", Keys, "--rotate", "all");

        Assert.Equal(1, again.ExitCode);
        Says("--activate all", again.Error);
        Assert.Equal(rotated, Files());
    }

    [Fact]
    public void hosts_trust_a_new_ca_before_it_issues_their_certificates()
    {
        Succeed(Secured, "--new-cluster");
        var (files, old) = (Files(), Read("ca.pem"));
        Says("--activate ca\n", Succeed(Secured, "--rotate", "ca").Error);
        Assert.Equal(["ca.pem", "index.json", "next-ca-key.pem", FindFile("previous/")], ChangedSince(files));
        var next = Edit(Read("ca.pem"), old + "\n", "");
        Assert.Equal("", Succeed(Secured).Out);
        Says("The old CA still issues", Fail(Secured, "--drop-previous", "ca"));

        Says("server1, web1, web2: another CA issued it", Succeed(Secured, "--activate", "ca").Out);
        Assert.Equal($"{next}\n{old}", Read("ca.pem"));
        Assert.Equal("dropped     previous value of ca.pem\n", Succeed(Secured, "--drop-previous", "ca").Out);
        Assert.Equal(next, Read("ca.pem"));
        Assert.Equal(files.Keys, Files().Keys);
    }
}
