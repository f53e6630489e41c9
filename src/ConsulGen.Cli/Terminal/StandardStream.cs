namespace ConsulGen.Cli;

/// <summary>The bytes of standard input, output and error, even if the caller has closed them.</summary>
internal static class StandardStream
{
    /// <summary>Opens standard input. Empty if it is closed.</summary>
    public static Stream Input() => NativeMethods.IsInherited(0) ? Console.OpenStandardInput() : Stream.Null;

    /// <summary>
    /// Opens standard output. If it is closed, this returns a stream on which writing fails, so that the result isn't
    /// lost silently.
    /// </summary>
    public static Stream Output() =>
        NativeMethods.IsInherited(1)
            ? Console.OpenStandardOutput()
            : new FileStream(File.OpenHandle("/dev/null"), FileAccess.Write, bufferSize: 0);

    /// <summary>Opens standard error. If it is closed, the output is dropped.</summary>
    public static Stream Error() => NativeMethods.IsInherited(2) ? Console.OpenStandardError() : Stream.Null;
}
