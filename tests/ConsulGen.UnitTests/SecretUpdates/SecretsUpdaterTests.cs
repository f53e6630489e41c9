using System.Security.Cryptography.X509Certificates;
using ConsulGen.Secrets;
using static ConsulGen.Secrets.RotationStep;

namespace ConsulGen.Tests.SecretUpdates;

/// <summary>Tests the library with files in memory. The integration tests run its commands.</summary>
public sealed class SecretsUpdaterTests
{
    private const string Certificate = "hosts/dc1/web1.pem";
    private const string Key = "hosts/dc1/web1-key.pem";
    private const string GossipKey = "MDEyMzQ1Njc4OWFiY2RlZg==";

    private static readonly SecretsRequest Request = new(new Variables(), "consulgen secrets", "consulgen prepare");

    private Dictionary<string, string> _files = [];
    private Topology _topology = Compile(clients: [1]);
    private DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private AnsibleVault? _vault;

    private StoredSecrets Stored => new(new MemoryDirectory(_files), _vault);

    [Fact]
    public void only_a_new_cluster_gets_its_first_secrets()
    {
        var problem = Assert.Single(Refuse(Request));
        Assert.StartsWith("secrets lacks: gossip.key, management.token, ca.pem.", problem, StringComparison.Ordinal);

        var update = Create();
        Assert.True(update.HasFirstSecrets);
        Assert.All(update.Changes, change => Assert.Equal(SecretAction.Created, change.Action));
        Assert.Equal(_now.AddDays(365).UtcDateTime, update.Status.FirstExpiry);
        Assert.Empty(Apply(Request).Files);
    }

    [Fact]
    public void a_certificate_is_renewed_70_days_before_it_expires_and_keeps_its_key()
    {
        Create();
        _now = _now.AddDays(294);
        Assert.Empty(Apply(Request).Files);
        Assert.Empty(SecretsChecker.Check(_topology, Stored, _now, Request.RenewBefore).Problems);

        _now = _now.AddDays(1);
        Assert.Equal(2, SecretsChecker.Check(_topology, Stored, _now, Request.RenewBefore).Problems.Count);
        Assert.Equal(["hosts/dc1/server1.pem", Certificate, "index.json"], ListPaths(Apply(Request)));
    }

    [Fact]
    public void the_ca_is_rotated_in_three_steps()
    {
        Create();
        var oldCa = Assert.Single(ListTrustedCas());

        var first = Apply(Step(Rotate, "ca"));
        var newCa = Assert.Single(ListTrustedCas(), ca => ca != oldCa);
        Assert.Equal([oldCa, newCa], ListTrustedCas());
        Assert.Equal(oldCa, ReadIssuer());
        Assert.Equal(Activate, Assert.Single(first.Status.Rotations).NextStep);

        var second = Apply(Step(Activate, "ca"));
        Assert.Equal([newCa, oldCa], ListTrustedCas());
        Assert.Equal(newCa, ReadIssuer());
        Assert.Equal(DropPrevious, Assert.Single(second.Status.Rotations).NextStep);

        var third = Apply(Step(DropPrevious, "ca"));
        Assert.Equal([newCa], ListTrustedCas());
        Assert.Empty(third.Status.Rotations);
        Assert.False(Stored.Directory.Has("previous"));
    }

    [Theory]
    [InlineData("gossip.key", "gossip.key", false)]
    [InlineData("management.token", "management.token", true)]
    [InlineData("dc1.web1.agent", "dc1.web1.agent", true)]
    [InlineData("web1", Key, false)]
    public void a_rotation_must_end_before_the_next_one(string name, string secret, bool endNeedsDeployment)
    {
        Create();
        var before = Read(secret);
        Assert.Equal(name, Assert.Single(Apply(Step(Rotate, name)).Status.Rotations).Name);
        Assert.NotEqual(before, Read(secret));

        var problem = Assert.Single(Refuse(Step(Rotate, name)));
        Assert.Contains("isn't finished", problem, StringComparison.Ordinal);
        Assert.Equal(endNeedsDeployment, Apply(Step(DropPrevious, name)).NeedsDeployment);
    }

    [Theory]
    [InlineData("ca", Rotate, Activate)]
    [InlineData("ca", Rotate, Cancel)]
    [InlineData("ca", Rotate, Activate, DropPrevious)]
    [InlineData("all", Rotate, Activate)]
    [InlineData("all", Rotate, Activate, DropPrevious)]
    [InlineData("tokens.json", Rotate, DropPrevious)]
    public void a_repeated_later_step_changes_nothing(string name, params RotationStep[] steps)
    {
        Create();
        foreach (var step in steps)
            Assert.NotEmpty(Apply(Step(step, name)).Files);
        Assert.Empty(Apply(Step(steps[^1], name)).Files);
    }

    [Theory]
    [InlineData("ca", "wasn't replaced", "--activate ca", Rotate, Rotate)]
    [InlineData("all", "wasn't replaced", "--activate all", Rotate, Rotate)]
    [InlineData("ca", "wasn't replaced", "--drop-previous ca", Rotate, Activate, Rotate)]
    [InlineData("tokens.json", "wasn't replaced", "--drop-previous tokens.json", Rotate, Rotate)]
    [InlineData("ca", "no new CA", "--rotate ca", Activate)]
    [InlineData("ca", "no new CA", "--rotate ca", Rotate, Cancel, Activate)]
    [InlineData("ca", "no CA to cancel", "--rotate ca", Cancel)]
    [InlineData("ca", "no CA to cancel", "--rotate ca", Rotate, Activate, DropPrevious, Cancel)]
    [InlineData("ca", "already active", "--drop-previous ca", Rotate, Activate, Cancel)]
    [InlineData("ca", "still issues", "--activate ca", Rotate, DropPrevious)]
    [InlineData("ca", "no previous value", "--rotate ca", Rotate, Cancel, DropPrevious)]
    [InlineData("gossip.key", "no previous value", "--rotate gossip.key", DropPrevious)]
    public void a_step_out_of_order_names_the_right_one(
        string name,
        string error,
        string next,
        params RotationStep[] steps
    )
    {
        Create();
        foreach (var step in steps[..^1])
            Apply(Step(step, name));
        var problem = Assert.Single(Refuse(Step(steps[^1], name)));
        Assert.Contains(error, problem, StringComparison.Ordinal);
        Assert.Contains($"run: consulgen secrets {next}", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void a_cancel_restores_all_files_but_the_index_even_without_the_new_key()
    {
        Create();
        var before = _files.ToDictionary();
        Apply(Step(Rotate, "ca"));
        _files.Remove("next-ca-key.pem");

        Assert.True(Apply(Step(Cancel, "ca")).NeedsDeployment);

        Assert.Equal("index.json", Assert.Single(_files.Except(before)).Key);
        Assert.Equal(before.Count, _files.Count);
    }

    [Fact]
    public void a_merge_remembers_a_cancel()
    {
        Create();
        var ours = _files["index.json"];
        Apply(Step(Rotate, "ca"));
        Apply(Step(Cancel, "ca"));
        var theirs = _files["index.json"];
        _files["index.json"] = $"<<<<<<< HEAD\n{ours}=======\n{theirs}>>>>>>> other\n";
        Apply(Request);
        Assert.Equal(theirs, _files["index.json"]);
    }

    [Theory]
    [InlineData(Cancel, true)]
    [InlineData(Activate, false)]
    public void the_last_step_of_all_says_whether_the_old_ca_remains(RotationStep second, bool remains)
    {
        Create();
        Apply(Step(Rotate, "all"));
        Apply(Step(second, "ca"));
        var kept = Apply(Step(DropPrevious, "all")).Kept;
        Assert.Equal(remains, kept.Any(text => text.StartsWith("the old CA remains", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("ca")]
    [InlineData("all")]
    [InlineData("gossip.key")]
    [InlineData("web1")]
    public void a_directory_without_the_new_value_does_not_lead_to_a_generated_one(string name)
    {
        Create();
        var problem = Assert.Single(Refuse(Step(Rotate, name) with { From = new MemoryDirectory([]) }));
        Assert.Contains("--from", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void rotating_all_leaves_no_value_of_an_old_copy()
    {
        Create();
        var old = ListHashes();
        var rotate = Step(Rotate, "all");
        var drop = Step(DropPrevious, "all");

        Assert.True(Apply(rotate).Status.RotatesAll);
        var token = Read("management.token");
        Assert.Single(Refuse(drop));
        Apply(Step(Activate, "all"));
        Assert.Equal(token, Read("management.token"));
        Assert.Contains("--drop-previous all", Assert.Single(Refuse(rotate)), StringComparison.Ordinal);
        var end = Apply(drop);

        Assert.Empty(end.Status.Rotations);
        Assert.Empty(old.Intersect(ListHashes()));
        Assert.Single(ListTrustedCas());
        Apply(rotate);
        Assert.NotEqual(token, Read("management.token"));

        // The old management token is kept, so that a deployment can delete it.
        List<string> ListHashes() =>
            [
                .. from secret in SecretIndex.TryParse(_files["index.json"])!.Secrets
                where secret.Key.GroupOrFile != SecretFiles.Retired
                select secret.Value.Hash,
            ];
    }

    [Fact]
    public void rotating_all_does_not_mistake_another_rotation_for_its_first_step()
    {
        Create();
        Apply(Step(Rotate, "ca"));
        Assert.Contains("isn't finished", Refuse(Step(Rotate, "all"))[0], StringComparison.Ordinal);
    }

    [Fact]
    public void rotating_all_names_the_secrets_of_the_team()
    {
        _topology = Compile(clients: [1], gossip: "{ key: { secret: ours } }\nsecrets: { ours: { env: GOSSIP } }");
        Create();
        Assert.Contains("your own secrets: gossip.key", Apply(Step(Rotate, "all")).Kept);
        Assert.Equal(GossipKey, Read("gossip.key"));
    }

    [Theory]
    [InlineData("\"format\": 4", "a newer ConsulGen")]
    [InlineData("\"format\": 3, \"other\": 1", "damaged")]
    public void an_index_with_unknown_parts_is_not_rewritten(string fields, string problem)
    {
        Create();
        _files["index.json"] = _files["index.json"].Replace("\"format\": 3", fields, StringComparison.Ordinal);
        Assert.Contains(problem, Assert.Single(Refuse(Request)), StringComparison.Ordinal);
    }

    [Fact]
    public void an_unknown_name_is_a_usage_error()
    {
        var update = SecretsUpdater.Update(_topology, Stored, Step(Rotate, "gosip.key"), _now);
        Assert.True(Assert.Single(update.Problems).IsUsageError);
    }

    [Fact]
    public void all_problems_are_returned_and_a_lost_secret_is_not_replaced()
    {
        Create();
        _files["gossip.key"] = GossipKey;
        _files.Remove("management.token");
        _files[Key] = "damaged";
        var subjects = Refuse(Request).Select(message => message.Split(' ')[0]);
        Assert.Equal(["secrets/gossip.key", "secrets/management.token", "secrets/" + Key], subjects);
    }

    [Fact]
    public void a_damaged_index_is_a_problem_and_no_exception()
    {
        _files["index.json"] = "{";
        Assert.Single(Refuse(Request));
        Assert.Single(SecretsChecker.Check(_topology, Stored, _now, TimeSpan.Zero).Problems);
        Assert.Single(SecretsChecker.CheckAgainstInventory(_topology, Stored.Directory));
        Assert.Single(SecretsReader.Read(_topology, Stored, "gossip.key", "").Problems);
    }

    [Fact]
    public void a_removed_host_loses_its_secrets()
    {
        Create();
        _topology = Compile(clients: [2]);
        Assert.NotEmpty(SecretsChecker.CheckAgainstInventory(_topology, Stored.Directory));
        var update = Apply(Request);
        Assert.Null(update.Files[Key]);
        Assert.DoesNotContain("web1", _files["index.json"], StringComparison.Ordinal);
        Assert.Empty(SecretsChecker.CheckAgainstInventory(_topology, Stored.Directory));
    }

    [Fact]
    public void a_value_comes_from_the_source_that_the_inventory_names()
    {
        _topology = Compile(clients: [1], gossip: "{ key: { secret: ours } }\nsecrets: { ours: { env: GOSSIP } }");
        Assert.Contains(Create().Changes, change => change is { Action: SecretAction.TakenOver, Kind: "gossip.key" });
        Assert.Equal(GossipKey, Read("gossip.key"));
    }

    [Fact]
    public void a_merge_keeps_the_secrets_of_both_branches()
    {
        Create();
        var start = _files;
        var ours = AddHostOnBranch(2);
        var theirs = AddHostOnBranch(3);
        _files = ours.UnionBy(theirs, file => file.Key).ToDictionary();
        _files["index.json"] = $"<<<<<<< HEAD\n{ours["index.json"]}=======\n{theirs["index.json"]}>>>>>>> other\n";
        _topology = Compile(clients: [1, 2, 3]);

        var update = Apply(Request);
        Assert.Equal(SecretAction.Merged, Assert.Single(update.Changes).Action);
        Assert.Equal(["index.json"], ListPaths(update));

        Dictionary<string, string> AddHostOnBranch(int client)
        {
            _files = new(start);
            _topology = Compile(clients: [1, client]);
            Apply(Request);
            return _files;
        }
    }

    [Fact]
    public void a_renewal_decrypts_no_secret_of_a_host()
    {
        var passwords = new CountedPassword();
        _vault = new AnsibleVault(passwords);
        Assert.Empty(Create().PlainFiles);
        Assert.StartsWith("$ANSIBLE_VAULT;", _files[Key], StringComparison.Ordinal);
        Assert.Empty(SecretsChecker.CheckAgainstInventory(_topology, Stored.Directory));

        _now = _now.AddDays(340);
        Assert.Contains(Certificate, ListPaths(Apply(Request)));
        // These are ca-key.pem, gossip.key, management.token and state.key.
        Assert.Equal(4, passwords.Decryptions);
    }

    [Fact]
    public void an_edited_accessor_is_repaired()
    {
        _vault = new AnsibleVault(new CountedPassword());
        Create();
        var index = _files["index.json"];
        var accessor = SecretIndex.TryParse(index)!.Secrets.First(secret => secret.Key.IsToken).Value.Accessor;
        _files["index.json"] = index.Replace($"{accessor}", $"{Guid.Empty}", StringComparison.Ordinal);

        Assert.Equal(["index.json"], ListPaths(Apply(Request)));
        Assert.Equal(index, _files["index.json"]);
    }

    [Theory]
    [InlineData("\"gossip.key\"", "\"../gossip.key\"")]
    [InlineData("\"gossip.key\"", "\"state.key\"")]
    [InlineData("\"tokens/", "\"hosts/")]
    public void an_index_names_each_secret_once_and_only_its_own_files(string text, string replacement)
    {
        Create();
        Assert.Contains(SecretReference.GossipKey, SecretIndex.TryParse(_files["index.json"])!.Secrets.Keys);
        Assert.Null(SecretIndex.TryParse(_files["index.json"].Replace(text, replacement, StringComparison.Ordinal)));
    }

    private static Topology Compile(int[] clients, string gossip = "true")
    {
        var hosts = string.Join(", ", clients.Select(number => $"web{number}: {{ address: 10.0.1.{number} }}"));
        var yaml = $$"""
            consul: { version: 1.21.4 }
            gossip: {{gossip}}
            tls: {}
            acl: {}
            datacenters:
              dc1:
                servers: { hosts: { server1: { address: 10.0.0.1 } } }
                clients: { hosts: { {{hosts}} } }
            """;
        return Inputs.Compile(yaml).Topology;
    }

    private static SecretsRequest Step(RotationStep step, string name) => Request with { Step = step, Names = [name] };

    private static List<string> ListPaths(SecretsUpdate update) => [.. update.Files.Keys.Order(StringComparer.Ordinal)];

    private SecretsUpdate Create() => Apply(Request with { NewCluster = true });

    private SecretsUpdate Apply(SecretsRequest request)
    {
        var update = SecretsUpdater.Update(_topology, Stored, request, _now);
        Assert.Empty(update.Problems);
        foreach (var (path, text) in update.Files)
        {
            if (text is null)
                _files.Remove(path);
            else
                _files[path] = text;
        }

        return update;
    }

    /// <summary>Returns the problems of an update that must change no file.</summary>
    private List<string> Refuse(SecretsRequest request)
    {
        var update = SecretsUpdater.Update(_topology, Stored, request, _now);
        Assert.Empty(update.Files);
        return [.. update.Problems.Select(problem => problem.Message)];
    }

    private string Read(string name) => Assert.IsType<string>(SecretsReader.Read(_topology, Stored, name, "").Value);

    /// <summary>The key identifiers of the certificates in ca.pem.</summary>
    private List<string> ListTrustedCas()
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(_files["ca.pem"]);
        var identifiers = certificates.SelectMany(c => c.Extensions.OfType<X509SubjectKeyIdentifierExtension>());
        return [.. identifiers.Select(identifier => identifier.SubjectKeyIdentifier!)];
    }

    /// <summary>The key identifier of the CA that has issued the certificate of web1.</summary>
    private string ReadIssuer()
    {
        using var certificate = X509Certificate2.CreateFromPem(_files[Certificate]);
        var issuer = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single();
        return Convert.ToHexString(issuer.KeyIdentifier!.Value.Span);
    }

    private sealed class CountedPassword : IVaultPasswords
    {
        private readonly byte[] _password = "password"u8.ToArray();

        public int Decryptions { get; private set; }

        public IEnumerable<byte[]> ReadAll()
        {
            Decryptions++;
            return [_password];
        }

        public (string Label, byte[] Password) ReadForEncryption() => (AnsibleVault.DefaultLabel, _password);
    }

    private sealed class Variables : IExternalSecrets
    {
        public string? ReadVariable(string name) => name == "GOSSIP" ? GossipKey : null;

        public string RunCommand(SecretDefinition secret) => throw new NotSupportedException();

        public string? ReadOperatorToken() => null;

        public IEnumerable<(Agent, SecretValue, string)> ReadAgentFiles(IReadOnlyDirectory directory) => [];
    }
}
