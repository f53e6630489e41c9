using System.Buffers;

namespace ConsulGen.Core.Text;

/// <summary>Handles the paths of each operating system, without reading the disk.</summary>
public static class PortablePath
{
    private static readonly SearchValues<char> ForbiddenOnWindows = SearchValues.Create("<>:\"\\|?*");

    /// <summary>Removes <c>.</c> and <c>..</c> where possible, and uses forward slashes.</summary>
    public static string Normalize(string path)
    {
        var parts = new List<string>();
        foreach (var part in path.Split('/', '\\').Where(part => part is not ("" or ".")))
            if (part == ".." && parts is [.., not ".."])
                parts.RemoveAt(parts.Count - 1);
            else
                parts.Add(part);
        var plain = (path.StartsWith('/') ? "/" : "") + string.Join('/', parts);
        return plain.Length == 0 ? "." : plain;
    }

    /// <summary>Whether this is Windows, and the path starts like <c>//server/share</c>.</summary>
    public static bool IsOnShare(string path) => OperatingSystem.IsWindows() && path is ['/' or '\\', '/' or '\\', ..];

    /// <summary>Returns the first name in a path that Git can't check out on every system, or null.</summary>
    /// <remarks>Source: <c>is_valid_win32_path</c> and <c>verify_path</c> in Git.</remarks>
    public static string? FindUnportableName(string path) => Array.Find(path.Split('/'), IsUnportable);

    private static bool IsUnportable(string name)
    {
        if (name.AsSpan().ContainsAny(ForbiddenOnWindows) || name.EndsWith('.') || name.EndsWith(' '))
            return true;
        var stem = name.Split('.')[0].TrimEnd(' ');
        return IsWindowsDevice(stem) || name.Equals(".git", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether Windows reserves the name, such as <c>nul</c>. Git can't check such a file out.</summary>
    internal static bool IsWindowsDevice(string name)
    {
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        var length = dot < 0 ? name.Length : dot;
        if (length is not (3 or 4))
            return false;
        var device = name[..length].ToLowerInvariant();
        return device is "con" or "prn" or "aux" or "nul"
            || (device[..^1] is "com" or "lpt" && char.IsAsciiDigit(device[3]));
    }

    /// <summary>Whether the path starts like <c>C:\</c> or <c>C:/</c>.</summary>
    public static bool HasWindowsDrive(string path) => path.Length >= 3 && path[1] == ':' && path[2] is '\\' or '/';
}
