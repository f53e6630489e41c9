using System.Collections.Concurrent;
using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Support;

/// <summary>An attribute of a test that is skipped without these programs.</summary>
internal interface IDeclaresPrograms
{
    /// <summary>Null if the test starts whole machines, which have their own <c>PATH</c>.</summary>
    IReadOnlyList<string>? Declared { get; }
}

/// <summary>
/// Gives each test a <c>PATH</c> with only the standard tools and the programs that it declares. So a test that forgets
/// one fails on every Linux machine, not only on those without the program.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class DeclaredProgramsAttribute : BeforeAfterTestAttribute
{
    /// <summary>Debian's required packages have them all.</summary>
    private const string Standard =
        "awk base64 basename bash cat chgrp chmod chown cksum cmp comm cp cut date dd df diff dirname dotnet du "
        + "echo env expr false find flock fold getconf getent grep gzip head hostname id install kill ln ls md5sum "
        + "mkdir mkfifo mktemp mount mv nl nohup nproc od paste printenv printf pwd readlink realpath rm rmdir sed "
        + "seq setsid sh sha256sum sha512sum shred sleep sort split stat stty sync tac tail tar tee test timeout "
        + "touch tr true truncate umount uname uniq unlink wc which whoami xargs yes";

    private static readonly AsyncLocal<IReadOnlyList<string>?> Current = new();

    private static readonly ConcurrentDictionary<string, Lazy<string>> Directories = new(StringComparer.Ordinal);

    /// <summary>The <c>PATH</c> for programs that the running test starts.</summary>
    public static string SearchPath =>
        Current.Value is { } declared && OperatingSystem.IsLinux()
            ? $"{LinksTo(string.Join(' ', declared))}:{LinksTo(Standard)}"
            : Environment.GetEnvironmentVariable("PATH") ?? "";

    /// <summary>Whether the running test may start the program.</summary>
    public static bool Allows(string program) =>
        Current.Value is not { } declared
        || declared.Concat(Standard.Split(' ')).Any(name => NameOf(name) == NameOf(program));

    public override void Before(MethodInfo methodUnderTest) =>
        Current.Value = methodUnderTest.GetCustomAttribute<FactAttribute>() is IDeclaresPrograms test
            ? test.Declared
            : [];

    private static string NameOf(string program) => Path.GetFileName(program.Split(':')[0]);

    private static string LinksTo(string programs) =>
        Directories.GetOrAdd(programs, _ => new(() => CreateLinks(programs))).Value;

    private static string CreateLinks(string programs)
    {
        var directory = new ScratchDirectory();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => directory.Dispose();
        // Some tests run programs as another user.
        if (!OperatingSystem.IsWindows())
            new DirectoryInfo(directory.Path).UnixFileMode |= UnixFileMode.OtherExecute;
        foreach (var program in programs.Split(' ', StringSplitOptions.RemoveEmptyEntries).DistinctBy(NameOf))
            if (Programs.Find(program) is { } path)
                File.CreateSymbolicLink(directory[NameOf(program)], path);
        return directory.Path;
    }
}
