namespace ConsulGen.Cli;

/// <summary>Runs an action again when an inventory, or a template next to it, has changed. Ctrl-C stops it.</summary>
internal static class FileWatcher
{
    /// <summary>
    /// Milliseconds. Polling is cheap, and also works on network shares and in containers, which send no notifications.
    /// </summary>
    private const int Pause = 250;

    private static readonly EnumerationOptions Near = new()
    {
        RecurseSubdirectories = true,
        MaxRecursionDepth = 3,
        IgnoreInaccessible = true,
    };

    public static int Run(IReadOnlyCollection<string> inventories, CliContext context, Func<int> action)
    {
        if (inventories.Contains("-"))
        {
            context.Error.WriteLine("consulgen: --watch can't watch standard input. Name a file.");
            return ExitCode.Usage;
        }

        while (true)
        {
            var seen = ReadFileStamps(inventories);
            try
            {
                action();
            }
            catch (Exception e) when (e is InputException or BundleWriteException)
            {
                // An editor may be writing the file right now.
                context.Error.WriteLine("consulgen: " + e.Message);
            }

            context.Out.Flush();
            if (context.HasLostReader())
                return ExitCode.Ok;
            context.Note("Waiting for changes. Press Ctrl-C to stop.");
            while (ReadFileStamps(inventories) == seen)
                Thread.Sleep(Pause);
        }
    }

    private static string ReadFileStamps(IEnumerable<string> inventories) =>
        string.Join(
            '\n',
            inventories
                .SelectMany(Files)
                .Distinct()
                .Select(path =>
                {
                    var file = new FileInfo(path);
                    return file.Exists
                        ? FormattableString.Invariant($"{path} {file.LastWriteTimeUtc.Ticks} {file.Length}")
                        : path;
                })
        );

    private static IEnumerable<string> Files(string inventory)
    {
        var directory = Directory.Exists(inventory)
            ? inventory
            : Path.GetDirectoryName(Path.GetFullPath(inventory)) ?? ".";
        if (!Directory.Exists(directory))
            return [inventory];
        var templates = Directory.EnumerateFiles(directory, "*.liquid", Near);
        return directory == inventory
            ? Directory
                .EnumerateFiles(directory)
                .Where(f => Path.GetExtension(f) is ".yml" or ".yaml")
                .Concat(templates)
            : templates.Prepend(inventory);
    }
}
