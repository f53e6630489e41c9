namespace ConsulGen.Tests.Planning;

/// <summary>Edits <c>affected-users.yml</c>. An edit is <c>OLD => NEW</c>, or the start of a line to delete.</summary>
public sealed class AffectedUserTests
{
    private const string AddNomad = "10.1.9.1 } => 10.1.9.1, apps: { nomad-client: {} } }";
    private const string AddAdmin = "ann: { roles: [staff] } => ann: { policies: [global-management] }";
    private const string UnknownFilter = "track == next => track matches ne";

    private static readonly string Text =
        File.ReadAllText(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/affected-users.yml"));

    private static readonly Compilation Running = Compile();

    [Theory]
    [InlineData("sql1:", "`writer.query.consul` in east finds nothing (1 -> 0 instances)")]
    [InlineData("sql1:", "The key `store/database` names it.")]
    [InlineData("sql, tags: [primary] => sql, tags: [main]", "has the tag `main`")]
    [InlineData("canary1:", "The service `front` on front[1:4] calls it.")]
    [InlineData("track == next => track == nxt", "The subset `next` of `cart`")]
    [InlineData("destination_name: cart => destination_name: carts", "no service `carts`")]
    [InlineData(", connect: { sidecar_service: {} } => ", "`cart` has no sidecar")]
    [InlineData("\"vault[1:3]\"", "A program on front[1:4] uses it.")]
    [InlineData("[1:2] => [1:1]", "`replica.pg.service.consul`")]
    [InlineData("scope: pg => scope: pg, register_service: false", "no service `pg`")]
    [InlineData("tags: [prod] => tags: [live]", "`prod.queue.service.consul`")]
    [InlineData("pool: {}, traits: [cache] => pool: {}", "`memcached` has no instance in west")]
    [InlineData("cache: { service:", "no such prepared query")]
    [InlineData("store/limits:", "The app `store` on front[1:4] uses it.")]
    [InlineData("50 } => 50, }", "isn't valid JSON. The app `store` on front[1:4] uses it.")]
    [InlineData("[find, store] => [find]", "lacks `read` on `key \"store/limits\"`")]
    [InlineData("node_prefix: { \"\": read },  => ", "lacks `read` on the nodes of the instances")]
    public void a_lookup_that_loses_its_answer_blocks(string edit, string shown)
    {
        var plan = Plan(edit);
        Assert.Empty(plan.Errors);
        Assert.Contains(shown, ListMessages(plan, Severity.Error), StringComparison.Ordinal);
        Assert.StartsWith("Blocked: ", PlanText.Sentence(plan), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cache1:", "fails over to `memcached` on spare")]
    [InlineData(", failover: { datacenters: [west] } => ", "can no longer fail over")]
    [InlineData("sql, tags: [primary] => sql", "will return `sql` on sql2")]
    [InlineData("port: 5432, => port: 5432, tags: [primary],", "more than one `primary`")]
    [InlineData("consul:5432 => consul:5433", "don't listen on port 5433")]
    [InlineData("writer.query => writers.query", "The key `store/database` names it.")]
    [InlineData("95, service_subset: stable }, { weight: 5 => 5, service_subset: stable }, { weight: 95", "95%")]
    [InlineData("tags: [metrics] => tags: [pci]", "no longer finds `cart`. The scrape job `apps` uses it.")]
    [InlineData("traefik.enable=true,  => ", "The app `traefik` on edge1 uses it.")]
    [InlineData("edge1:", "The app `traefik` loses its access")]
    [InlineData("jobs:", "no longer scrapes `cart` and `front`")]
    [InlineData("ledger/: write => ledger/: write, ledger/n: read", "The app `ledger` will lose `write`")]
    [InlineData("store/: write => store/: read", "A login with `git` will lose `write`")]
    [InlineData("store/: read => store/: read, vault/core: read", "belongs to the app `vault`")]
    [InlineData("policies: [ledger] => policies: [ledger, release]", "belongs to a login with `git`")]
    [InlineData("selector: value.repo == store,  => ", "has no selector")]
    [InlineData("[GET, POST] => [GET, PUT]", "The service `front` will lose access to `POST /v1/*` of `cart`")]
    [InlineData("- { action: deny", "The service `cart` will accept `GET /v1/admin*`")]
    [InlineData(", methods: [GET, POST] => ", "will accept `/v1/*` from `front`")]
    [InlineData("local_bind_port: 9000 => local_bind_port: 9001", "can no longer reach `cart` on port 9000")]
    [InlineData("  address: 10.1.9.1 =>   address: 10.1.9.11", "Prometheus at 10.1.9.1 can no longer reach")]
    [InlineData("10.8.0.0/24 => 10.8.0.0/25", "Callers from `10.8.0.0/24`")]
    [InlineData("10.1.3.2, => 10.1.3.2, agent: { ports: { grpc: 8502 } },", "lets no other machine")]
    [InlineData("port: 11211 => port: 11212", "its check connects to port 11211")]
    [InlineData("localhost:5432 => 10.1.3.1:5432", "connects to another address")]
    [InlineData("timeout: 2s => timeout: 2ms", "far shorter than usual")]
    [InlineData("timeout: 2s => failures_before_critical: 500", "far more than usual")]
    [InlineData("10.1.3.2, => 10.1.3.2, systemd: { Service: { MemoryMax: 2M } },", "far less than usual")]
    [InlineData("10.1.3.2, => 10.1.3.2, systemd: { Service: { Restart: 'no' } },", "stay down after a crash")]
    [InlineData("{ after: => { dir: /tmp/consul, after:", "that a reboot empties")]
    [InlineData("port: 9000 => port: 9000, local_bind_address: 0.0.0.0", "let other machines call")]
    [InlineData("repo: repo => repo: project", "needs `value.repo` for a binding rule")]
    [InlineData("BoundAudiences: [consul],  => ", "loses `BoundAudiences`")]
    [InlineData("service: {} => service: { proxy: { local_service_port: 82 } }", "sends calls to port 82")]
    [InlineData("=true, => =true, traefik.http.services.a.loadbalancer.server.port=88,", "Traefik to port 88")]
    [InlineData("tcp: \"localhost:5432\", interval: 10s => alias_service: sq", "follows `sq`")]
    [InlineData("tcp: \"localhost:5432\", interval: => ttl:", "only a TTL check")]
    [InlineData("port: 11211,  => ", "loses its port")]
    [InlineData("port: 11211, => port: 11211, address: 127.0.0.1,", "gets a loopback address")]
    [InlineData("10.1.10.1:25 => localhost:25", "connects to another address")]
    [InlineData("wait: 30s => wait: 30", "had a duration")]
    [InlineData("wait: 30s => wait: 30ms", "far from its old 30s")]
    [InlineData(
        "metrics } => metrics, relabel_configs: [{ source_labels: [__meta_consul_service], regex: x, action: keep }] }",
        "drops all its services"
    )]
    [InlineData("repo == store => repo != store", "Others who can log in")]
    [InlineData("store/wait: => service/pg/leader:", "The app `patroni` keeps its own data in the key")]
    [InlineData("store/wait: => vault/core/lock:", "The app `vault` keeps its own data in the key")]
    [InlineData("\"\": write => db: write", "not on each of its own hosts")]
    [InlineData(", once: true => ", "loses `once`")]
    [InlineData("{ after: [upload, \"${file}\"] } => true", "no longer run `backup.after`")]
    [InlineData("10.1.7.1, => 10.1.7.1, agent: { log_json: true },", "ledger on ledger1 will lose its sessions")]
    public void any_other_loss_is_a_warning(string edit, string shown)
    {
        var plan = Plan(edit);
        Assert.Equal(Severity.Warning, plan.HighestSeverity);
        Assert.Contains(shown, ListMessages(plan, Severity.Warning), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sql2:")]
    [InlineData("[1:4] => [1:2]")]
    [InlineData("[1:4] => [1:9]")]
    [InlineData("11211 => 11212")]
    [InlineData("sql1: { address: 10.1.3.1 => sql3: { address: 10.1.3.3")]
    [InlineData("vault[1:3] => vault[2:4]", "5.[1:3] => 5.[2:4]")]
    [InlineData("weight: 95 => weight: 50", "weight: 5, => weight: 50,")]
    [InlineData("canary1:", "weight: 95 => weight: 100", "weight: 5, => weight: 0,")]
    [InlineData("release => publish")]
    [InlineData(", ben: { roles: [staff] } => ")]
    [InlineData("ben: => eve: { roles: [ci] }, ben:")]
    [InlineData("[GET, POST] => [GET, POST, PUT]")]
    [InlineData("permissions: => permissions:\n          - { action: allow, http: { path_exact: /health } }")]
    [InlineData("tag: metrics => tag: metrics, relabel_configs: [{ target_label: env, replacement: prod }]")]
    [InlineData("10.1.9.1 => 10.1.9.2")]
    [InlineData("active.vault,  => ", "keys: [store/limits] => keys: [store/]")]
    public void a_change_without_a_loss_is_safe(params string[] edits)
    {
        var plan = Plan(edits);
        Assert.True(PlanText.IsRoutine(plan), Comment(plan));
    }

    [Theory]
    [InlineData(UnknownFilter, "canary1:", "the subset `next` of `cart`")]
    [InlineData(AddNomad, "monitor1:", "the removed agent")]
    [InlineData("edge1:", "10.1.3.2, => 10.1.3.2, agent: { retry_join: [consul.example.org] },", "retry_join")]
    [InlineData("edge1:", "50 } => 5 }", "key store/limits")]
    public void an_unknown_answer_is_not_checked_and_no_error(string before, string edit, string subject)
    {
        var plan = Planner.CreatePlan(Compile(before), Compile(before, edit))!;
        Assert.Equal(Severity.Warning, plan.HighestSeverity);
        Assert.Contains(plan.Unchecked, one => one.Subject.Contains(subject, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("lookup-finds-nothing", "active.vault => leader.vault")]
    [InlineData("lookup-finds-nothing", "active.vault => leader.vault", AddNomad)]
    [InlineData("lookup-finds-nothing", "active.vault => vault@west")]
    [InlineData("lookup-finds-nothing", "active.vault => vault@north")]
    [InlineData("lookup-finds-nothing", "active.vault => search")]
    [InlineData("lookup-finds-nothing", "queries: [cache] => queries: [cash]")]
    [InlineData("lookup-finds-nothing", "service: memcached => service: sql")]
    [InlineData("lookup-finds-nothing", "canary1:")]
    [InlineData("", "active.vault => search", AddNomad)]
    [InlineData("", "active.vault => search", AddAdmin)]
    [InlineData("", "active.vault => search", "10.1.3.2, => 10.1.3.2, managed: false,")]
    [InlineData("", "canary1:", UnknownFilter)]
    [InlineData("", "keys: [store/limits] => keys: [store/unset]")]
    [InlineData("undeclared-service", "active.vault => search", "\nacl: => \nacl:\n  default_policy: allow")]
    [InlineData("lookup-denied", "keys: [store/limits] => keys: [ledger/]")]
    [InlineData("lookup-denied", "\nacl: => \nacl:\n  tokens: { dns: null }")]
    public void lint_reports_only_what_the_inventory_shows(string rule, params string[] edits)
    {
        string[] rules = ["lookup-denied", "lookup-finds-nothing", "undeclared-service"];
        Assert.Equal(rule, string.Join(' ', Compile(edits).Findings.Select(finding => finding.Rule).Intersect(rules)));
    }

    [Fact]
    public void the_comment_leads_with_the_users_and_folds_the_routine()
    {
        var plan = Plan("[GET, POST] => [GET, PUT]", "50 } => 5 }");
        var comment = Comment(plan);
        Assert.Matches("^.* Warning: The service `front`.*\n\n..Who is affected..\n\n- The service `front`", comment);
        Assert.Matches("(?s)- [^\n]*\"POST\".*[+] [^\n]*\"PUT\"", comment);
        Assert.Matches("(?s)<details>.*3 servers.*Order.*To roll back.*</details>", comment);
        var user = Assert.Single(PlanJson.Create(plan)["affected"]!.AsArray())!;
        Assert.Equal("service front", $"{user["kind"]} {user["name"]}");
        Assert.Contains($"{user["message"]}", comment, StringComparison.Ordinal);
    }

    [Fact]
    public void the_plan_lists_a_scrape_job_and_the_reload_of_a_service_with_a_token()
    {
        var plan = Plan("tags: [metrics] => tags: [metrics, pci]", "tag: metrics => tag: metrics, scheme: https");
        Assert.Contains(plan.Changes.SelectMany(change => change.Details), row => row.Key == "jobs.apps.scheme");
        Assert.Contains(plan.Stages, stage => stage is { Action: StageAction.Reload, Hosts.Length: 4 });
    }

    [Fact]
    public void uses_and_registers_change_no_file_of_the_bundle()
    {
        var next = Compile("uses: { services: [active", "services: [sql], keys => keys", "[prod] => [prod, eu]");
        Assert.Equal(Inputs.Built(Running).Files.ToList(), Inputs.Built(next).Files.ToList());
        Assert.Empty(Planner.CreatePlan(Running, next)!.Stages);
    }

    [Fact]
    public void the_services_of_a_preset_count_for_known_bugs()
    {
        const string Patroni = "clients: { apps: { patroni: { scope: pg } } }";
        var old = SecuredCluster.Compile(Patroni, "consul: { version: 1.18.2 }");
        var plan = Planner.CreatePlan(old, SecuredCluster.Compile(Patroni, "consul: { version: 1.19.0 }"))!;
        Assert.Contains("ignores the tag", ListMessages(plan, Severity.Warning), StringComparison.Ordinal);
    }

    [Fact]
    public void a_mistyped_version_is_no_upgrade_and_its_repair_no_downgrade()
    {
        var valid = SecuredCluster.Compile("consul: { version: 1.21.1 }");
        var mistyped = SecuredCluster.Compile("consul: { version: v1.21.1 }");
        Assert.True(Planner.CreatePlan(valid, mistyped) is { Errors: [_], Risks: [], Changes: [] });
        Assert.NotEqual(Verdict.Blocked, Planner.CreatePlan(mistyped, valid)!.Verdict);
    }

    private static ChangePlan Plan(params string[] edits) => Planner.CreatePlan(Running, Compile(edits))!;

    private static Compilation Compile(params string[] edits)
    {
        var text = Text;
        foreach (var edit in edits)
        {
            var edited = edit.Split(" => ") is [var old, var next]
                ? text.Replace(old, next, StringComparison.Ordinal)
                : Regex.Replace(text, $"(?m)^ *{Regex.Escape(edit)}.*\n", "");
            Assert.NotEqual(text, edited);
            text = edited;
        }

        return Inputs.Compile(text);
    }

    private static string ListMessages(ChangePlan plan, Severity severity) =>
        string.Join('\n', plan.Risks.Where(risk => risk.Severity == severity).Select(risk => risk.Message));

    private static string Comment(ChangePlan plan)
    {
        using var output = new StringWriter { NewLine = "\n" };
        new PlanMarkdownFormat(output).Write(plan);
        return output.ToString();
    }
}
