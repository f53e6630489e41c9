using System.Buffers;
using System.Security.Cryptography;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The directory of <c>consulgen export</c>, which only its owner can open. Its manifest lists what earlier exports
/// wrote, and no other file is replaced or deleted. It changes all files or none.
/// </summary>
/// <param name="directory">As the user has typed it.</param>
/// <param name="cluster">The inventory's name.</param>
internal sealed class ExportDirectory(string directory, string cluster)
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly BundleFile IgnoreFile = new(".gitignore", "# The hosts' files have secrets.\n*\n");

    private readonly string _manifest = $".manifest-{cluster}.json";

    /// <summary>The hashes of the manifest, as they were before <see cref="Write"/>.</summary>
    private Dictionary<string, string> Earlier => field ??= ReadManifest();

    /// <summary>The paths that earlier exports have written.</summary>
    public IEnumerable<string> EarlierPaths => Earlier.Keys;

    /// <summary>Whether an earlier export has written this content to the path.</summary>
    public bool HasWritten(string path, Content content) => Earlier.GetValueOrDefault(path) == content.Hash;

    /// <summary>Returns a file of an earlier export. Null if it is gone, or if someone has edited it.</summary>
    public Content? FindEarlier(string path) =>
        Earlier.TryGetValue(path, out var hash) && ReadHash(path, expected: null) == hash
            ? new Content(File.ReadAllBytes(PathOf(path)))
            : null;

    /// <summary>Writes the files that differ, and deletes those that the export no longer has.</summary>
    /// <param name="stays">Whether to keep a path of an earlier export that isn't among the files.</param>
    /// <returns>The numbers of the files that it has written and deleted.</returns>
    /// <exception cref="DeployException">Another file is in the way, or the directory isn't private.</exception>
    public (int Written, int Deleted) Write(IEnumerable<BundleFile> files, Func<string, bool> stays)
    {
        var wanted = files.Append(IgnoreFile).ToDictionary(file => file.Path);
        // Each host's directory ignores itself, also after someone has copied it into a repository.
        foreach (var host in wanted.Keys.Where(path => path.Contains('/')).Select(p => p.Split('/')[0]).ToHashSet())
            wanted[$"{host}/{IgnoreFile.Path}"] = IgnoreFile with { Path = $"{host}/{IgnoreFile.Path}" };
        MakePrivate();
        try
        {
            using var locked = new SecretsDirectory(directory, isEncrypted: false) { FlushesFiles = false };
            var earlier = ReadManifest();
            var stale = earlier.Keys.Where(path => !wanted.ContainsKey(path) && !stays(path)).ToList();
            var found = ReadHashes([.. wanted.Keys, .. stale], wanted);
            CheckOwnership(found, earlier);

            var changed = wanted.Values.Where(file => found[file.Path] != file.Content.Hash).ToList();
            var deleted = stale.FindAll(path => found[path] is not null);
            var hashes = earlier.Where(file => !found.ContainsKey(file.Key)).ToDictionary();
            foreach (var file in wanted.Values)
                hashes[file.Path] = file.Content.Hash;
            var manifest = new Manifest([.. hashes.Keys.Order(StringComparer.Ordinal)], hashes).Write();
            locked.Commit([
                .. changed.Select(file => (file.Path, (Content?)file.Content)),
                .. deleted.Select(path => (path, (Content?)null)),
                (_manifest, manifest),
            ]);
            SetModes(wanted.Values);
            DeleteEmptyParents(deleted);
            return (changed.Count, deleted.Count);
        }
        catch (SecretsException e)
        {
            throw new DeployException($"{e.Message} Nothing was written.");
        }
    }

    /// <summary>Returns a secret's file from an earlier export. Null unless its value has this hash.</summary>
    public Content? FindSecret(string path, string? sha256)
    {
        if (DiskEntry.Read(PathOf(path)) is not { Kind: EntryKind.File, Length: > 0 })
            return null;
        var bytes = File.ReadAllBytes(PathOf(path));
        var hasValue = bytes.AsSpan().EndsWith("\n"u8) && Content.HashOf(bytes.AsSpan(..^1)) == sha256;
        return hasValue ? new Content(bytes) : null;
    }

    /// <summary>
    /// Lets only the owner open the directory. It refuses a directory with unrelated files, because the new mode would
    /// affect them too.
    /// </summary>
    private void MakePrivate()
    {
        LinkPolicy.Check(directory);
        if (!Directory.Exists(directory))
            return;
        var names = Directory.GetFileSystemEntries(directory).Select(entry => Path.GetFileName(entry)).ToList();
        names.RemoveAll(DesktopFile.Matches);
        if (!names.Contains(_manifest) && !SecretsDirectory.IsUnfinished(names))
            throw new DeployException(
                $"{directory} has other files than an export of {cluster}. Choose a new or an empty directory."
            );
        SetMode(directory, Private);
    }

    /// <summary>Returns the SHA-256 of each file of earlier exports, by its path.</summary>
    private Dictionary<string, string> ReadManifest()
    {
        var path = PathOf(_manifest);
        if (!File.Exists(path))
            return [];
        return Manifest.Parse(File.ReadAllText(path))?.Hashes.ToDictionary()
            ?? throw new DeployException($"{path} is damaged. Delete {directory}, and export again.");
    }

    /// <summary>Returns the SHA-256 of each file on disk, by its path.</summary>
    /// <returns>Null for a missing file. Empty if something else is in its way, such as a link.</returns>
    private Dictionary<string, string?> ReadHashes(List<string> paths, Dictionary<string, BundleFile> wanted)
    {
        var obstacles = paths
            .SelectMany(RelativePath.ListParents)
            .Distinct()
            .Where(parent => DiskEntry.Read(PathOf(parent)).Kind is EntryKind.Link or EntryKind.File)
            .ToHashSet();
        var hashes = new string?[paths.Count];
        ParallelWork.For(paths.Count, i =>
        {
            var isBlocked = obstacles.Overlaps(RelativePath.ListParents(paths[i]));
            hashes[i] = isBlocked ? "" : ReadHash(paths[i], wanted.GetValueOrDefault(paths[i])?.Content);
        });
        return paths.Zip(hashes).ToDictionary();
    }

    /// <param name="expected">Comparing is faster than hashing, and all hosts have the same large script.</param>
    private string? ReadHash(string path, Content? expected)
    {
        var entry = DiskEntry.Read(PathOf(path));
        if (entry.Kind != EntryKind.File)
            return entry.Kind == EntryKind.None ? null : "";
        // An entry without a length can be a pipe, where reading would wait.
        if (entry.Length == 0)
            return Content.HashOf([]);
        using var file = File.OpenRead(PathOf(path));
        if (entry.Length != expected?.Bytes.Length)
            return Convert.ToHexStringLower(SHA256.HashData(file));
        using var buffer = MemoryPool<byte>.Shared.Rent(expected.Bytes.Length);
        var bytes = buffer.Memory.Span[..expected.Bytes.Length];
        file.ReadExactly(bytes);
        return bytes.SequenceEqual(expected.Bytes) ? expected.Hash : Content.HashOf(bytes);
    }

    private void CheckOwnership(Dictionary<string, string?> found, Dictionary<string, string> earlier)
    {
        var foreign = found.Where(file => file.Value is not null && file.Value != earlier.GetValueOrDefault(file.Key));
        if (foreign.Any())
            throw new DeployException(
                $"{directory} has files that no export wrote, or that someone has edited: "
                    + $"{HostNames.Short(foreign.Select(file => file.Key))}. Move them away. Nothing was written."
            );
    }

    private void DeleteEmptyParents(List<string> deleted)
    {
        var parents = deleted.SelectMany(RelativePath.ListParents).Distinct();
        var tree = new FileTree(Path.GetFullPath(directory));
        foreach (var parent in parents.OrderByDescending(path => path.Length))
            tree.DeleteIfEmpty(parent);
    }

    /// <summary>
    /// Gives what is below a <c>rootfs</c> modes that do no harm on the host, because <c>rsync -a</c> and tar copy them
    /// to <c>/</c> and <c>/etc</c>. Secrets stay private, and so does the host's directory above them.
    /// </summary>
    private void SetModes(IEnumerable<BundleFile> files)
    {
        var modes = new Dictionary<string, UnixFileMode>();
        foreach (var file in files)
        {
            if (file.Executable)
                modes[file.Path] = Private;
            if (file.Path.Split('/', 3) is not [var host, "rootfs", _])
                continue;
            modes[host] = Private;
            if (file.HostMode is [_, var owner, _, >= '4'])
                modes[file.Path] = ParseMode(owner is '1' or '3' or '5' or '7' ? "755" : "644");
            else
                modes[file.Path] = ParseMode("600");
            foreach (var parent in RelativePath.ListParents(file.Path).Where(parent => parent != host))
                modes[parent] = ParseMode(FindDirectoryMode(parent[$"{host}/rootfs".Length..]));
        }

        ParallelWork.ForEach([.. modes], entry => SetMode(PathOf(entry.Key), entry.Value));

        static string FindDirectoryMode(string path) =>
            path switch
            {
                _ when StandardDirectories.IsWorldWritable(path) || path == "/run/lock" => "1777",
                "/root" or "/root/.ssh" => "700",
                _ => "755",
            };

        static UnixFileMode ParseMode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);
    }

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, mode);
    }

    private string PathOf(string path) => LocalPath.Join(directory, path);
}
