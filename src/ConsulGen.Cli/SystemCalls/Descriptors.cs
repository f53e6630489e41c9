using System.Runtime.InteropServices;

namespace ConsulGen.Cli;

/// <summary>Unix functions for file descriptors that .NET lacks.</summary>
internal static unsafe partial class Descriptors
{
    private const int GetFlags = 1; // F_GETFD
    private const int CloseOnExec = 1; // FD_CLOEXEC
    private const int Interrupted = 4; // EINTR
    private const int BrokenPipe = 32; // EPIPE
    private const short Readable = 1; // POLLIN
    private const short Writable = 4; // POLLOUT
    private const int TypeMask = 0xf000;

    // EAGAIN of Linux and of macOS. The program that started us can have made a pipe non-blocking.
    private static readonly int[] WouldBlock = [11, 35];

    /// <summary>
    /// Whether the descriptor existed when the program started. .NET closes the descriptors that it opens itself before
    /// it starts other programs.
    /// </summary>
    public static bool IsInherited(int descriptor) =>
        Control(descriptor, GetFlags) is >= 0 and var flags && (flags & CloseOnExec) == 0;

    /// <summary>Returns 0 at the end.</summary>
    public static int Read(int descriptor, Span<byte> buffer)
    {
        fixed (byte* to = buffer)
        {
            nint read;
            while ((read = ReadSome(descriptor, to, buffer.Length)) < 0)
                WaitOrFail(descriptor, Readable);
            return (int)read;
        }
    }

    public static void Write(int descriptor, ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            nint written;
            fixed (byte* from = buffer)
                written = WriteSome(descriptor, from, buffer.Length);
            if (written < 0)
                WaitOrFail(descriptor, Writable);
            else
                buffer = buffer[(int)written..];
        }
    }

    /// <summary>The type of a path as in its mode, after following links. Null if it is unknown.</summary>
    public static int? TypeAt(string path)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            fixed (byte* name = Encoding.UTF8.GetBytes(path + '\0'))
                return LinuxCalls.TryGetMode(name, out var mode) ? mode & TypeMask : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null; // an old libc
        }
    }

    /// <exception cref="IOException">The descriptor can't be read or written.</exception>
    private static void WaitOrFail(int descriptor, short events)
    {
        var error = Marshal.GetLastPInvokeError();
        if (error == Interrupted)
            return;
        if (error == BrokenPipe)
            throw new BrokenPipeException(Marshal.GetPInvokeErrorMessage(error));
        if (!WouldBlock.Contains(error))
            throw new IOException(Marshal.GetPInvokeErrorMessage(error));
        var waited = new PollDescriptor(descriptor, events, 0);
        _ = Poll(&waited, 1, -1);
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint ReadSome(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteSome(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(PollDescriptor* descriptors, nint count, int timeout);

    private readonly record struct PollDescriptor(int Descriptor, short Events, short Happened);
}

/// <summary>The program that reads our output has stopped, as <c>head</c> does.</summary>
internal sealed class BrokenPipeException(string message) : IOException(message);
