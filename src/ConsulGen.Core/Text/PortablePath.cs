namespace ConsulGen.Core.Text;

/// <summary>Handles paths in the same way on each operating system, without reading the disk.</summary>
public static class PortablePath
{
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
