namespace ConsulGen.Cli;

/// <summary>The exit codes, which CI jobs rely on.</summary>
internal static class ExitCode
{
    public const int Ok = 0;

    /// <summary>
    /// The check failed: findings at or above the threshold, an outdated bundle, or a change that would break the
    /// cluster.
    /// </summary>
    public const int GateFails = 1;

    /// <summary>Wrong usage, an unreadable input, or an output that can't be written.</summary>
    public const int Usage = 2;

    /// <summary>With <c>plan --detailed-exitcode</c>: a deployment applies the change.</summary>
    public const int SafeChange = 3;

    /// <summary>With <c>plan --detailed-exitcode</c>: you must also do something by hand.</summary>
    public const int ManualTasks = 4;

    /// <summary>A bug in ConsulGen.</summary>
    public const int Defect = 70;
}
