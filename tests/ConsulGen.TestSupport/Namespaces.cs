using System.Diagnostics;

namespace ConsulGen.Tests.Support;

/// <summary>Runs bash in namespaces of its own. All its processes end with it.</summary>
internal static class Namespaces
{
    private static readonly string[] AsRoot = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    private static readonly string[] AsAnyUser = ["--user", "--map-root-user", .. AsRoot];

    private static readonly Lazy<bool> Allowed = new(() =>
        Programs.Find("unshare") is { } unshare
        && Programs.Find("ip") is { } ip
        && Run.Program(unshare, [.. AsAnyUser, ip, "link", "add", "br0", "type", "bridge"]).ExitCode == 0
    );

    /// <summary>False if the kernel or the container forbids them.</summary>
    public static bool AreAllowed => Allowed.Value;

    public static ProgramResult Bash(string script, params string[] arguments) =>
        Run.Program(Programs.Path("unshare"), [.. AsAnyUser, "bash", "-c", script, "bash", .. arguments], minutes: 6);

    /// <summary>Starts a bash that reads commands from its input.</summary>
    public static Process Shell(params string[] arguments) =>
        Run.Start(Programs.Path("unshare"), [.. AsAnyUser, "bash", "-s", "--", .. arguments]);

    /// <summary>Like <see cref="Shell"/>, with this machine's users. Needs root.</summary>
    public static Process ShellOfRoot(params string[] arguments) =>
        Run.Start(Programs.Path("unshare"), [.. AsRoot, "bash", "-s", "--", .. arguments]);
}
