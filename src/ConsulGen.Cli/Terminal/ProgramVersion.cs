using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime;

namespace ConsulGen.Cli;

internal static class ProgramVersion
{
    /// <summary>Such as <c>0.1.0+1234abcd…</c>. The commit is missing if the program wasn't built in a clone.</summary>
    private static readonly string[] Parts = (
        typeof(ProgramVersion)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion
        ?? ""
    ).Split('+');

    /// <summary>Such as <c>0.1.0</c>.</summary>
    public static string Number => Parts[0];

    /// <summary>Such as <c>consulgen 0.1.0</c>.</summary>
    public static string Text { get; } = "consulgen " + Number;

    /// <summary>Such as <c>consulgen 0.1.0 (commit 1234abcd…, native AOT)</c>.</summary>
    public static string Long() => $"{Text} ({(Parts.Length > 1 ? $"commit {Parts[1]}, " : "")}{Kind()})";

    private static string Kind()
    {
        // IsDynamicCodeSupported is always false here, because the project file sets it.
        if (JitInfo.GetCompiledMethodCount() == 0)
            return "native AOT";
        var path = Path.Join(AppContext.BaseDirectory, "consulgen.dll");
        if (!File.Exists(path))
            return "JIT";
        using var image = new PEReader(File.OpenRead(path));
        // Precompiled code has its own header.
        return image.PEHeaders.CorHeader is { ManagedNativeHeaderDirectory.Size: > 0 } ? "ReadyToRun" : "JIT";
    }
}
