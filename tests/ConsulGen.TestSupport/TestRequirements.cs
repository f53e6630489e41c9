namespace ConsulGen.Tests.Support;

/// <summary>What a test needs besides its programs.</summary>
internal enum Needs
{
    None,

    /// <summary>File modes, inodes, links and pipes.</summary>
    Unix,
    Linux,

    Windows,

    /// <summary>A temporary directory on a disk that ignores case, as those of Windows and macOS do.</summary>
    IgnoredCase,

    /// <summary>What the scripts of a cluster's hosts need: Linux, and bash 4 or later.</summary>
    LinuxHost,

    /// <summary>Like <see cref="LinuxHost"/>, and root, who can change the owner of a file.</summary>
    LinuxHostAsRoot,

    /// <summary>A system that runs the deployment engine.</summary>
    Engine,

    /// <summary>A user who isn't root, because root can write everywhere.</summary>
    UnixUser,

    /// <summary>The program of <see cref="Tool.Native"/>.</summary>
    NativeProgram,

    /// <summary>Many seconds, on Linux.</summary>
    Time,

    /// <summary>The packages of <c>tests/node</c>, which <c>.ci/install</c> adds.</summary>
    Node,

    /// <summary>systemd's tools, and the units of Debian's packages that <c>.ci/install</c> unpacks.</summary>
    PackageUnits,

    /// <summary>Any of the <see cref="ConsulBinaries"/>.</summary>
    Consul,

    /// <summary>Its own network namespace, but not root.</summary>
    Namespaces,

    /// <summary>Its own namespaces, with this machine's users.</summary>
    Root,

    /// <summary>One machine that boots its own systemd.</summary>
    Systemd,

    /// <summary>A whole cluster in the lab.</summary>
    Lab,
}

/// <summary>Decides whether a test can run on this machine.</summary>
internal sealed class TestRequirements(Needs needs, string[] programs)
{
    private const string Systemd = "/usr/lib/systemd/systemd";
    private const string Ssh = "/usr/sbin/sshd";

    private static readonly string[] NamespaceTools = ["unshare", "nsenter", "ip"];
    private static readonly string[] LabTools = ["ansible-playbook", "sudo", "curl", "python3", "nginx", "nft", "ss"];

    private static readonly Lazy<bool> IsLinuxHost = new(() =>
        OperatingSystem.IsLinux() && Run.Program("bash", ["-c", "((BASH_VERSINFO[0] >= 4))"]).ExitCode == 0
    );

    private readonly string[] _programs = needs switch
    {
        Needs.LinuxHost or Needs.LinuxHostAsRoot => ["bash", .. programs],
        Needs.PackageUnits => ["systemd-analyze", "systemctl", "cp", .. programs],
        Needs.Node => ["node", .. programs],
        Needs.Namespaces or Needs.Root => [.. NamespaceTools, .. programs],
        Needs.Systemd => [.. NamespaceTools, Systemd, "mount", "pivot_root", .. programs],
        Needs.Lab => [.. NamespaceTools, Systemd, Ssh, .. LabTools, .. programs],
        _ => programs,
    };

    /// <summary>Whether slow tests run too, as in CI. Those that start other programs than bash are slow.</summary>
    public static bool RunsSlowTests { get; } = Environment.GetEnvironmentVariable("CONSULGEN_SLOW_TESTS") == "1";

    public static string NodeModules { get; } = Repository.PathOf("artifacts/node");

    public static string PackageUnits { get; } = Repository.PathOf("artifacts/package-units");

    /// <inheritdoc cref="IDeclaresPrograms.Declared"/>
    public IReadOnlyList<string>? Declared => NeedsRoot || _programs.Contains("chroot") ? null : _programs;

    private bool NeedsRoot => needs is Needs.Root or Needs.Systemd or Needs.Lab;

    /// <summary>Null if the test can run. <c>.ci/expected-skips</c> lists the reasons that CI accepts.</summary>
    public string? FindSkipReason()
    {
        var isSlow = needs is Needs.Time or Needs.Consul || _programs.Any(program => program != "bash");
        if (isSlow && !RunsSlowTests)
            return "slow: set CONSULGEN_SLOW_TESTS=1";
        if (Programs.Missing(_programs) is { } missing)
            return missing;
        if ((NeedsRoot || needs == Needs.LinuxHostAsRoot) && !Environment.IsPrivilegedProcess)
            return "needs root";
        if ((NeedsRoot || needs == Needs.Namespaces) && !Namespaces.AreAllowed)
            return "this user can't create network namespaces";
        return needs switch
        {
            Needs.Linux or Needs.Time when !OperatingSystem.IsLinux() => "this is not Linux",
            Needs.LinuxHost or Needs.LinuxHostAsRoot when !IsLinuxHost.Value =>
                "the scripts of hosts need Linux, and bash 4 or later",
            Needs.Windows when !OperatingSystem.IsWindows() => "this is not Windows",
            Needs.IgnoredCase when !IgnoresCase() => "the temporary directory doesn't ignore case",
            Needs.Engine when OperatingSystem.IsWindows() => "the engine doesn't run on Windows",
            Needs.Unix or Needs.UnixUser when OperatingSystem.IsWindows() => "this is not Unix",
            Needs.UnixUser when Environment.IsPrivilegedProcess => "root may write everywhere",
            Needs.NativeProgram when Tool.Native is null => "no native program: set CONSULGEN_NATIVE",
            Needs.PackageUnits when !Directory.Exists(PackageUnits) => "no units of packages: run .ci/install",
            Needs.Node when !Directory.Exists($"{NodeModules}/node_modules") => "no packages of Node: see tests/node",
            Needs.Consul when ConsulBinaries.All.Count == 0 => "no Consul: set CONSUL_BIN or CONSUL_BIN_DIR",
            _ => null,
        };
    }

    private static bool IgnoresCase()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("probe", "");
        return File.Exists(scratch["PROBE"]);
    }
}
