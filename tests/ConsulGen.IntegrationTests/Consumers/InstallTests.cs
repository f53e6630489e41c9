namespace ConsulGen.Tests.Consumers;

/// <summary><c>install.sh</c> with a real Consul, under systemd and under supervisor.</summary>
[Collection(nameof(ClusterConsumerTests))]
public class InstallTests
{
    private const string Functions = """
        cd /root
        install() { "$1/install.sh" "${@:2}" "$1/hosts/dc1/server1" 2>&1; } # BUNDLE [OPTION...]
        process() { systemctl show -p MainPID --value consul; }

        """;

    /// <summary>
    /// If the first start fails, nothing stays behind, especially no firewall. Later, Consul continues with its old
    /// files.
    /// </summary>
    [NamespaceTheory("unshare", "mount", "pivot_root", "openssl", "nft", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulRelease("1.8.4")]
    [ConsulRelease("1.10.11")]
    [ConsulRelease("1.21.4")]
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

            install unreachable | grep -o -e 'consul did not start' -e 'cannot assign requested address' \
                -e 'the old files are back' | uniq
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
            consul kv get kept
            """
        );

        Assert.Equal(
            """
            consul did not start
            cannot assign requested address
            the old files are back
            tables: 0, files: 0
            server1: 9 files changed, consul started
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
                ("unreachable", Inventory(version, ", bind_addr: 10.79.0.99"))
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

    [NamespaceTheory("unshare", "mount", "pivot_root", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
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
            ("unreachable", Inventory(version, "systemd", SystemdMachine.Address, ", bind_addr: 10.79.0.99"))
        );

        Assert.Matches("^server1: the old files are back\n(inactive|failed)\nenabled\n$", said);
    }

    /// <summary>As the plan says, although the unit names the file.</summary>
    [NamespaceTheory("unshare", "mount", "pivot_root", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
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

    [NamespaceTheory("unshare", "mount", "pivot_root", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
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
                    install other --dry-run | tail -n 1
                done
                """,
            ("other", Inventory(version, "systemd", "10.79.0.2"))
        );

        Assert.Equal(
            """
            server1: this machine does not have the address 10.79.0.2. If the files are for it, use --force.
            server1: 2 files would be changed, consul would be started
            server1: 2 files would be changed, consul would be started

            """,
            said
        );
    }

    /// <summary>The new program accepts the configuration, but does not run.</summary>
    [NamespaceTheory("unshare", "mount", "pivot_root", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulRelease("1.21.4")]
    public void a_failed_upgrade_restores_the_link_to_the_old_program(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            Functions
                + """
                mkdir /opt/bin
                cp /usr/local/bin/consul /opt/bin/consul-1.21.4
                install old | tail -n 1
                install new --restart
                printf '%s\n' '#!/bin/bash' 'echo Consul v1.22.2; [[ $1 != agent ]]' >/opt/bin/consul-1.22.2
                chmod 755 /opt/bin/consul-1.22.2
                install new | tail -n 1
                install new --restart | tail -n 1
                readlink /opt/bin/consul
                systemctl is-active consul
                """,
            ("old", Inventory("1.21.4, binary: /opt/bin/consul", "systemd", SystemdMachine.Address)),
            ("new", Inventory("1.22.2, binary: /opt/bin/consul", "systemd", SystemdMachine.Address))
        );

        Assert.Equal(
            """
            server1: 3 files changed, consul started
            server1: copy Consul 1.22.2 to /opt/bin/consul-1.22.2 first
            server1: 1 file would be changed, consul needs a restart
            server1: the old files are back
            consul-1.21.4
            active

            """,
            said
        );
    }

    [NamespaceTheory("unshare", "mount", "pivot_root", "supervisord", SystemdMachine.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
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
            ("unreachable", Inventory(version, "supervisor", SystemdMachine.Address, ", bind_addr: 10.79.0.99"))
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

    private static string Inventory(string version, string manager, string address, string agent = "") =>
        $$"""
            consul: { version: {{version}}, service_manager: {{manager}} }
            agent: { data_dir: /opt/consul{{agent}} }
            datacenters: { dc1: { servers: { hosts: { server1: { address: {{address}} } } } } }
            """;
}
