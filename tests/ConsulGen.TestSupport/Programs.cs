using System.Collections.Concurrent;

namespace ConsulGen.Tests.Support;

/// <summary>Finds installed programs. <c>python3:yaml</c> means a Python with the module <c>yaml</c>.</summary>
internal static class Programs
{
    private static readonly ConcurrentDictionary<string, string?> Known = new(StringComparer.Ordinal);

    public static string? Find(string program) => Known.GetOrAdd(program, Search);

    /// <exception cref="InvalidOperationException">The running test doesn't declare the program.</exception>
    public static string Path(string program) =>
        (DeclaredProgramsAttribute.Allows(program) ? Find(program) : null)
        ?? throw new InvalidOperationException($"Name {program} in the test's attribute, such as [ConditionalFact].");

    /// <summary>The reason to skip a test. Null if all programs are installed.</summary>
    public static string? Missing(IEnumerable<string> programs) =>
        programs.Where(p => Find(p) is null).ToList() is [_, ..] missing
            ? $"not on this machine: {string.Join(", ", missing)}"
            : null;

    private static string? Search(string program)
    {
        var directories = (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(System.IO.Path.PathSeparator)
            .Concat(["/usr/sbin", "/usr/bin", "/usr/lib/systemd", "/lib/systemd"]);
        var parts = program.Split(':');
        var name = OperatingSystem.IsWindows() ? parts[0] + ".exe" : parts[0];
        return directories
            .Select(f => System.IO.Path.Combine(f, name))
            .FirstOrDefault(p => File.Exists(p) && (parts.Length == 1 || CanImport(p, parts[1])));
    }

    private static bool CanImport(string python, string module) =>
        Run.Program(python, ["-c", $"import {module}"]).ExitCode == 0;
}
