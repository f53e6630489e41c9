namespace ConsulGen.Cli;

/// <summary>
/// Reads an <c>INVENTORY</c>: a file, a directory with <c>*.yml</c> and <c>*.yaml</c> files, or <c>-</c> for standard
/// input.
/// </summary>
internal static class InventoryInput
{
    /// <summary>Commands read it if no inventory is given.</summary>
    public const string DefaultPath = "inventory.yml";

    private const int MaxBytes = Limits.Bytes;

    /// <param name="Name">Default for the bundle's name: the file name without extension, or the directory's
    /// name.</param>
    /// <param name="DirectoryPath">Templates are relative to it.</param>
    /// <param name="Files">The path of each source. Null if it can't be written, such as standard input.</param>
    public readonly record struct Read(
        IReadOnlyList<SourceText> Sources,
        IReadOnlyList<string?> Files,
        string Name,
        string DirectoryPath
    );

    public static Read From(string path, CliContext context)
    {
        if (path.Length == 0)
            throw new InputException("The name of the inventory is empty.");
        if (path == "-")
            return new Read([new SourceText("<stdin>", ReadStandardInput(context))], [null], "inventory", ".");
        if (Directory.Exists(path))
            return FromDirectory(path, context.CustomFile);
        return FromFiles(
            [path],
            Path.GetFileNameWithoutExtension(path),
            Path.GetDirectoryName(path) is { Length: > 0 } directory ? directory : "."
        );
    }

    /// <summary>Whether a file belongs to the inventory of its directory.</summary>
    public static bool IsPartOfDirectory(string file) =>
        Path.GetExtension(file) is ".yml" or ".yaml" && !Path.GetFileName(file).StartsWith('.');

    private static Read FromDirectory(string path, string? besides)
    {
        string[] files;
        LinkPolicy.Check(path);
        try
        {
            files = Directory.GetFiles(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't read {path}: {e.Message}");
        }

        var inventories = files
            .Where(IsPartOfDirectory)
            .Where(f => besides is null || LinkPolicy.NameOf(f) != LinkPolicy.NameOf(besides))
            .OrderBy(Path.GetFileName, StringComparer.Ordinal)
            .ToList();
        if (inventories.Count == 0)
            throw new InputException(
                files.Any(f => Path.GetFileName(f) == Manifest.FileName)
                    ? $"{path} is a bundle, not an inventory. Name the inventory that it was built from. To compare "
                        + "with an earlier revision in Git, use: consulgen plan --base REV INVENTORY"
                    : $"{path} has no *.yml or *.yaml files."
            );
        return FromFiles(
            inventories,
            Path.GetFileName(Path.GetFullPath(path).TrimEnd(Path.DirectorySeparatorChar)),
            path
        );
    }

    private static Read FromFiles(IEnumerable<string> paths, string name, string directory)
    {
        var read = new List<(SourceText Source, string? File)>();
        var characters = 0;
        foreach (var path in paths)
        {
            read.Add(ReadFile(path));
            characters += read[^1].Source.Text.Length;
            if (characters > MaxBytes)
                throw InputFile.TooLarge(Path.GetDirectoryName(path) ?? path, MaxBytes);
        }

        return new Read([.. read.Select(r => r.Source)], [.. read.Select(r => r.File)], name, directory);
    }

    private static (SourceText Source, string? File) ReadFile(string path)
    {
        var content = InputFile.Read(path, MaxBytes);
        return (
            new SourceText(path.Replace('\\', '/'), InputFile.Decode(path, content.Bytes)),
            content.IsFile ? path : null
        );
    }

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

/// <summary>Reads the templates that an inventory names. They must be in its directory or below.</summary>
internal static class TemplateInput
{
    private const int MaxBytes = 1024 * 1024;

    /// <param name="directory">The inventory's directory.</param>
    public static TemplateReader In(string directory) =>
        name =>
        {
            if (name.Length == 0 || name.Contains('\0', StringComparison.Ordinal))
                return new TemplateSource(null, "The file name is empty or invalid.");
            var path = directory == "." ? name : Path.Join(directory, name);
            if (Path.IsPathRooted(name) || name.Split('/', '\\').Contains(".."))
                return new TemplateSource(null, "It is not in the inventory's directory.");
            try
            {
                LinkPolicy.CheckBelow(directory, path);
                return new TemplateSource(
                    new SourceText(path, InputFile.Decode(path, InputFile.Read(path, MaxBytes).Bytes))
                );
            }
            catch (InputException e)
            {
                return new TemplateSource(null, e.Message);
            }
        };
}
