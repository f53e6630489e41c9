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
        // Git refuses a path that goes through a link.
        var directory = LinkPolicy.NameOf(Path.GetDirectoryName(Path.GetFullPath(path))!);
        string[] names = [LinkPolicy.NameOf(path), Path.Join(directory, Path.GetFileName(path))];
        foreach (var file in names.Distinct())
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

    /// <summary>
    /// git-crypt with any of its keys, transcrypt, and filters named after other tools for secrets. Most filters, such
    /// as LFS or one that expands keywords, protect nothing.
    /// </summary>
    [GeneratedRegex(@"crypt|secret|sops|vault|strongbox|\b(?:age|gpg)\b")]
    private static partial Regex EncryptingFilter();
}
