using System.Collections.Frozen;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Finds the inventory key for a word that people or other tools use for the same thing.</summary>
public static class KeySynonyms
{
    private static readonly FrozenDictionary<string, string[]> Meanings = new (string Key, string Synonyms)[]
    {
        (
            "datacenters",
            "dc dcs datacentre datacentres data_centers data_centres datacenter sites regions clusters locations"
        ),
        ("servers", "consul_servers masters managers server_nodes"),
        ("clients", "consul_clients agents workers client_nodes consul_agents"),
        ("load_balancers", "lb lbs loadbalancer loadbalancers balancers haproxy proxies edge"),
        ("external_services", "external externals external_nodes"),
        ("hosts", "host nodes node machines machine members instances vms inventory"),
        ("groups", "group children subgroups"),
        (
            "address",
            "ip ips addr addresses ip_address ipaddress ipv4 ipv6 host hostname fqdn private_ip internal_ip "
                + "ansible_host bind_addr"
        ),
        ("wan_address", "wan_ip public_ip external_ip public_address advertise_addr_wan"),
        ("zone", "rack racks az room availability_zone failure_domain"),
        ("node_id", "id uuid"),
        ("vip", "virtual_ip virtual_address floating_ip keepalived"),
        ("software", "type engine"),
        ("listeners", "listen frontends expose"),
        ("site", "vhost virtual_host reverse_proxy website"),
        ("server_name", "name names domain host hostname fqdn server_names"),
        ("ssl_certificate", "cert cert_file certificate"),
        ("ssl_certificate_key", "key key_file"),
        ("auth_basic_user_file", "auth_basic basic_auth htpasswd password password_file"),
        ("deny_paths", "deny block_endpoints"),
        ("server", "rpc"),
        ("port_offset", "port_shift offset"),
        ("agent", "config configuration settings consul_config consul_config_custom config_hash agent_config options"),
        ("vars", "variables values ansible_vars"),
        ("environment", "env envs env_vars environment_variables"),
        ("traits", "profiles profile roles classes mixins"),
        ("gossip", "encryption encrypt_key gossip_key gossip_encryption"),
        ("tls", "ssl certificates certs"),
        ("acl", "acls"),
        ("initial_management", "master"),
        ("agent_recovery", "agent_master"),
        ("backup", "backups snapshot snapshots"),
        ("every", "interval frequency schedule"),
        ("keep", "retain retention"),
        ("firewall", "iptables nftables ufw firewalld"),
        ("dns_forward", "dns resolver dnsmasq unbound resolved"),
        ("prometheus", "monitoring metrics"),
        ("lint", "rules"),
        ("federation", "wan wan_federation peering"),
        ("config_entries", "config_entry intentions"),
        ("prepared_queries", "queries query prepared_query"),
        ("config_format", "format json hcl file_format"),
        ("services", "service"),
        ("apps", "applications"),
        ("check", "health healthcheck health_check"),
        ("checks", "healthchecks health_checks"),
        ("tags", "labels tag"),
        ("meta", "metadata annotations"),
    }
        .SelectMany(m => m.Synonyms.Split(' '), (m, synonym) => (m.Key, Synonym: synonym))
        .GroupBy(m => m.Synonym, m => m.Key)
        .ToFrozenDictionary(g => g.Key, g => g.ToArray());

    /// <summary>The keys that have synonyms.</summary>
    public static IEnumerable<string> Keys => Meanings.Values.SelectMany(k => k).Distinct();

    /// <summary>The known key that a synonym or misspelling means. Null if none is close.</summary>
    public static string? Suggest(string key, ICollection<string> known) =>
        Find(key, known) ?? Suggestion.For(key, known);

    /// <summary>Like <see cref="Suggest"/>, without misspellings.</summary>
    public static string? Find(string key, IEnumerable<string> known) =>
        Meanings.TryGetValue(key.ToLowerInvariant().Replace('-', '_'), out var keys)
            ? keys.FirstOrDefault(known.Contains)
            : null;
}
