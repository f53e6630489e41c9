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
        var said = Tell(version, TestScript.Read("systemd/backup-and-restore.sh"));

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
        var said = Tell(version, TestScript.Read("systemd/firewall-failures.sh"));

        Assert.Equal(
            """
            server1: nft rejects /etc/nftables.d/consul.nft; nothing was changed
            broken file: 0 closed, consul inactive
            consul started
            installed: 1 closed, consul active
            nftables started: 1 closed, consul active
            nftables reloaded: 1 closed, consul active
            nftables restarted: 1 closed, consul active
            many reloads: 1 closed, consul active
            flushed: 1 closed, consul active
            watcher killed: 1 closed, consul active
            emptied after the kill: 1 closed, consul active
            flushed with a faster watcher: 1 closed, consul active
            reloaded without /tmp: 1 closed, consul active
            stopped: 0 closed, consul active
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
            TestScript.Read("systemd/resolved.sh"),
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
