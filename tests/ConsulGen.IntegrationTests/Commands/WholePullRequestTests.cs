using System.Diagnostics.CodeAnalysis;
using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Commands;

/// <summary>The gates see the committed bundle, the committed secrets, the date, and their own settings.</summary>
/// <remarks>They run alone, because <c>secrets</c> in other tests would obey the current directory's pin.</remarks>
[Collection(nameof(OneAtATime))]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class WholePullRequestTests : IDisposable
{
    private const string Prod = "inventories/prod.yml";
    private const string ManifestPath = "output/prod/manifest.json";
    private const string Unit = "output/prod/hosts/dc1/s1/rootfs/etc/systemd/system/consul.service";
    private const string Config = "output/prod/hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl";
    private const string Client = "clients: { hosts: { web1: { address: 10.0.1.1 } } }, ";

    private const string Inventory = """
        consul: { version: 2.1.0 }
        gossip: true
        tls: true
        acl: {}
        agent: { log_level: INFO }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    private readonly ScratchDirectory _repository = new();

    public WholePullRequestTests()
    {
        _repository.Write(Prod, Inventory);
        Consulgen(0, $"prepare {Prod} --new-cluster");
        Git("init", "-q");
        Commit();
    }

    public void Dispose() => _repository.Dispose();

    [ConditionalTheory("git")]
    [InlineData(Unit, "RestartSec=", "RestartSec=4", @"(?s)- RestartSec=4.*~ s1 +restart.*Restart s1")]
    [InlineData(Unit, "Description=", "Description=Old ", "~ s1 +no restart")]
    [InlineData(Config, "INFO", "WARN", "~ s1 +reload")]
    [InlineData(Config, "/opt/consul", "/srv/consul", "~ s1 +restart")]
    [InlineData("output/prod/cluster/dc1/policies/dns.hcl", "\"read\"", "\"deny\"", @"(?s)dns\.hcl.*\+ .*read")]
    [InlineData(ManifestPath, "\"consulgen\": \"", "\"consulgen\": \"0.0.9-", @"ConsulGen 0\.0\.9\S* -> ")]
    [InlineData(ManifestPath, "\"consulgen\": \"", "\"consulgen\": \"0.0.9-", "(?s)To roll back.*--allow-downgrade")]
    public void what_another_version_wrote_is_not_checked(string path, string text, string old, string expected)
    {
        Assert.StartsWith("No change", Plan(0));
        Edit(path, text, old);
        Commit();
        Consulgen(0, $"build {Prod}");

        var plan = Plan(1);
        Assert.Contains("Not checked", plan);
        Assert.Matches(expected, plan);
    }

    [ConditionalFact("git")]
    public void the_committed_bundle_does_not_depend_on_what_is_staged()
    {
        Edit(Config, "INFO", "WARN");
        Git("rm", "-q", Unit);
        Commit();
        var plan = Plan(1);
        Assert.Contains("consul.service", plan);
        Assert.Contains("WARN", plan);

        // This changes one file, and adds the other.
        Consulgen(0, $"build {Prod}");
        Git("add", "--all");
        Assert.Equal(plan, Plan(1));

        // The index gets all sides of a merge conflict.
        Git("stash", "-q");
        Git("checkout", "-qb", "other");
        Edit(Config, "WARN", "DEBUG");
        Commit();
        Git("checkout", "-q", "-");
        Git("read-tree", "-m", "HEAD~", "HEAD", "other");
        Assert.Contains(Config, Git("ls-files", "--unmerged"));
        Assert.Equal(plan, Plan(1));

        Git("rm", "-rqf", "output");
        Assert.Equal(plan, Plan(1));
    }

    [ConditionalFact("git")]
    public void a_link_in_the_committed_bundle_is_not_followed_and_long_files_are_cut()
    {
        _repository.Write("private.txt", "planted\n");
        _repository.Write(Unit, string.Concat(Enumerable.Repeat("```\e[2J\n", 5000)));
        Commit();
        _repository.Write("target", "../../../../../../../../private.txt");
        Git("update-index", "--cacheinfo", $"120000,{Git("hash-object", "-w", "target").Trim()},{Config}");
        Git("commit", "-qm", "link");

        var plan = Plan(1, "--format markdown");
        Assert.DoesNotMatch("planted|\e", plan);
        Assert.InRange(plan.Split('\n').Length, 40, 150);
    }

    [ConditionalTheory("git")]
    [InlineData("build")]
    [InlineData("prepare")]
    public void an_older_version_replaces_no_newer_bundle(string command)
    {
        Edit(ManifestPath, Manifest.OwnVersion, "99.0.0");
        Assert.Contains("99.0.0", Consulgen(1, $"build --check {Prod}"));
        Assert.Contains("99.0.0", Consulgen(1, $"{command} {Prod}"));
        Consulgen(0, $"{command} {Prod} --allow-downgrade");
        Consulgen(0, $"build --check {Prod}");

        Edit(ManifestPath, "\"format\": ", "\"format\": 9");
        Assert.Contains("can't read", Consulgen(1, $"{command} {Prod} --allow-downgrade"));
    }

    [ConditionalFact("git")]
    public void each_step_of_a_rotation_passes_but_neither_two_steps_nor_a_revert()
    {
        foreach (var step in (string[])["--rotate", "--activate", "--drop-previous"])
        {
            Consulgen(0, $"secrets {Prod} {step} all");
            Assert.Contains("~ secret", Plan(0));
            Commit();
        }

        Assert.Contains("rotation-step-skipped", Consulgen(1, $"plan --base HEAD~2 {Prod}"));
        Git("revert", "--no-commit", "HEAD");
        Assert.Contains("go back to an older value", Plan(1));
    }

    [ConditionalFact("git")]
    public void an_older_version_changes_no_secrets()
    {
        Edit(ManifestPath, Manifest.OwnVersion, "99.0.0");
        Assert.Contains("99.0.0", Consulgen(1, $"secrets {Prod} --rotate ca"));
        Consulgen(0, $"secrets {Prod} --rotate ca --allow-downgrade");
    }

    [ConditionalFact("git")]
    public void a_cancel_passes_also_with_another_new_ca()
    {
        Consulgen(0, $"secrets {Prod} --rotate ca");
        Commit();
        Consulgen(0, $"secrets {Prod} --cancel ca");
        Assert.Contains("hosts trust only the old CA again", Plan(0));
        Consulgen(0, $"secrets {Prod} --rotate ca");
        Plan(0);
        Consulgen(0, $"secrets {Prod} --activate ca");
        Assert.Contains("error rotation-step-skipped", Plan(1));
    }

    [ConditionalTheory("git")]
    [InlineData("gossip.key")]
    [InlineData("dc1.s1.agent")]
    public void a_reverted_drop_is_blocked(string name)
    {
        Consulgen(0, $"secrets {Prod} --rotate {name}");
        Commit();
        Consulgen(0, $"secrets {Prod} --drop-previous {name}");
        Commit();
        Git("revert", "--no-commit", "HEAD");
        Assert.Contains($"a previous value back that was dropped: {name}", Plan(1));
    }

    [ConditionalFact("git")]
    public void a_file_and_the_index_must_change_together()
    {
        Consulgen(0, $"secrets {Prod} --rotate gossip.key");
        Commit();
        Git("checkout", "HEAD^", "--", "secrets/prod/gossip.key");
        Assert.Contains("? secret gossip.key", Plan(1));
        Assert.Contains("? secret gossip.key", Consulgen(0, $"plan --base HEAD^ {Prod}"));
    }

    [ConditionalFact("git")]
    public void a_new_file_that_was_left_out_is_blocked()
    {
        Consulgen(0, $"secrets {Prod} --rotate ca");
        File.Delete(_repository["secrets/prod/next-ca-key.pem"]);
        Assert.Contains("1 lost file, such as next-ca-key.pem", Plan(1));
    }

    [ConditionalFact("git")]
    public void the_plan_finds_the_secrets_from_another_directory()
    {
        string[] plan = ["plan", "--base", "HEAD", "prod.yml"];
        Consulgen(0, $"secrets {Prod} --rotate ca");
        Consulgen(0, $"secrets {Prod} --activate ca");
        Assert.Contains("error rotation-step-skipped", CurrentDirectory.Run(_repository["inventories"], plan).Out);
        Git("rm", "-rqf", "secrets");
        Assert.Contains("error secrets-replaced", CurrentDirectory.Run(_repository["inventories"], plan).Out);
    }

    [ConditionalFact("git")]
    public void a_reverted_removal_passes_after_the_command_of_its_plan()
    {
        Edit(Prod, "servers:", Client + "servers:");
        Consulgen(0, $"prepare {Prod}");
        Plan(0);
        Commit();
        Git("revert", "--no-edit", "HEAD");
        Git("revert", "--no-commit", "HEAD");

        var plan = Plan(1, "--format json");
        Assert.Contains("removed-secrets-return", plan);
        var help = $"{JsonNode.Parse(plan)!["risks"]![0]!["help"]}";
        Consulgen(0, Regex.Match(help, "`consulgen (.*?)`").Groups[1].Value.Replace("'", ""));

        Plan(0);
    }

    [ConditionalFact("git")]
    public void a_secret_from_before_a_shallow_history_is_not_checked()
    {
        _repository.Write(".git/shallow", Git("rev-parse", "HEAD"));
        Edit(Prod, "servers:", Client + "servers:");
        Consulgen(0, $"prepare {Prod}");
        Plan(0);
        Edit("secrets/prod/index.json", "\"created\": \"20", "\"created\": \"19");
        Assert.Contains("This shallow clone", Plan(1));
    }

    [ConditionalFact("git")]
    public void deleted_and_recreated_secrets_are_blocked()
    {
        Git("rm", "-q", "secrets/prod/gossip.key");
        Assert.Contains("1 lost file, such as gossip.key", Plan(1));
        Git("rm", "-rq", "secrets");
        Assert.Contains("error secrets-replaced", Plan(1));
        _repository.Write(Prod, Inventory + "deploy: { secrets: ../../elsewhere }\n");
        Assert.Contains("error secrets-replaced", Plan(1));
        _repository.Write(Prod, Inventory + "federation: none\n");
        Consulgen(0, $"secrets {Prod} --new-cluster");
        Assert.Contains("created again", Plan(1));
    }

    [ConditionalFact("git")]
    public void another_ca_file_without_a_rotation_is_not_checked()
    {
        const string Index = "secrets/prod/index.json";
        var hash = $"{JsonNode.Parse(File.ReadAllText(_repository[Index]))!["secrets"]!["ca.pem"]!["sha256"]}";
        Edit(Index, hash, $"{new string('0', 64)}\", \"replaces\": \"{hash[..16]}");
        Assert.Contains("? secret ca.pem", Plan(1));
    }

    [ConditionalFact("git")]
    public void no_repeated_option_is_dropped()
    {
        Consulgen(0, $"secrets {Prod} --rotate management.token --rotate=gossip.key");
        Assert.Contains("gossip.key, management.token", Plan(0));
        Assert.Contains("--output takes one value", Consulgen(2, $"build {Prod} -o a --output=b"));
    }

    [ConditionalTheory("git")]
    [InlineData(350, 0, "info certificates-expired")]
    [InlineData(370, 1, "warning certificates-expired")]
    public void certificates_are_compared_with_the_date(int days, int exitCode, string expected) =>
        Assert.Contains(expected, Plan(exitCode, $"--today {DateTime.UtcNow.AddDays(days):yyyy-MM-dd}"));

    [ConditionalTheory("git")]
    [InlineData("lint: { ignore: { grpc-unencrypted: later } }", "the ignored rule grpc-unencrypted")]
    [InlineData("lint: { severity: { grpc-unencrypted: info } }", "the lowered rule grpc-unencrypted")]
    [InlineData("# consulgen:ignore grpc-unencrypted later\nname: prod", "the ignored rule grpc-unencrypted")]
    [InlineData("risks: [{ accept: acl-loosened, reason: x, until: 2099-01-01 }]", "the accepted risk acl-loosened")]
    public void a_weaker_gate_is_not_checked_also_in_a_base(string setting, string subject)
    {
        _repository.Write("inventories/base.yml", setting + "\n");
        _repository.Write(Prod, "extends: base.yml\n" + Inventory);
        Assert.Contains("? " + subject, Plan(1));
        Commit();
        Assert.StartsWith("No change", Plan(0));
    }

    [ConditionalFact("git")]
    public void a_cluster_leaves_the_gate_only_with_its_bundle()
    {
        const string Job = "plan --base HEAD inventories/*.yml";
        _repository.Write("inventories/lab.yml", Inventory.Replace("10.0.", "10.1.", StringComparison.Ordinal));
        _repository.Write("other/shop.yml", Inventory.Replace("10.0.", "10.2.", StringComparison.Ordinal));
        _repository.Write("inventories/qa/main.yml", Inventory.Replace("10.0.", "10.3.", StringComparison.Ordinal));
        Consulgen(0, "build inventories/lab.yml other/shop.yml inventories/qa");
        Commit();
        Consulgen(0, Job);

        File.Delete(_repository[Prod]);
        _repository.Write("inventories/prod/main.yml", Inventory);
        Consulgen(0, "build inventories/prod");
        Assert.DoesNotContain("Stop its agents", Consulgen(1, Job));
        Consulgen(0, Job + " inventories/prod");
        Commit();
        Assert.Contains("is now `inventories/prod`", Consulgen(1, Job));
        Consulgen(0, "plan --base HEAD inventories/lab.yml");

        Git("rm", "-rq", "inventories/prod");
        Assert.Contains("delete `output/prod`", Consulgen(1, Job));
        Git("rm", "-rq", "output/prod");
        Consulgen(0, Job);
    }

    [ConditionalFact("git")]
    public void skipped_secrets_and_skipped_files_are_named()
    {
        Directory.CreateDirectory(_repository["infra"]);
        Git("mv", "inventories", "output", "secrets", "infra");
        var check = Consulgen(0, $"build --check -o infra/output infra/{Prod}");
        Assert.Contains("infra/secrets/prod wasn't checked", check);

        _repository.Write("infra/inventories/teams/web.yml", "services: { web: { port: 80 } }\n");
        Assert.Contains("teams/web.yml:1:1: warning unused-file", Consulgen(0, "lint infra/inventories"));
    }

    [ConditionalFact("git")]
    public void only_a_new_version_of_consul_is_an_upgrade()
    {
        Edit(Prod, "2.1.0", "2.1.99");
        Assert.Contains("upgrade-to-unknown-release", Plan(1));
        Consulgen(0, $"build {Prod}");
        Commit();
        Edit(Prod, "INFO", "WARN");
        Assert.DoesNotContain("upgrade-to-unknown-release", Consulgen(0, $"plan --base HEAD {Prod}"));
    }

    [ConditionalFact("git")]
    public void the_lock_of_a_run_is_no_uncommitted_change()
    {
        Git("rm", "-q", "secrets/prod/.gitignore");
        Commit();
        _repository.Write("secrets/prod/.lock", "");
        Assert.Matches("^[0-9a-f]+$", GitRevision.DescribeHead(_repository[Prod]));
        Edit(Prod, "INFO", "WARN");
        Assert.EndsWith("-dirty", GitRevision.DescribeHead(_repository[Prod]));
    }

    private string Plan(int exitCode, string options = "") =>
        Consulgen(exitCode, $"plan --base HEAD --fail-on warning {Prod} {options}".TrimEnd());

    private string Consulgen(int exitCode, string arguments)
    {
        var result = CurrentDirectory.Run(_repository.Path, arguments.Split(' '));
        Assert.True(result.ExitCode == exitCode, $"{arguments}: {result}");
        return result.Out + result.Error;
    }

    private void Edit(string path, string old, string next)
    {
        var text = File.ReadAllText(_repository[path]);
        Assert.Contains(old, text);
        _repository.Write(path, text.Replace(old, next, StringComparison.Ordinal));
    }

    /// <summary>The plan reads only the index, so these secrets needn't be encrypted.</summary>
    private void Commit()
    {
        Git("add", "--all", "--force");
        Git("commit", "-qm", "change");
    }

    private string Git(params string[] arguments)
    {
        string[] author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
        var result = Run.Program("git", [.. author, .. arguments], directory: _repository.Path);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Out;
    }
}
