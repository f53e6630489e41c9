using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// A file on a host. The bundle has it below the host's <c>rootfs</c>. install.sh or setup.sh sets its mode and owner.
/// </summary>
/// <param name="Path">The absolute path on the host.</param>
/// <param name="Mode">Four octal digits.</param>
public sealed record HostFile(string Path, Content Content, string Mode, string Owner, string Group)
{
    /// <summary>The directory beside <c>rootfs</c> for the files that <see cref="HasPlaceholder"/>.</summary>
    public const string TemplateDirectory = "templates";

    /// <summary>A file that belongs to root.</summary>
    public HostFile(string path, string text, string mode = "0644")
        : this(path, new Content(text), mode) { }

    /// <summary>A file that belongs to root.</summary>
    public HostFile(string path, Content content, string mode = "0644")
        : this(path, content, mode, "root", "root") { }

    /// <summary>What it is for, as its emitter says.</summary>
    public FileKind Kind { get; init; } = FileKind.Installation;

    /// <summary>The keys of the inventory that its emitter names as its own.</summary>
    public ImmutableArray<string> Keys { get; private init; } = [];

    /// <summary>
    /// The least that Consul or the proxy must do after the file has changed. For the agent's configuration,
    /// <see cref="RestartHash"/> decides whether a reload is enough.
    /// </summary>
    public FileEffect Effect { get; init; }

    /// <summary>The unit beside Consul or the proxy that restarts when the file changes, if there is one.</summary>
    public ExtraUnit? ExtraUnit { get; init; }

    /// <summary>Whether a secret must still be filled in. A copy of <c>rootfs</c> must not bring such a file.</summary>
    public bool HasPlaceholder { get; init; }

    /// <summary>Its path in the host's directory of the bundle.</summary>
    public string PathInBundle => Path.StartsWith('/') ? (HasPlaceholder ? TemplateDirectory : "rootfs") + Path : Path;

    /// <summary>
    /// The path, and the lines that affect the running agent. Null unless the file is the agent's unit or supervisor
    /// program.
    /// </summary>
    public string? Directives { get; private init; }

    /// <summary>The hash of <see cref="Directives"/>. Only exports need it, and it loads OpenSSL.</summary>
    public string? UnitHash => Directives is null ? null : new Content(Directives).Hash;

    /// <summary>The effect of replacing a file. Null stands for a file that doesn't exist.</summary>
    public static FileEffect FindEffect(HostFile? old, HostFile? next)
    {
        if (old == next || (old?.Directives is not null && old.Directives == next?.Directives))
            return FileEffect.None;
        return (next ?? old)!.Effect;
    }

    /// <summary>Adds what its emitter declares.</summary>
    internal HostFile From(IFileEmitter emitter) => this with { Kind = emitter.Kind, Keys = emitter.Keys };

    /// <summary>The unit or supervisor program of an agent. The inventory can replace its template.</summary>
    internal static HostFile CreateUnit(string path, IniFile unit)
    {
        // A change of these directives needs no restart: they describe the unit, or only matter before a start.
        var directives = unit
            .Directives.Where(line =>
                line.Setting?.Key is not ("Description" or "AssertFileNotEmpty" or "RequiresMountsFor")
            )
            .Where(line => !StartGuards.IsGuard(line))
            .GroupBy(line => line.Section)
            .SelectMany(section => section.Select(line => line.Written).Prepend($"[{section.Key}]"));
        var lines = string.Join('\n', directives.Prepend(path));
        return new HostFile(path, unit.ToString()) { Effect = FileEffect.Restart, Directives = lines };
    }
}

/// <summary>What a file in a host's directory of the bundle is for, as far as other code treats it apart.</summary>
public enum FileKind
{
    /// <summary><c>install.conf</c> and <c>setup.sh</c>, which describe all other files.</summary>
    Installation,

    /// <summary>The agent's configuration, with its services and the template of its secrets.</summary>
    Agent,

    /// <summary>The agent's systemd unit with its helpers, or its supervisor program.</summary>
    Unit,

    App,
    Custom,
    Firewall,

    /// <summary>What sets up a machine of a pool at its boot.</summary>
    Pool,

    /// <summary><c>pool.json</c>, which has the ports of a pool and their callers.</summary>
    PoolPorts,

    /// <summary>The configuration of a load balancer.</summary>
    Proxy,

    /// <summary>The HTTP site of nginx.</summary>
    Site,

    /// <summary>Any other program that runs beside Consul, such as the backup.</summary>
    Other,
}

/// <summary>What Consul or the proxy needs to use a changed file, from least to most.</summary>
public enum FileEffect
{
    None,
    Reload,
    Restart,
}

/// <summary>A systemd unit, other than Consul or the proxy, that reads some of a host's files.</summary>
/// <param name="Name">The name of a systemd unit, with its suffix.</param>
public sealed record ExtraUnit(string Name, ExtraUnitKind Kind)
{
    public static readonly ExtraUnit Sysctl = new("systemd-sysctl.service", ExtraUnitKind.Oneshot);
    public static readonly ExtraUnit Keepalived = new("consul-keepalived.service", ExtraUnitKind.Dedicated);
    public static readonly ExtraUnit TeamKeepalived = new("keepalived.service", ExtraUnitKind.Dedicated);
    public static readonly ExtraUnit Nginx = new("nginx.service", ExtraUnitKind.Shared);
    public static readonly ExtraUnit Dnsmasq = new("dnsmasq.service", ExtraUnitKind.Shared);
    public static readonly ExtraUnit Unbound = new("unbound.service", ExtraUnitKind.Shared);

    public static ExtraUnit ForFirewall(Host host) =>
        new(new FirewallUnit(host).Unit + "-firewall.service", ExtraUnitKind.Dedicated);

    /// <summary>The unit that restores the table of nftables after a flush.</summary>
    public static ExtraUnit ForFirewallWatcher(Host host) =>
        new(new FirewallUnit(host).Unit + "-firewall-watch.service", ExtraUnitKind.Dedicated);

    /// <summary>The unit that restarts an app when its files change. Null unless the app is an Envoy.</summary>
    public static ExtraUnit? ForApp(App app, Agent agent) =>
        app.Preset == AppPreset.Envoy
            ? new ExtraUnit($"{agent.Install.Unit}-{app.Name}.service", ExtraUnitKind.Dedicated)
            : null;
}

/// <summary>How <c>install.sh</c> treats an <see cref="ExtraUnit"/>.</summary>
public enum ExtraUnitKind
{
    /// <summary>The unit runs only for the bundle's files, and is disabled when they are removed.</summary>
    Dedicated,

    /// <summary>The unit has other work too, and restarts when the bundle's files are removed. nginx reloads.</summary>
    Shared,

    /// <summary>The unit applies its files and exits.</summary>
    Oneshot,
}
