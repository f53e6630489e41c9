using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>How Consul is installed on a host: the inventory's <c>consul</c> block.</summary>
public sealed record ConsulInstall(ConsulVersion Version)
{
    /// <summary>The values of an inventory that sets none.</summary>
    public static ConsulInstall Default { get; } = new(ConsulVersion.Recommended);

    /// <summary>
    /// Whether the inventory chooses the version. False if the inventory sets no valid version, so that the recommended
    /// release is used.
    /// </summary>
    public bool IsPinned { get; init; }

    public string Binary { get; init; } = "/usr/local/bin/consul";

    /// <summary>
    /// The command for root: the name of <see cref="Binary"/> if it is in the usual <c>PATH</c>, or its path.
    /// </summary>
    public string Command => Binary is "/usr/local/bin/consul" or "/usr/bin/consul" ? "consul" : Binary;

    public string BackupScript => $"{FindScriptDir(Binary)}/{Unit}-backup";

    /// <summary>The directory for generated scripts. With the binary in /opt or /var, /usr may be read-only.</summary>
    public static string FindScriptDir(string? binary) =>
        binary?.Split('/') is [_, "opt" or "srv" or "var", _, ..] && NamePatterns.IsAbsolutePath(binary)
            ? binary[..binary.LastIndexOf('/')]
            : "/usr/local/sbin";

    public string ConfigDir { get; init; } = "/etc/consul.d";

    public ConfigFormat ConfigFormat { get; init; } = ConfigFormat.Hcl;

    public string User { get; init; } = "consul";

    /// <summary>By default, the group has the name of the user.</summary>
    public string Group { get => field ?? User; init; }

    public ServiceManager ServiceManager { get; init; } = ServiceManager.Systemd;

    public bool Systemd => ServiceManager == ServiceManager.Systemd;

    public bool Supervisor => ServiceManager == ServiceManager.Supervisor;

    /// <summary>The lines for a shell that control the service, by their key, such as <c>start</c>.</summary>
    public ImmutableArray<(string Name, string Line)> ServiceCommands { get; init; } = [];

    public InstallMethod Method { get; init; } = InstallMethod.Download;

    /// <summary>The pinned checksums of the zip files in hex, in ordinal order of architectures.</summary>
    public ImmutableArray<(string Architecture, string Sha256)> Checksums { get; init; } = [];

    /// <summary>Whether the agent's systemd unit restricts what it can read, write and run.</summary>
    public bool HasSandbox { get => field && Systemd; init; } = true;

    /// <summary>The name of the systemd unit or supervisor program, without a suffix.</summary>
    public string Unit { get; init; } = "consul";

    public string UnitDir { get; init; } = "/etc/systemd/system";

    /// <summary>The inventory's <c>consul</c> block, for positions in findings.</summary>
    public MapValue Source { get; init; } = MapValue.Empty;

    /// <summary>The effective values by their keys in the <c>consul</c> block.</summary>
    public (string Key, string Text)[] ListSettings() =>
        [
            ("version", Version.ToString()),
            ("binary", Binary),
            ("config_dir", ConfigDir),
            ("config_format", ConfigFormat.ToWord()),
            ("user", User),
            ("group", Group),
            ("service_manager", ServiceManager.ToWord()),
            ("unit", Unit),
            ("unit_dir", UnitDir),
        ];
}

/// <summary>The values of <c>consul.install</c>: where the binary comes from.</summary>
public enum InstallMethod
{
    Download,
    Local,

    /// <summary>A package or an image provides the binary.</summary>
    External,
}

/// <summary>The values of <c>consul.config_format</c>.</summary>
public enum ConfigFormat
{
    Hcl,
    Json,
}

/// <summary>The values of <c>consul.service_manager</c>: what starts and stops the agent.</summary>
public enum ServiceManager
{
    Systemd,
    Supervisor,

    /// <summary>The inventory has its own <see cref="ConsulInstall.ServiceCommands"/>.</summary>
    Commands,
}
