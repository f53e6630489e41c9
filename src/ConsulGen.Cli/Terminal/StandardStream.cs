using Microsoft.Win32.SafeHandles;

namespace ConsulGen.Cli;

/// <summary>
/// The bytes of standard input, output and error. .NET's console would send control sequences to every terminal, and
/// crash if standard input is closed.
/// </summary>
internal sealed class StandardStream : Stream
{
    private static readonly List<SafeFileHandle> Held = [];

    private readonly int _descriptor;

    private StandardStream(int descriptor) => _descriptor = descriptor;

    public override bool CanRead => _descriptor == 0;

    public override bool CanWrite => _descriptor != 0;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Empty if it is closed.</summary>
    public static Stream Input() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardInput() : OpenIfInherited(0) ?? Null;

    /// <summary>If it is closed, writing fails, because the user would miss the result.</summary>
    public static Stream Output() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardOutput() : OpenIfInherited(1) ?? new StandardStream(-1);

    /// <summary>If it is closed, the output is dropped.</summary>
    public static Stream Error() =>
        OperatingSystem.IsWindows() ? Console.OpenStandardError() : OpenIfInherited(2) ?? Null;

    /// <summary>
    /// Replaces closed standard streams with /dev/null. Otherwise, the next opened file would get their number, and our
    /// output would be written into it.
    /// </summary>
    public static void ReserveDescriptors()
    {
        if (OperatingSystem.IsWindows())
            return;
        while (true)
        {
            // Is never closed, so that the number stays in use.
            var place = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            if (place.DangerousGetHandle() > 2)
            {
                place.Dispose();
                return;
            }

            Held.Add(place);
        }
    }

    public override int Read(Span<byte> buffer) => Descriptors.Read(_descriptor, buffer);

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer) => Descriptors.Write(_descriptor, buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private static StandardStream? OpenIfInherited(int descriptor) =>
        Descriptors.IsInherited(descriptor) ? new StandardStream(descriptor) : null;
}
