namespace ConsulGen.Core.Topologies;

/// <summary>
/// The standard directories that are symbolic links on a host. A <c>rootfs</c> must not have them, because rsync and
/// tar would put a directory in the place of the link.
/// </summary>
public static class LinkedDirectories
{
    private static readonly (string Link, string Target)[] Everywhere =
    [
        ("/bin", "/usr/bin"),
        ("/lib", "/usr/lib"),
        ("/lib32", "/usr/lib32"),
        ("/lib64", "/usr/lib64"),
        ("/libx32", "/usr/libx32"),
        ("/sbin", "/usr/sbin"),
        ("/var/lock", "/run/lock"),
        ("/var/run", "/run"),
    ];

    private static readonly (string Link, string Target)[] OfDebian =
    [
        .. Everywhere,
        ("/usr/local/man", "/usr/local/share/man"),
        ("/var/spool/mail", "/var/mail"),
    ];

    private static readonly (string Link, string Target)[] OfRedHat =
    [
        .. Everywhere,
        ("/etc/init.d", "/etc/rc.d/init.d"),
        ("/etc/ssl/certs", "/etc/pki/tls/certs"),
        ("/usr/tmp", "/var/tmp"),
        ("/var/mail", "/var/spool/mail"),
    ];

    /// <summary>Returns the path without such a link, for example <c>/usr/lib/a</c> for <c>/lib/a</c>.</summary>
    public static string ResolveLinks(this Host host, string path)
    {
        foreach (var (link, target) in host.IsRedHat ? OfRedHat : OfDebian)
            if (StandardDirectories.IsBelow(path, link))
                return target + path[link.Length..];
        return path;
    }
}
