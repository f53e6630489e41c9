using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ConsulGen.Cli;

/// <summary>
/// System calls that .NET lacks. They return false if the system or file system doesn't support them.
/// </summary>
internal static partial class NativeMethods
{
    public const int CurrentDirectory = -100; // AT_FDCWD of Linux
    private const uint RenameExchange = 2;
    private const int LockExclusive = 2;
    private const int LockWithoutWaiting = 4;

    /// <summary>Creates a hard link to a file or, on Linux, to a symbolic link.</summary>
    public static bool TryLink(string existing, string created)
    {
        if (OperatingSystem.IsWindows())
            return false;
        return Link(existing, created) == 0;
    }

    /// <summary>Swaps two directories in one step, so that both paths always exist.</summary>
    public static bool TryExchange(string one, string other)
    {
        if (!OperatingSystem.IsLinux())
            return false;
        try
        {
            return RenameAt2(CurrentDirectory, one, CurrentDirectory, other, RenameExchange) == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false; // an old musl
        }
    }

    /// <summary>Locks a file without waiting. On Windows, opening it has locked it already.</summary>
    public static bool TryLock(SafeFileHandle file) =>
        OperatingSystem.IsWindows() || Lock(file, LockExclusive | LockWithoutWaiting) == 0;

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Lock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string created);

    [LibraryImport("libc", EntryPoint = "renameat2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int RenameAt2(int fromDirectory, string from, int toDirectory, string to, uint flags);
}

/// <summary>
/// Linux system calls for tens of thousands of small files, for which .NET would need several calls and allocations
/// each. Numbers and layouts are from linux/openat2.h, linux/stat.h and asm-generic/fcntl.h, and are the same on all
/// machines that .NET supports.
/// </summary>
internal static unsafe partial class LinuxCalls
{
    private const nint OpenAt2Number = 437; // since Linux 5.6
    private const ulong WriteOnly = 0x01;
    private const ulong CreateNew = 0x40 | 0x80;
    private const ulong NonBlocking = 0x800; // a pipe would wait for a writer
    private const ulong CloseOnExec = 0x80000;
    private const ulong NoSymbolicLinks = 0x04;
    private const int ThisDescriptor = 0x1000; // AT_EMPTY_PATH
    private const uint TypeModeAndSize = 0x203;
    private const int Usual = 512; // bytes of a path
    private const int TypeMask = 0xf000;
    private const int RegularFile = 0x8000;

    /// <summary>Opens a directory. Null if it doesn't exist, or if the system calls aren't available.</summary>
    public static int? TryOpen(string directory)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            var descriptor = Open(NativeMethods.CurrentDirectory, directory, new OpenHow(CloseOnExec, 0, 0));
            if (descriptor < 0)
                return null;
            // An old libc can lack this function.
            if (GetStatus(descriptor, out _) == 0)
                return descriptor;
            Close(descriptor);
        }
        catch (EntryPointNotFoundException) { }

        return null;
    }

    /// <summary>
    /// Opens a file for reading. Negative if it doesn't exist, if its path contains a link, or without permission.
    /// </summary>
    public static int OpenBelow(int directory, string path) =>
        Open(directory, path, new OpenHow(NonBlocking | CloseOnExec, 0, NoSymbolicLinks));

    /// <summary>Creates a file. If it fails, it leaves nothing behind.</summary>
    public static bool TryCreate(int directory, string path, UnixFileMode mode, ReadOnlySpan<byte> content)
    {
        var descriptor = Open(
            directory,
            path,
            new OpenHow(WriteOnly | CreateNew | CloseOnExec, (ulong)mode, NoSymbolicLinks)
        );
        if (descriptor < 0)
            return false;
        var isWritten = WriteAll(descriptor, content);
        Close(descriptor);
        if (!isWritten)
            Unlink(directory, path);
        return isWritten;
    }

    /// <summary>Returns false if the directory exists or can't be created.</summary>
    public static bool TryMakeDirectory(int directory, string path, UnixFileMode mode)
    {
        fixed (byte* name = Name(path, stackalloc byte[Usual]))
            return MakeDirectory(directory, name, (uint)mode) == 0;
    }

    /// <summary>Returns false if the descriptor isn't a regular file.</summary>
    public static bool TryGetFile(int descriptor, out UnixFileMode mode, out long length)
    {
        var isFile = GetStatus(descriptor, out var status) == 0 && (status.Mode & TypeMask) == RegularFile;
        (mode, length) = ((UnixFileMode)(status.Mode & ~TypeMask), (long)status.Size);
        return isFile;
    }

    /// <summary>The type and mode of a zero-terminated path. Returns false if nothing exists there.</summary>
    public static bool TryGetMode(byte* path, out int mode)
    {
        var isThere = StatX(NativeMethods.CurrentDirectory, path, 0, TypeModeAndSize, out var status) == 0;
        mode = status.Mode;
        return isThere;
    }

    /// <summary>Returns false if the file is shorter.</summary>
    public static bool ReadAll(int descriptor, Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            nint read;
            fixed (byte* to = buffer)
                read = Read(descriptor, to, buffer.Length);
            if (read <= 0)
                return false;
            buffer = buffer[(int)read..];
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "close")]
    public static partial void Close(int descriptor);

    private static bool WriteAll(int descriptor, ReadOnlySpan<byte> content)
    {
        while (!content.IsEmpty)
        {
            nint written;
            fixed (byte* from = content)
                written = Write(descriptor, from, content.Length);
            if (written <= 0)
                return false;
            content = content[(int)written..];
        }

        return true;
    }

    private static int Open(int directory, string path, OpenHow how)
    {
        fixed (byte* name = Name(path, stackalloc byte[Usual]))
            return (int)OpenAt2(OpenAt2Number, directory, name, &how, sizeof(OpenHow));
    }

    private static void Unlink(int directory, string path)
    {
        fixed (byte* name = Name(path, stackalloc byte[Usual]))
            UnlinkAt(directory, name, 0);
    }

    /// <summary>The zero-terminated path, in the buffer if it fits.</summary>
    private static Span<byte> Name(string path, Span<byte> buffer)
    {
        var maxBytes = Encoding.UTF8.GetMaxByteCount(path.Length) + 1;
        if (maxBytes > buffer.Length)
            buffer = new byte[maxBytes];
        buffer[Encoding.UTF8.GetBytes(path, buffer)] = 0;
        return buffer;
    }

    private static int GetStatus(int descriptor, out Status status)
    {
        byte nothing = 0;
        return StatX(descriptor, &nothing, ThisDescriptor, TypeModeAndSize, out status);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint OpenAt2(nint number, nint directory, byte* path, OpenHow* how, nint size);

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int StatX(int directory, byte* path, int flags, uint mask, out Status status);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "mkdirat")]
    private static partial int MakeDirectory(int directory, byte* path, uint mode);

    [LibraryImport("libc", EntryPoint = "unlinkat")]
    private static partial void UnlinkAt(int directory, byte* path, int flags);

    private readonly record struct OpenHow(ulong Flags, ulong Mode, ulong Resolve);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(40)]
        public ulong Size;
    }
}
