namespace ConsulGen.Core.Topologies;

/// <summary>The placeholders, as <c>explain</c> and the guide describe them.</summary>
public static class PlaceholderHelp
{
    public static readonly ImmutableArray<(string Placeholder, string Description)> All =
    [
        ("${address}", "The host's address."),
        ("${node_name}", "The host's name."),
        ("${ansible_name}", "The host's name in Ansible, which is `inventory_hostname` there."),
        ("${datacenter}", "The name of the host's datacenter."),
        ("${role}", "`server`, `client` or `load_balancer`."),
        ("${zone}", "The host's zone."),
        ("${index}", "The host's number among the hosts of its role in its datacenter, from 1."),
        ("${name}", "The name of the inventory."),
        ("${vars.NAME}", "Your own value, from `vars` or `hosts_from.vars`."),
        ("${item}", "In a service with a `loop`, the current item. `${item.KEY}` is one of its keys."),
        ("${port}", "In a service and its items, its `port`. In its `sidecar_service`, it is still that port."),
        ("${servers}", "The addresses of the servers in this datacenter. `${servers.dc2}` has those of another."),
        ("${hosts.NAME.address}", "The address of another host."),
    ];
}
