namespace ConsulGen.Cli;

/// <summary>Runs an action again when an inventory, or a file that it names, has changed. Ctrl-C stops it.</summary>
internal static class FileWatcher
{
    /// <summary>
    /// Milliseconds. Polling is cheap, and also works on network shares and in containers, which send no notifications.
    /// </summary>
    private const int Pause = 250;

    public static int Run(IReadOnlyCollection<string> inventories, CliContext context, Func<CliContext, int> action)
    {
        if (inventories.Contains("-"))
            throw new InputException("--watch can't watch standard input. Name a file.");

        while (true)
        {
            var seen = inventories.Where(path => path.Length > 0).Distinct().ToDictionary(path => path, ReadStamp);
            try
            {
                action(context with { BeforeRead = Remember });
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
            context.Progress.Pause(() => WaitForChange(seen));

            SourceText? Remember(string path)
            {
                seen.TryAdd(path, ReadStamp(path));
                return null;
            }
        }
    }

    private static bool WaitForChange(Dictionary<string, string> stamps)
    {
        while (stamps.All(file => ReadStamp(file.Key) == file.Value))
            Thread.Sleep(Pause);
        return true;
    }

    /// <summary>Changes if the file does, or the list of files in the directory.</summary>
    private static string ReadStamp(string path)
    {
        try
        {
            if (Directory.Exists(path))
                return string.Join('\n', Directory.GetFiles(path).Order(StringComparer.Ordinal));
            var file = new FileInfo(LinkPolicy.NameOf(path));
            return FormattableString.Invariant($"{file.LastWriteTimeUtc.Ticks} {file.Length}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
