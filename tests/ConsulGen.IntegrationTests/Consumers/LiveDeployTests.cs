using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>Runs the scenarios of <c>tests/lab/scenarios</c>, which say what they check.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveDeployTests(ITestOutputHelper log)
{
    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void a_secured_cluster_starts_and_changes(string version) => Run("short", version);

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void the_simulator_reports_what_install_sh_does(string version) => Run("model", version);

    [ConditionalTheory(Needs.Lab, "script", "supervisord")]
    [ConsulSince("1.7.3", "gate")]
    [ConsulSince("1.21.4", "outage")]
    public void no_run_takes_the_unknown_for_fine(string version, string scenario) => Run(scenario, version);

    [ConditionalTheory(Needs.Lab, "script", "git")]
    [ConsulSince("1.7.3", "damaged")]
    [ConsulSince("1.7.3", "connections")]
    [ConsulSince("1.7.3", "drift")]
    [ConsulSince("1.7.3", "interrupt")]
    [ConsulSince("1.7.3", "leaving")]
    [ConsulSince("1.7.3", "missed-key")]
    [ConsulSince("1.7.3", "open")]
    [ConsulSince("1.21.4", "own-tools")]
    [ConsulSince("1.7.3", "reachability")]
    [ConsulSince("1.7.3", "refusals")]
    [ConsulSince("1.7.3", "rejoin")]
    [ConsulSince("1.7.3", "separate")]
    [ConsulSince("1.7.3", "team")]
    [ConsulSince("1.7.3", "unmanaged")]
    [ConsulSince("1.8.4", "chain")]
    [ConsulSince("1.21.4", "faults")]
    [ConsulSince("1.21.4", "traps")]
    public void a_deployment_keeps_its_promise(string version, string scenario) => Run(scenario, version);

    [ConditionalTheory(Needs.Lab, "script", "dig")]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Disaster")]
    public void a_cluster_is_recovered_and_restored(string version) => Run("recover", version);

    [ConditionalTheory(Needs.Lab, "script", "dig")]
    [ConsulSince("1.21.4", "recover-twice")]
    [ConsulSince("1.21.4", "restore")]
    [ConsulSince("1.21.4", "survivors")]
    public void other_disasters_end_well(string version, string scenario) => Run(scenario, version);

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    public void datacenters_are_cut_off_and_lost(string version) =>
        Run("datacenters", version, inventoryName: "datacenters");

    [ConditionalTheory(Needs.Lab, "jq", "openssl")]
    [ConsulSince("1.21.4", "primary-empty")]
    [ConsulSince("1.21.4", "primary-promotion")]
    public void a_lost_primary_is_replaced(string version, string scenario) =>
        Run(scenario, version, inventoryName: "primary");

    [ConditionalTheory(Needs.Lab, "dig", "jq", "openssl", "prometheus")]
    [ConsulSince("1.21.4")]
    public void peerings_are_established_and_repaired(string version) =>
        Run("peering", version, inventoryName: "peering");

    [ConditionalTheory(Needs.Lab, "jq")]
    [ConsulSince("1.21.4")]
    public void services_that_register_themselves_survive(string version) =>
        Run("registrations", version, inventoryName: "registrations");

    [ConditionalTheory(Needs.Lab, "jq")]
    [ConsulSince("1.21.4")]
    public void a_spring_application_has_its_settings_and_loses_no_call(string version) =>
        Run("spring", version, inventoryName: "spring");

    [ConditionalTheory(Needs.Lab, "dig", "jq")]
    [ConsulSince("1.21.4", "renames")]
    [ConsulSince("1.21.4", "spellings")]
    public void hosts_get_other_names_and_addresses_without_harm(string version, string scenario) =>
        Run(scenario, version, inventoryName: "identities");

    [ConditionalTheory(Needs.Lab, "jq")]
    [ConsulSince("1.21.4")]
    public void a_table_in_ansible_and_another_role_register_their_services(string version) =>
        Run("loops", version, inventoryName: "loops");

    [ConditionalTheory(Needs.Lab, "jq", "haproxy")]
    [ConsulSince("1.21.4")]
    public void a_caller_registers_and_deregisters_through_a_load_balancer(string version)
    {
        var scenario = Repository.PathOf("tests/lab/scenarios/balanced-registrations.sh");
        log.WriteLine(Lab.Run("ha-lb", Lab.Example("ha-lb", version), $"bash {Shell.Word(scenario)}"));
    }

    [ConditionalTheory(Needs.Lab, "node", "prometheus")]
    [ConsulSince("1.21.4")]
    public void features_work_with_their_defaults(string version) =>
        Run("defaults", version, inventoryName: "defaults");

    [ConditionalTheory(Needs.Lab, "chromium", "node", "certutil")]
    [ConsulSince("1.21.4")]
    public void the_web_ui_opens_after_a_login(string version) => Run("ui", version, inventoryName: "ui");

    [ConditionalTheory(Needs.Lab, "chromium", "node", "certutil", "openssl")]
    [ConsulSince("1.21.4")]
    public void the_cli_and_a_browser_work_through_a_site(string version) =>
        Run("site", version, inventoryName: "site");

    [ConditionalTheory(Needs.Lab, "haproxy", "keepalived", "openssl")]
    [ConsulSince("1.7.3")]
    public void the_other_sites_of_a_proxy_lose_no_request(string version) =>
        Run("shop", version, inventoryName: "shop");

    [ConditionalTheory(Needs.Lab, "faketime")]
    [ConsulSince("1.7.3")]
    public void expired_certificates_are_replaced(string version) => Run("expired", version);

    [ConditionalTheory(Needs.Lab, "faketime", "git", "jq", "openssl")]
    [ConsulSince("1.21.4", "years-renewal")]
    [ConsulSince("1.21.4", "years-leaver")]
    [ConsulSince("1.21.4", "years-ca")]
    public void the_jobs_of_the_guides_replace_secrets(string version, string scenario) =>
        Run(scenario, version, inventoryName: "years");

    [ConditionalTheory(Needs.Lab, "puppet", "dig", "openssl")]
    [ConsulSince("1.21.4", "puppet")]
    [ConsulSince("1.21.4", "pull")]
    public void hosts_that_pull_cause_no_outage(string version, string scenario) =>
        Run(scenario, version, inventoryName: "puppet");

    [ConditionalTheory(Needs.Lab, "runsvdir")]
    [ConsulSince("1.21.4")]
    public void runit_has_the_same_gates(string version) => Run("runit", version);

    [ConditionalTheory(Needs.Lab, "runsvdir", "supervisord", "unbound", "dnsmasq", "dig", "jq")]
    [ConsulSince("1.7.3")]
    [Trait("Category", "Deployment")]
    public void each_service_manager_and_resolver_keeps_its_promises(string version) =>
        Run("service-managers", version, inventoryName: "service-managers");

    [ConditionalTheory(
        Needs.Lab,
        "prometheus",
        "prometheus-node-exporter",
        "victoria-metrics",
        "vmalert",
        "dig",
        "jq",
        "openssl"
    )]
    [ConsulSince("1.21.4")]
    public void each_alert_fires_for_its_fault_and_only_then(string version) =>
        Run("alerts", version, inventoryName: "alerts");

    /// <summary><c>.ci/install-monitoring</c> installs the programs of Debian sid and conda-forge.</summary>
    [ConditionalTheory(
        Needs.Lab,
        "conda-prometheus",
        "sid-prometheus",
        "sid-prometheus-alertmanager",
        "sid-prometheus-blackbox-exporter",
        "sid-promtool",
        "prometheus-node-exporter",
        "vmagent",
        "jq"
    )]
    [ConsulSince("1.21.4")]
    public void alerts_of_two_clusters_reach_a_receiver(string version) =>
        Run("two-clusters", version, inventoryName: "two-clusters");

    [ConditionalTheory(Needs.Lab, "jq")]
    [ConsulSince("1.21.4", "evidence")]
    [ConsulSince("1.21.4", "late-sync")]
    [ConsulSince("1.21.4", "moved")]
    public void a_gate_waits_for_evidence(string version, string scenario) => Run(scenario, version);

    [ConditionalTheory(Needs.Lab, "ufw")]
    [ConsulSince("1.7.3")]
    public void ufw_follows_the_members(string version) => Run("ufw", version);

    [ConditionalTheory(Needs.Lab, "ufw", "firewalld")]
    [ConsulSince("1.7.3")]
    public void each_firewall_survives_other_tools_or_is_reported(string version) =>
        Run("firewalls", version, inventoryName: "firewalls");

    [ConditionalTheory(Needs.Lab, "ufw", "firewalld")]
    [ConsulSince("1.21.4")]
    public void a_load_balancer_with_only_a_site_works_with_each_firewall(string version) =>
        Run("site-firewalls", version, inventoryName: "site-firewalls");

    [ConditionalTheory(Needs.Lab, "jq")]
    [ConsulSince("1.7.3")]
    public void own_acl_objects_are_created_repaired_and_deleted(string version) =>
        Run("acl", version, inventoryName: "acl");

    [ConditionalTheory(Needs.Lab, "script")]
    [ConsulSince("1.21.4")]
    public void apply_status_and_destroy_handle_obstacles(string version) => Run("apply", version);

    [ConditionalTheory(Needs.Lab, "script")]
    [ConsulSince("1.21.4")]
    public void apply_manages_a_cluster_through_its_api(string version) => Run("api", version);

    [ConditionalTheory(Needs.Lab, "git", "script")]
    [ConsulSince("1.7.3", "exec")]
    [ConsulSince("1.7.3", "restart")]
    public void a_cluster_is_asked_and_rebooted(string version, string scenario) =>
        Run(scenario, version, inventoryName: scenario);

    [ConditionalTheory(Needs.Lab, "dig", "unbound")]
    [ConsulSince("1.21.4", "pools", "pools")]
    [ConsulSince("1.21.4", "pools-mixed", "pools-mixed")]
    [ConsulSince("1.21.4", "pools-proxy", "pools-proxy")]
    [ConsulSince("1.21.4", "pools-reboot", "pools")]
    [ConsulSince("1.21.4", "pools-restore", "pools")]
    [ConsulSince("1.21.4", "pools-rotation", "pools")]
    [ConsulSince("1.21.4", "pools-take-over", "pools")]
    public void machines_of_pools_come_and_go(string version, string scenario, string inventory) =>
        Run(scenario, version, inventoryName: inventory);

    [ConditionalTheory(Needs.Lab, "unbound", "packer", "tofu", "prometheus", "apt-get")]
    [ConsulSince("1.21.4")]
    public void machines_of_pools_boot_through_cloud_init(string version)
    {
        using var packages = new ScratchDirectory();
        var script = Repository.PathOf("tests/lab/download-packages.sh");
        var download = Support.Run.Program("bash", [script, packages.Path, "cloud-init"], minutes: 10);
        Assert.True(download.ExitCode == 0, download.Error);
        Run("pools-cloud-init", version, $"LAB_DEBS={Shell.Word(packages.Path)}", inventoryName: "pools");
    }

    [ConditionalTheory(Needs.Lab, "unbound")]
    [ConsulRelease("1.22.7", "2.1.1")]
    [ConsulRelease("1.21.4", "2.1.1")]
    public void an_upgrade_replaces_a_pool_of_servers(string old, string version) =>
        Run("pools-servers", old, $"NEXT={version}", inventoryName: "pools");

    [ConditionalTheory(Needs.Lab, "git", "jq", "script")]
    [ConsulSince("1.21.4")]
    public void the_guide_for_environments_works(string version) =>
        Run("environments", version, inventoryName: "environments");

    [ConditionalTheory(Needs.Lab, "git", "jq")]
    [ConsulSince("1.21.4")]
    public void a_team_merges_and_deploys_its_pull_requests(string version) =>
        Run("pull-requests", version, inventoryName: "pull-requests");

    [ConditionalTheory(Needs.Lab, "nomad", "vault", "traefik", "patroni", "psql", "jq")]
    [ConsulSince("1.21.4", "apps")]
    [ConsulSince("1.21.4", "rights")]
    [ConsulSince("1.21.4", "restore-apps")]
    public void apps_work_with_their_presets(string version, string scenario) =>
        Run(scenario, version, inventoryName: "apps");

    [ConditionalTheory(Needs.Lab, "patroni", "psql", "jq")]
    [ConsulSince("1.21.4")]
    public void patroni_loses_no_committed_row(string version) => Run("patroni", version, inventoryName: "patroni");

    [ConditionalTheory(Needs.Lab, "consul-template", "unbound")]
    [ConsulSince("1.21.4")]
    public void nginx_keeps_its_backends_from_consul_template(string version)
    {
        var scenario = Shell.Word(Repository.PathOf("tests/lab/scenarios/web-shop.sh"));
        log.WriteLine(Lab.Run("web-shop", Lab.Example("web-shop", version), $"bash {scenario}"));
    }

    [ConditionalTheory(Needs.Lab, "node", "npm", "traefik", "jq")]
    [ConsulSince("1.21.4", "mesh")]
    [ConsulSince("1.21.4", "proxies")]
    [ConsulSince("1.21.4", "server-gateway")]
    public void the_mesh_works_or_the_run_fails(string version, string name)
    {
        using var scratch = new ScratchDirectory();
        var client = scratch["xds-client"];
        var installed = Support.Run.Program("bash", [Repository.PathOf("tests/lab/xds-client/install"), client]);
        Assert.True(installed.ExitCode == 0, installed.Error);
        log.WriteLine(Lab.RunScenario(name, version, name: name, environment: ("XDS_CLIENT", client)));
    }

    [ConditionalTheory(Needs.Lab, "dig", "script")]
    [ConsulSince("1.7.3")]
    public void keys_and_queries_follow_the_inventory(string version) => Run("keys", version, inventoryName: "keys");

    [ConditionalTheory(Needs.Lab)]
    [ConsulRelease("1.8.4", "1.10.11")]
    [ConsulRelease("1.10.11", "1.12.9")]
    [ConsulRelease("1.18.2", "1.21.4")]
    [ConsulRelease("1.22.7", "2.1.1")]
    [ConsulRelease("1.21.4", "2.1.1")]
    public void an_upgrade_loses_no_write(string old, string version) => Run("upgrade", old, $"NEXT={version}");

    [ConditionalTheory(Needs.Lab, "git", "jq", "script")]
    [ConsulRelease("1.22.7", "2.1.1")]
    public void an_upgrade_works_in_one_environment(string old, string version) =>
        Run("environments", old, $"NEXT={version}", inventoryName: "environments");

    [ConditionalTheory(Needs.Lab)]
    [ConsulRelease("1.22.7", "2.1.1")]
    public void an_upgrade_works_after_a_takeover(string old, string version) =>
        Run("take-over", old, $"VERSION={old} NEXT={version} LAYOUT=zip", inventoryName: "take-over");

    [ConditionalTheory(Needs.Lab, "script", "git")]
    [ConsulRelease("1.22.7", "2.1.1")]
    public void an_upgrade_by_hand_is_drift(string old, string version) => Run("drift", old, $"NEXT={version}");

    [ConditionalTheory(Needs.Lab, "mkfs.ext4", "fsfreeze", "/dev/loop-control")]
    [ConsulRelease("1.22.7", "2.1.1")]
    public void an_upgrade_survives_a_power_cut(string old, string version) => Run("power", old, $"NEXT={version}");

    [ConditionalTheory(Needs.Lab, "mkfs.ext4", "fsfreeze", "/dev/loop-control")]
    [ConsulSince("1.21.4", "disks")]
    [ConsulSince("1.7.3", "power")]
    public void real_disks_lose_nothing_and_block_nothing(string version, string scenario) => Run(scenario, version);

    [ConditionalTheory(Needs.Lab, "dig")]
    [ConsulLadder]
    public void the_ladder_of_upgrades_loses_nothing(string oldest) => Run("ladder", oldest, inventoryName: "replay");

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.22.0")]
    public void a_restarted_server_keeps_its_entries(string version) => Run("replay", version, inventoryName: "replay");

    [ConditionalTheory(Needs.Lab, "script", "openssl")]
    [ConsulSince("1.7.3")]
    public void a_cluster_made_by_hand_is_adopted_without_harm(string version) =>
        Run("adopt", version, inventoryName: "take-over");

    [ConditionalTheory(Needs.Lab, "script", "openssl")]
    [ConsulSince("1.21.4")]
    public void two_datacenters_made_by_hand_are_adopted(string version) =>
        Run("adopt-datacenters", version, inventoryName: "adopt-datacenters");

    [ConditionalTheory(Needs.Lab, "supervisord")]
    [ConsulSince("1.7.3", "supervisor")]
    [ConsulSince("1.21.4", "mixed")]
    [ConsulSince("1.21.4", "package")]
    [ConsulSince("1.21.4", "zip")]
    public void a_running_cluster_is_taken_over_by_the_guide(string version, string layout) =>
        Run("take-over", version, $"VERSION={version} LAYOUT={layout}", inventoryName: "take-over");

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.21.4")]
    public void the_hosts_of_other_installers_are_taken_over_and_given_back(string version) =>
        Run("installers", version, $"VERSION={version}", inventoryName: "installers");

    [ConditionalTheory(Needs.Lab, "unbound", "firewalld", "ufw", "supervisord")]
    [ConsulSince("1.21.4")]
    public void the_other_programs_of_a_host_notice_nothing(string version) =>
        Run("neighbors", version, inventoryName: "neighbors");

    [ConditionalTheory(Needs.Lab, "mmdebstrap", "micromamba", "unbound", "firewalld", "dig", "jq")]
    [ConsulSince("1.21.4")]
    public void the_recipe_for_containers_works(string version)
    {
        var roots = ("LAB_ROOTS", MakeRoots("containers"));
        log.WriteLine(Lab.RunScenario("containers", version, name: "containers", environment: roots));
    }

    [ConditionalTheory(Needs.Lab, "mmdebstrap", "micromamba")]
    [ConsulSince("1.21.4")]
    public void a_cluster_with_hosts_of_four_systems_works(string version)
    {
        var roots = MakeRoots("debian11", "debian13", "rust", "rhel8");
        const string Systems = "server1=debian11 server2=rust server3=rhel8 web1=debian13 web2=rust web3=rhel8";
        (string, string)[] environment = [("LAB_ROOTS", roots), ("LAB_SYSTEMS", Systems + " lb1=rhel8")];
        log.WriteLine(Lab.RunScenario("systems", version, name: "systems", environment: environment));
    }

    /// <summary>With the bundle's own Ansible inventory.</summary>
    [ConditionalTheory(Needs.Lab, "supervisord")]
    [ConsulSince("1.1.0", "two-agents")]
    [ConsulSince("1.7.3", "one-host")]
    [ConsulSince("1.7.3", "supervisor")]
    public void an_example_starts_and_restarts(string version, string name) =>
        log.WriteLine(
            Lab.Run(
                name,
                Lab.Example(name, version),
                """
                deploy_alone() { cp deploy/inventory.yml ~/hosts.yml && HOSTS=~/hosts.yml deploy; }
                deploy_alone
                edit 's/^agent:/&\n  disable_coordinates: true/'
                deploy_alone
                """
            )
        );

    /// <summary>Builds root file systems in <c>LAB_ROOTS</c>, unless they are there. Returns that directory.</summary>
    private static string MakeRoots(params string[] names)
    {
        var roots = Environment.GetEnvironmentVariable("LAB_ROOTS") ?? Repository.PathOf("artifacts/roots");
        var script = Repository.PathOf("tests/lab/make-roots.sh");
        var built = Support.Run.Program("bash", [script, roots, .. names], minutes: 30);
        Assert.True(built.ExitCode == 0, built.Error);
        return roots;
    }

    private void Run(string scenario, string version, string variables = "", string inventoryName = "prod") =>
        log.WriteLine(Lab.RunScenario(scenario, version, variables, inventoryName));
}
