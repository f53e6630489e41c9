namespace ConsulGen.Tests.Support;

internal enum Needs
{
    /// <summary>File modes, links and pipes.</summary>
    Unix,
    Linux,

    /// <summary>A user who isn't root, because root can write everywhere.</summary>
    UnixUser,
}

/// <summary>A test that needs a certain kind of machine. It is skipped with a message on others.</summary>
internal sealed class MachineFactAttribute : FactAttribute
{
    public MachineFactAttribute(Needs needs) => Skip = TestMachine.Lacks(needs);
}

/// <summary>A theory that needs a certain kind of machine. It is skipped with a message on others.</summary>
internal sealed class MachineTheoryAttribute : TheoryAttribute
{
    public MachineTheoryAttribute(Needs needs) => Skip = TestMachine.Lacks(needs);
}

internal static class TestMachine
{
    /// <summary>Null if the machine has everything.</summary>
    public static string? Lacks(Needs needs) =>
        needs switch
        {
            Needs.Linux => OperatingSystem.IsLinux() ? null : "this is not Linux",
            _ when OperatingSystem.IsWindows() => "this is not Unix",
            Needs.UnixUser => Environment.IsPrivilegedProcess ? "root may write everywhere" : null,
            _ => null,
        };
}
