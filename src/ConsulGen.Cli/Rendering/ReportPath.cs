using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Paths for reports, as services compare them with paths in a repository. Inputs already have forward slashes.
/// </summary>
internal static class ReportPath
{
    /// <summary>Relative to the top of the current repository if possible, or else to the current directory.</summary>
    public static string Plain(string path)
    {
        if (Path.Exists(path) && LinkPolicy.WorkTreeOf(".") is { } root && LinkPolicy.IsBelow(path, root))
            return LocalPath.GetRelativePath(root, path);
        var plain = WithoutDots(path);
        var currentDirectory = LocalPath.GetFullPath(".") + '/';
        return plain.StartsWith(currentDirectory, StringComparison.Ordinal) ? plain[currentDirectory.Length..] : plain;
    }

    /// <summary>Removes <c>./</c> and double slashes. Keeps <c>..</c>, because a link can come before it.</summary>
    public static string WithoutDots(string path) =>
        (PortablePath.IsOnShare(path) ? "/" : "")
        + string.Join('/', path.Split('/').Where((part, i) => part != "." && (part.Length > 0 || i == 0)));

    /// <summary>A relative reference, or a <c>file:</c> URI for a file elsewhere.</summary>
    public static string Uri(string path)
    {
        var parts = Plain(path).Split('/');
        var escaped = string.Join('/', parts.Select(System.Uri.EscapeDataString));
        if (parts[0].Length == 0)
            return (PortablePath.IsOnShare(path) ? "file:" : "file://") + escaped;
        var hasDrive = parts[0].Length == 2 && char.IsAsciiLetter(parts[0][0]) && parts[0].EndsWith(':');
        // The drive keeps its colon, so skip its escaped form, such as C%3A.
        return hasDrive ? $"file:///{parts[0]}{escaped[4..]}" : escaped;
    }

    /// <summary>The file of a finding. Without a position, a file of the inventory.</summary>
    public static string Find(SourceSpan span, Compilation compilation) =>
        span.Exists ? Plain(span.Path) : Find(compilation);

    /// <summary>
    /// The file with the inventory's first datacenter or finding. If neither has a position, the inventory's name.
    /// </summary>
    public static string Find(Compilation compilation)
    {
        var topology = (compilation as ResolvedInput)?.Topology;
        var places = (topology?.Datacenters.Select(d => d.Span) ?? []).Concat(
            compilation.Findings.Select(f => f.Span)
        );
        return Plain(
            places.FirstOrDefault(s => s.Exists) is { Exists: true } place
                ? place.Path
                : topology?.Name ?? "inventory"
        );
    }
}
