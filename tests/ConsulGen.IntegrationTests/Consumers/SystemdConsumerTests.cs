using System.Runtime.Versioning;

namespace ConsulGen.Tests.Consumers;

/// <summary>systemd reads the installed units.</summary>
[SupportedOSPlatform("linux")]
public class SystemdConsumerTests
{
    /// <summary>Programs that the hosts get from their distribution. This machine doesn't need them.</summary>
    private static readonly string[] OfPackages =
    [
        "/bin/kill",
        "/bin/sh",
        "/bin/systemctl",
        "/sbin/ip",
        "/usr/bin/curl",
        "/usr/bin/firewall-cmd",
        "/usr/bin/resolvectl",
        "/usr/bin/test",
        "/usr/sbin/haproxy",
        "/usr/sbin/keepalived",
        "/usr/sbin/nft",
    ];

    public static TheoryData<string> Hosts => BundleHost.With(IsUnit);

    /// <summary>It reports most problems as warnings with exit code 0, so there must be no output.</summary>
    [ConditionalTheory("systemd-analyze")]
    [MemberData(nameof(Hosts))]
    public void units_pass_systemd_analyze_verify(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();
        var programs = host
            .Files.Where(f => IsUnit(f) || f.Contains(".service.d/", StringComparison.Ordinal))
            .SelectMany(f => Values(host.Read(f), "Exec[A-Za-z]+"))
            .Select(v => v.Split(' ')[0].TrimStart('+', '-').Trim('"'))
            .Select(program => program.StartsWith('/') ? program : "/usr/sbin/" + program);
        foreach (var program in programs.Where(p => p == host.Setting("binary") || OfPackages.Contains(p)))
        {
            root.Write(program.TrimStart('/'), "");
            File.SetUnixFileMode(root[program.TrimStart('/')], UnixFileMode.UserExecute | UnixFileMode.UserRead);
        }

        // Ignores this machine's own units.
        var ran = Run.Program(
            Programs.Path("systemd-analyze"),
            [
                $"--root={root.Path}",
                "--recursive-errors=no",
                "--man=no",
                "verify",
                .. host.Files.Where(IsUnit).Select(f => root.Path + f),
            ]
        );

        Assert.True(ran is { Out: "", Error: "" }, ran.Error + ran.Out);
        Assert.Equal(0, ran.ExitCode);
    }

    [ConditionalTheory("systemd-analyze")]
    [MemberData(nameof(Hosts))]
    public void systemd_finds_a_service_well_confined(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();

        foreach (var unit in host.Files.Where(f => f.EndsWith(".service", StringComparison.Ordinal)))
        {
            // Like the units of their packages, these leave it to the program to drop its privileges.
            if (Regex.IsMatch(host.Read(unit), "\nExecStart=(haproxy|keepalived) "))
                continue;
            // Under SELinux, ip and nft only start without NoNewPrivileges, and these keys imply it (systemd.exec).
            if (Regex.IsMatch(host.Read(unit), "\nExecStart(Pre)?=([^ ]*/ip|.*/nft) "))
            {
                const string Implying =
                    "NoNewPrivileges|SystemCall.*|Restrict.*|PrivateDevices|Protect(?:Kernel.*|Clock|Hostname)"
                    + "|MemoryDenyWriteExecute|LockPersonality|DynamicUser";
                Assert.Empty(Values(host.Read(unit), $"(?:{Implying})"));
                Assert.Equal(["CAP_NET_ADMIN"], Values(host.Read(unit), "CapabilityBoundingSet"));
                continue;
            }

            var ran = Run.Program(
                Programs.Path("systemd-analyze"),
                ["security", "--offline=true", "--threshold=30", "--no-pager", root.Path + unit]
            );

            Assert.True(ran.Error.Length == 0, ran.Error);
            Assert.True(ran.ExitCode == 0, ran.Out);
        }
    }

    /// <summary>systemd doesn't start a service if one of these is missing (226/NAMESPACE, 200/CHDIR).</summary>
    [ConditionalTheory(Needs.LinuxHost)]
    [SampleData(nameof(Hosts))]
    public void all_that_a_unit_needs_is_there_after_the_installation(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();

        foreach (var unit in host.Files.Where(IsUnit).Select(host.Read))
        {
            var directories = Values(unit, "(?:ReadWritePaths|WorkingDirectory)")
                .SelectMany(v => v.Split(' '))
                .Where(p => p is ['/', ..]);
            Assert.All(directories, p => Assert.True(Directory.Exists(root.Path + p), p));
            Assert.All(Values(unit, "AssertFileNotEmpty"), p => Assert.NotEqual(0, new FileInfo(root.Path + p).Length));
        }
    }

    private static bool IsUnit(string file) =>
        Path.GetExtension(file) is ".service" or ".timer" or ".socket" or ".path" or ".target"
        && file.Contains("/systemd/", StringComparison.Ordinal);

    private static IEnumerable<string> Values(string unit, string key) =>
        Regex.Matches(unit, $"^{key}=(.+)$", RegexOptions.Multiline).Select(m => m.Groups[1].Value);
}
