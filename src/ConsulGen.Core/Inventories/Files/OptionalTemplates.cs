using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>What a bundle can do without. One flag can stand for several files that need each other.</summary>
[Flags]
public enum OptionalFiles
{
    None = 0,
    BindAddress = 1,
    FirewallCheck = 2,
    KeepalivedSysctl = 4,
    NftablesDropIn = 8,
    NftablesWatch = 16,
    NginxDropIn = 32,
    NginxSysctl = 64,
    Readme = 128,
    Rejoin = 256,
}

/// <summary>The templates that <c>templates: { NAME: false }</c> can leave out.</summary>
public static class OptionalTemplates
{
    /// <returns><see cref="OptionalFiles.None"/> for a required or unknown template.</returns>
    public static OptionalFiles Find(string name) =>
        name switch
        {
            "bind-address-drop-in.conf" or "bind-address.service" or "bind-address.socket" => OptionalFiles.BindAddress,
            "firewall-check.conf" => OptionalFiles.FirewallCheck,
            "keepalived-sysctl.conf" => OptionalFiles.KeepalivedSysctl,
            "nftables-drop-in.conf" => OptionalFiles.NftablesDropIn,
            "nftables-watch.service" => OptionalFiles.NftablesWatch,
            "nginx-drop-in.conf" => OptionalFiles.NginxDropIn,
            "nginx-sysctl.conf" => OptionalFiles.NginxSysctl,
            "README.md" => OptionalFiles.Readme,
            "rejoin.service" or "rejoin.sh" => OptionalFiles.Rejoin,
            _ => OptionalFiles.None,
        };

    /// <param name="templates">The inventory's <c>templates</c>.</param>
    public static OptionalFiles ReadLeftOut(MapValue templates) =>
        templates.Entries.Where(IsFalse).Aggregate(OptionalFiles.None, (all, entry) => all | Find(entry.Key));

    public static bool IsFalse(Entry template) =>
        template.Value is ScalarValue { Kind: ScalarKind.Boolean, Text: "false" };
}
