namespace ConsulGen.Cli;

/// <summary>Questions about the commits that lead to a commit, as far as the clone has them.</summary>
internal static class GitHistory
{
    /// <summary>Whether the commit or an earlier one has the path.</summary>
    public static bool EverHad(this GitCommit start, string path)
    {
        var (commit, relative) = start.Enter(path);
        return commit.Repository.Run("rev-list", "-1", commit.Hash, "--", relative) != "";
    }

    /// <summary>The newest commit of the current branch that changed one of these files. Null if none did.</summary>
    public static GitCommit? FindLastCommit(this GitRepository repository, IEnumerable<string> files)
    {
        if (repository.FindObject("HEAD^{commit}") is null)
            return null;
        var hash = repository.Run(["rev-list", "-1", "HEAD", "--", .. files.Select(repository.Relative)]).Trim();
        return hash == "" ? null : new GitCommit(repository, hash);
    }

    /// <summary>The full paths of the files at or below these paths that later commits of the branch changed.</summary>
    public static IEnumerable<string> ListFilesChangedLater(this GitCommit commit, IEnumerable<string> paths)
    {
        var repository = commit.Repository;
        string[] log = ["log", "--format=", "--name-only", "--no-renames", "-z", $"{commit.Hash}..HEAD", "--"];
        var files = repository.RunForFields([.. log, .. paths.Select(repository.Relative)]);
        return files.Select(file => Path.GetFullPath(Path.Join(repository.Root, file)));
    }

    /// <summary>The lines that the commit and the earlier ones of its branch have removed from a file.</summary>
    /// <param name="since">In UTC. It also reads the commits of the day before, because clocks differ.</param>
    /// <returns>Null if a filter stores the file, and Git has no program that shows its text.</returns>
    public static IEnumerable<string>? ListRemovedLines(this GitCommit start, string file, DateTime since)
    {
        var (commit, relative) = start.Enter(file);
        var repository = commit.Repository;
        var filter = repository.FindFilter(relative);
        if (filter is not null && repository.Query("config", "--get", $"diff.{filter}.textconv") is null)
            return null;
        var age = Math.Max(0, ToUnixTime(since) - TimeSpan.SecondsPerDay);
        string[] log = ["log", "--first-parent", "-m", "--format=", $"--max-age={age}", "--unified=0", "--text"];
        string[] patch = ["--no-color", "--no-ext-diff", filter is null ? "--no-textconv" : "--textconv"];
        var output = repository.Run([.. log, .. patch, commit.Hash, "--", relative]);
        return output.Split('\n').Where(line => line.StartsWith('-')).Select(line => line[1..]);
    }

    /// <summary>False if the history of a path in a shallow clone starts after this time, which is in UTC.</summary>
    public static bool HasHistorySince(this GitCommit start, string path, DateTime time)
    {
        var commit = start.Enter(path).Commit;
        string[] earlier = ["rev-list", "-1", "--first-parent", $"--min-age={ToUnixTime(time)}", commit.Hash, "--"];
        return !commit.Repository.IsShallow || commit.Repository.Run(earlier) != "";
    }

    /// <summary>Whether the commit was made at or before this time, which is in UTC.</summary>
    public static bool IsOlderThan(this GitCommit commit, DateTime time) =>
        commit.Repository.Run("rev-list", "--no-walk", $"--min-age={ToUnixTime(time)}", commit.Hash, "--") != "";

    private static long ToUnixTime(DateTime time) => Math.Max(0, (long)(time - DateTime.UnixEpoch).TotalSeconds);
}
