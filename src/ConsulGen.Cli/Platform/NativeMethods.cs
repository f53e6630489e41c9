using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ConsulGen.Cli;

/// <summary>
/// System calls that .NET lacks. Those named <c>Try</c> return false if the system or file system doesn't support them.
/// </summary>
internal static class NativeMethods
{
    private const int CurrentDirectory = -100; // AT_FDCWD of Linux

    /// <summary>Locks a file without waiting. On Windows, opening it has locked it already.</summary>
    public static bool TryLock(SafeFileHandle file)
    {
        const int ExclusiveWithoutWaiting = 2 | 4; // LOCK_EX | LOCK_NB
        return OperatingSystem.IsWindows() || Lock(file, ExclusiveWithoutWaiting) == 0;
    }

    /// <summary>Whether the path leads to a pipe, a device or a directory. False if the system doesn't tell.</summary>
    public static bool IsSpecialFile(string path)
    {
        // From linux/stat.h: STATX_TYPE, the index of stx_mode, S_IFMT and S_IFREG.
        const int Type = 1;
        const int Mode = 14;
        const int TypeMask = 0xf000;
        const int RegularFile = 0x8000;
        var status = new ushort[128];
        if (OperatingSystem.IsMacOS())
        {
            const int ModeOnMac = 2; // the index of st_mode in sys/stat.h, with 64-bit inodes
            var isIntel = RuntimeInformation.ProcessArchitecture == Architecture.X64;
            var result = isIntel ? StatOnIntelMac(ToCString(path), status) : Stat(ToCString(path), status);
            return result == 0 && (status[ModeOnMac] & TypeMask) != RegularFile;
        }

        return TryOnLinux(() => StatX(CurrentDirectory, ToCString(path), 0, Type, status))
            && (status[Mode] & TypeMask) != RegularFile;
    }

    /// <summary>
    /// Whether a standard stream was open when the program started. If it wasn't, its number now belongs to a file of
    /// the runtime, which would be closed when another program starts.
    /// </summary>
    public static bool IsInherited(int descriptor)
    {
        const int GetFlags = 1; // F_GETFD, whose only flag is FD_CLOEXEC
        return OperatingSystem.IsWindows() || Control(descriptor, GetFlags) == 0;
    }

    /// <summary>
    /// Calls a function that starts a process, which then never gets the terminal's Ctrl-C or hangup. It stays in the
    /// foreground, so it can still ask for passwords. Unlike an ignored signal, a blocked one stays so if the process
    /// installs a handler.
    /// </summary>
    public static T WithInterruptBlocked<T>(Func<T> start)
    {
        if (OperatingSystem.IsWindows())
            return start();
        var (block, setMask) = OperatingSystem.IsLinux() ? (0, 2) : (1, 3); // SIG_BLOCK and SIG_SETMASK
        var interrupt = new ulong[16];
        var before = new ulong[16];
        interrupt[0] = 0b11; // SIGHUP is 1, and SIGINT is 2
        _ = SetSignalMask(block, interrupt, before);
        try
        {
            return start();
        }
        finally
        {
            _ = SetSignalMask(setMask, before, null);
        }
    }

    /// <summary>Writes a file or directory to the disk. .NET can't open a directory.</summary>
    /// <exception cref="IOException">The disk has failed, or is full.</exception>
    public static bool TrySync(string path, bool wholeFileSystem) => TryOnLinux(() => Sync(path, wholeFileSystem));

    private static int Sync(string path, bool wholeFileSystem)
    {
        const int ReadOnly = 0; // O_RDONLY
        // EACCES for a parent directory that the user may not list, EINVAL, ENOSYS and EOPNOTSUPP
        int[] unsupported = [13, 22, 38, 95];
        var result = Open(ToCString(path), ReadOnly);
        var error = Marshal.GetLastPInvokeError();
        if (result >= 0)
        {
            using var handle = new SafeFileHandle(result, ownsHandle: true);
            result = wholeFileSystem ? SyncFileSystem(handle) : SyncFile(handle);
            error = Marshal.GetLastPInvokeError();
        }

        if (result != 0 && !unsupported.Contains(error))
            throw new IOException($"Can't write {path} to the disk: {Marshal.GetPInvokeErrorMessage(error)}");
        return result;
    }

    private static bool TryOnLinux(Func<int> call)
    {
        try
        {
            return OperatingSystem.IsLinux() && call() == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false; // an old libc
        }
    }

    private static byte[] ToCString(string path) => Encoding.UTF8.GetBytes(path + '\0');

    [DllImport("libc", EntryPoint = "flock")]
    private static extern int Lock(SafeFileHandle file, int operation);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int SyncFile(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFileSystem(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int StatX(int directory, byte[] path, int flags, uint mask, [Out] ushort[] status);

    [DllImport("libc", EntryPoint = "stat")]
    private static extern int Stat(byte[] path, [Out] ushort[] status);

    [DllImport("libc", EntryPoint = "stat$INODE64")]
    private static extern int StatOnIntelMac(byte[] path, [Out] ushort[] status);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command);

    [DllImport("libc", EntryPoint = "pthread_sigmask")]
    private static extern int SetSignalMask(int how, ulong[] signals, [Out] ulong[]? before);
}
