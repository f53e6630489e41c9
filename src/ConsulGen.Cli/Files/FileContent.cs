using System.Security.Cryptography;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Reads and writes single files.</summary>
internal static class FileContent
{
    private const UnixFileMode Plain =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Execute =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static string Hash(string path, long length)
    {
        // An empty file can be a pipe, where reading would wait.
        if (length == 0)
            return Content.HashOf([]);
        using var stream = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete,
            bufferSize: 0
        );
        return Convert.ToHexStringLower(SHA256.HashData(stream));
    }

    /// <summary>Creates a file whose mode doesn't depend on the umask.</summary>
    /// <param name="umaskIsHarmless">Whether new files already get the right mode, which saves a system call for
    /// each.</param>
    public static void Create(string path, ReadOnlySpan<byte> content, bool executable, bool umaskIsHarmless)
    {
        var mode = ModeOf(executable);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.Read,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = mode;
        using var stream = new FileStream(path, options);
        if (!OperatingSystem.IsWindows() && !umaskIsHarmless)
            File.SetUnixFileMode(stream.SafeFileHandle, mode);
        stream.Write(content);
    }

    /// <summary>Replaces the text of a file in one step. Its mode, byte order mark and links stay.</summary>
    public static void Replace(string path, string text)
    {
        var file = File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)?.FullName ?? path;
        // Opening the file checks its permissions, which replacing it in the directory wouldn't.
        using var old = new FileStream(file, FileMode.Open, FileAccess.ReadWrite);
        var mark = new byte[Encoding.UTF8.Preamble.Length];
        old.ReadAtLeast(mark, mark.Length, throwOnEndOfStream: false);
        if (Encoding.UTF8.Preamble.SequenceEqual(mark))
            text = '\ufeff' + text;
        var next = Path.Join(Path.GetDirectoryName(file), $".{Path.GetRandomFileName()}.consulgen");
        try
        {
            Create(next, Encoding.UTF8.GetBytes(text), executable: false, umaskIsHarmless: true);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(next, File.GetUnixFileMode(file));
            File.Move(next, file, overwrite: true);
        }
        finally
        {
            File.Delete(next);
        }
    }

    public static UnixFileMode ModeOf(bool executable) => executable ? Plain | Execute : Plain;

    /// <summary>Git also stores only whether the owner can execute a file.</summary>
    public static bool HasModeOf(UnixFileMode mode, bool executable) =>
        OperatingSystem.IsWindows() || mode.HasFlag(UnixFileMode.UserExecute) == executable;
}
