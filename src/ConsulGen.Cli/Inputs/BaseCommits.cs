using ConsulGen.Core.Formats;

namespace ConsulGen.Cli;

/// <summary>What the revision of <c>--base</c> means in a repository.</summary>
/// <param name="Compared">For a branch, the commit at which the work tree left it. A commit or a tag is compared
/// exactly, or a rollback would show no change.</param>
/// <param name="Named">The hash of the commit that the revision names.</param>
internal sealed record BaseCommits(GitCommit Compared, string Named)
{
    /// <exception cref="InputException">The revision is missing or ambiguous.</exception>
    public static BaseCommits Resolve(GitRepository git, string revision)
    {
        var named = FindCommit(git, revision)
            ?? throw new InputException($"There is no revision {revision}. {SuggestFetch(git, revision)}");
        var compared = revision != "HEAD" && IsBranch(git, revision) ? FindMergeBase(git, revision, named) : named;
        return new BaseCommits(new GitCommit(git, compared), named);
    }

    private static string? FindCommit(GitRepository git, string name) => git.FindObject(name + "^{commit}")?.Hash;

    /// <exception cref="InputException">Several references have the name. Git would prefer a tag.</exception>
    private static bool IsBranch(GitRepository git, string revision)
    {
        var name = git.Query("rev-parse", "--verify", "--symbolic-full-name", "--end-of-options", revision);
        if (name?.Split('/') is ["refs", "heads" or "remotes", ..])
            return true;
        string[] candidates = [$"refs/heads/{revision}", $"refs/remotes/{revision}", $"refs/tags/{revision}"];
        var found = candidates.Intersect(git.Run(["for-each-ref", "--format=%(refname)", .. candidates]).Split('\n'));
        return found.Count() > 1
            ? throw new InputException($"{revision} is ambiguous. Write {string.Join(" or ", found)}.")
            : false;
    }

    /// <returns>The branch's own commit if the histories are unrelated.</returns>
    private static string FindMergeBase(GitRepository git, string revision, string branch)
    {
        var head = FindCommit(git, "HEAD");
        if (head is null || head == branch)
            return branch;
        // During a merge, the work tree already has the changes of both sides.
        if (git.Query("merge-base", branch, head, FindCommit(git, "MERGE_HEAD") ?? head) is { } mergeBase)
            return mergeBase;
        if (git.IsShallow)
            throw new InputException(
                $"This shallow clone lacks the merge base with {revision}. {SuggestFetch(git, revision)}"
            );
        return branch;
    }

    private static string SuggestFetch(GitRepository git, string revision)
    {
        var isShallow = git.IsShallow;
        string[] fetch = isShallow ? ["git", "fetch", "--unshallow"] : ["git", "fetch"];
        var remotes = git.Run("remote").Split('\n').Append("origin");
        var name = revision.Split('^', '~')[0];
        // A clone of a single branch stores another one only if the command says where.
        if (name.Split('/', 2) is [var remote, var branch] && remotes.Contains(remote))
            return $"Run `{Shell.Line([.. fetch, remote, $"{branch}:refs/remotes/{name}"])}`.";
        var isCommit = name == "HEAD" || name.All(char.IsAsciiHexDigit);
        if (isShallow && (isCommit || FindCommit(git, name) is not null))
            return $"Run `{Shell.Line(fetch)}`.";
        return $"Check its name. For a branch that you haven't checked out, write origin/{revision}.";
    }
}
