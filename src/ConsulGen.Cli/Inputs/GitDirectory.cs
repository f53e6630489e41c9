using System.Security.Cryptography;
using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>The files below a directory of a commit. It follows no link inside that directory.</summary>
/// <param name="listing">Has this directory, and maybe others.</param>
/// <param name="prefix">The directory from the root of the repository, with a slash. Empty for the root.</param>
internal sealed class GitDirectory(GitCommit commit, GitListing listing, string prefix) : ICommittedBundle
{
    /// <summary>The most that one call of <see cref="Read"/> returns, in bytes.</summary>
    private const int MaxBytes = 64 * 1024 * 1024;

    // Each thread keeps its own, because creating one takes longer than hashing a small file.
    private static readonly ThreadLocal<IncrementalHash> Sha1 = CreateForEachThread(HashAlgorithmName.SHA1);
    private static readonly ThreadLocal<IncrementalHash> Sha256 = CreateForEachThread(HashAlgorithmName.SHA256);

    public IEnumerable<string> Paths =>
        listing.Paths.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)).Select(p => p[prefix.Length..]);

    /// <summary>Whether the commit has a file, a link or a submodule at this path.</summary>
    public bool Has(string path) => listing.Has(prefix + path);

    public bool Contains(BundleFile file)
    {
        if (FindFile(file.Path) is not { } entry)
            return false;
        if (entry.Hash == ComputeHash(file.Content.Bytes, entry.Hash.Length))
            return true;
        // A filter stores other bytes than those of the file.
        return commit.Repository.FindFilter(entry.Path) is not null
            && commit.Read(entry, MaxBytes) is { } content
            && content.AsSpan().SequenceEqual(file.Content.Bytes);
    }

    public Dictionary<string, string> Read(IEnumerable<string> paths)
    {
        var texts = new Dictionary<string, string>();
        var remaining = MaxBytes;
        foreach (var copies in paths.Select(FindFile).OfType<GitEntry>().GroupBy(entry => entry.Hash))
        {
            if (commit.Read(copies.First(), remaining) is not { } bytes)
                continue;
            remaining -= bytes.Length;
            // Whatever a stranger has committed is shown as text.
            var text = new StreamReader(new MemoryStream(bytes)).ReadToEnd();
            foreach (var copy in copies)
                texts[copy.Path[prefix.Length..]] = text;
        }

        return texts;
    }

    private GitEntry? FindFile(string path) => listing.FindFile(prefix + path);

    /// <summary>As <c>git hash-object</c> does. A repository uses either SHA-1 or SHA-256.</summary>
    private static string ComputeHash(ReadOnlySpan<byte> content, int digits)
    {
        var hash = digits == 2 * SHA1.HashSizeInBytes ? Sha1.Value! : Sha256.Value!;
        hash.AppendData(Encoding.ASCII.GetBytes($"blob {content.Length}\0"));
        hash.AppendData(content);
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static ThreadLocal<IncrementalHash> CreateForEachThread(HashAlgorithmName algorithm) =>
        new(() => IncrementalHash.CreateHash(algorithm));
}
