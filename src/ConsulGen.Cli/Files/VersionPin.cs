using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>The version in a bundle's manifest is the oldest ConsulGen that its team may use.</summary>
internal static class VersionPin
{
    /// <param name="directory">That of the bundle. It needn't exist.</param>
    /// <exception cref="DeployException">A newer ConsulGen has written the bundle.</exception>
    public static void Check(string directory, bool allowsDowngrade)
    {
        foreach (var manifest in EarlierBuilds.ReadManifests(directory))
        {
            var versions = $"ConsulGen {manifest.Version} has written {directory}, and this is {Manifest.OwnVersion}";
            if (manifest.Format > Manifest.OwnFormat)
                throw new DeployException($"{versions}, which can't read its manifest. Update ConsulGen.");
            if (manifest.IsFromNewerVersion && !allowsDowngrade)
                throw new DeployException(
                    $"{versions}. Update ConsulGen. To go back to this version on purpose, add --allow-downgrade."
                );
        }
    }
}
