using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ConsulGen.Cli;

/// <summary>Does on Windows what the mode 0700 does elsewhere.</summary>
[SupportedOSPlatform("windows")]
internal static class PrivateDirectory
{
    /// <summary>Gives a new or existing directory an access list with only this user. Its files inherit it.</summary>
    /// <exception cref="IOException">The user may not change the list, or the file system has none.</exception>
    public static void CreateOrRestrict(string path)
    {
        using var identity = WindowsIdentity.GetCurrent();
        var list = new DirectorySecurity();
        list.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        list.AddAccessRule(
            new FileSystemAccessRule(
                identity.User!,
                FileSystemRights.FullControl,
                InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit,
                PropagationFlags.None,
                AccessControlType.Allow
            )
        );
        try
        {
            var directory = new DirectoryInfo(path);
            if (directory.Exists)
                directory.SetAccessControl(list);
            else
                directory.Create(list);
        }
        catch (Exception e)
            when (e is UnauthorizedAccessException or NotSupportedException or InvalidOperationException)
        {
            throw new IOException($"Can't keep other users out of {path}. Use your own directory on an NTFS disk.", e);
        }
    }
}
