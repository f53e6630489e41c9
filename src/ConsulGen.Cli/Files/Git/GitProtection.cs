using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Asks Git whether it ignores or encrypts a file.</summary>
internal static partial class GitProtection
{
    /// <summary>The protection of a file, or of the file that its links lead to. It needn't exist.</summary>
    /// <param name="countsLocalPatterns">Whether patterns count that only this clone or this user has.</param>
    public static Protection? Find(string path, GitSession git, bool countsLocalPatterns = false)
    {
        foreach (var file in ListNames(path))
        {
            if (git.FindRepository(file) is not { } repository)
                continue;
            bool IsTracked(string _) => repository.ListTracked(file).Any();
            if (Find(repository, repository.Relative(file), IsTracked, countsLocalPatterns) is { } protection)
                return protection;
        }

        return null;
    }

    /// <param name="relative">From the root of the repository.</param>
    /// <param name="isTracked">Git ignores no file that it tracks.</param>
    public static Protection? Find(
        GitRepository repository,
        string relative,
        Func<string, bool> isTracked,
        bool countsLocalPatterns = false
    )
    {
        var match = repository.FindIgnorePattern(relative);
        if (match is not null && (match.IsShared || countsLocalPatterns) && !isTracked(relative))
            return new(ProtectionKind.Ignored, $"the pattern `{match.Pattern.Truncate()}` at `{match.Position}`");
        return repository.FindFilter(relative) is { } filter && EncryptingFilter().IsMatch(filter)
            ? new(ProtectionKind.Filtered, filter)
            : null;
    }

    /// <summary>Whether any of the repository's files of attributes above a file names a filter.</summary>
    public static bool MayHaveFilter(string path) => ListNames(path).SelectMany(ListAttributeFiles).Any(NamesFilter);

    /// <summary>The target of a link, and the link itself. Git refuses a path that goes through a link.</summary>
    private static IEnumerable<string> ListNames(string path)
    {
        var directory = LinkPolicy.NameOf(Path.GetDirectoryName(Path.GetFullPath(path))!);
        string[] names = [LinkPolicy.NameOf(path), Path.Join(directory, Path.GetFileName(path))];
        return names.Distinct();
    }

    private static IEnumerable<string> ListAttributeFiles(string file)
    {
        if (LinkPolicy.WorkTreeOf(file) is not { } root)
            yield break;
        yield return Path.Join(root, ".git/info/attributes");
        for (var path = file; path != root && Path.GetDirectoryName(path) is { } parent; path = parent)
            yield return Path.Join(parent, ".gitattributes");
    }

    /// <remarks>Git follows no link to attributes. It must judge a file that is too large to read here.</remarks>
    private static bool NamesFilter(string attributes) =>
        DiskEntry.Read(attributes) is { Kind: EntryKind.File, Length: var length }
        && (length > Limits.Bytes || File.ReadAllText(attributes).Contains("filter", StringComparison.Ordinal));

    /// <summary>
    /// git-crypt with any of its keys, transcrypt, and filters named after other tools for secrets. Most filters, such
    /// as LFS or one that expands keywords, protect nothing.
    /// </summary>
    [GeneratedRegex(@"crypt|secret|sops|vault|strongbox|\b(?:age|gpg)\b")]
    private static partial Regex EncryptingFilter();
}
