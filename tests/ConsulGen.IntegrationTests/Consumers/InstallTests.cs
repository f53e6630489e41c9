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

        """;

    /// <summary>
    /// If the first start fails, nothing stays behind, especially no firewall. Later, Consul continues with its old
    /// files.
    /// </summary>
    [ConditionalTheory(Needs.Systemd, "openssl", "nft")]
    [ConsulSince("1.7.3")]
    public void a_failure_brings_the_old_files_back(string version)
    {
        var said = Tell(
            version,
            """
            look() { # WHAT
                local process=$(process) files='other files'
                ! diff -r /etc/consul.d before >/dev/null || files='old files'
                echo "$1: $(systemctl is-active consul), $files," \
                    "$( ((process == pid)) && echo same || echo new) process"
                pid=$process
            }
            mkdir -p secrets/rootfs/etc/consul.d/tls
            cd secrets/rootfs/etc/consul.d/tls
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 \
                -subj /CN=server.dc1.consul \
                -addext subjectAltName=DNS:server.dc1.consul,DNS:localhost,IP:127.0.0.1 -keyout agent-key.pem \
                -out agent.pem 2>/dev/null
            cp agent.pem ca.pem
            cd /root
            for bundle in good quiet unreachable; do cp -r secrets/rootfs "$bundle/hosts/dc1/server1"; done

            install unreachable >said
            grep -m 1 ^server1: said | grep -o -e 'consul did not start' -e 'cannot assign requested address' | uniq
            tail -n 1 said | grep -o 'the old files are back'
            echo "tables: $(nft list tables | wc -l)," \
                "files: $(find /etc/consul.d /var/lib/consulgen /etc/nftables.d -type f 2>/dev/null | wc -l)"

            install good | tail -n 1
            until consul kv put kept yes >/dev/null 2>&1; do sleep 0.2; done
            cp -a /etc/consul.d before
            pid=$(process)
            install unreachable --restart | grep -o 'the old files are back'
            look 'wrong address'
            openssl ecparam -name prime256v1 -genkey -noout \
                -out good/hosts/dc1/server1/rootfs/etc/consul.d/tls/agent-key.pem 2>/dev/null
            install good | grep -o -e 'Failed reloading tls configuration' -e 'the old files are back'
            look 'wrong key'
            install quiet | tail -n 1
            install quiet --restart | tail -n 1
            look 'in the end'
            # install.sh doesn't wait for a leader, and an election can take longer than Consul holds a request.
            for _ in {1..10}; do consul operator raft list-peers &>/dev/null && break; sleep 1; done
            consul kv get kept
            """
        );

        Assert.Equal(
            $"""
            consul did not start
            cannot assign requested address
            the old files are back
            tables: 0, files: 0
            server1: {9 + CountSocketFiles(version)} files changed, consul started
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
    [ConsulRelease("1.21.4")]
    public void a_failed_upgrade_of_a_server_goes_back_only_within_a_minor_version(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                mkdir /opt/bin
                cp /usr/local/bin/consul /opt/bin/consul-1.21.4
                install old | tail -n 1
                install new --restart
                for version in 1.21.5 1.22.2; do
                    printf '%s\n' '#!/bin/bash' "echo Consul v$version; [[ \$1 != agent ]]" >/opt/bin/consul-$version
                done
                install new --restart
                chmod 755 /opt/bin/consul-*
                install new | tail -n 1
                install patch --restart | tail -n 1
                readlink /opt/bin/consul
                systemctl is-active consul
                install new --restart --keep-rollback | tail -n 1
                run rollback new | cut -d. -f1-3
                readlink /opt/bin/consul
                install old --restart | tail -n 1
                """,
            ("old", Inventory("1.21.4, binary: /opt/bin/consul", "systemd", SystemdMachine.Address)),
            ("patch", Inventory("1.21.5, binary: /opt/bin/consul", "systemd", SystemdMachine.Address)),
            ("new", Inventory("1.22.2, binary: /opt/bin/consul", "systemd", SystemdMachine.Address))
        );

        Assert.Equal(
            """
            server1: 3 files changed, consul started
            server1: copy Consul 1.22.2 to /opt/bin/consul-1.22.2 first
            server1: /opt/bin/consul-1.22.2 doesn't run as Consul 1.22.2. `/opt/bin/consul-1.22.2 version` says: NOEXEC
            server1: 5 files would be changed, consul needs a restart
            server1: the old files are back
            consul-1.21.4
            active
            server1: consul is down, and keeps Consul 1.22.2, which may have changed its data. Consul 1.21.4 ran before.
            server1: consul is down, and keeps Consul 1.22.2, which may have changed its data
            consul-1.22.2
            server1: 5 files changed, consul started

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
            """
            run() { lb/install.sh "$1" --porcelain lb/hosts/dc1/lb1 2>&1 | grep -E '^(lacks|manual|problem|summary)'; }
            program() { printf '#!/bin/sh\n%s\n' "$2" >"/usr/local/bin/$1" && chmod 755 "/usr/local/bin/$1"; }
            mkdir -p /etc/nginx/modules-enabled /var/{log,lib}/nginx
            echo 'user root; pid /run/nginx.pid; events {}' >/etc/nginx/nginx.conf
            run check | cut -d. -f1
            sed -i '1i include /etc/nginx/modules-enabled/*.conf;' /etc/nginx/nginx.conf
            run check | cut -d. -f1
            echo 'load_module /usr/lib/nginx/modules/ngx_stream_module.so;' >/etc/nginx/modules-enabled/50.conf
            touch /root/booleans
            echo 'other_port_t tcp 80, 8500' >/root/ports
            program selinuxenabled true
            program getsebool 'grep "$1" /root/booleans'
            program setsebool 'echo "$2 --> $3" >>/root/booleans'
            program semanage '[ $2 = -l ] && cat /root/ports || echo "$4 $6 1, $7" >>/root/ports'
            run apply
            run check
            """,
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
            lacks an include of /etc/nginx/modules-enabled/90-consul-stream
            summary not compared
            lacks nginx's stream module
            summary not compared
            manual For SELinux, run `semanage port -m -t http_port_t -p tcp 8500`.
            problem SELinux needs `setsebool -P httpd_can_network_connect on`
            problem SELinux needs `semanage port -a -t http_port_t -p tcp 8600`
            problem SELinux needs `semanage port -a -t http_port_t -p udp 8600`
            summary 3 files changed, nginx started
            manual For SELinux, run `semanage port -m -t http_port_t -p tcp 8500`.
            summary nothing to do

            """,
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "supervisord")]
    [ConsulSince("1.7.3")]
    public void works_with_supervisor(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                mkdir -p /etc/supervisor/conf.d
                cat >/etc/supervisord.conf <<'CONF'
                [unix_http_server]
                file=/run/supervisor.sock
                [supervisord]
                logfile=/run/supervisord.log
                [rpcinterface:supervisor]
                supervisor.rpcinterface_factory = supervisor.rpcinterface:make_main_rpcinterface
                [supervisorctl]
                serverurl=unix:///run/supervisor.sock
                [include]
                files=/etc/supervisor/conf.d/*.conf
                CONF
                supervisord -c /etc/supervisord.conf
                install good | tail -n 1
                install good | tail -n 1
                install debug | tail -n 1
                install unreachable --restart | grep -o 'the old files are back'
                install debug | tail -n 1
                supervisorctl status | grep -oE 'consul +(STARTING|RUNNING)' | tr -s ' ' | cut -d' ' -f1
                """,
            ("good", Inventory(version, "supervisor", SystemdMachine.Address)),
            ("debug", Inventory(version, "supervisor", SystemdMachine.Address, ", log_level: DEBUG")),
            ("unreachable", Inventory(version, "supervisor", SystemdMachine.Address, ", client_addr: 10.79.0.99"))
        );

        Assert.Equal(
            """
            server1: 2 files changed, consul started
            server1: nothing to do
            server1: 1 file changed, consul reloaded
            the old files are back
            server1: nothing to do
            consul

            """,
            said
        );
    }

    /// <summary>The old package is gone, so only the operator can bring the server back.</summary>
    [ConditionalTheory(Needs.Systemd)]
    [ConsulRelease("1.21.4")]
    public void a_failed_upgrade_of_a_package_names_the_version_to_install_again(string version)
    {
        const string External = ", install: external, binary: /opt/consul-bin";
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                upgrade() { # VERSION
                    rm /opt/consul-bin
                    printf '%s\n' '#!/bin/bash' "[[ \$1 != agent ]] || { echo '==> cannot load data'; exit 1; }" \
                        "echo Consul v$1" >/opt/consul-bin
                    chmod 755 /opt/consul-bin
                    "$1/install.sh" apply --restart "$1/hosts/dc1/server1" 2>&1 >/dev/null | sed -n '1p; $p'
                    cp --remove-destination /usr/local/bin/consul /opt/consul-bin
                    install old | tail -n 1
                }
                cp /usr/local/bin/consul /opt/consul-bin
                install old >/dev/null
                upgrade 1.21.5
                upgrade 1.22.2
                """,
            ("old", Inventory("1.21.4" + External, "systemd", SystemdMachine.Address)),
            ("1.21.5", Inventory("1.21.5" + External, "systemd", SystemdMachine.Address)),
            ("1.22.2", Inventory("1.22.2" + External, "systemd", SystemdMachine.Address))
        );

        const string Cause = "server1: consul did not restart: ==> cannot load data\n";
        // A host with Consul 1.22 has another unit and three more files, for consul-bind-address.socket.
        Assert.Matches(
            $"^{Cause}.*but consul is down. Consul 1.21.4 ran before: install it again.*\n"
                + "server1: 0 files changed, consul started\n"
                + $"{Cause}server1: consul is down.*install Consul 1.21.4 again.*snapshot.*\n"
                + "server1: 4 files changed, consul started\n$",
            said
        );
    }

    [ConditionalTheory(Needs.Systemd, "nft", "dnsmasq")]
    [ConsulSince("1.7.3")]
    public void a_rollback_restores_the_units_beside_consul(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                look() {
                    echo "$(getent hosts consul.service.consul | wc -l) name, $(nft list tables | wc -l) table," \
                        "$(ip -o link | grep -c consul-dns) links, $(grep -c DEBUG /etc/consul.d/consul.hcl) debug"
                }
                run check dnsmasq | grep lacks # Debian's dnsmasq-base has no unit.
                printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/dnsmasq -k -u root -R --conf-dir=/etc/dnsmasq.d' \
                    '[Install]' 'WantedBy=multi-user.target' >/etc/systemd/system/dnsmasq.service
                mkdir /etc/dnsmasq.d
                echo 'hosts: dns' >/etc/nsswitch.conf
                if systemctl cat systemd-resolved >/dev/null 2>&1; then
                    systemctl mask --quiet systemd-resolved # So that the bundle which needs it fails below.
                fi
                rm -f /etc/resolv.conf # It can be a link to a file of systemd-resolved.
                echo 'nameserver 192.0.2.1' >/etc/resolv.conf
                install dnsmasq >/dev/null
                until consul catalog services -http-addr 127.0.0.1:8500 2>/dev/null | grep -q consul; do sleep 0.2; done
                run check dnsmasq --porcelain | grep -e ^broken -e ^action | cut -d' ' -f1-9
                echo 'nameserver 127.0.0.1' >/etc/resolv.conf
                run check dnsmasq
                printf '%s\n' '#!/bin/sh' >/usr/local/bin/resolvectl # but its unit needs a running systemd-resolved
                chmod 755 /usr/local/bin/resolvectl
                install resolved | tail -n 1
                look
                install other --keep-rollback | tail -n 1
                look
                run rollback other
                look
                run rollback other
                run check dnsmasq
                """,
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
            server1: 6 files changed, consul reloaded
            0 name, 1 table, 0 links, 1 debug
            server1: rolled back
            1 name, 0 table, 0 links, 0 debug
            server1: nothing to roll back
            server1: nothing to do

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
    [ConsulRelease("1.21.4")]
    public void what_the_agent_really_runs_with_is_compared(string version)
    {
        const string Acl =
            ", acl: { enabled: true, enable_token_persistence: true, tokens: { default: anonymous } }";
        var inventory =
            Inventory(version + ", binary: /opt/bin/consul", "systemd", SystemdMachine.Address, Acl)
            + "\nbackup: { every: 1h, token_file: /etc/token }\nlint: { ignore: { plaintext-secret: a test } }";
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                look() { run check "${1-good}" --porcelain --restart | grep -E '^(problem|needs|action|backup)'; }
                copy() { cp --remove-destination /usr/local/bin/consul /opt/bin/consul-1.21.4; }
                mkdir /opt/bin
                copy
                touch /etc/token
                install good >/dev/null
                until consul acl bootstrap >bootstrap 2>/dev/null; do sleep 0.2; done
                export CONSUL_HTTP_TOKEN=$(sed -n 's/^SecretID: *//p' bootstrap)
                echo "$CONSUL_HTTP_TOKEN" >/etc/token
                install good --backup
                for name in default dns; do consul acl set-agent-token $name "$CONSUL_HTTP_TOKEN" >/dev/null; done
                look
                install good | tail -n 1
                grep -oE '"(default|dns)"' /opt/consul/acl-tokens.json
                CONSUL_HTTP_TOKEN= consul acl token read -self | grep -o 'Anonymous Token'

                copy
                echo >>/opt/bin/consul-1.21.4
                systemctl restart consul
                look
                install good --restart | cut -d. -f1-5
                copy
                echo /opt/bin/consul-1.21.4 >>/var/lib/consulgen/programs
                install good --restart | tail -n 1
                look
                look unit

                cp /opt/bin/consul /opt/bin/launcher
                mkdir /etc/systemd/system/consul.service.d
                printf '[Service]\nExecStart=\nExecStart=/opt/bin/launcher agent -config-dir /etc/consul.d\n' \
                    >/etc/systemd/system/consul.service.d/launcher.conf
                systemctl daemon-reload && systemctl restart consul
                run check good --porcelain | grep -c ^summary
                """,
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
            needs_program /opt/bin/consul-1.21.4
            problem /opt/bin/consul-1.21.4 isn't the binary that ConsulGen installed
            action restart
            server1: copy Consul 1.21.4 to /opt/bin/consul-1.21.4 first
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
            Functions
                + """
                # Every word of the script that is a program here. Only those can be found, except the hidden one.
                mkdir all # Only the backup uses gzip.
                for word in gzip $(grep -v '^ *#' old/install.sh | grep -oE '[a-z][a-z0-9-]+' | sort -u); do
                    ! path=$(type -P "$word") || ln -s "$path" all
                done
                sed -i 's|PATH="$PATH:[^"]*"||' {old,new}/install.sh
                state() { find /etc /opt /var/lib/consulgen -printf '%p %C@\n' 2>&1 | sort; }
                only() { PATH=/root/all /bin/bash "$2/install.sh" "$1" "${@:3}" "$2/hosts/dc1/server1" 2>&1; }
                optional=()
                for path in all/*; do
                    name=${path#all/} before=$(state)
                    mv "$path" hidden
                    if [[ $(only check old --porcelain) != *"lacks $name. Install the package "* ]]; then
                        optional+=("$path")
                    elif [[ $(only apply old) != "server1: lacks $name. "* || $(state) != "$before" ]]; then
                        echo "wrong without $name: $(only apply old) $(diff <(echo "$before") <(state))"
                    else
                        echo "$name" >>required
                    fi
                    mv hidden "$path"
                done
                grep -cxE 'flock|getent|groupadd|ip|nft|ss|tar|diff' required
                rm "${optional[@]}"
                only apply old | tail -n 1
                only check new --diff | grep -e '^[+]log' -e 'not found'
                only apply new --keep-rollback | tail -n 1
                only rollback new
                only remove old | grep -v 'its data is in'
                """,
            ("old", inventory),
            ("new", inventory.Replace("data_dir:", "log_level: DEBUG, data_dir:", StringComparison.Ordinal))
        );

        Assert.False(said.Contains("wrong without", StringComparison.Ordinal), said);
        Assert.Equal(
            $"""
            8
            server1: {9 + CountSocketFiles(version)} files changed, consul started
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
