using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ConsulGen.Cli;

/// <summary>Does on Windows what the mode 0700 does elsewhere.</summary>
[SupportedOSPlatform("windows")]
internal static class PrivateDirectory
{
    /// <summary>Replaces a directory's access list by one with only the current user. Its files inherit it.</summary>
    /// <exception cref="IOException">The user may not change the list, or the file system has none.</exception>
    public static void SetAccessList(string path)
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
            new DirectoryInfo(path).SetAccessControl(list);
        }
        catch (Exception e)
            when (e is UnauthorizedAccessException or NotSupportedException or InvalidOperationException)
        {
            throw new IOException($"Can't keep other users out of {path}. Use your own directory on an NTFS disk.", e);
        }
    }
}
