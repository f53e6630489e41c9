using System.Diagnostics.CodeAnalysis;
using System.Xml.Linq;

namespace ConsulGen.Tests.Commands;

/// <summary><c>check</c> gives one verdict for the inventories, their bundles and their plans.</summary>
[Collection(CurrentDirectory.Name)]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class CheckTests : IDisposable
{
    private const string Shop = "inventories/shop.yml";

    private const string Inventory = """
        consul: { version: 2.1.1 }
        gossip: true
        tls: true
        acl: true
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { db: { port: 5432 } }
              uses: { services: [db] }
              hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }

        """;

    private readonly ScratchDirectory _repository = new();

    public CheckTests() => _repository.Write(Shop, Inventory);

    public void Dispose() => _repository.Dispose();

    [Fact]
    public void a_bundle_is_required_unless_the_command_says_otherwise()
    {
        Assert.Matches("(?s)^Blocked.*--no-bundle.*consulgen build " + Shop, Consulgen(1, "check"));
        Assert.StartsWith($"OK: `{Shop}`, no problems.\n", Consulgen(0, "check --no-bundle"));
        Assert.False(Directory.Exists(_repository["output"]));

        Consulgen(0, "build " + Shop);
        Assert.StartsWith($"OK: `{Shop}`, no problems, bundle up to date.\n", Consulgen(0, "check --fail-on warning"));
        Edit("5432", "5433");
        Assert.Matches("(?s)^Blocked.*changed +output/shop/.*service-db.hcl", Consulgen(1, "check"));
    }

    [Fact]
    public void a_passing_check_says_so_first_and_nothing_twice()
    {
        _repository.Write("inventory.yml", Inventory.Replace("10.0.", "10.1."));
        Consulgen(0, $"build inventory.yml {Shop}");
        Assert.Equal(
            "OK: 2 inventories, no problems, bundles up to date.\nTo see what a change does, add `--base main`.\n",
            Consulgen(0, "check")
        );
    }

    [Fact]
    public void a_check_that_passes_with_warnings_counts_them_and_shows_each_once()
    {
        _repository.Write("inventory.yml", Inventory.Replace("10.0.", "10.1."));
        Edit("[db]", "[db, missing]");

        var report = Consulgen(0, "check --no-bundle");

        Assert.StartsWith("OK: 2 inventories, 1 warning.\nTo see what a change does", report);
        Assert.Single(Regex.Matches(report, "(?m)^.*warning.*`missing"));
        Assert.StartsWith("Warning: ", Consulgen(1, "check --no-bundle --fail-on warning"));
    }

    [Fact]
    public void both_usual_places_are_checked_and_the_worst_verdict_comes_first()
    {
        _repository.Write("inventory.yml", Inventory.Replace("10.0.", "10.1."));
        Edit("1:3", "1:4");
        Assert.Matches(
            $"^Blocked: .+ \\(in `{Shop}`\\).\n  {Shop}: Blocked.*\n  inventory.yml: OK",
            Consulgen(1, "check --no-bundle")
        );

        File.Delete(_repository["inventory.yml"]);
        File.Delete(_repository[Shop]);
        Assert.Contains("consulgen init", Consulgen(2, "check"));
    }

    [ConditionalFact(Needs.Unix)]
    public void a_file_with_the_name_of_the_pattern_hides_no_inventory()
    {
        _repository.Write("inventories/*.yml", "name: decoy\n" + Inventory.Replace("10.0.", "10.1."));
        Edit("1:3", "1:4");
        Assert.Contains("even-server-count", Consulgen(1, "check --no-bundle inventories/*.yml"));
    }

    [Fact]
    public void the_commands_that_init_suggests_pass()
    {
        var suggested = Regex.Matches(Consulgen(0, "init"), "(?<=  consulgen ).*").Select(match => match.Value);
        Assert.StartsWith("OK: ", suggested.Select(command => Consulgen(0, command)).ToList()[^1]);
    }

    [Fact]
    public void plan_with_one_inventory_suggests_the_last_commit() =>
        Assert.Contains($"`consulgen plan --base HEAD {Shop}`", Consulgen(2, "plan " + Shop));

    [Fact]
    public void a_typo_beside_a_range_is_a_finding()
    {
        Edit("0.[1:3]\" }", "0.[1:3]\" }, s1: { zoen: a }");
        Assert.Contains("error unknown-key", Consulgen(1, "check"));
    }

    [Fact]
    public void lint_fixes_the_spelling_of_consuls_api()
    {
        Edit("port: 5432", "Port: 5432, EnableTagOverride: false");
        Consulgen(0, "lint --fix " + Shop);
        Assert.Contains("{ port: 5432, enable_tag_override: false }", File.ReadAllText(_repository[Shop]));
    }

    [Fact]
    public void a_baseline_hides_warnings_but_no_errors()
    {
        Edit("[db]", "[db, missing]");
        Assert.StartsWith("Warning", Consulgen(1, "check --no-bundle --fail-on warning"));
        Consulgen(0, $"lint {Shop} --baseline lint.json --write-baseline");
        Consulgen(0, "check --no-bundle --fail-on warning --baseline lint.json");

        Edit("1:3", "1:4");
        Consulgen(0, $"lint {Shop} --baseline lint.json --write-baseline");
        Assert.StartsWith("Blocked", Consulgen(1, "check --no-bundle --baseline lint.json"));
    }

    [Fact]
    public void a_failed_run_leaves_no_earlier_verdict()
    {
        Consulgen(0, "check --no-bundle --reports out");
        _repository.Write(Shop, "datacenters: [");
        Consulgen(2, "check --reports out");
        Assert.StartsWith("## ⛔ Blocked", File.ReadAllText(_repository["out/comment.md"]));
        Consulgen(2, "check missing.yml --reports out");
        Assert.Empty(Directory.GetFiles(_repository["out"]));
    }

    [Fact]
    public void a_base_and_the_inventory_that_extends_it_share_one_compilation()
    {
        string[] paths = [_repository.Write("inventories/base.yml", "ui: true"), _repository[Shop]];
        Edit("gossip:", "extends: base.yml\ngossip:");
        var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null);
        var loader = new InventoryLoader(paths, Profile.Default, context);
        Assert.Same(loader.Load(paths[0]).Single().Inventory, loader.Load(paths[1]).Single().Inventory);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(100)]
    public void a_comment_fits_and_has_each_verdict(int count)
    {
        var next = Inputs.Compile($"{Inventory}kv: {{ key: {new string('ü', 30)} }}");
        var plan = Planner.CreatePlan(Inputs.Compile(Inventory), next)!;
        var results =
            from i in Enumerable.Range(0, count)
            let changes = Enumerable.Repeat(plan.Changes[0] with { Summary = $"{i}" }, 3000)
            select new InventoryResult($"{i}.yml", next) { Plan = plan with { Changes = [.. changes] } };

        var comment = GateComment.Create(new GateResult(results, comparesBundles: true));

        Assert.InRange(Encoding.UTF8.GetByteCount(comment), 60_000, 65_000);
        Assert.Equal(count, Regex.Count(comment, @"(?m)^(Inventory:|- \S+) `\d+\.yml`"));
        Assert.Equal(Regex.Count(comment, "(?m)^```diff$"), Regex.Count(comment, "(?m)^```$"));
        Assert.EndsWith("The job's log has all of it.**\n", comment);
    }

    [ConditionalFact("git")]
    public void the_change_of_a_shared_file_appears_once_and_the_heading_has_the_worst_cause()
    {
        const string Test = "inventories/test.yml";
        const string Check = "check --base HEAD --no-bundle --format markdown";
        _repository.Write("common.yml", "config_entries: [{ kind: service-resolver, name: db, request_timeout: 30s }]");
        _repository.Write(Shop, "extends: ../common.yml\n" + Inventory);
        _repository.Write(Test, "extends: ../common.yml\n" + Inventory.Replace("10.0.", "10.1."));
        Commit();
        Edit("1:2", "1:3");
        Assert.StartsWith($"## ✅ Safe: adds 1 agent (in `{Shop}`).", Consulgen(0, Check));

        _repository.Write("common.yml", "config_entries: [{ kind: service-resolver, name: db, request_timeout: 45s }]");
        var comment = Consulgen(0, Check);
        Assert.Matches($@"^## ✅ Safe: .*`{Shop}`.*`{Test}`\)\.", comment);
        Assert.Single(Regex.Matches(comment, "30s -> 45s"));
        Assert.Single(Regex.Matches(comment, "restarts nothing"));
        Assert.Contains($"It shares 1 change with `{Shop}`, as shown above.", comment);

        Edit("{ db:", "{ other:");
        Assert.Matches($@"^## ⛔ Blocked: A program on .* would find no `db` \(in `{Shop}`\)", Consulgen(1, Check));
    }

    [ConditionalFact("git")]
    public void an_outdated_bundle_in_the_base_hides_no_change_of_a_firewall()
    {
        _repository.Write(Shop, Inventory + "firewall: nftables\nprometheus: { address: 10.0.9.1 }\n");
        Edit("tls: true", "tls: { https: true }");
        Edit("10.0.9.1", "10.0.9.1, scrape_agents: true");
        Consulgen(0, "build " + Shop);
        Edit("10.0.9.1", "10.0.9.7");
        Commit();
        Edit("10.0.9.7", "10.0.9.1");

        Assert.Contains("caller-locked-out", Consulgen(1, "check --base HEAD --fail-on warning"));
    }

    [ConditionalFact("git")]
    public void a_change_of_a_shared_file_appears_once_although_the_hosts_differ()
    {
        const string Common =
            "consul: { version: 1.22.7 }\nacl: false\nfiles: { motd: { dest: /etc/motd, text: TEXT } }\n";
        _repository.Write("common.yml", Common.Replace("TEXT", "hello"));
        foreach (var (name, address) in new[] { ("a", "10.0.0.1"), ("b", "10.1.0.1") })
        {
            var datacenters = $"datacenters:\n  dc1:\n    servers:\n      hosts:\n        {name}1:\n";
            _repository.Write($"{name}.yml", $"extends: common.yml\n{datacenters}          address: {address}\n");
        }

        Commit();
        _repository.Write("common.yml", Common.Replace("TEXT", "goodbye"));

        var comment = Consulgen(0, "check a.yml b.yml --base HEAD --no-bundle --format markdown");
        Assert.Single(Regex.Matches(comment, @"\+ goodbye"));
        Assert.Contains("It shares 1 unchecked part with `a.yml`", comment);
    }

    [ConditionalFact("git")]
    public void vendoring_the_playbook_is_a_change()
    {
        Commit();
        Edit("datacenters:", "deploy: { vendor: true }\ndatacenters:");
        Assert.Contains("the vendored playbook", Consulgen(0, "check --base HEAD --no-bundle"));
    }

    [ConditionalFact("git")]
    public void the_help_names_the_plus_if_entries_replace_those_of_a_base()
    {
        const string Entry = "config_entries: [{ kind: service-resolver, name: NAME, request_timeout: 30s }]\n";
        _repository.Write("common.yml", Entry.Replace("NAME", "db"));
        _repository.Write(Shop, "extends: ../common.yml\n" + Inventory);
        Commit();
        Edit("extends:", Entry.Replace("NAME", "mail").Replace("30s", "2s") + "extends:");

        Assert.Contains("write `config_entries+`", Consulgen(0, "check --base HEAD --no-bundle"));
    }

    [ConditionalFact("git")]
    public void a_cache_of_python_in_a_vendored_bundle_is_foreign_once_git_tracks_it()
    {
        const string Cache = "output/shop/deploy/consulgen_deploy/__pycache__/load.pyc";
        Edit("datacenters:", "deploy: { vendor: true }\ndatacenters:");
        Consulgen(0, "build " + Shop);
        _repository.Write(Cache, "");
        Commit();
        Assert.StartsWith("No change", Consulgen(0, "check --base HEAD"));

        Git("add", "--force", Cache);
        Assert.Contains(Cache, Consulgen(1, "check --base HEAD"));
        Consulgen(0, "build --force " + Shop);
        Assert.False(File.Exists(_repository[Cache]));
    }

    [ConditionalFact("git")]
    public void a_bundle_that_is_no_longer_vendored_loses_the_caches_of_its_modules()
    {
        const string Cache = "output/shop/deploy/action_plugins/__pycache__/consulgen.cpython-311.pyc";
        const string OtherCache = "output/shop/deploy/lookup_plugins/__pycache__/mine.cpython-311.pyc";
        Edit("datacenters:", "deploy: { vendor: true }\ndatacenters:");
        Consulgen(0, "build " + Shop);
        _repository.Write(Cache, "");
        _repository.Write(OtherCache, "");
        Consulgen(0, "build --check " + Shop);

        Edit("deploy: { vendor: true }\n", "");
        Consulgen(0, "build " + Shop);

        Assert.False(Directory.Exists(_repository["output/shop/deploy/action_plugins"]));
        Assert.True(File.Exists(_repository[OtherCache]));
    }

    [ConditionalFact("git")]
    public async Task one_run_gives_the_log_the_annotations_and_all_reports()
    {
        Consulgen(0, "build " + Shop);
        Commit();
        Edit("{ db:", "{ other:");

        var log = Consulgen(1, "check --base HEAD --format github --reports out");

        Assert.StartsWith("Blocked", log);
        Assert.Contains($"\n::error file={Shop},line=10,", log);
        Assert.All(Directory.GetFiles(_repository["out"]).Select(File.ReadAllText).Append(log), report =>
        {
            Assert.Contains("lookup-broken", report);
            Assert.Contains("bundle-outdated", report);
        });
        Assert.Equal(2, XDocument.Load(_repository["out/junit.xml"]).Descendants("failure").Count());
        var schema = await NJsonSchema.JsonSchema.FromJsonAsync(DocPage.Text("schemas/check.schema.json"));
        Assert.Empty(schema.Validate(await File.ReadAllTextAsync(_repository["out/check.json"])));
    }

    [ConditionalFact("git")]
    public void a_position_in_the_base_starts_with_old_and_is_annotated_in_the_work_tree()
    {
        Edit("uses: { services: [db] }", "");
        Commit();
        Edit("{ db:", "{ other:");

        var log = Consulgen(0, "check --no-bundle --format github --base " + Git("rev-parse", "HEAD").Trim());

        Assert.Contains($"\nold/{Shop}:9:", log);
        Assert.Matches($@"::warning file={Shop},line=1,.*\(old/{Shop}:9\)", log);
    }

    [ConditionalTheory("git")]
    [InlineData("default")]
    [InlineData("production")]
    public void with_a_base_only_new_warnings_count(string profile)
    {
        var check = $"check --no-bundle --base HEAD --fail-on warning --detailed-exitcode --profile {profile}";
        Commit();
        Edit("[db]", "[db, missing]");
        Assert.StartsWith("Warning", Consulgen(1, check));
        Commit();
        Assert.Matches("(?s)^No change.*lookup-finds-nothing", Consulgen(0, check));
        Edit("1:2", "1:3");
        Assert.StartsWith("Safe", Consulgen(3, check));
    }

    [ConditionalFact("git")]
    public void an_inventory_that_is_gone_or_was_unreadable_has_a_verdict()
    {
        const string Check = "check --base HEAD --format github --reports out";
        Consulgen(0, "build " + Shop);
        Commit();
        File.Delete(_repository[Shop]);
        Assert.Matches("(?s)^Blocked.*title=cluster-skipped", Consulgen(1, Check));
        Directory.Delete(_repository["output"], recursive: true);
        Assert.Matches("(?s)^Warning.*title=review-required", Consulgen(0, Check));

        _repository.Write(Shop, "datacenters: [");
        Commit();
        _repository.Write(Shop, Inventory);
        Assert.Matches("(?s)^Blocked.*title=base-unreadable", Consulgen(2, Check));
    }

    [ConditionalFact("git")]
    public void a_move_of_everything_is_no_change_and_hides_no_new_secrets()
    {
        Consulgen(0, $"prepare {Shop} --new-cluster");
        CommitWithSecrets();
        Directory.CreateDirectory(_repository["infra"]);
        Git("mv", "inventories", "output", "secrets", "infra");
        Assert.StartsWith("No change", Consulgen(0, "check --base HEAD", "infra"));

        Directory.Delete(_repository["infra/secrets"], recursive: true);
        Consulgen(0, $"prepare {Shop} --new-cluster", "infra");
        Assert.Contains("error secrets-replaced", Consulgen(1, "check --base HEAD", "infra"));
    }

    [ConditionalFact("git")]
    public void a_file_that_an_earlier_version_had_in_rootfs_stays_on_its_host()
    {
        const string Host = "output/shop/hosts/dc1/web1";
        _repository.Write(Shop, Inventory + "      apps: { vault: {} }\n");
        Consulgen(0, "build " + Shop);
        Directory.Move(_repository[$"{Host}/templates/etc/consul-apps"], _repository[$"{Host}/rootfs/etc/consul-apps"]);
        var manifest = File.ReadAllText(_repository["output/shop/manifest.json"]);
        _repository.Write("output/shop/manifest.json", manifest.Replace("web1/templates/", "web1/rootfs/"));
        Commit();
        Consulgen(0, "build " + Shop);

        Assert.DoesNotContain("consul-apps", Consulgen(0, "plan --base HEAD " + Shop));
    }

    [ConditionalFact("git")]
    public void the_pattern_that_ignores_a_missing_file_is_named()
    {
        _repository.Write(".gitignore", "*.json\n!manifest.json\n");
        Consulgen(0, "build " + Shop);
        Commit();
        Git("clean", "-qfX");
        Assert.Contains("because of the pattern `*.json` at `.gitignore:1`. ", Consulgen(1, "check"));
        Assert.Contains("`.gitignore:1`", Consulgen(1, "build --check " + Shop));
    }

    [ConditionalTheory(Needs.Unix, "git")]
    [InlineData(Shop, 2)]
    [InlineData("out/comment.md", 0)]
    [InlineData("output/shop/manifest.json", 1)]
    [InlineData("output/shop/README.md", 1)]
    [InlineData("secrets/shop/index.json", 2)]
    [InlineData("secrets/shop/ca.pem", 2)]
    public void a_link_neither_shows_nor_overwrites_a_file_outside_of_the_repository(string path, int exitCode)
    {
        const string Planted = """{"format": 1, "consulgen": "99.0.0-planted", "name": "planted", "planted": []}""";
        using var outside = new ScratchDirectory();
        Consulgen(0, $"prepare {Shop} --new-cluster");
        CommitWithSecrets();
        Directory.CreateDirectory(_repository["out"]);
        File.Delete(_repository[path]);
        File.CreateSymbolicLink(_repository[path], outside.Write("private", Planted));
        Git("add", "--all");

        var log = Consulgen(exitCode, "check --base HEAD --reports out");

        var reports = string.Concat(Directory.GetFiles(_repository["out"]).Select(File.ReadAllText));
        Assert.DoesNotContain("planted", log + reports);
        Assert.Equal(Planted, File.ReadAllText(outside["private"]));
    }

    [ConditionalFact("git")]
    public void an_inventory_that_becomes_a_base_is_compared_with_its_child()
    {
        Commit();
        var start = Inventory.IndexOf("datacenters:", StringComparison.Ordinal);
        var renamed = Inventory[start..].Replace("{ db:", "{ sql:");
        _repository.Write(Shop, Inventory[..start]);
        _repository.Write("inventories/eu.yml", "extends: shop.yml\nname: shop\n" + renamed);

        Assert.Contains("would find no `db`", Consulgen(1, "check --no-bundle --base HEAD"));
    }

    [ConditionalFact("git")]
    public void a_base_revision_without_datacenters_is_no_empty_cluster()
    {
        Edit("datacenters:", "datacentres:");
        Commit();
        Edit("datacentres:", "datacenters:");

        Assert.Contains("The old inventory can't be read", Consulgen(2, "check --no-bundle --base HEAD"));
    }

    [ConditionalFact("git")]
    public void infos_are_not_repeated_for_each_change()
    {
        Edit("2.1.1 }", "1.21.4 }\nlint: { ignore: { known-bad-release: only infos are left } }");
        Assert.Contains("unmaintained-release", Consulgen(0, "lint " + Shop));
        Assert.DoesNotContain("info", Consulgen(0, "build " + Shop));
        Assert.DoesNotContain("info", Consulgen(0, "build -q " + Shop));
        Assert.Contains("info", Consulgen(1, "build -q --fail-on info " + Shop));
        Commit();

        Edit("acl: true", "acl: true\nheader: ours");
        Assert.DoesNotContain(": info ", Consulgen(0, "check --no-bundle --base HEAD"));
        Edit("1.21.4", "1.22.7");
        Assert.Contains(": info ", Consulgen(0, "check --no-bundle --base HEAD"));
    }

    [ConditionalFact("git")]
    public void printed_commands_keep_the_directory_of_the_bundle()
    {
        Consulgen(0, $"build {Shop} -o ./deploy/");
        var readme = File.ReadAllText(_repository["deploy/shop/README.md"]);
        Assert.Contains($"\nconsulgen apply {Shop} -o deploy\n", readme);
        Assert.Contains($"`consulgen restore {Shop} -o deploy`", readme);
        Consulgen(0, "build shop.yml -o ../deploy --check", directory: "inventories");
        Commit();
        Assert.StartsWith("No change", Consulgen(0, "check --base HEAD -o deploy"));

        Edit("web[1:2]\": { address: \"10.0.1.[1:2]", "web[1:3]\": { address: \"10.0.1.[1:3]");
        Consulgen(0, $"build {Shop} -o deploy");
        Assert.Contains($"consulgen apply {Shop} -o deploy", Consulgen(0, "check --base HEAD -o deploy"));
    }

    private string Consulgen(int exitCode, string arguments, string directory = "")
    {
        var result = CurrentDirectory.Run(_repository[directory], arguments.Split(' '));
        Assert.True(result.ExitCode == exitCode, $"{arguments}: {result}");
        return result.Out + result.Error;
    }

    private void Edit(string old, string next)
    {
        var text = File.ReadAllText(_repository[Shop]);
        Assert.Contains(old, text);
        _repository.Write(Shop, text.Replace(old, next));
    }

    private void CommitWithSecrets()
    {
        File.Delete(_repository["secrets/shop/.gitignore"]);
        Git("init", "-q");
        GitFilter.EncryptSecrets(_repository);
        Commit();
    }

    private void Commit()
    {
        Git("init", "-q");
        Git("add", "--all");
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
