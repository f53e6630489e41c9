using System.Diagnostics;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A theory that needs its own network namespace, but not root. It is skipped with a message if the kernel or container
/// forbids that.
/// </summary>
internal class NamespaceTheoryAttribute : TheoryAttribute, IDeclaresPrograms
{
    private static readonly string[] Others = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    private static readonly string[] Namespaces = ["--user", "--map-root-user", .. Others];

    private static readonly Lazy<bool> Allowed = new(() =>
        Programs.Find("unshare") is { } unshare
        && Programs.Find("ip") is { } ip
        && Run.Program(unshare, [.. Namespaces, ip, "link", "add", "br0", "type", "bridge"]).ExitCode == 0
    );

    private readonly string[] _programs;

    public NamespaceTheoryAttribute(params string[] programs)
    {
        _programs = ["unshare", "nsenter", "ip", .. programs];
        Skip =
            ConsumerFactAttribute.FindSkipReason(_programs)
            ?? (Allowed.Value ? null : "this user can't create network namespaces");
    }

    public IReadOnlyList<string>? Declared => OfRoot || _programs.Contains("chroot") ? null : _programs;

    /// <summary>Whether it also needs users, and is skipped if root doesn't run it.</summary>
    public bool OfRoot
    {
        get;
        set
        {
            field = value;
            if (value && !Environment.IsPrivilegedProcess)
                Skip ??= "needs root";
        }
    }

    /// <summary>Runs a bash script in its own namespaces. All its processes end with it.</summary>
    public static ProgramResult Bash(string script, params string[] arguments) =>
        Run.Program(Programs.Path("unshare"), [.. Namespaces, "bash", "-c", script, "bash", .. arguments], minutes: 6);

    /// <summary>
    /// A bash in its own namespaces that reads commands from its input. All its processes end with it.
    /// </summary>
    public static Process Shell(params string[] arguments) =>
        Run.Start(Programs.Path("unshare"), [.. Namespaces, "bash", "-s", "--", .. arguments]);

    /// <summary>Like <see cref="Shell"/>, with this machine's users. Needs root.</summary>
    public static Process ShellOfRoot(params string[] arguments) =>
        Run.Start(Programs.Path("unshare"), [.. Others, "bash", "-s", "--", .. arguments]);
}

/// <summary>A theory that starts a whole cluster in the lab. It needs root.</summary>
internal sealed class LabTheoryAttribute : NamespaceTheoryAttribute
{
    /// <param name="programs">More programs than each cluster needs.</param>
    public LabTheoryAttribute(params string[] programs)
        : base([.. Lab.Programs, .. programs]) => OfRoot = true;
}
