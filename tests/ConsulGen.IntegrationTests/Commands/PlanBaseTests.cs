namespace ConsulGen.Tests.Commands;

/// <summary><c>plan --base</c> reads the whole old inventory from Git, or fails.</summary>
[Trait("Category", "Process")]
public sealed class PlanBaseTests : IDisposable
{
    private const string Hosts = """
        consul: { version: 2.1.0 }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    private readonly ScratchDirectory _repository = new();

    public void Dispose() => _repository.Dispose();

    [ConditionalFact("git")]
    public void a_change_behind_a_link_is_seen()
    {
        _repository.Write("shared/security.yml", "tls: {}\n");
        _repository.Write("prod/hosts.yml", Hosts);
        File.CreateSymbolicLink(_repository["prod/security.yml"], "../shared/security.yml");
        _repository.Write(".gitattributes", "shared export-ignore\n");
        _repository.Write("prod/unused.json", "{}");
        Commit();
        Assert.DoesNotContain("unused-file", Plan(0, "prod"), StringComparison.Ordinal);
        Assert.Matches(@"\ANo change since [0-9a-f]{7}\.", Plan(0, "prod"));

        _repository.Write("shared/security.yml", "gossip: null\n");
        Assert.Contains("error tls-changed", Plan(1, "prod/"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void another_case_of_the_path_hides_no_change()
    {
        _repository.Write("inventories/prod.yml", "tls: {}\n" + Hosts);
        Commit();
        _repository.Write("inventories/prod.yml", Hosts);

        // On a disk that ignores case, Git doesn't notice this, and the old path still exists.
        Directory.Move(_repository["inventories"], _repository["moved"]);
        Directory.Move(_repository["moved"], _repository["INVENTORIES"]);
        Assert.Contains("error tls-changed", Plan(1, "INVENTORIES/prod.yml"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void templates_come_from_the_revision_too()
    {
        _repository.Write(
            "inventories/prod.yml",
            "files: { motd: { dest: /etc/motd, template: motd.liquid } }\n" + Hosts
        );
        _repository.Write("inventories/motd.liquid", "old\n");
        Commit();
        _repository.Write("inventories/motd.liquid", "new\n");

        Assert.Contains("files./etc/motd", Plan(3, "inventories/prod.yml"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void new_deleted_and_moved_inventories_are_reported()
    {
        _repository.Write("inventories/gone.yml", Hosts.Replace("10.0.", "10.1.", StringComparison.Ordinal));
        _repository.Write("inventories/same.yml", Hosts.Replace("10.0.", "10.2.", StringComparison.Ordinal));
        _repository.Write("inventories/a.yml", "name: moved\nagent: { log_level: WARN }\n" + Hosts);
        Commit();
        File.Delete(_repository["inventories/gone.yml"]);
        File.Delete(_repository["inventories/a.yml"]);
        _repository.Write("inventories/b.yml", "name: moved\n" + Hosts);
        var otherHosts = Hosts.Replace("10.0.", "10.3.", StringComparison.Ordinal);
        _repository.Write("inventories/first.yml", "gossip: {}\n" + otherHosts);

        var plans = Plan(4, "inventories/*.yml");
        Assert.Equal(
            ["inventories/b.yml", "inventories/first.yml", "inventories/gone.yml"],
            plans.Split('\n').Where(line => Regex.IsMatch(line, @"^inventories/\w+\.yml$"))
        );
        Assert.Contains("log_level  WARN -> not set", plans, StringComparison.Ordinal);
        Assert.Contains("The inventory was deleted, but its cluster keeps running.", plans, StringComparison.Ordinal);
        var first = Plan(3, "inventories/first.yml");
        Assert.Contains("first.yml --new-cluster\n", first, StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void the_gate_fails_if_the_old_inventory_cannot_be_read()
    {
        _repository.Write("broken.yml", "datacenters: [\n");
        File.CreateSymbolicLink(_repository["dangling.yml"], "nowhere.yml");
        Commit();
        Git("update-index", "--add", "--cacheinfo", $"160000,{new string('1', 40)},module");
        Git("commit", "-qm", "submodule");
        File.Delete(_repository["dangling.yml"]);
        string[] paths = ["broken.yml", "dangling.yml", "module/prod.yml"];
        foreach (var path in paths)
        {
            _repository.Write(path, Hosts);
            Plan(2, path);
        }

        Plan(2, "never-existed.yml");
        Plan(2, "nothing/*.yml");
        Assert.Equal(2, Tool.Run("plan", "--base", "no-such-branch", _repository["broken.yml"]).ExitCode);
        Assert.Contains(
            "There is no revision origin/main. Run `git fetch origin main:refs/remotes/origin/main`.",
            Tool.Run("plan", "--base", "origin/main", _repository["broken.yml"]).Error,
            StringComparison.Ordinal
        );
    }

    [ConditionalFact("git")]
    public void bases_and_hosts_come_from_the_revision_too()
    {
        const string servers = """{"s1": "10.0.0.1", "s2": "10.0.0.2", "s3": "10.0.0.3"}""";
        _repository.Write("envs/base.yml", "extends: ../root.yml\ndatacenters: {dc1: {servers: {hosts_from: {}}}}");
        _repository.Write("root.yml", "consul: { version: 2.1.0 }\nacl: false\nagent: { log_level: INFO }");
        _repository.Write("envs/prod.yml", "extends: base.yml\nhosts_from: { file: prod.json }");
        _repository.Write("envs/prod.json", servers);
        Commit();
        Assert.Equal("", Plan(0, "envs/*.yml"));

        _repository.Write("root.yml", "consul: { version: 2.1.0 }\nacl: false\nagent: { log_level: WARN }");
        _repository.Write("envs/prod.json", servers.Replace('3', '4'));
        var plan = Plan(3, "envs/*.yml");
        Assert.Contains("log_level", plan, StringComparison.Ordinal);
        Assert.Contains("--prune s3", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("base.yml", plan, StringComparison.Ordinal);

        Git("rm", "-q", "--cached", "envs/prod.json");
        Git("commit", "-qm", "without the export");
        Assert.Contains("The commit has no such file", Plan(2, "envs/prod.yml"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void a_build_solves_the_conflicts_of_a_bundle()
    {
        Build("");
        Commit();
        Git("checkout", "-qb", "other");
        Build("agent: { log_level: WARN }\nservices: { theirs: { port: 81 } }\n");
        Commit();
        Git("checkout", "-q", "-");
        Build("agent: { log_level: DEBUG }\nservices: { ours: { port: 82 } }\n");
        Commit();
        string[] merge = ["-c", "user.name=test", "-c", "user.email=test@example.org", "merge", "other"];
        var merged = Run.Program("git", merge, directory: _repository.Path);
        Assert.Contains("conflict in output/prod/manifest.json", merged.Out, StringComparison.Ordinal);

        Build("agent: { log_level: WARN }\n");
        Assert.Empty(Directory.GetFiles(_repository["output"], "service-*", SearchOption.AllDirectories));
        Git("add", "prod.yml", "output/prod");
        Git("commit", "-qm", "merged");
        Git("diff", "--exit-code");
        string[] check = ["check-attr", "linguist-generated", "output/prod/install.sh"];
        Assert.Matches(": set$", Run.Program("git", check, directory: _repository.Path).Out);

        void Build(string settings)
        {
            var path = _repository.Write("prod.yml", Hosts + settings);
            var ran = Tool.Run("build", path, "-o", _repository["output"]);
            Assert.True(ran.ExitCode == 0, ran.ToString());
        }
    }

    [ConditionalFact("git")]
    public void a_renamed_file_is_the_same_cluster()
    {
        _repository.Write("prod.yml", Hosts);
        Commit();
        Git("mv", "prod.yml", "production.yml");

        Assert.Contains("Set `name: prod`.", Plan(1, "*.yml"), StringComparison.Ordinal);
        Assert.Contains("Set `name: prod`.", Plan(1, "production.yml"), StringComparison.Ordinal);
        _repository.Write("production.yml", "name: prod\n" + Hosts);
        Assert.Equal("", Plan(0, "*.yml"));

        _repository.Write("staging.yml", Hosts);
        Assert.Contains("warning inventories-overlap", Plan(3, "*.yml"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void a_renamed_file_with_the_same_name_is_the_same_cluster_on_other_servers()
    {
        _repository.Write("prod.yml", "name: prod\n" + Hosts);
        Commit();
        Git("rm", "-q", "prod.yml");
        _repository.Write("live.yml", "name: prod\n" + Hosts.Replace("10.0.0.", "10.0.9.", StringComparison.Ordinal));

        var plan = Tool.Run("plan", "--base", "HEAD", _repository["live.yml"]).Out;
        Assert.Contains("10.0.0.", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("starts a new cluster", plan, StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void a_name_of_both_a_tag_and_a_branch_is_refused()
    {
        CreateBranchBehindTrunk();
        Git("tag", "trunk");

        var ran = Tool.Run("plan", "--base", "trunk", _repository["prod.yml"]);
        Assert.Equal(2, ran.ExitCode);
        Assert.Contains("refs/heads/trunk or refs/tags/trunk", ran.Error, StringComparison.Ordinal);
        Assert.Contains("log_level", Plan(3, "prod.yml", "refs/heads/trunk"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void a_branch_is_compared_at_the_merge_base_and_a_tag_exactly()
    {
        CreateBranchBehindTrunk();

        var plan = Plan(3, "prod.yml", "trunk");
        Assert.Contains("This branch is behind trunk", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("consul.version", plan, StringComparison.Ordinal);
        Git("tag", "upgraded", "trunk");
        Assert.Contains("version-downgraded", Plan(1, "prod.yml", "upgraded"), StringComparison.Ordinal);
    }

    [ConditionalTheory("git")]
    [InlineData("origin/trunk", "--single-branch")]
    [InlineData("origin/trunk", "--no-single-branch")]
    [InlineData("HEAD^", "--single-branch")]
    public void the_printed_command_repairs_a_shallow_clone(string revision, string option)
    {
        CreateBranchBehindTrunk();
        Git("clone", "-q", "--depth=1", option, "file://" + _repository.Path, "clone");

        var error = Tool.Run("plan", "--base", revision, _repository["clone/prod.yml"]).Error;
        Git(["-C", "clone", .. error.Split('`')[1].Split(' ')[1..]]);
        Assert.Contains("log_level", Plan(3, "clone/prod.yml", revision), StringComparison.Ordinal);
    }

    [ConditionalTheory("git")]
    [InlineData("1:3", "1:5")]
    [InlineData("10.0.0.", "10.0.9.")]
    public void the_gate_fails_if_committed_secrets_do_not_fit_the_inventory(string before, string after)
    {
        const string Secured = "tls: true\nacl: true\n" + Hosts;
        _repository.Write("prod.yml", Secured);
        Consulgen(0, "prepare", "prod.yml", "--new-cluster");
        _repository.Write("prod.yml", Secured.Replace(before, after, StringComparison.Ordinal));
        Consulgen(0, "build", "prod.yml");
        Commit();
        Consulgen(0, "build", "prod.yml", "--check");

        Git("add", "--force", "secrets/prod/index.json");
        var advice = Consulgen(1, "build", "prod.yml", "--check").Error.Split("Run: consulgen ")[1].Trim();
        Assert.Equal("prepare prod.yml", advice);
        Consulgen(0, advice.Split(' '));
        Consulgen(0, "build", "prod.yml", "--check");
    }

    [ConditionalFact("git")]
    public void committed_secrets_of_removed_hosts_pass_the_gate_because_they_stay_until_the_deployment()
    {
        const string Secured = "tls: true\nacl: true\n" + Hosts;
        _repository.Write("prod.yml", Secured);
        Consulgen(0, "prepare", "prod.yml", "--new-cluster");
        Commit();
        Git("add", "--force", "secrets/prod/index.json");
        _repository.Write("prod.yml", Secured.Replace("1:3", "1:1", StringComparison.Ordinal));

        Consulgen(1, "build", "prod.yml", "--check");
        Consulgen(0, "build", "prod.yml");
        Consulgen(0, "build", "prod.yml", "--check");
        Consulgen(0, "prepare", "prod.yml");
        Assert.Contains("s3.pem", File.ReadAllText(_repository["secrets/prod/index.json"]), StringComparison.Ordinal);
        Consulgen(0, "secrets", "prod.yml", "--drop-previous", "unused");
        Consulgen(0, "build", "prod.yml", "--check");

        // Now the hosts can't come back without new secrets.
        _repository.Write("prod.yml", Secured);
        Consulgen(0, "build", "prod.yml");
        Consulgen(1, "build", "prod.yml", "--check");
    }

    /// <summary>The branch trunk upgrades Consul, and the current branch changes a setting.</summary>
    private void CreateBranchBehindTrunk()
    {
        var old = Hosts.Replace("2.1.0", "1.22.7", StringComparison.Ordinal);
        _repository.Write("prod.yml", old);
        Commit();
        Git("checkout", "-qb", "trunk");
        _repository.Write("prod.yml", Hosts);
        Commit();
        Git("checkout", "-qb", "feature", "HEAD^");
        _repository.Write("prod.yml", old + "agent: { log_level: debug }\n");
        Commit();
    }

    private string Plan(int exitCode, string inventory, string revision = "HEAD") =>
        Consulgen(exitCode, "plan", "--base", revision, inventory, "--detailed-exitcode").Out;

    private ProgramResult Consulgen(int exitCode, params string[] arguments)
    {
        string[] command = [.. Tool.Program, .. arguments];
        var ran = Run.Program(command[0], command[1..], directory: _repository.Path);
        Assert.True(ran.ExitCode == exitCode, $"{string.Join(' ', arguments)}: {ran}");
        return ran;
    }

    private void Commit()
    {
        Git("init", "-q");
        Git("add", ".");
        Git("commit", "-qm", "old");
    }

    private void Git(params string[] arguments)
    {
        string[] author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
        var ran = Run.Program("git", [.. author, .. arguments], directory: _repository.Path);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }
}
