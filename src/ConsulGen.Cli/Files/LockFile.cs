namespace ConsulGen.Cli;

/// <summary>
/// Prevents two runs at the same time. The system releases the lock when the process ends, so a file that a killed run
/// leaves behind blocks nothing. The program turns off .NET's own file locks, so it takes this one itself.
/// </summary>
internal sealed class LockFile : IDisposable
{
    // EWOULDBLOCK of Linux and of macOS, and Windows' sharing violation.
    private static readonly int[] LockHeldErrors = [11, 35, unchecked((int)0x80070020)];

    private readonly FileStream _stream;

    private LockFile(FileStream stream) => _stream = stream;

    /// <summary>Takes the lock without waiting. Returns null if another run has it.</summary>
    /// <exception cref="IOException">The path is a symbolic link, or the file can't be created.</exception>
    public static LockFile? TryTake(string path)
    {
        if (DiskEntry.Read(path).Kind == EntryKind.Link)
            throw new IOException($"{path} is a symbolic link, but consulgen needs this name for its lock. Remove it.");
        try
        {
            var options = OperatingSystem.IsWindows() ? FileOptions.DeleteOnClose : FileOptions.None;
            var stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, 0, options);
            if (NativeMethods.TryLock(stream.SafeFileHandle) && IsStillThere(stream, path))
                return new LockFile(stream);
            stream.Dispose();
        }
        catch (IOException e) when (LockHeldErrors.Contains(e.HResult)) { }

        return null;
    }

    /// <summary>On Windows, the system deletes the file. Elsewhere, it is deleted while it is locked, so that it can't
    /// be another run's.</summary>
    public void Dispose()
    {
        if (!OperatingSystem.IsWindows())
            File.Delete(_stream.Name);
        _stream.Dispose();
    }

    /// <summary>
    /// Another run may have deleted the file between our open and our lock. The file at the path is ours if it gets
    /// the length that we set. Reading it isn't possible, because it is locked.
    /// </summary>
    private static bool IsStillThere(FileStream stream, string path)
    {
        var length = Random.Shared.Next(1, 1 << 16);
        stream.SetLength(length);
        return DiskEntry.Read(path) is { Kind: EntryKind.File } entry && entry.Length == length;
    }
}
