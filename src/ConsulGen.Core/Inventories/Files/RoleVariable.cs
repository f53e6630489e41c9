using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>A variable of Ansible that says whether a host is a Consul server. A host without it is a client.</summary>
/// <param name="ServerValues">As YAML, for <c>where</c>.</param>
internal sealed record RoleVariable(string Name, ImmutableArray<string> ServerValues, string ClientValue)
{
    /// <summary>The variable of ansible-consul (<c>defaults/main.yml</c>), and the usual ones of other roles.</summary>
    public static readonly ImmutableArray<RoleVariable> All =
    [
        new("consul_node_role", ["server", "bootstrap"], "client"),
        new("consul_server", ["true"], "false"),
        new("consul_is_server", ["true"], "false"),
        new("is_consul_server", ["true"], "false"),
    ];

    /// <summary>The value of <c>where</c> that selects a role's hosts, as YAML.</summary>
    public string FormatCondition(Role role) =>
        $"{Name}: [{string.Join(", ", role == Role.Server ? ServerValues : [ClientValue, "null"])}]";

    /// <returns>Null for a missing or unknown value.</returns>
    public Role? Parse(Value? value)
    {
        if (value is not ScalarValue { Text: var text })
            return null;
        if (ServerValues.Any(word => HostSelector.AreEqual(text, word)))
            return Role.Server;
        return HostSelector.AreEqual(text, ClientValue) ? Role.Client : null;
    }
}
