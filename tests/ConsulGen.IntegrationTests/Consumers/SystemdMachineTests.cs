namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Installs a bundle's host on a machine with systemd, and runs its units with all their restrictions.
/// </summary>
[Collection(nameof(OneAtATime))]
public class SystemdMachineTests
{
    /// <summary>Loses the data after the timer's unit has saved it, and restores it.</summary>
    [ConditionalTheory(Needs.Systemd, "nft")]
    [ConsulSince("1.7.3")]
    public void the_installer_the_firewall_and_the_backup_do_their_work_under_systemd(string version)
    {
        var said = Tell(
            version,
            """
            cd bundle
            ./install.sh apply hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
            systemctl is-active consul consul-firewall consul-backup.timer
            nft list table inet consul | grep -c 'dport.*8300.*drop'
            until consul kv put kept yes 2>/dev/null; do sleep 0.2; done
            systemctl start consul-backup.service
            systemctl show -p Result --value consul-backup.service
            systemctl stop consul
            rm -rf /opt/consul/*
            systemctl start consul
            until consul kv put new yes >/dev/null 2>&1; do sleep 0.2; done
            consul kv get kept 2>&1
            consul snapshot restore /var/backups/consul/*.snap
            consul kv get kept
            """
        );

        Assert.Equal(
            """
            consul started
            active
            active
            active
            1
            Success! Data written to: kept
            success
            Error! No key exists at: kept
            Restored snapshot
            yes

            """,
            said
        );
    }

    /// <summary>nftables.service deletes all tables, even when it is only reloaded.</summary>
    [ConditionalTheory(Needs.Systemd, "nft")]
    [ConsulSince("1.7.3")]
    public void the_ports_are_never_open_because_the_firewall_was_not_loaded(string version)
    {
        var said = Tell(
            version,
            """
            cd bundle
            rules=hosts/dc1/server1/rootfs/etc/nftables.d/consul.nft
            closed() {
                local rules
                sleep 1 # nftables.service does not wait until the table is loaded again
                rules=$(nft list table inet consul 2>/dev/null | grep -c 'dport.*8300.*drop')
                echo "$1: $rules closed, consul $(systemctl is-active consul)"
            }
            cp "$rules" right
            echo 'no rule' >>"$rules"
            ./install.sh apply hosts/dc1/server1 2>&1 | head -n 1 | cut -d: -f1,2
            closed 'broken file'
            cp right "$rules"
            ./install.sh apply hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
            closed installed
            echo 'flush ruleset' >/etc/nftables.conf
            systemctl start nftables
            closed 'nftables started'
            systemctl reload nftables
            closed 'nftables reloaded'
            systemctl restart nftables
            closed 'nftables restarted'
            systemctl stop consul consul-firewall
            echo 'no rule' >>/etc/nftables.d/consul.nft
            systemctl start consul-firewall 2>/dev/null
            systemctl start consul 2>/dev/null
            closed 'firewall failed'
            cp right /etc/nftables.d/consul.nft
            systemctl restart consul-firewall
            until systemctl is-active --quiet consul; do sleep 0.2; done
            closed repaired
            """
        );

        Assert.Equal(
            """
            server1: nft rejects /etc/nftables.d/consul.nft; nothing was changed
            broken file: 0 closed, consul inactive
            consul started
            installed: 1 closed, consul active
            nftables started: 1 closed, consul active
            nftables reloaded: 1 closed, consul active
            nftables restarted: 1 closed, consul active
            firewall failed: 0 closed, consul activating
            repaired: 1 closed, consul active

            """,
            said
        );
    }

    /// <summary>
    /// The agent's recursor has a different address for all other names than the network's DNS server. A name that
    /// reaches the agent by mistake gets the wrong one half of the time.
    /// </summary>
    [ConditionalTheory(Needs.Systemd, "dnsmasq", "dig", "resolvectl", "dbus-daemon")]
    [ConsulSince("1.7.3")]
    public void systemd_resolved_asks_the_agent_only_for_names_of_consul(string version)
    {
        var said = SystemdMachine.Tell(
            version,
            """
            printf '%s\n' messagebus:x:100:100::/:/bin/false systemd-resolve:x:995:995::/:/bin/false >>/etc/passwd
            printf '%s\n' messagebus:x:100: systemd-resolve:x:995: >>/etc/group
            ip link add net0 type veth peer name net1
            ip address add 10.80.0.1/24 dev net0
            ip address add 10.80.0.2/24 dev net0
            ip link set net0 up
            ip link set net1 up
            for i in 1 2; do
                dnsmasq -C /dev/null -R -h -z -a "10.80.0.$i" -A "/example.com/10.9.9.$i" -u root -x \
                    "/run/dnsmasq$i.pid"
            done
            systemctl start dbus systemd-resolved
            resolvectl dns net0 10.80.0.1
            bundle/install.sh apply bundle/hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
            until consul kv put ready yes >/dev/null 2>&1; do sleep 0.2; done
            look() { resolvectl query --legend=no "$1" | sed 's/ *-- .*//'; }
            look consul.service.consul
            for i in {1..20}; do look "name$i.example.com"; done | sed 's/.*: //' | sort | uniq -c | tr -s ' '
            ready() {
                for _ in {1..100}; do
                    resolvectl domain consul-dns 2>/dev/null | grep -q '~consul' &&
                        systemctl is-active -q consul-dns && break
                    sleep 0.2
                done
            }
            systemctl stop systemd-resolved
            systemctl start systemd-resolved
            ready
            look consul.service.consul
            # The advice of docs/services.md for Docker, whose bridge appears after systemd-resolved has started.
            printf '[Resolve]\nDNSStubListenerExtra=172.17.0.1\n' >>/etc/systemd/resolved.conf
            systemctl restart systemd-resolved
            ready
            ip netns add container
            ip link add docker0 up type bridge
            ip address add 172.17.0.1/16 dev docker0
            ip link add veth0 up master docker0 type veth peer name eth0 netns container
            ip -n container address add 172.17.0.2/16 dev eth0
            ip -n container link set eth0 up
            ip netns exec container dig +short @172.17.0.1 consul.service.consul | tail -n 1
            systemctl disable --now --quiet consul-dns
            ip -brief link | grep -c consul || :
            """,
            (
                "bundle",
                $$"""
                consul: { version: {{version}} }
                agent: { data_dir: /opt/consul, recursors: [10.80.0.2] }
                dns_forward: systemd-resolved
                datacenters: { dc1: { servers: { hosts: { server1: { address: {{SystemdMachine.Address}} } } } } }
                """
            )
        );

        Assert.Equal(
            """
            consul started
            consul.service.consul: 10.79.0.1
             20 10.9.9.1
            consul.service.consul: 10.79.0.1
            10.79.0.1
            0

            """,
            said
        );
    }

    private static string Tell(string version, string story) =>
        SystemdMachine.Tell(
            version,
            story,
            (
                "bundle",
                $$"""
                consul: { version: {{version}} }
                agent: { data_dir: /opt/consul }
                firewall: nftables
                backup: { every: 1h, keep: 2, dir: /var/backups/consul }
                datacenters: { dc1: { servers: { hosts: { server1: { address: {{SystemdMachine.Address}} } } } } }
                """
            )
        );
}
