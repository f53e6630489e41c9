namespace ConsulGen.Tests.Consumers;

/// <summary><c>install.sh</c> with a real Consul, under systemd and under supervisor.</summary>
[Collection(nameof(OneAtATime))]
public class InstallTests
{
    private const string Functions = """
        cd /root
        install() { "$1/install.sh" apply "${@:2}" "$1/hosts/dc1/server1" 2>&1; } # BUNDLE [OPTION...]
        run() { "$2/install.sh" "$1" "${@:3}" "$2/hosts/dc1/server1" 2>&1; } # SUBCOMMAND BUNDLE [OPTION...]
        process() { systemctl show -p MainPID --value consul; }
        start_supervisor() {
            mkdir -p /etc/supervisor/conf.d
            printf '%s\n' '[unix_http_server]' file=/run/supervisor.sock '[supervisord]' logfile=/run/supervisord.log \
                '[rpcinterface:supervisor]' \
                'supervisor.rpcinterface_factory = supervisor.rpcinterface:make_main_rpcinterface' \
                '[supervisorctl]' serverurl=unix:///run/supervisor.sock \
                '[include]' 'files=/etc/supervisor/conf.d/*.conf' >/etc/supervisord.conf
            supervisord -c /etc/supervisord.conf
        }

        """;

    /// <summary>
    /// If the first start fails, nothing stays behind, especially no firewall. Later, Consul continues with its old
    /// files.
    /// </summary>
    [ConditionalTheory(Needs.Systemd, "openssl", "nft")]
    [ConsulSince("1.7.3")]
    public void a_failure_brings_the_old_files_back(string version)
    {
        var said = Tell(version, TestScript.Read("install/rollback.sh"));

        Assert.Equal(
            $"""
            consul did not start
            cannot assign requested address
            the old files are back
            tables: 0, files: 0
            server1: {10 + CountSocketFiles(version)} files changed, consul started
            the old files are back
            wrong address: active, old files, new process
            Failed reloading tls configuration
            the old files are back
            wrong key: active, old files, same process
            server1: 1 file would be changed, consul needs a restart
            server1: 1 file changed, consul restarted
            in the end: active, other files, new process
            yes

            """,
            said
        );

        static string Tell(string version, string story) =>
            SystemdMachine.Tell(
                version,
                Functions + story,
                ("good", Inventory(version, "")),
                ("quiet", Inventory(version, ", disable_update_check: true")),
                ("unreachable", Inventory(version, ", client_addr: 10.79.0.99"))
            );

        static string Inventory(string version, string agent) =>
            $$"""
                consul: { version: {{version}} }
                tls: {}
                firewall: nftables
                agent: { data_dir: /opt/consul{{agent}} }
                datacenters: { dc1: { servers: { hosts: { server1: { address: {{SystemdMachine.Address}} } } } } }
                """;
    }

    [ConditionalTheory(Needs.Systemd)]
    [ConsulSince("1.7.3")]
    public void a_stopped_agent_stays_enabled_if_its_start_fails(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                install good >/dev/null
                systemctl stop consul
                install unreachable | tail -n 1
                systemctl is-active consul
                systemctl is-enabled consul
                """,
            ("good", Inventory(version, "systemd", SystemdMachine.Address)),
            ("unreachable", Inventory(version, "systemd", SystemdMachine.Address, ", client_addr: 10.79.0.99"))
        );

        Assert.Matches("^server1: the old files are back\n(inactive|failed)\nenabled\n$", said);
    }

    /// <summary>As the plan says, although the unit names the file.</summary>
    [ConditionalTheory(Needs.Systemd)]
    [ConsulSince("1.7.3")]
    public void another_format_of_the_configuration_needs_only_a_reload(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                install hcl >/dev/null
                install json | tail -n 1
                install json
                systemctl restart consul && systemctl is-active consul
                """,
            ("hcl", Inventory(version, "systemd", SystemdMachine.Address)),
            ("json", Inventory(version, "systemd, config_format: json", SystemdMachine.Address))
        );

        Assert.Equal("server1: 3 files changed, consul reloaded\nserver1: nothing to do\nactive\n", said);
    }

    [ConditionalTheory(Needs.Systemd)]
    [ConsulSince("1.7.3")]
    public void refuses_files_of_another_machine(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                install other
                grep -v ^address= other/hosts/dc1/server1/install.conf >conf
                echo '10.79.0.1 web.example' >/etc/hosts
                for address in 127.0.0.1 web.example; do
                    { cat conf; echo "address=$address"; } >other/hosts/dc1/server1/install.conf
                    run check other | tail -n 1
                done
                """,
            ("other", Inventory(version, "systemd", "10.79.0.2"))
        );

        Assert.Equal(
            $"""
            server1: this machine does not have the address 10.79.0.2. If the files are for it, use --force.
            server1: {2 + CountSocketFiles(version)} files would be changed, consul would be started
            server1: {2 + CountSocketFiles(version)} files would be changed, consul would be started

            """,
            said
        );
    }

    /// <summary>
    /// The new binary accepts the configuration, but does not run. Another minor version may have changed the data.
    /// </summary>
    [ConditionalTheory(Needs.Systemd)]
    [ConsulRelease("1.22.7")]
    public void a_failed_upgrade_of_a_server_goes_back_only_within_a_minor_version(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/failed-upgrade.sh"),
            ("old", Inventory("1.22.7, binary: /opt/bin/consul", "systemd", SystemdMachine.Address)),
            ("patch", Inventory("1.22.8, binary: /opt/bin/consul", "systemd", SystemdMachine.Address)),
            ("new", Inventory("2.0.4, binary: /opt/bin/consul", "systemd", SystemdMachine.Address))
        );

        Assert.Equal(
            """
            server1: 6 files changed, consul started
            server1: copy Consul 2.0.4 to /opt/bin/consul-2.0.4 first
            server1: /opt/bin/consul-2.0.4 doesn't run as Consul 2.0.4. `/opt/bin/consul-2.0.4 version` says: NOEXEC
            server1: 1 file would be changed, consul needs a restart
            server1: the old files are back
            consul-1.22.7
            active
            server1: consul is down, and keeps Consul 2.0.4, which may have changed its data. Consul 1.22.7 ran before.
            server1: consul is down, and keeps Consul 2.0.4, which may have changed its data
            consul-2.0.4
            server1: 1 file changed, consul started

            """,
            Regex.Replace(Regex.Replace(said, "timeout: .*Permission denied", "NOEXEC"), " To roll back.*", "")
        );
    }

    /// <summary>SELinux is imitated: its programs only note what they were told.</summary>
    [ConditionalTheory(Needs.Systemd, "nginx")]
    [ConsulSince("1.7.3")]
    public void a_load_balancer_gets_what_nginx_and_selinux_require(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            TestScript.Read("install/selinux.sh"),
            (
                "lb",
                $$"""
                consul: { version: {{version}} }
                agent: { client_addr: 0.0.0.0 }
                datacenters:
                  dc1:
                    servers: { hosts: { server1: { address: 10.79.0.2 } } }
                    load_balancers:
                      listeners: { servers: [http, dns] }
                      hosts: { lb1: { address: {{SystemdMachine.Address}} } }
                """
            )
        );

        Assert.Equal(
            """
            lb1: /etc/nginx/nginx.conf doesn't include /etc/nginx/modules-enabled/90-consul-stream.conf.
            lb1: nginx lacks its stream module.
            lb1: lacks semanage, which opens ports in SELinux. Install the package policycoreutils-python-utils.
            problem SELinux needs the boolean httpd_can_network_connect
            problem SELinux needs a module that allows httpd_t name_bind on udp ports of http_port_t
            problem SELinux needs a module that allows httpd_t name_bind on tcp ports of other_port_t
            problem SELinux needs the type http_port_t for tcp port 8600
            problem SELinux needs the type http_port_t for udp port 8600
            summary 4 files changed, nginx started
            summary nothing to do
            (allow httpd_t http_port_t (udp_socket (name_bind)))
            (allow httpd_t node_t (udp_socket (node_bind)))
            (allow httpd_t other_port_t (tcp_socket (name_bind)))
            (allow httpd_t node_t (tcp_socket (node_bind)))

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "nginx", "curl")]
    [ConsulSince("1.7.3")]
    public void a_site_takes_nothing_from_the_other_sites_of_nginx(string version)
    {
        string WithSite(string option) =>
            $$"""
            consul: { version: {{version}} }
            lint: { ignore: { api-unencrypted: this test is about port 80 } }
            datacenters:
              dc1:
                servers:
                  site: { {{option}}, auth_basic_user_file: /etc/nginx/users }
                  hosts: { server1: { address: {{SystemdMachine.Address}} } }
            """;

        var said = SystemdMachine.Tell(
            version,
            TestScript.Read("install/site.sh", ("ADDRESS", SystemdMachine.Address)),
            ("site", WithSite("server_name: consul.example.org")),
            ("default", WithSite("listen: 80 default_server"))
        );

        Assert.Equal(
            """
            server1: lacks /etc/nginx/users, which site.auth_basic_user_file names. ConsulGen doesn't create it.
            server1: /etc/nginx/nginx.conf doesn't include /etc/nginx/sites-enabled/zz-consul.conf.
            server1: our site would replace /etc/nginx/conf.d/shop.conf as the default site of port 80.
            server1: /etc/nginx/conf.d/shop.conf has no name, so our default site would get its requests on port 80.
            server1: /etc/nginx/conf.d/shop.conf has no name, so our default site would get its requests on port 80.
            summary
            server1: /etc/nginx/conf.d/shop.conf already serves consul.example.org on port 80.
            server1: /etc/nginx/conf.d/shop.conf listens on 10.79.0.1:80, so it gets all requests for this address.
            server1: /etc/nginx/conf.d/shop.conf has port 80 on one address, so nginx can't open it on all in a reload.
            server1: /etc/nginx/conf.d/shop.conf makes all callers of port 80 use the PROXY protocol.
            server1: /etc/nginx/conf.d/shop.conf has port 80 for IPv4 too, through ipv6only=off.
            consul started
            open 401 8300
            server1: nothing to do
            open
            nginx has not restarted

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "supervisord")]
    [ConsulSince("1.7.3")]
    public void works_with_supervisor(string version)
    {
        // Only supervisor knows that its environment lacks it.
        const string UnknownVariable = "\nsupervisor: { umask: '%(ENV_MISSING)s' }";
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/supervisor.sh"),
            ("good", Inventory(version, "supervisor", SystemdMachine.Address)),
            ("debug", Inventory(version, "supervisor", SystemdMachine.Address, ", log_level: DEBUG")),
            ("unreachable", Inventory(version, "supervisor", SystemdMachine.Address, ", client_addr: 10.79.0.99")),
            ("rejected", Inventory(version, "supervisor", SystemdMachine.Address) + UnknownVariable)
        );

        Assert.Equal(
            """
            server1: 2 files changed, consul started
            server1: nothing to do
            server1: 1 file changed, consul reloaded
            supervisor rejects its new configuration
            the old files are back
            the same process
            No config updates to processes
            the old files are back
            server1: nothing to do
            consul

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "supervisord")]
    [ConsulSince("1.7.3", "systemd")]
    [ConsulSince("1.7.3", "supervisor")]
    public void the_agent_gets_each_variable_unchanged_unless_lint_refuses_it(string version, string manager)
    {
        string[] values =
        [
            "", " a b ", "localhost,127.0.0.1", "netdns=go", "%C3%A9", "me%40b", "%(here)s", "%%", "$HOME", "${HOME}",
            @"C:\new\", "say 'hi' now", "say 'hi'", "say \"hi\" now", "a\"b'c", "a ;b", "a #b", "a;b#c", "é€😀",
            .. EdgeCaseStrings.Lines(200),
        ];
        var start = Inventory(version, manager, SystemdMachine.Address) + "\nenvironment:\n";
        var all = values.Select((value, i) => (Name: $"ODD_{i}", Value: value)).ToList();
        var accepted = all.FindAll(variable => !Inputs.Compile(start + Write(variable)).HasErrors);
        const string Story = """
            start_supervisor
            install good >log || { cat log && exit 1; }
            grep -z ^ODD_ "/proc/$(pgrep -x consul)/environ" | base64
            """;

        var said = SystemdMachine.Tell(
            version,
            Functions + Story,
            ("good", start + string.Concat(accepted.Select(Write)))
        );

        var received = Encoding.UTF8.GetString(Convert.FromBase64String(said)).TrimEnd('\0').Split('\0');
        Assert.Equal(
            accepted.Select(variable => $"{variable.Name}={variable.Value}").Order(StringComparer.Ordinal),
            received.Order(StringComparer.Ordinal)
        );
        Assert.InRange(accepted.Count, all.Count / 2, all.Count);

        static string Write((string Name, string Value) variable) =>
            $"  {variable.Name}: {JsonWriter.Quote(variable.Value.Replace("${", "$${", StringComparison.Ordinal))}\n";
    }

    /// <summary>The old package is gone, so only the operator can bring the server back.</summary>
    [ConditionalTheory(Needs.Systemd)]
    [ConsulRelease("1.22.7")]
    public void a_failed_upgrade_of_a_package_names_the_version_to_install_again(string version)
    {
        const string External = ", install: external, binary: /opt/consul-bin";
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/failed-package-upgrade.sh"),
            ("old", Inventory("1.22.7" + External, "systemd", SystemdMachine.Address)),
            ("1.22.8", Inventory("1.22.8" + External, "systemd", SystemdMachine.Address)),
            ("2.0.4", Inventory("2.0.4" + External, "systemd", SystemdMachine.Address))
        );

        const string Cause = "server1: consul did not restart: ==> cannot load data\n";
        Assert.Matches(
            $"^{Cause}.*but consul is down. Consul 1.22.7 ran before: install it again.*\n"
                + "server1: 0 files changed, consul started\n"
                + $"{Cause}server1: consul is down.*install Consul 1.22.7 again.*snapshot.*\n"
                + "server1: 0 files changed, consul started\n$",
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "nft", "dnsmasq")]
    [ConsulSince("1.7.3")]
    public void a_rollback_restores_the_units_beside_consul(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/rollback-of-units.sh"),
            ("dnsmasq", Inventory(version, "systemd", SystemdMachine.Address) + "\ndns_forward: dnsmasq"),
            ("resolved", Inventory(version, "systemd", SystemdMachine.Address) + "\ndns_forward: systemd-resolved"),
            (
                "other",
                Inventory(version, "systemd", SystemdMachine.Address, ", log_level: DEBUG") + "\nfirewall: nftables"
            )
        );

        Assert.Equal(
            """
            server1: lacks dnsmasq.service. Install the package dnsmasq.
            broken consul.service.consul doesn't resolve, because /etc/resolv.conf names 192.0.2.1 and
            server1: nothing to do
            server1: the old files are back
            1 name, 0 table, 0 links, 0 debug
            server1: 7 files changed, consul reloaded
            0 name, 1 table, 0 links, 1 debug
            server1: rolled back
            1 name, 0 table, 0 links, 0 debug
            server1: nothing to roll back
            server1: nothing to do

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "dnsmasq")]
    [ConsulSince("1.7.3")]
    public void a_rollback_starts_the_resolver_again_or_says_that_it_is_stopped(string version)
    {
        var plain = Inventory(version, "systemd", SystemdMachine.Address);
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/stopped-resolver.sh"),
            ("plain", plain),
            ("dnsmasq", plain + "\ndns_forward: dnsmasq")
        );

        Assert.Equal(
            """
            the old files are back
            active
            the rollback is incomplete: dnsmasq.service ran before, and is stopped now
            failed
            dnsmasq would not start again, because python3 has port 53 of 10.89.0.1
            after a reboot, dnsmasq misses podman1
            active

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "setpriv")]
    [ConsulRelease("1.7.3")]
    public void only_the_known_panic_of_a_start_gets_a_second_try(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                mkdir /etc/systemd/system/consul.service.d
                printf '[Service]\nRestart=no\nExecStartPre=+/bin/sh -c "! cat /once || ! rm /once"\n' \
                    >/etc/systemd/system/consul.service.d/once.conf
                for cause in other monitorACLMode; do
                    echo "panic: $cause" >/once
                    install good >/dev/null 2>&1 || :
                    systemctl is-active --quiet consul && echo "$cause: runs" || echo "$cause: stopped"
                done
                """,
            ("good", Inventory(version, "systemd", SystemdMachine.Address))
        );

        Assert.Equal("other: stopped\nmonitorACLMode: runs", said.Trim());
    }

    [ConditionalTheory(Needs.Systemd, "setpriv")]
    [ConsulRelease("2.1.1")]
    public void what_the_agent_really_runs_with_is_compared(string version)
    {
        const string Acl =
            ", acl: { enabled: true, enable_token_persistence: true, tokens: { default: anonymous } }";
        var inventory =
            Inventory(version + ", binary: /opt/bin/consul", "systemd", SystemdMachine.Address, Acl)
            + "\nbackup: { every: 1h, token_file: /etc/token }\nlint: { ignore: { plaintext-secret: a test } }";
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/drift.sh"),
            ("good", inventory),
            ("unit", inventory + "\nsystemd: { Service: { Nice: 1 } }")
        );

        Assert.Equal(
            """
            server1: nothing to do
            problem a saved default token overrides the configured one
            action reload
            server1: 0 files changed, consul reloaded
            "dns"
            Anonymous Token
            needs_program /opt/bin/consul-2.1.1
            problem /opt/bin/consul-2.1.1 isn't the binary that ConsulGen installed
            action restart
            server1: copy Consul 2.1.1 to /opt/bin/consul-2.1.1 first
            server1: 0 files changed, consul restarted
            backup unproven
            action restart
            1

            """,
            said
        );
    }

    /// <summary>Hides one program at a time, before a first start and before a change.</summary>
    [ConditionalTheory(Needs.Systemd, "nft")]
    [ConsulSince("1.7.3")]
    public void a_missing_program_is_named_before_any_change_or_makes_no_difference(string version)
    {
        var inventory = Inventory(version, "systemd", SystemdMachine.Address) + "\nfirewall: nftables\nbackup: {}";
        var said = SystemdMachine.Tell(
            version,
            Functions + TestScript.Read("install/missing-programs.sh"),
            ("old", inventory),
            ("new", inventory.Replace("data_dir:", "log_level: DEBUG, data_dir:", StringComparison.Ordinal))
        );

        Assert.False(said.Contains("wrong without", StringComparison.Ordinal), said);
        Assert.Equal(
            $"""
            8
            server1: {10 + CountSocketFiles(version)} files changed, consul started
            +log_level = "DEBUG"
            server1: 1 file changed, consul reloaded
            server1: rolled back
            server1: removed

            """,
            said
        );
    }

    /// <summary>The files of <c>consul-bind-address.socket</c>, which a server under systemd has since 1.22.</summary>
    private static int CountSocketFiles(string version) =>
        ConsulVersion.Parse(version) >= ConsulVersion.Parse("1.22.0") ? 3 : 0;

    private static string Inventory(string version, string manager, string address, string agent = "") =>
        $$"""
            consul: { version: {{version}}, service_manager: {{manager}} }
            agent: { data_dir: /opt/consul{{agent}} }
            datacenters: { dc1: { servers: { hosts: { server1: { address: {{address}} } } } } }
            """;
}
