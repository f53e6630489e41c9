using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Finds the plain secrets that Git tracks or would add.</summary>
internal sealed partial class SecretLeaks(CliContext context)
{
    private const string IgnoreFile = SecretsDirectory.IgnoreFile;
    private const string IgnoreAll = "# Plain secrets. ConsulGen deletes this file when it encrypts them.\n*\n";

    /// <summary>The files of a directory of secrets that Git stores in plain text, as paths from there.</summary>
    /// <remarks>It reads Git's index and objects, so it follows no link that a pull request has added.</remarks>
    private List<string> ListTrackedPlainFiles(string directory, string inventory)
    {
        if (LinkPolicy.WorkTreeOf(inventory) is not { } root || !LinkPolicy.IsBelow(Path.GetFullPath(directory), root))
            return [];
        var repository = context.Git.FindRepository(directory)!;
        return
        [
            .. from entry in repository.ListTracked(directory)
            where entry.Kind == GitKind.File && SecretFiles.IsSecret(entry.Path) && IsStoredPlain(entry, repository)
            select LocalPath.GetRelativePath(directory, Path.Join(repository.Root, entry.Path)),
        ];
    }

    /// <summary>
    /// The files anywhere in the inventory's repository in which Git stores one of the cluster's secrets, and the
    /// private keys in the directory of secrets. A fresh clone can lack the secrets, so it also knows the files of an
    /// export by their form. The paths are from the current directory.
    /// </summary>
    private List<string> ListTrackedCopies(SecretsArguments secrets, string output)
    {
        var known = secrets.OpenKnownSecrets();
        var hasSecrets = !known.IsEmpty || !secrets.Topology.RequiredSecrets.IsEmpty;
        if (!hasSecrets || context.Git.FindRepository(secrets.Inventory) is not { } repository)
            return [];
        // The hosts' files are most of a repository, and have only what their sources have.
        var bundles = Path.GetFullPath(output);
        var skipped = LinkPolicy.IsBelow(bundles, repository.Root) ? $"{repository.Relative(bundles)}/*/hosts/*" : null;
        var directory = repository.Relative(secrets.Directory);
        var exported = new ExportedSecretFiles(secrets.Topology);
        return
        [
            .. from file in repository.SearchTracked(KnownSecrets.Pattern, skipped, IsSuspect, Limits.Bytes)
            let isStrayKey = GitEntry.IsAtOrBelow(file.Path, directory) && KnownSecrets.HasPrivateKey(file.Text)
            let isExported = exported.CanBeCopy(file.Path) && ExportedSecretFiles.HasSecret(file.Path, file.Text)
            where isStrayKey || isExported || known.Find(file.Text).Any()
            select LocalPath.GetRelativePath(".", Path.Join(repository.Root, file.Path)),
        ];

        bool IsSuspect(string path) => !known.IsEmpty || exported.CanBeCopy(path);
    }

    /// <summary>The problem for <c>check</c> and <c>secrets --check</c>. Null if Git tracks no plain secret.</summary>
    /// <param name="output">The directory of the bundles.</param>
    public (string Message, string Advice)? FindLeak(SecretsArguments secrets, string output)
    {
        const string Rotate = "If you have pushed them, replace the secrets with `consulgen secrets --rotate all`.";
        var directory = secrets.Directory;
        if (ListTrackedPlainFiles(directory, secrets.Inventory) is [_, ..] plain)
            return (
                $"Git tracks plain secrets in {directory}: {HostNames.Short(plain)}.",
                $"Encrypt them with `--vault-password-file FILE`, and commit them. Or run `git rm -r --cached "
                    + $"{Shell.Word(directory)}`. {Rotate}"
            );
        if (ListTrackedCopies(secrets, output) is [_, ..] copies)
            return (
                $"Git tracks plain copies of the secrets of {secrets.Topology.Name}: {HostNames.Short(copies)}.",
                $"Remove the secrets from these files, or remove the files with `git rm --cached`. {Rotate}"
            );
        if (!SecretsInGit.IsCommitted(directory, secrets.Inventory, context.Git))
            return null;
        var repository = context.Git.FindRepository(directory)!;
        var passwords = VaultPasswords.ListPlainFiles(secrets.VaultPasswordFile, context);
        foreach (var file in passwords.Select(ResolveLinks))
            if (context.Git.FindRepository(file)?.Root == repository.Root)
                if (repository.ListTracked(file).Any(entry => IsStoredPlain(entry, repository)))
                    return (
                        $"Git tracks the Vault password {file} together with the secrets in {directory}.",
                        $"Run `git rm --cached {Shell.Word(file)}`, and add that file to .gitignore. {Rotate}"
                    );
        return null;
    }

    /// <summary>
    /// Returns the update with a .gitignore that hides plain secrets, until Ansible Vault or a filter encrypts them.
    /// </summary>
    public SecretsUpdate UpdateIgnoreFile(SecretsUpdate update, string directory, bool isEncrypted)
    {
        var path = Path.Join(directory, IgnoreFile);
        var files = update.Files.ToDictionary();
        if (isEncrypted && File.Exists(path) && File.ReadAllText(path) == IgnoreAll)
            files[IgnoreFile] = null;
        else if (!isEncrypted && !File.Exists(path) && NeedsIgnoreFile())
            files[IgnoreFile] = IgnoreAll;
        return update with { Files = files };

        // A directory outside of a repository can become a part of one.
        bool NeedsIgnoreFile() =>
            context.Git.FindRepository(directory) is { } repository
                ? ListExposed(repository, directory, update.PlainFiles).Count > 0
                : files.Count > 0;
    }

    /// <summary>Why <c>git add .</c> would leak a secret after the update. Null if it wouldn't.</summary>
    /// <param name="passwordFiles">Those of Ansible Vault. Empty unless the secrets are encrypted.</param>
    public string? FindRefusal(SecretsUpdate update, SecretsArguments secrets, IEnumerable<string> passwordFiles)
    {
        var directory = secrets.Directory;
        if (ListUncoveredCopies(update, secrets) is [_, ..] copies)
            return $"{directory} has copies of secrets that would stay in plain text, and that Git would no longer "
                + $"ignore: {HostNames.Short(copies)}. Delete them, or move them out of the repository.";
        if (context.Git.FindRepository(directory) is not { } repository)
            return null;
        var exposed = ListExposed(repository, directory, update.PlainFiles);
        var tracked = repository.ListTracked(directory).Select(entry => entry.Path).ToHashSet();
        var committed = exposed.FindAll(file => tracked.Contains(repository.Relative(Path.Join(directory, file))));
        if (committed.Count > 0)
            return $"Git tracks files in {directory} that would have plain secrets: {HostNames.Short(committed)}. Add "
                + $"--vault-password-file FILE, or run: {Shell.Line("git", "rm", "-r", "--cached", directory)}";
        if (exposed.Count > 0 && update.Files.GetValueOrDefault(IgnoreFile) is null)
            return $"Git would commit plain secrets in {directory}: {HostNames.Short(exposed)}. Add "
                + $"--vault-password-file FILE, or add the line * to {LocalPath.Join(directory, IgnoreFile)}.";

        var targets = passwordFiles.Select(ResolveLinks);
        var sameRepository = targets.Where(file => context.Git.FindRepository(file)?.Root == repository.Root);
        if (ListExposed(repository, ".", [.. sameRepository]) is not [var password, ..])
            return null;
        var isHidden = !update.Files.ContainsKey(IgnoreFile)
            && tracked.Count == 0
            && repository.FindIgnored([Path.Join(directory, SecretFiles.StateKey)]).Count > 0;
        return isHidden
            ? null
            : $"Git would commit the Vault password {password} together with the secrets in {directory}. Move that "
                + "file out of the repository. Or add it to .gitignore, and remove it from Git.";
    }

    /// <summary>The user's own files with a secret that the update would deprive of their .gitignore.</summary>
    private static List<string> ListUncoveredCopies(SecretsUpdate update, SecretsArguments secrets)
    {
        if (!update.Files.TryGetValue(IgnoreFile, out var ignoreFile) || ignoreFile is not null)
            return [];
        var known = secrets.OpenKnownSecrets();
        var files = Directory.GetFiles(secrets.Directory, "*", SearchOption.AllDirectories);
        return
        [
            .. from path in files.Order(StringComparer.Ordinal)
            let name = LocalPath.GetRelativePath(secrets.Directory, path)
            where !update.Files.ContainsKey(name) && name != SecretsDirectory.Lock
            where DiskEntry.Read(path) is { Kind: EntryKind.File, Length: > 0 and <= Limits.Bytes }
            let text = File.ReadAllText(path)
            where KnownSecrets.HasPrivateKey(text) || known.Find(text).Any()
            select name,
        ];
    }

    /// <summary>Git stores only the path of a link, so the file that it leads to counts.</summary>
    private static string ResolveLinks(string path) => LocalPath.GetRelativePath(".", LinkPolicy.NameOf(path));

    /// <summary>The files that Git neither ignores nor encrypts with a filter. They needn't exist.</summary>
    private static List<string> ListExposed(GitRepository repository, string directory, IReadOnlyList<string> files)
    {
        if (files.Count == 0)
            return [];
        var ignored = repository.FindIgnored(files.Select(PathOf)).Select(match => match.Path).ToHashSet();
        var isInstalled = new Dictionary<string, bool>();
        return [.. files.Where(file => IsExposed(repository.Relative(PathOf(file))))];

        string PathOf(string file) => Path.Combine(directory, file);

        // Without its program, a filter stores the file as it is.
        bool IsExposed(string path) =>
            !ignored.Contains(path)
            && (FindEncryptingFilter(repository, path) is not { } filter || !isInstalled.GetOrAdd(filter, HasProgram));

        bool HasProgram(string filter) =>
            (repository.Query("config", "--get", $"filter.{filter}.clean")
                ?? repository.Query("config", "--get", $"filter.{filter}.process")) is not null;
    }

    /// <summary>LFS only stores a file elsewhere.</summary>
    private static string? FindEncryptingFilter(GitRepository repository, string relative) =>
        repository.FindFilter(relative) is { } filter and not "lfs" ? filter : null;

    /// <summary>Whether the stored bytes have no known form of encryption, and no filter has changed them.</summary>
    private static bool IsStoredPlain(GitEntry entry, GitRepository repository)
    {
        if (repository.ReadStored(entry.Hash, Limits.Bytes) is not { Length: > 0 } stored)
            return false;
        if (stored.Contains((byte)0) || EncryptedText().IsMatch(Encoding.UTF8.GetString(stored)))
            return false;
        if (FindEncryptingFilter(repository, entry.Path) is null)
            return true;
        return repository.ReadFiltered(entry, Limits.Bytes).AsSpan().SequenceEqual(stored);
    }

    /// <summary>Ansible Vault, OpenSSL in Base64, age, PGP and SOPS. git-crypt writes bytes that are no text.</summary>
    [GeneratedRegex(@"\A(\$ANSIBLE_VAULT;|U2FsdGVk|age-encryption|-----BEGIN (AGE ENC|PGP MESSAGE))|ENC\[AES256_GCM,")]
    private static partial Regex EncryptedText();
}
