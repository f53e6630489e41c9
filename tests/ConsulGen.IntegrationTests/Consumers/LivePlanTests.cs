namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Runs plans on real machines with the playbook of <c>plan --format ansible</c>, which has the same commands and
/// conditions as the other formats. To try your own plans, put NAME.diff files into a directory and set
/// CONSULGEN_LIVE_PLANS to it.
/// </summary>
[Collection(nameof(ClusterConsumerTests))]
public sealed class LivePlanTests
{
    private const string Follow = """
        deploy
        acl=0
        [[ ! -e ~/secrets/acl/dc1/management.token ]] || cp ~/secrets/acl/dc1/management.token ~/token
        touch ~/token
        ask() { on "$1" "read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; ${*:2}" <~/token; }
        ask s1 'consul kv put kept yes'
        consulgen plan "$INVENTORY" ~/next.yml --format ansible >~/change.yml
        cp "$INVENTORY" ~/old.yml
        cp ~/next.yml "$INVENTORY"
        consulgen build "$INVENTORY" -o "$HOME/bundles" --quiet
        cd "$HOME"/bundles/*
        start_hosts
        consulgen secrets "$INVENTORY" -o ~/secrets --quiet >/dev/null
        cp ~/change.yml deploy/change.yml
        ansible-playbook deploy/change.yml -e secrets="$HOME/secrets" || { cat deploy/change.yml; exit 1; }
        for question in members 'operator raft list-peers'; do
            ask s1 "consul $question" >"$HOME/${question%% *}.txt"
        done
        cat ~/operator.txt
        consulgen drift "$INVENTORY" --members ~/members.txt --raft ~/operator.txt
        ask s1 'consul kv get kept'
        """;

    [NamespaceTheory(Lab.Ssh, Lab.Ansible, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void a_server_is_replaced(string version) => Run(version, "s1, s2, s3", "s1, s2, s4", old => old);

    [NamespaceTheory(Lab.Ssh, Lab.Ansible, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void five_servers_become_three(string version) =>
        Run(version, "s1, s2, s3, s4, s5", "s1, s2, s3", old =>
            old + "\nrisks: [{ accept: failure-tolerance-lowered, reason: three servers are enough }]"
        );

    [NamespaceTheory(Lab.Ssh, Lab.Ansible, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.8.4")]
    public void settings_that_need_a_restart_change(string version) =>
        Run(version, "s1, s2, s3", "s1, s2, s3", old =>
            old.Replace("INFO", "WARN", StringComparison.Ordinal)
                .Replace("raft_multiplier: 1", "raft_multiplier: 2", StringComparison.Ordinal)
        );

    /// <summary>Runs every command of the text format where it says, with TLS and ACLs. Then it rolls back.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void the_printed_commands_run(string version)
    {
        var output = Lab.Run(
            "prod",
            $$"""
            name: prod
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, performance: { raft_multiplier: 1 }, log_rotate_max_files: 1 }
            gossip: {}
            tls: { https: true }
            acl: {}
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  services: { web: { port: 8080, check: { http: "http://127.0.0.1:8080/", interval: 1s } } }
                  hosts: { c1: { address: 10.0.1.1 } }
            """,
            """
            first_start &>~/log || { tail -n 40 ~/log; exit 1; }
            cd
            ln -s secrets prod-secrets
            sed 's/max_files: 1/max_files: 2/' "$INVENTORY" >next.yml
            consulgen plan "$INVENTORY" next.yml | tee plan
            rollbacks=()
            ask() {
                on "$1" "read -rs CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; $2" <secrets/acl/dc1/management.token
            }
            while IFS= read -r -u 3 line; do
                if [[ $line =~ (\.\ On|\ on)\ ([a-z0-9 ]+):$ ]]; then host=${BASH_REMATCH[2]}; fi
                if [[ $line =~ Roll\ back\ on\ (.*) ]]; then rollbacks=("${BASH_REMATCH[1]}" "${rollbacks[@]}"); fi
                [[ $line == '     $ '* ]] || continue
                if [[ $host == 'your machine' ]]; then eval "${line#*$ }"; continue; fi
                for try in {1..20}; do result=$(ask "$host" "${line#*$ }") && break; ((try < 20)); sleep 1; done
                [[ $line != *'wc -l'* ]] || echo "passing checks: $result"
            done 3<plan
            count() { for host in s1 s2 s3 c1; do on $host cat /etc/consul.d/consul.hcl; done | grep -c "files = $1"; }
            echo "changed: $(count 2)"
            for rollback in "${rollbacks[@]}"; do ask "${rollback%%:*}" "${rollback#*: }"; done
            echo "rolled back: $(count 1)"
            """
        );

        Assert.Contains("# at least 2 (c1 has 2 checks)\n", output, StringComparison.Ordinal);
        Assert.Contains("\npassing checks: 2\nchanged: 4\n", output, StringComparison.Ordinal);
        Assert.EndsWith("\nrolled back: 4\n", output, StringComparison.Ordinal);
    }

    /// <summary>A server that has moved must still let in the others, and find them in a rollback.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "nft", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void all_servers_move_behind_a_firewall_and_back(string version) => MoveAllServers(version, "nftables");

    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "firewall-cmd", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void all_servers_move_behind_firewalld_and_back(string version) => MoveAllServers(version, "firewalld");

    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "ufw", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void all_servers_move_behind_ufw_and_back(string version) =>
        MoveAllServers(version, "ufw", "for host in s1 s2 s3 w1; do on $host 'ufw allow 22; ufw --force enable'; done");

    /// <summary>s1 has its new rules while t1 still has its old address.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "nft", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void the_servers_of_two_datacenters_move_behind_a_firewall_and_back(string version) =>
        FollowAndRollBack(
            Inventory(version, "s1")
                + "\n  dc2: { servers: { hosts: { t1: { address: 10.1.0.1 } } } }\nfirewall: nftables",
            @"s/\.0\.1 /.2.1 /",
            "server-address-changed"
        );

    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "supervisord", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void hosts_with_supervisor_upgrade_and_roll_back(string version) =>
        FollowAndRollBack(
            Inventory("1.18.2, service_manager: supervisor", "s1, s2, s3"),
            $"s/1.18.2/{version}/",
            "upgrade-skips-stops"
        );

    /// <summary>A single server gets no writes from other servers after a rollback.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void data_moves_into_a_subdirectory_and_back(string version) =>
        FollowAndRollBack(Inventory(version, "s1"), "s|/opt/consul|&/data|", "data-directory-moved");

    /// <summary>The old server's join list names no server that still runs, and its firewall blocks them.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "nft", OfRoot = true)]
    [ConsulSince("1.21.4")]
    public void all_servers_are_replaced_and_return(string version) =>
        FollowAndRollBack(
            Inventory(version, "s1, s2, s3") + "\nfirewall: nftables",
            "s/s1:/s4:/; s/s2:/s5:/; s/s3:/s6:/; s/10.0.0./10.0.2./g",
            "too-many-servers-removed",
            setup: "for i in 1 2 3; do add_host s$((i + 3)) 10.0.2.$i; done"
        );

    /// <summary>Follows the steps by hand. A client that is off meanwhile needs what their note says.</summary>
    [NamespaceTheory(Lab.Ssh, Lab.Systemd, OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void a_client_that_missed_a_new_gossip_key_can_join_again(string version)
    {
        var output = Lab.Run(
            "key",
            $$"""
            consul: { version: {{version}} }
            secrets: { old: { file: /root/old.key } }
            agent: { data_dir: /opt/consul, performance: { raft_multiplier: 1 } }
            gossip: { key: { secret: old } }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { c1: { address: 10.0.1.1 } } }
            """,
            """
            first_start &>~/log || { tail -n 40 ~/log; exit 1; }
            consulgen keygen >~/secrets/new
            sed 's/old/new/g' "$INVENTORY" >~/next.yml
            consulgen plan "$INVENTORY" ~/next.yml >~/plan
            on c1 systemctl stop consul
            sed "s|\$NEW_KEY|$(<~/secrets/new)|; s|\$OLD_KEY|$(<~/secrets/old)|; s/ *#.*//" ~/plan |
                sed -n 's/^ *\$ \(consul keyring .*\)/\1/p' >~/commands
            while read -r command; do on s1 "$command" </dev/null; done <~/commands
            cp ~/next.yml "$INVENTORY"
            prepare
            for host in s1 c1; do install_host hosts/dc1/$host --no-start; done
            members() { echo "members $1: $(on s1 consul members | grep -c alive)"; }
            on c1 systemctl start consul
            sleep 8
            members 'with the old keyring'
            keyring=$(sed -n 's/.*, delete \(.*\) there.*/\1/p' ~/plan)
            on c1 "systemctl stop consul; rm $keyring; systemctl start consul"
            for _ in {1..30}; do [[ $(members now) != *2 ]] || break; sleep 1; done
            members 'without it'
            """
        );

        Assert.Contains("\nmembers with the old keyring: 1\n", output, StringComparison.Ordinal);
        Assert.Contains("\nmembers without it: 2\n", output, StringComparison.Ordinal);
        // Shows whether all agents use the new key.
        Assert.Contains("installed primary encryption keys", output, StringComparison.Ordinal);
    }

    private static void MoveAllServers(string version, string firewall, string setup = "") =>
        FollowAndRollBack(
            Inventory(version, "s1, s2, s3") + "\nfirewall: " + firewall,
            @"s/10\.0\.0\./10.0.2./g",
            "server-address-changed",
            setup
        );

    /// <param name="edit">A script of sed that writes the new inventory.</param>
    private static void FollowAndRollBack(string inventory, string edit, string risk, string setup = "")
    {
        var output = Lab.Run(
            "prod",
            "name: prod\n" + inventory,
            $$"""
            . '{{Support.Repository.PathOf("tests/lab/follow.sh")}}'
            {{setup}}
            first_start &>~/log || { tail -n 40 ~/log; exit 1; }
            cd
            ln -s secrets prod-secrets
            { sed '{{edit}}' "$INVENTORY"; echo; echo 'risks: [{ accept: {{risk}}, reason: test }]'; } >next.yml
            consulgen plan "$INVENTORY" next.yml >plan
            follow plan
            wait_until w1 'consul kv put kept yes' ''
            roll_back w1
            as_admin s1 consul kv get kept
            """
        );

        Assert.EndsWith("\nyes\n", output, StringComparison.Ordinal);
    }

    private static void Run(string version, string servers, string newServers, Func<string, string> change)
    {
        var old = Inventory(version, servers);
        var next = change(Inventory(version, newServers));

        var output = Lab.Run("live", old, $"cat >~/next.yml <<'END'\n{next}\nEND\n{Follow}");

        Assert.EndsWith("\nyes\n", output, StringComparison.Ordinal);
        Assert.Equal(
            newServers.Split(", ").Length,
            System.Text.RegularExpressions.Regex.Count(output, " (leader|follower) +true ")
        );
    }

    private static string Inventory(string version, string servers) =>
        $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul, log_level: INFO, performance: { raft_multiplier: 1 } }
            gossip: {}
            tls: {}
            acl: {}
            datacenters:
              dc1:
                servers: { hosts: { {{string.Join(
                ", ",
                servers.Split(", ").Select(s => $"{s}: {{ address: 10.0.0.{s[1]} }}")
            )}} } }
                clients: { services: { web: { port: 8080, check: { http: "http://127.0.0.1:8080/", interval: 2s } } }, hosts: { w1: { address: 10.0.1.1 } } }
            """;
}
