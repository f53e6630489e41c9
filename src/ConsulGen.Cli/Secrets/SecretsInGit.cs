using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Asks Git about a directory of secrets, and keeps plain secrets out of commits.</summary>
internal static class SecretsInGit
{
    private const string IgnoreFile = ".gitignore";
    private const string IgnoreAll = "# Plain secrets. ConsulGen deletes this file when it encrypts them.\n*\n";

    /// <summary>
    /// Whether Git tracks an index in the directory, and that is in the inventory's repository. A stranger's pull
    /// request can set the path.
    /// </summary>
    public static bool IsCommitted(string directory, string inventory)
    {
        if (!Directory.Exists(directory) || LinkPolicy.WorkTreeOf(inventory) is not { } root)
            return false;
        return LinkPolicy.IsBelow(Path.GetFullPath(directory), root)
            && GitRepository.Find(directory)!.ListTracked(directory).Any(IsIndex);

        static bool IsIndex(GitEntry entry) => Path.GetFileName(entry.Path) == SecretFiles.Index;
    }

    /// <summary>Keeps a stranger's pull request from making a check read the secrets of another repository.</summary>
    /// <exception cref="InputException">A committed link in the directory leads out of the repository.</exception>
    public static void CheckLinks(string directory, string inventory)
    {
        var root = LinkPolicy.RepositoryOf(inventory);
        LinkPolicy.CheckBelow(root, directory);
        if (GitRepository.Find(directory) is { } repository)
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
            if (IsCommitted(directory, secrets.Inventory))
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

    /// <summary>Returns the update with a .gitignore that hides plain secrets, until they are encrypted.</summary>
    public static SecretsUpdate UpdateIgnoreFile(SecretsUpdate update, string directory, bool isEncrypted)
    {
        var path = Path.Join(directory, IgnoreFile);
        var files = update.Files.ToDictionary();
        if (!isEncrypted && !File.Exists(path) && files.Count > 0)
            files[IgnoreFile] = IgnoreAll;
        else if (isEncrypted && File.Exists(path) && File.ReadAllText(path) == IgnoreAll)
            files[IgnoreFile] = null;
        return update with { Files = files };
    }

    public static void WarnAboutPlainFiles(SecretsUpdate update, string directory, CliContext context)
    {
        if (!update.PlainFiles.Any() || GitRepository.Find(directory) is not { } repository)
            return;
        var unignored = repository.ListTracked(directory).Select(entry => entry.Path);
        unignored = unignored.Concat(repository.ListUntracked(directory));
        var exposed = update.PlainFiles
            .IntersectBy(unignored, file => repository.Relative(Path.Join(directory, file)))
            .ToList();
        if (exposed.Count == 0)
            return;
        context.Error.WriteLine(
            $"warning: Git would commit {Quantity.Format(exposed.Count, "file")} with plain secrets in {directory}: "
                + $"{HostNames.Short(exposed)}. Add --vault-password-file FILE, or add the directory to .gitignore."
        );
    }
}
