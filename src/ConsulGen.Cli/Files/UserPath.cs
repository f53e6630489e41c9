using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>The paths of the inventory's <c>deploy</c>, which no shell has expanded.</summary>
internal static class UserPath
{
    /// <summary>
    /// Returns the path as seen from the current directory, with <c>~/</c> expanded. Null if no path is set.
    /// </summary>
    public static string? Resolve(ScalarValue? path) =>
        path is null ? null : ExpandHome(DeploySettings.Resolve(path.Text, path.Span));

    public static string ExpandHome(string path) =>
        path.StartsWith("~/", StringComparison.Ordinal)
            ? LocalPath.Join(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), path[2..])
            : path;
}
