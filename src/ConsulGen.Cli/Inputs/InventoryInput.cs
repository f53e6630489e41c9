using System.IO.Enumeration;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads an <c>INVENTORY</c>: a file, a directory with <c>*.yml</c> and <c>*.yaml</c> files, or <c>-</c> for standard
/// input.
/// </summary>
internal static partial class InventoryInput
{
    /// <summary>Commands read it if no inventory is given.</summary>
    public const string DefaultPath = "inventory.yml";

    private const int MaxBytes = Limits.Bytes;

    /// <exception cref="InputException">It can't be read.</exception>
    public static InventoryFiles Read(string path, CliContext context)
    {
        if (path.Length == 0)
            throw new InputException("The name of the inventory is empty.");
        var budget = new ReadBudget();
        if (path == "-")
        {
            var typed = context.Progress.Pause(() => ReadStandardInput(context));
            return new InventoryFiles([new SourceText("<stdin>", typed)], "inventory", Reader(".", budget));
        }

        if (Directory.Exists(path))
            return FromDirectory(path, budget, context);
        var name = Path.GetFileNameWithoutExtension(path);
        return new InventoryFiles([ReadFile(path, InputKind.Yaml, budget)], name, Reader(DirectoryOf(path), budget))
        {
            ParentName = FindParentName(path),
        };
    }

    public static string DirectoryOf(string file) => LocalPath.GetDirectoryName(file) is [_, ..] name ? name : ".";

    /// <summary>Whether a file belongs to the inventory of its directory.</summary>
    public static bool IsPartOfDirectory(string file) =>
        Path.GetExtension(file) is ".yml" or ".yaml" && !Path.GetFileName(file).StartsWith('.');

    /// <summary>
    /// The JSON files of an inventory's directory, and its YAML files that aren't merged, in ordinal order. They
    /// have no text, because it can contain secrets.
    /// </summary>
    /// <param name="paths">All files below the directory, relative to it.</param>
    public static List<SourceText> UnmergedFilesAmong(string directory, IEnumerable<string> paths)
    {
        var files = paths.Where(path => !path.Split('/').Any(IsForOtherTool)).ToList();
        var bundles = files
            .Where(path => Path.GetFileName(path) == Manifest.FileName)
            .Select(LocalPath.GetDirectoryName)
            .ToHashSet();
        return
        [
            .. files
                .Where(IsUnmerged)
                .Where(path => !RelativePath.ListParents(path).Any(bundles.Contains))
                .Order(StringComparer.Ordinal)
                .Select(path => new SourceText(LocalPath.Join(directory, path), "")),
        ];

        static bool IsUnmerged(string path) =>
            path.Contains('/')
                ? YamlName().IsMatch(path)
                : !IsPartOfDirectory(path) && (YamlName().IsMatch(path) || Path.GetExtension(path) == ".json");

        static bool IsForOtherTool(string name) =>
            name is ['.', ..] or "group_vars" or "host_vars" or EditorSchema.FileName;
    }

    /// <summary>The directories in which Ansible would look for variables, in ordinal order.</summary>
    public static List<SourceText> AnsibleDirectoriesAmong(IEnumerable<string> paths) =>
        [
            .. paths
                .Where(path => Path.GetFileName(path) is "group_vars" or "host_vars")
                .Order(StringComparer.Ordinal)
                .Select(path => new SourceText(LocalPath.WithSlashes(path), "")),
        ];

    public static string? FindParentName(string path) => new DirectoryInfo(path).Parent?.Name;

    private static InventoryFiles FromDirectory(string path, ReadBudget budget, CliContext context)
    {
        string[] files;
        LinkPolicy.Check(path);
        try
        {
            files = [.. Directory.GetFiles(path).Select(LocalPath.WithSlashes)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't read {path}: {e.Message}");
        }

        var visible = files
            .Where(f => context.CustomFile is null || LinkPolicy.NameOf(f) != LinkPolicy.NameOf(context.CustomFile))
            .Order(StringComparer.Ordinal)
            .ToList();
        var inventories = visible.FindAll(IsPartOfDirectory);
        if (inventories.Count == 0)
            throw new InputException(
                files.Any(f => Path.GetFileName(f) == Manifest.FileName)
                    ? $"{path} is a bundle, not an inventory. Name the inventory that it was built from. To compare "
                        + "with an earlier revision in Git, use: consulgen plan --base REV INVENTORY"
                    : $"{path} has no *.yml or *.yaml files."
            );
        var sources = inventories.ConvertAll(file => ReadFile(file, InputKind.Yaml, budget));
        var name = Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        var nested = ListNestedFiles(path).Select(LocalPath.WithSlashes).Except(files);
        var allFiles = visible.Concat(nested).Select(file => LocalPath.GetRelativePath(path, file));
        return new InventoryFiles(sources, name, Reader(path, budget))
        {
            ParentName = FindParentName(path),
            UnmergedFiles = UnmergedFilesAmong(path, allFiles),
            AnsibleDirectories = AnsibleDirectoriesAmong(Directory.GetDirectories(path)),
        };
    }

    /// <param name="home">The inventory's directory.</param>
    private static FileReader Reader(string home, ReadBudget budget) =>
        (path, directory) =>
        {
            try
            {
                LinkPolicy.CheckBelow(directory ?? LinkPolicy.RepositoryOf(home), path);
                // Refuse secrets, because the text can reach the bundle and the plan of a stranger's pull request.
                if (SecretsDirectory.Contains(path))
                    return new FileResult(null, "It is in a directory of secrets.");
                var onDisk = DiskSpelling.Correct(path);
                if (onDisk != path)
                    return new FileResult(null, $"It is spelled {onDisk}, and the case counts on Linux.");
                var kind = ReadBudget.FindKind(path, directory);
                var bytes = budget.Read(path, kind, limit => InputFile.ReadUpTo(path, limit, isLinkChecked: true));
                return EncryptedFile.Refuse(bytes, isForHosts: directory is not null)
                    ?? new FileResult(TextFile.ToSource(path, bytes));
            }
            catch (InputException e)
            {
                return new FileResult(null, e.Message);
            }
        };

    private static SourceText ReadFile(string path, InputKind kind, ReadBudget budget) =>
        TextFile.ToSource(path, budget.Read(path, kind, limit => InputFile.ReadUpTo(path, limit)));

    /// <summary>The files below a directory, at any depth. It enters no link, hidden directory or bundle.</summary>
    private static FileSystemEnumerable<string> ListNestedFiles(string directory)
    {
        var options = new EnumerationOptions { AttributesToSkip = FileAttributes.Hidden, RecurseSubdirectories = true };
        return new FileSystemEnumerable<string>(directory, (ref entry) => entry.ToSpecifiedFullPath(), options)
        {
            ShouldIncludePredicate = (ref entry) => !entry.IsDirectory,
            ShouldRecursePredicate = (ref entry) =>
                !entry.Attributes.HasFlag(FileAttributes.ReparsePoint)
                && !File.Exists(Path.Join(entry.ToFullPath(), Manifest.FileName)),
        };
    }

    /// <summary>Also another case, and the <c>.txt</c> that Notepad adds.</summary>
    [GeneratedRegex(@"\.ya?ml(?:\.txt)?\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex YamlName();

    private static string ReadStandardInput(CliContext context)
    {
        var text = new StringBuilder();
        var chunk = new char[32 * 1024];
        try
        {
            for (var read = context.In.Read(chunk); read > 0; read = context.In.Read(chunk))
            {
                text.Append(chunk, 0, read);
                if (text.Length > MaxBytes)
                    throw InputFile.TooLarge("standard input", MaxBytes);
            }
        }
        catch (DecoderFallbackException)
        {
            throw new InputException("Standard input isn't UTF-8.");
        }

        return text.ToString();
    }
}
