using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Runs the scenarios of <c>tests/vm/scenarios</c> in a machine with its own kernel. <c>VM_POLICY</c> can name a policy
/// of the Red Hat family, as <c>tests/vm/build.sh</c> describes.
/// </summary>
[Collection(nameof(OneAtATime))]
public sealed class VirtualMachineTests(ITestOutputHelper log)
{
    private static readonly Lazy<string> Machine = new(Build);

    [ConditionalTheory(Needs.Lab, "mmdebstrap", "mke2fs", "qemu-system-x86_64", "curl", "openssl")]
    [ConsulSince("1.21.4", "apparmor", "boot")]
    [ConsulSince("1.21.4", "selinux", "selinux-agent")]
    [ConsulSince("1.21.4", "selinux", "selinux-nginx")]
    [ConsulSince("1.21.4", "selinux", "selinux-proxies")]
    public void a_host_works_in_a_real_machine(string version, string securityModule, string scenario)
    {
        string[] command =
        [
            Repository.PathOf("tests/vm/run.sh"),
            Machine.Value,
            securityModule,
            Repository.PathOf($"tests/vm/scenarios/{scenario}.sh"),
        ];

        var ran = Run.Program("bash", command, minutes: 60, environment: [("CONSUL", ConsulBinaries.Path(version))]);

        log.WriteLine(ran.Out);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    private static string Build()
    {
        var directory = Repository.PathOf("artifacts/vm");
        var policy = Environment.GetEnvironmentVariable("VM_POLICY") ?? "";
        var built = Run.Program("bash", [Repository.PathOf("tests/vm/build.sh"), directory, policy], minutes: 30);
        Assert.True(built.ExitCode == 0, built.Error);
        return directory;
    }
}
