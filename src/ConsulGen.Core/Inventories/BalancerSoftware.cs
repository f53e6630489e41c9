namespace ConsulGen.Core.Inventories;

/// <summary>A value of <c>software</c>: a program that load balancers run, and how it differs from others.</summary>
/// <remarks>The SELinux names are those of fedora-selinux/selinux-policy.</remarks>
public sealed class BalancerSoftware
{
    private BalancerSoftware() { }

    public static BalancerSoftware Nginx { get; } =
        new()
        {
            Name = "nginx",
            Unit = "nginx",
            Packages = "nginx and its stream module (Debian: libnginx-mod-stream)",
            ConfigDirectory = "/etc/nginx",
            UsesDistributionPaths = true,
            ForwardsUdp = true,
            ChecksHealth = false,
            // nginx runs as httpd_t.
            SelinuxBoolean = "httpd_can_network_connect",
            NeedsSelinuxPorts = true,
        };

    public static BalancerSoftware Haproxy { get; } =
        new()
        {
            Name = "haproxy",
            Unit = "consul-haproxy",
            Packages = "haproxy 2.2 or later",
            ConfigDirectory = "/etc/haproxy",
            UsesDistributionPaths = false,
            ForwardsUdp = false,
            ChecksHealth = true,
            SelinuxBoolean = "haproxy_connect_any",
            NeedsSelinuxPorts = false,
        };

    public static ImmutableArray<BalancerSoftware> All { get; } = [Nginx, Haproxy];

    /// <summary>
    /// The word in the inventory. It is also the name of the command and its package, and the names of its templates
    /// start with it.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The systemd unit that runs it, without the suffix.</summary>
    public required string Unit { get; init; }

    /// <summary>What the bundle's README tells you to install.</summary>
    public required string Packages { get; init; }

    /// <summary>An absolute path. If a custom file below it changes, a deployment reloads the program.</summary>
    public required string ConfigDirectory { get; init; }

    /// <summary>Whether the paths of its files depend on <c>os_family</c>.</summary>
    public required bool UsesDistributionPaths { get; init; }

    /// <summary>Whether it forwards DNS over UDP too.</summary>
    public required bool ForwardsUdp { get; init; }

    /// <summary>Whether it asks each agent for its leader, without a client certificate.</summary>
    public required bool ChecksHealth { get; init; }

    /// <summary>The SELinux boolean that lets it connect to the agents.</summary>
    public required string SelinuxBoolean { get; init; }

    /// <summary>Whether SELinux lets it listen only on ports that have the type <c>http_port_t</c>.</summary>
    public required bool NeedsSelinuxPorts { get; init; }

    internal HostKinds HostKind => this == Nginx ? HostKinds.Nginx : HostKinds.OtherLoadBalancers;

    /// <returns>nginx if the setting is missing, or has an unknown word, which the schema reports.</returns>
    internal static BalancerSoftware Parse(string? word) => All.FirstOrDefault(known => known.Name == word) ?? Nginx;
}
