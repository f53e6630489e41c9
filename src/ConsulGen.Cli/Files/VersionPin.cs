using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>The version in a bundle's manifest is the oldest ConsulGen that its team may use.</summary>
internal static class VersionPin
{
    /// <param name="directory">That of the bundle. It needn't exist.</param>
    /// <exception cref="DeployException">A newer ConsulGen has written the bundle.</exception>
    public static void Check(string directory, bool allowsDowngrade)
    {
        if (FindConflict(directory, allowsDowngrade) is { } conflict)
            throw new DeployException($"{conflict.Message} {conflict.Advice}");
    }

    /// <returns>Null if this version may replace the bundle.</returns>
    public static Conflict? FindConflict(string directory, bool allowsDowngrade)
    {
        const string Update = "Update ConsulGen.";
        foreach (var manifest in EarlierBuilds.ReadHeaders(directory))
        {
            var versions = $"ConsulGen {manifest.Version} has written {directory}, and this is {Manifest.OwnVersion}";
            if (manifest.Format > Manifest.OwnFormat)
                return new($"{versions}, which can't read its manifest.", Update);
            if (manifest.IsFromNewerVersion && !allowsDowngrade)
                return new($"{versions}.", $"{Update} To go back to this version on purpose, add --allow-downgrade.");
        }

        return null;
    }

    public sealed record Conflict(string Message, string Advice);
}
