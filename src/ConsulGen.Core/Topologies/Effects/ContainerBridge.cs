namespace ConsulGen.Core.Topologies;

/// <summary>A network interface that a container runtime creates, with the defaults from its documentation.</summary>
/// <param name="Address">The host's address on the bridge.</param>
/// <param name="Networks">The range from which the runtime's containers get their addresses.</param>
public sealed partial record ContainerBridge(string Interface, string Address, string Networks)
{
    public static readonly ImmutableArray<ContainerBridge> Defaults =
    [
        new("docker0", "172.17.0.1", "172.16.0.0/12"),
        new("nomad", "172.26.64.1", "172.26.64.0/20"),
        new("podman0", "10.88.0.1", "10.88.0.0/15"),
    ];

    /// <summary>The help for a listener on a bridge.</summary>
    public const string UseFixedAddress =
        "Listen on 169.254.1.1, and add that address to `lo` before the agent starts. The section \"Run beside "
        + "containers\" of docs/integrations/dns.md shows how.";

    /// <summary>Docker creates its bridge when it starts. Other runtimes wait for their first container.</summary>
    public bool NeedsContainer => Interface != "docker0";

    /// <summary>Whether the agent listens only on addresses for its own host and the containers there.</summary>
    public static bool IsOnlyForContainers(AccessPath path)
    {
        if (!path.IsDirect)
            return false;
        var binds = Listening.KnownBindsOf(path.Agent, path.Port);
        var hasOtherTemplate = !Listening.IsKnown(path.Agent, path.Port) && FindInTemplate(path.Span.Text) is null;
        return !hasOtherTemplate && binds.All(IsLocal);

        static bool IsLocal(string address) =>
            Consul.Address.IsLoopback(address)
            || address.StartsWith("169.254.", StringComparison.Ordinal)
            || Defaults.Any(bridge => bridge.Address == address);
    }

    /// <summary>The name of the first bridge that a go-sockaddr template selects. Null if there is none.</summary>
    public static string? FindInTemplate(string text) =>
        Selection().Match(text) is { Success: true } match ? match.Groups["name"].Value : null;

    [GeneratedRegex(
        """(GetInterfaceIPs?|include\s+["`]name["`])\s+["`]\^?"""
            + """(?<name>docker\w*|br-[0-9a-f]{12}|(cni-)?podman\d*|cni\d+|nomad|(lx[cd]|incus|vir)br\d+)"""
    )]
    private static partial Regex Selection();
}
