namespace ConsulGen.Core;

/// <summary>
/// Restrictions for systemd units (systemd.exec(5)). Older releases of systemd only log a warning about unknown ones.
/// </summary>
public static class SystemdHardening
{
    /// <summary>Blocks devices, the kernel, the clock and the host's name.</summary>
    public static UnitSection WithoutKernel(this UnitSection service) =>
        service
            .Set("PrivateDevices", "yes")
            .Set("ProtectKernelTunables", "yes")
            .Set("ProtectKernelModules", "yes")
            .Set("ProtectKernelLogs", "yes")
            .Set("ProtectControlGroups", "yes")
            .Set("ProtectClock", "yes")
            .Set("ProtectHostname", "yes");

    /// <summary>Blocks ways to get more privileges.</summary>
    public static UnitSection WithoutPrivileges(this UnitSection service) =>
        service
            .Set("RestrictSUIDSGID", "yes")
            .Set("RestrictRealtime", "yes")
            .Set("RestrictNamespaces", "yes")
            .Set("LockPersonality", "yes");
}
