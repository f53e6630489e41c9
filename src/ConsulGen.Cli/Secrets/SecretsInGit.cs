using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Asks Git about a directory of secrets.</summary>
internal static class SecretsInGit
{
    /// <summary>
    /// Whether Git tracks an index in the directory, and that is in the inventory's repository. A stranger's pull
    /// request can set the path.
    /// </summary>
    public static bool IsCommitted(string directory, string inventory, GitSession git) =>
        Tracks(directory, inventory, SecretFiles.Index, git);

    /// <summary>Whether Git also tracks the private files, so that each branch has its own secrets.</summary>
    public static bool FollowsBranches(string directory, string inventory, GitSession git) =>
        Tracks(directory, inventory, SecretFiles.StateKey, git);

    /// <summary>Keeps a stranger's pull request from making a check read the secrets of another repository.</summary>
    /// <exception cref="InputException">A committed link in the directory leads out of the repository.</exception>
    public static void CheckLinks(string directory, string inventory, GitSession git)
    {
        var root = LinkPolicy.RepositoryOf(inventory);
        LinkPolicy.CheckBelow(root, directory);
        if (git.FindRepository(directory) is { } repository)
            foreach (var link in repository.ListTracked(directory).Where(entry => entry.Kind == GitKind.Link))
                LinkPolicy.CheckBelow(root, LocalPath.Join(repository.Root, link.Path));
    }

    /// <summary>Warns if the secrets aren't below the current directory, but below a parent of the inventory.</summary>
    public static void NoteOtherDirectory(SecretsArguments secrets, CliContext context)
    {
        if (secrets.Topology.Deploy.Secrets is not null || Directory.Exists(secrets.Directory))
            return;
        foreach (var parent in ListParents(secrets.Inventory))
        {
            var directory = LocalPath.Join(parent, secrets.Directory);
            if (IsCommitted(directory, secrets.Inventory, context.Git))
                context.Error.WriteLine($"warning: {directory} wasn't checked. Run this command in {parent}.");
        }
    }

    /// <summary>The directories above an inventory in its repository, the nearest first.</summary>
    /// <returns>Paths from the current directory. Empty outside of a repository.</returns>
    public static IEnumerable<string> ListParents(string inventory)
    {
        if (LinkPolicy.WorkTreeOf(inventory) is not { } root)
            return [];
        return from parent in RelativePath.ListParents(LocalPath.GetRelativePath(root, inventory)).Append("")
               orderby parent.Length descending
               select LocalPath.GetRelativePath(".", Path.Join(root, parent));
    }

    private static bool Tracks(string directory, string inventory, string name, GitSession git)
    {
        if (!Directory.Exists(directory) || LinkPolicy.WorkTreeOf(inventory) is not { } root)
            return false;
        return LinkPolicy.IsBelow(Path.GetFullPath(directory), root)
            && git.FindRepository(directory)!.ListTracked(directory).Any(entry => Path.GetFileName(entry.Path) == name);
    }
}
