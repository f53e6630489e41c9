using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Reads a file up to a limit. It never waits for a pipe or a device, and never follows a link out of the directory
/// that the user meant.
/// </summary>
internal static class InputFile
{
    /// <summary>Standard input, and pipes from <c>&lt;(…)</c>. They always have a writer.</summary>
    private static readonly string[] DescriptorPaths = ["/dev/fd/", "/proc/self/fd/", "/dev/stdin"];

    /// <param name="isLinkChecked">Whether the caller has checked where links lead.</param>
    /// <exception cref="InputException">It can't be read, is not a file, is a link to another place, or is larger than
    /// the limit.</exception>
    public static byte[] Read(string path, int maxBytes, bool isLinkChecked = false) =>
        ReadUpTo(path, maxBytes, isLinkChecked) ?? throw TooLarge(path, maxBytes);

    /// <summary>Like <see cref="Read"/>, for a file that must be text.</summary>
    public static SourceText ReadText(string path, int maxBytes, bool isLinkChecked = false) =>
        TextFile.ToSource(path, Read(path, maxBytes, isLinkChecked));

    /// <summary>Like <see cref="Read"/>, but returns null for a file that is larger than the limit.</summary>
    public static byte[]? ReadUpTo(string path, int maxBytes, bool isLinkChecked = false)
    {
        try
        {
            if (isLinkChecked || !Array.Exists(DescriptorPaths, h => path.StartsWith(h, StringComparison.Ordinal)))
                CheckIsFile(path, isLinkChecked);
            using var stream = File.OpenRead(path);
            return stream.ReadUpTo(maxBytes);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new InputException(
                path == InventoryInput.DefaultPath
                    ? $"There is no {path} in this directory. Name an inventory, or create one with: consulgen init"
                    : $"There is no file {path}."
            );
        }
        catch (IOException) when (PathPattern.IsPattern(path))
        {
            // Windows reports an invalid name instead.
            throw new InputException($"There is no file {path}.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't read {path}: {e.Message}");
        }
    }

    /// <summary>
    /// Whether the path is a regular file. False for pipes and devices, where reading could wait. True if the system
    /// doesn't tell.
    /// </summary>
    public static bool IsFile(string path) => !NativeMethods.IsSpecialFile(path);

    public static InputException TooLarge(string path, int maxBytes) =>
        new($"{path} is larger than {maxBytes / 1024 / 1024} MB. Use ranges, or split it into files in a directory.");

    private static void CheckIsFile(string path, bool isLinkChecked)
    {
        if (!isLinkChecked)
            LinkPolicy.Check(path);
        if (!IsFile(path) && !Directory.Exists(path))
            throw new InputException(
                $"Can't read {path}, because it is a pipe or a device. Name a file, or - for standard input."
            );
    }
}
