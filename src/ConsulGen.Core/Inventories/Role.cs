namespace ConsulGen.Core.Inventories;

/// <summary>What a host is for. There is one instance of each role.</summary>
public sealed class Role
{
    public static readonly Role Server = new("server", "servers", 0);
    public static readonly Role Client = new("client", "clients", 1);
    public static readonly Role LoadBalancer = new("load_balancer", "load_balancers", 2);

    public static readonly ImmutableArray<Role> All = [Server, Client, LoadBalancer];

    private Role(string name, string key, int order)
    {
        Name = name;
        Key = key;
        Order = order;
    }

    /// <summary>The value of <c>${role}</c>.</summary>
    public string Name { get; }

    /// <summary>The key of a datacenter that has the hosts with this role.</summary>
    public string Key { get; }

    /// <summary>The index in <see cref="All"/>, by which hosts are sorted.</summary>
    public int Order { get; }

    public override string ToString() => Name;
}
