namespace ConsulGen.Import;

/// <summary>
/// The machine that a directory was copied from: <c>old/server1/etc/consul.d</c> is <c>/etc/consul.d</c> of
/// <c>old/server1</c>.
/// </summary>
/// <param name="Host">The machine's directory. Empty if the path is on this machine.</param>
/// <param name="OnHost">The path on the machine. Null if it is unknown.</param>
public readonly record struct ImportPath(string Host, string? OnHost)
{
    private static readonly ImmutableHashSet<string> SystemDirectories =
    [
        "conf",
        "conf.d",
        "config",
        "config.d",
        "configs",
        "consul",
        "consul.d",
        "data",
        "files",
        "hashicorp",
        "home",
        "lib",
        "local",
        "opt",
        "share",
        "srv",
        "supervisor",
        "supervisord.d",
        "system",
        "systemd",
        "usr",
        "var",
    ];

    /// <summary>The last part of the directory. Null if it isn't a host's name.</summary>
    public string? Name =>
        Host[(Host.LastIndexOf('/') + 1)..] is { Length: > 0 } name and not ("." or "..") ? name : null;

    /// <summary>The parent directory. Empty for the current one.</summary>
    public static string ParentOf(string path)
    {
        var end = path.LastIndexOf('/');
        return end > 0 ? path[..end] : "";
    }

    /// <summary>All directories above a path, nearest first, without the current one.</summary>
    public static IEnumerable<string> ListParents(string path)
    {
        for (var parent = ParentOf(path); parent.Length > 0; parent = ParentOf(parent))
            yield return parent;
    }

    /// <summary>
    /// Resolves a relative path: <c>./conf/../server.json</c> next to <c>old/start.sh</c> is <c>old/server.json</c>.
    /// </summary>
    public static string Combine(string directory, string path)
    {
        var parts = new List<string>(directory.Split('/', StringSplitOptions.RemoveEmptyEntries));
        foreach (var part in path.Split('/'))
            if (part == ".." && parts is [.., not ".."])
                parts.RemoveAt(parts.Count - 1);
            else if (part is not ("" or "."))
                parts.Add(part);
        return (directory.StartsWith('/') ? "/" : "") + string.Join('/', parts);
    }

    /// <summary>
    /// Splits a directory at <c>rootfs</c> or <c>etc</c> into the host's directory and the path on the host.
    /// </summary>
    public static ImportPath FromPath(string directory)
    {
        var parts = directory.Split('/');
        // In a bundle, this directory contains the host's files.
        var root = Array.IndexOf(parts, "rootfs");
        if (root >= 0)
            return new(string.Join('/', parts[..root]), "/" + string.Join('/', parts[(root + 1)..]));
        var etc = Array.IndexOf(parts, "etc");
        var end = etc >= 0 ? etc : parts.Length;
        var start = end;
        while (start > 0 && SystemDirectories.Contains(parts[start - 1]))
            start--;
        // A host can be called `local` or `share`, but not below `usr`.
        var prefix = Array.FindIndex(parts, start, end - start, part => part is "opt" or "usr");
        if (etc < 0)
        {
            var named = Array.FindLastIndex(parts[..(prefix >= 0 ? prefix : end)], IsOnlySystemBelowPrefix);
            return new(string.Join('/', parts[..Math.Max(start, named + 1)]), null);
        }

        // Such as /usr/local/etc or /opt/consul/etc.
        root = prefix >= 0 ? prefix : etc;
        return new(string.Join('/', parts[..root]), "/" + string.Join('/', parts[root..]));

        static bool IsOnlySystemBelowPrefix(string part) => part is "hashicorp" or "local" or "share";
    }
}
