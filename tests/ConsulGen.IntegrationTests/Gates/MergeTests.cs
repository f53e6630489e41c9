using Xunit.Abstractions;

namespace ConsulGen.Tests.Gates;

/// <summary>Git merges what two branches have generated. Where it can't, one command repairs the result.</summary>
public sealed class MergeTests(ITestOutputHelper output)
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        gossip: true
        tls: { https: true }
        acl:
          policies:
            reader: { key_prefix: { "": read } }
          api_tokens:
            ci: { policies: [reader] }
        agent:
          client_addr: 0.0.0.0
          log_level: INFO
        systemd:
          Service: { LimitNOFILE: 70000 }
        kv:
          shop/color: red
        services:
          node-exporter: { port: 9100, tags: [metrics] }
        datacenters:
          dc1:
            servers:
              hosts:
                server1: { address: 10.0.0.1, zone: a }
                server2: { address: 10.0.0.2, zone: b }
                server3: { address: 10.0.0.3, zone: c }
            clients:
              groups:
                api:
                  services:
                    api: { port: 9000, tags: [v1] }
                  hosts:
                    "api[1:3]": { address: "10.0.1.[1:3]" }
                cache:
                  hosts:
                    "cache[1:3]": { address: "10.0.2.[1:3]" }
                db:
                  services:
                    db: { port: 5432 }
                  hosts:
                    "db[1:3]": { address: "10.0.3.[1:3]" }
                web:
                  services:
                    web: { port: 8080 }
                  hosts:
                    "web[1:3]": { address: "10.0.4.[1:3]" }
            load_balancers:
              listeners: { servers: [https], clients: [dns] }
              nginx: { server: { proxy_connect_timeout: 4s } }
              hosts:
                lb1: { address: 10.0.0.11 }
                lb2: { address: 10.0.0.12 }
        prometheus:
          scrape_agents: true
          alerts: true
          alertmanagers: []
          dashboard: true
          jobs:
            node-exporter: { tags: [metrics] }

        """;

    private static readonly (string Name, string Text, string Replacement)[] Branches =
    [
        ("add-api", Hosts("api", 1, 3), Hosts("api", 1, 4)),
        ("add-web", Hosts("web", 4, 3), Hosts("web", 4, 5)),
        ("remove-cache", Hosts("cache", 2, 3), Hosts("cache", 2, 2)),
        ("remove-db", Hosts("db", 3, 3), Hosts("db", 3, 2)),
        ("service", "db: { port: 5432 }", "db: { port: 5432 }\n            pooler: { port: 6432 }"),
        ("tag", "[v1]", "[v1, canary]"),
        ("token", "  api_tokens:", "  api_tokens:\n    support: { policies: [reader] }"),
        ("agent-setting", "log_level: INFO", "log_level: INFO\n  disable_coordinates: true"),
        ("unit-setting", "70000", "80000"),
        ("nginx-directive", "timeout: 4s", "timeout: 4s, tcp_nodelay: \"on\""),
        ("scrape-job", "  jobs:", "  jobs:\n    api: { tags: [v1] }"),
        ("key", "color: red", "color: red\n  shop/size: large"),
        ("upgrade", "1.21.4", "1.22.7"),
    ];

    [ConditionalFact("git")]
    public void everyday_branches_merge_in_pairs()
    {
        using var repository = CreateRepository([.. Branches.Select(branch => branch.Name)]);
        Assert.NotEmpty(repository.Git("grep", "-l", "ANSIBLE_VAULT", "main", "--", "secrets"));
        var independent = 0;
        var failures = new List<string>();

        foreach (var (index, ours) in Branches.Index())
        {
            foreach (var theirs in Branches.Skip(index + 1))
            {
                var problems = MergeAndRepair(repository, ours.Name, theirs.Name);
                if (Overlaps(repository, ours.Name, theirs.Name) || Overlaps(repository, theirs.Name, ours.Name))
                    continue;
                independent++;
                if (problems.Length > 0)
                    failures.Add($"{ours.Name} and {theirs.Name}: {string.Join(", ", problems)}");
            }
        }

        var report = $"{failures.Count} of {independent} pairs needed a repair.\n{string.Join('\n', failures)}";
        output.WriteLine(report);
        Assert.True(independent >= 60 && failures.Count <= independent / 20, report);
    }

    [ConditionalTheory("git")]
    [InlineData("merge")]
    [InlineData("rebase")]
    [InlineData("cherry-pick")]
    public void a_host_that_one_branch_removes_and_the_other_changes_is_removed(string command)
    {
        using var repository = CreateRepository("remove-db", "upgrade");
        Assert.Contains("output/prod/hosts/dc1/db3/setup.sh", repository.Merge("remove-db", "upgrade", command));

        repository.Prepare();

        Assert.False(Path.Exists(repository["output/prod/hosts/dc1/db3"]));
        Assert.Empty(repository.RunGate());
    }

    [ConditionalFact("git")]
    public void a_checkout_with_crlf_passes_the_gate()
    {
        using var repository = CreateRepository();
        File.WriteAllText(repository["unit.liquid"], Tool.Run("template", "consul.service").Out);
        File.WriteAllText(repository["motd.liquid"], "Welcome\n");
        const string OwnFiles = """
            templates: { consul.service: unit.liquid }
            files: { motd: { dest: /etc/motd, template: motd.liquid } }
            deploy: { vendor: true }
            kv:
            """;
        repository.AddBranch("own-files", "kv:", OwnFiles);

        repository.Git("config", "core.autocrlf", "true");
        repository.Git("rm", "-qr", ".");
        repository.Git("reset", "-q", "--hard");

        Assert.Equal("Welcome\r\n", File.ReadAllText(repository["motd.liquid"]));
        Assert.Empty(repository.RunGate());
    }

    private static TeamRepository CreateRepository(params string[] branches)
    {
        var repository = new TeamRepository(Inventory);
        foreach (var (name, text, replacement) in Branches.Where(branch => branches.Contains(branch.Name)))
            repository.AddBranch(name, text, replacement);
        return repository;
    }

    /// <summary>Returns the conflicts, or else what the gate has found.</summary>
    private static string[] MergeAndRepair(TeamRepository repository, string ours, string theirs)
    {
        var conflicts = repository.Merge(ours, theirs);
        Assert.DoesNotContain("prod.yml", conflicts);
        var problems = conflicts.Length > 0 ? conflicts : repository.RunGate();
        repository.Prepare();
        // If the gate has passed, `apply --locked` must find nothing to change.
        Assert.Empty(problems.Length > 0 ? repository.RunGate() : repository.Git("status", "--porcelain"));
        return problems;
    }

    /// <summary>Whether one branch adds or removes hosts of a group whose hosts the other one changes.</summary>
    private static bool Overlaps(TeamRepository repository, string one, string other)
    {
        const string HostFiles = "output/prod/hosts/dc1/*/";
        var resized = ListGroups(one, "--diff-filter=AD", "--", HostFiles + "setup.sh");
        return resized.Intersect(ListGroups(other, "--", HostFiles + "*")).Any();

        // A host is named after its group, with one digit.
        IEnumerable<string> ListGroups(params string[] arguments) =>
            repository
                .Git(["diff", "--name-only", "--no-renames", "main", .. arguments])
                .Select(path => path.Split('/')[4][..^1]);
    }

    private static string Hosts(string group, int network, int count) =>
        $"\"{group}[1:{count}]\": {{ address: \"10.0.{network}.[1:{count}]\" }}";
}
