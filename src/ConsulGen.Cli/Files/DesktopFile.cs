namespace ConsulGen.Cli;

/// <summary>
/// The files that the file managers of macOS, Windows and KDE leave in directories. They are never read or deployed.
/// </summary>
internal static class DesktopFile
{
    public static ImmutableArray<string> Names { get; } = [".ds_store", ".directory", "desktop.ini", "thumbs.db"];

    public static bool Matches(string path)
    {
        var name = Path.GetFileName(path).ToLowerInvariant();
        var holdsMacAttributes = name.StartsWith("._", StringComparison.Ordinal);
        return holdsMacAttributes || Names.Contains(name);
    }
}
