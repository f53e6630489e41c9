using System.Collections.Frozen;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>The owner of a directory, judged by its path.</summary>
public enum DirectoryOwner
{
    /// <summary>A program's own directory, which can be the agent's.</summary>
    Program,

    /// <summary>The parent of such directories, which no program owns.</summary>
    Shared,

    /// <summary>The operating system's. Write access to it can mean root access.</summary>
    System,
}

/// <summary>
/// Tells who owns a directory, by the Filesystem Hierarchy Standard. A program owns its subdirectory in a place such as
/// <c>/opt</c>, and each name at the root or below <c>/var</c> that the standard doesn't define. All other directories
/// belong to the system.
/// </summary>
public static class StandardDirectories
{
    /// <summary>Directories whose subdirectories belong to programs.</summary>
    private static readonly FrozenSet<string> ParentsOfPrograms = Set(
        "/etc /etc/opt /home /media /mnt /opt /run /srv /tmp /usr/local/etc /usr/local/var /usr/local/var/lib "
            + "/usr/local/var/log /usr/local/var/run /var/cache /var/lib /var/local /var/log /var/opt /var/tmp"
    );

    /// <summary>
    /// Directories at the root, below <c>/usr/local</c> and below <c>/var</c> that the standard defines or that every
    /// Linux system has.
    /// </summary>
    private static readonly FrozenSet<string> StandardPaths = Set(
        "/bin /boot /dev /lib /lib32 /lib64 /libx32 /lost+found /proc /root /sbin /sys /usr /usr/local/bin "
            + "/usr/local/games /usr/local/include /usr/local/lib /usr/local/lib64 /usr/local/libexec /usr/local/man "
            + "/usr/local/sbin /usr/local/share /usr/local/src /var/account /var/adm /var/backups /var/crash /var/db "
            + "/var/empty /var/games /var/kerberos /var/lock /var/mail /var/nis /var/preserve /var/spool /var/yp"
    );

    /// <summary>Parents in which the operating system has directories too.</summary>
    private static readonly FrozenSet<string> ParentsSharedWithSystem = Set("/etc /run /var/cache /var/lib /var/log");

    /// <summary>
    /// Names in these parents that belong to the operating system, or to programs that a bundle configures.
    /// </summary>
    private static readonly FrozenSet<string> ReservedNames = Set(
        "NetworkManager X11 acpi alternatives apparmor apparmor.d apt audisp audit auditd avahi bash_completion.d "
            + "binfmt.d blkid ca-certificates chrony cloud cloud-init cni conf.d consulgen containerd containers "
            + "cron.d cron.daily cron.hourly cron.monthly cron.weekly cron.yearly crond cryptsetup cups dbus dbus-1 "
            + "dconf default depmod.d dhcp dhclient dnf dnsmasq.d docker dpkg dracut.conf.d environment.d faillock "
            + "firewalld fonts gdm gnutls grub.d gss haproxy init init.d initctl initramfs initramfs-tools iproute2 "
            + "journal keepalived kernel krb5.conf.d ld.so.conf.d libvirt lock logrotate logrotate.d lvm mdadm misc "
            + "modprobe.d modules-load.d motd.d mount netns netplan network networkd-dispatcher nftables nginx ntp "
            + "openvpn os-prober pam.d pcp pki plymouth podman polkit-1 ppp private profile.d prometheus rc.d rc0.d "
            + "rc1.d rc2.d rc3.d rc4.d rc5.d rc6.d rcS.d resolvconf rhsm rpm rsyslog rsyslog.d samba sasl2 screen "
            + "secrets security selinux sensors.d sgml shm skel snapd snmp ssh sshd ssl sssd sudo sudo.conf.d "
            + "sudoers.d supervisor supervisord.d sysconfig sysctl.d systemd terminfo tmpfiles.d tuned ucf udev "
            + "udisks2 ufw user usermode utmp vim wpa_supplicant xdg xinetd.d yum yum.repos.d zypp"
    );

    /// <param name="directory">An absolute path.</param>
    public static DirectoryOwner OwnerOf(string directory)
    {
        var path = Current(directory).TrimEnd('/');
        if (path.Length == 0 || path is "/usr/local" or "/var" || ParentsOfPrograms.Contains(path))
            return DirectoryOwner.Shared;
        for (var parent = path; parent.Length > 0; parent = parent[..parent.LastIndexOf('/')])
        {
            if (StandardPaths.Contains(parent))
                return IsLocal(path) ? DirectoryOwner.Program : DirectoryOwner.System;
            var slash = parent.LastIndexOf('/');
            if (ParentsSharedWithSystem.Contains(parent[..slash]) && ReservedNames.Contains(parent[(slash + 1)..]))
                return DirectoryOwner.System;
        }

        return DirectoryOwner.Program;

        // The distribution owns everything below /usr, except the directories that programs add to /usr/local.
        static bool IsLocal(string path) =>
            path.StartsWith("/usr/local/", StringComparison.Ordinal)
            && !StandardPaths.Contains("/usr/local/" + path.Split('/')[3]);
    }

    /// <summary>Whether the standard or the kernel defines the directory, so that nobody has to create it.</summary>
    public static bool IsOnEveryMachine(string directory) =>
        OwnerOf(directory) == DirectoryOwner.Shared
        || StandardPaths.Contains(directory)
        || directory.Split('/') is ["", "dev" or "proc" or "sys", ..];

    /// <summary>Whether every user can create files there.</summary>
    public static bool IsWorldWritable(string directory) => directory is "/tmp" or "/var/tmp" or "/dev/shm";

    /// <summary>Whether the directory is for configuration, in which programs shouldn't write.</summary>
    public static bool IsConfiguration(string directory) =>
        directory.StartsWith("/etc/", StringComparison.Ordinal)
        || directory.StartsWith("/usr/local/etc/", StringComparison.Ordinal);

    /// <summary>Replaces old names of directories, such as /var/run.</summary>
    public static string Current(string path) =>
        path == "/var/run" || path.StartsWith("/var/run/", StringComparison.Ordinal) ? path["/var".Length..] : path;

    public static bool IsBelow(string path, string directory) =>
        path.StartsWith(directory, StringComparison.Ordinal)
        && (path.Length == directory.Length || path[directory.Length] == '/');

    private static FrozenSet<string> Set(string names) => names.Split(' ').ToFrozenSet();
}

/// <summary>A directory that an agent writes to. The agent's user must own it.</summary>
/// <param name="Key">The setting that names it.</param>
/// <param name="Path">Without a trailing slash. Empty for the root directory.</param>
/// <param name="File">The file in the directory that the setting names, with a leading slash. Empty if it names a
/// directory.</param>
public readonly record struct WritableDirectory(string Key, string Path, string File, Value Source)
{
    public static IEnumerable<WritableDirectory> UsedBy(Agent agent)
    {
        if (agent.Config["data_dir"] is { } data && agent.DataDirectory is { } directory && directory.StartsWith('/'))
            yield return new("data_dir", directory, "", data);
        // A log_file that ends with a slash is a directory (logging/logfile.go). A pid_file is always a file.
        foreach (var key in new[] { "log_file", "pid_file" })
            if (agent.Config[key] is { } value && agent.Config.Text(key) is { } file && file.StartsWith('/'))
                yield return ParentDirectory(key, file, value);
        foreach (var (key, path, source) in AgentFiles.WrittenFiles(agent))
            yield return ParentDirectory(key, path, source);
    }

    /// <summary>
    /// The value that the setting would have in another directory. It keeps the file's name, if there is one.
    /// </summary>
    public string WithDirectory(string directory) => File is "" or "/" ? directory : directory + File;

    private static WritableDirectory ParentDirectory(string key, string file, Value source)
    {
        var slash = file.LastIndexOf('/');
        return new(key, file[..slash], file[slash..], source);
    }
}
