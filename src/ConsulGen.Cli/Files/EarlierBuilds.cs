using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Finds the paths that earlier builds wrote into a bundle's directory, also on another branch.</summary>
internal static class EarlierBuilds
{
    private const int MaxManifestBytes = 64 * 1024 * 1024;

    /// <summary>Git's names for the other side of an operation that has stopped at a conflict.</summary>
    private static readonly string[] OtherSides = ["MERGE_HEAD", "REBASE_HEAD", "CHERRY_PICK_HEAD", "REVERT_HEAD^"];

    /// <summary>Returns the header of the directory's manifest, or of both sides of its merge conflicts.</summary>
    /// <returns>Nothing if the manifest is missing, damaged, too large or behind a link.</returns>
    public static List<ManifestHeader> ReadHeaders(string directory)
    {
        if (FindManifest(directory) is not { } path)
            return [];
        if (ManifestHeader.Parse(File.ReadAllBytes(path)) is { } header)
            return [header];
        return [.. ReadManifests(path).Select(manifest => manifest.Header)];
    }

    /// <summary>Returns the paths in the directory's manifest, on both sides of its merge conflicts.</summary>
    /// <inheritdoc cref="ReadHeaders"/>
    public static IEnumerable<string> ReadPaths(string directory) =>
        FindManifest(directory) is { } path ? ReadManifests(path).SelectMany(manifest => manifest.Paths) : [];

    /// <summary>Returns the paths in the manifests of the two commits that Git is merging, if it is.</summary>
    /// <remarks>
    /// If one branch removes a host and the other changes it, Git keeps the changed files, although the merged manifest
    /// has no trace of them.
    /// </remarks>
    public static IEnumerable<string> ReadUnfinishedMerge(string directory, GitSession git)
    {
        if (git.FindRepository(directory) is not { } repository)
            return [];
        try
        {
            var theirs = OtherSides.SelectMany(ReadCommit).ToList();
            return theirs.Count == 0 ? [] : theirs.Concat(ReadCommit("HEAD"));
        }
        catch (InputException)
        {
            // Without Git's answer, the files stay foreign, so the build refuses to touch them.
            return [];
        }

        IEnumerable<string> ReadCommit(string revision)
        {
            if (repository.FindObject(revision + "^{commit}") is not { } commit)
                return [];
            var file = new GitCommit(repository, commit.Hash).Find(Path.Join(directory, Manifest.FileName));
            var bytes = file?.Entry.Kind == GitKind.File ? file.Commit.Read(file.Entry, MaxManifestBytes) : null;
            return Manifest.Parse(Encoding.UTF8.GetString(bytes ?? []))?.Paths ?? [];
        }
    }

    private static string? FindManifest(string directory)
    {
        var path = Path.Join(directory, Manifest.FileName);
        if (DiskEntry.Read(directory).Kind != EntryKind.Directory)
            return null;
        return DiskEntry.Read(path) is { Kind: EntryKind.File, Length: > 0 and <= MaxManifestBytes } ? path : null;
    }

    private static List<Manifest> ReadManifests(string path)
    {
        var text = File.ReadAllText(path);
        if (Manifest.Parse(text) is { } manifest)
            return [manifest];
        string[] sides = [ConflictMarkers.ReadOurs(text), ConflictMarkers.ReadTheirs(text)];
        return [.. sides.Select(Manifest.Parse).OfType<Manifest>()];
    }
}
