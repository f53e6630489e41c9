namespace ConsulGen.Tests.Planning;

/// <summary>If two bundles differ in a host's file or in an object, the plan names that change.</summary>
public sealed class NamedChangeTests
{
    private static readonly string[] Edits =
    [
        "clients: { hosts: { web5: { address: 10.0.1.5 } } }",
        "clients: { hosts: { web4: null } }",
        "clients: { hosts: { web1: { zone: a, optional: true } } }",
        "clients: { services: { web: { tags: [blue] } } }",
        "clients: { services: { web: { connect: { sidecar_service: {} } } }, agent: { ports: { grpc: 8502 } } }",
        "clients: { rejoin: true }",
        "clients: { envoy: true }",
        "clients: { apps: { vault: {} } }",
        "clients: { dns_forward: dnsmasq }",
        "servers: { hosts: { 'server[4:5]': { address: '10.0.0.[4:5]' } } }",
        "servers: { backup: { keep: 99, textfile_dir: /var/lib/metrics } }",
        "servers: { backup: { run_on: all } }",
        "servers: { agent: { max_query_time: 20m } }",
        "servers: { port_offset: 1000 }",
        "acl: { api_tokens: { ci: { policies: [app] } } }",
        "acl: { policies: { app: { operator: read } } }",
        "acl: { policies: { twin: { key_prefix: { app/: read } } }, roles: { r: { policies: [app] } } }",
        "acl: { policies: { twin: { key_prefix: { app/: read } } }, api_tokens: { app: { policies: [twin] } } }",
        "acl: { anonymous: { policies: [app] } }",
        "agent: { log_level: debug }",
        "agent: { domain: example }",
        "consul: { binary: /opt/bin/consul }",
        "consul: { config_format: json }",
        "consul: { install: external }",
        "consul: { sandbox: false }",
        "consul: { service_manager: supervisor }",
        "consul: { version: 1.22.7 }",
        "config_entries: [{ kind: service-defaults, name: web, protocol: http }]",
        "files: { x: { dest: /etc/motd, text: '{{ name }}' } }",
        "files: { x: { dest: /etc/motd, text: '{{ name }}', mode: '0600' } }",
        "firewall: ufw",
        "firewall: { allow: { https: [10.8.0.0/16] } }",
        "kv: { app/color: blue }",
        "nginx: { proxy_connect_timeout: 3s }",
        "os_family: redhat",
        "prepared_queries: { web: { service: web } }",
        "prometheus: { address: 10.7.0.1 }",
        "systemd: { Unit: { Description: ours } }",
        "ui: true",
        .. TemplateSet.Names.Select(name => $"templates: {{ {name}: {name}.liquid }}"),
    ];

    [ConditionalFact(Needs.Time)]
    public void the_plan_names_each_difference_of_a_random_change()
    {
        var compared = 0;
        Assert.All(Fuzz.Seeds, seed =>
        {
            // One edit at a time, because a second one could name the same host.
            var shuffled = Edits.OrderBy(one => Sample.Hash($"{seed} {one}")).ToArray();
            var edit = shuffled[0];
            var common = shuffled[1..7];
            var old = SecuredCluster.Compile(common);
            var next = SecuredCluster.Compile([.. common, edit]);
            if (old.HasErrors || next.HasErrors)
                return;
            compared++;
            var unnamed = FindUnnamed(old, next).Concat(FindUnnamed(next, old)).ToList();
            Assert.True(unnamed.Count == 0, $"The plan of `{edit}` lacks {unnamed.FirstOrDefault()}");
        });
        Assert.True(compared > Fuzz.Count / 2, $"Only {compared} changes were valid.");
    }

    private static IEnumerable<string> FindUnnamed(Compilation old, Compilation next)
    {
        var plan = Planner.CreatePlan(old, next)!;
        var hosts = plan.Changes.Where(change => change.Type == "host").SelectMany(change => change.Names).ToList();
        var differences = Inputs.Built(old).Files.ToHashSet();
        differences.SymmetricExceptWith(Inputs.Built(next).Files);
        return differences.Select(file => file.Path).Where(path => !IsNamed(path));

        bool IsNamed(string path) =>
            path.Split('/') switch
            {
                ["hosts", var datacenter, var host, ..] => hosts.Contains($"{datacenter}/{host}"),
                ["cluster", ..] => plan.Changes.Any(change => !change.PruneNames.IsEmpty),
                // Nobody must copy what Prometheus doesn't read.
                ["prometheus", "rules", "README.md" or "consul.rules.test.yml"] => plan.HasChanges,
                ["prometheus", ..] => plan.HasManualTasks || plan.Verdict == Verdict.Blocked,
                _ => true,
            };
    }
}
