namespace ConsulGen.Cli;

/// <summary>
/// The files that the file managers of macOS, Windows and KDE leave in directories. They are never read or deployed.
/// The engine's <c>model/bundle.py</c> has the same list.
/// </summary>
internal static class DesktopFile
{
    public static bool Matches(string path)
    {
        var name = Path.GetFileName(path).ToLowerInvariant();
        var holdsMacAttributes = name.StartsWith("._", StringComparison.Ordinal);
        return holdsMacAttributes || name is ".ds_store" or ".directory" or "desktop.ini" or "thumbs.db";
    }
}
