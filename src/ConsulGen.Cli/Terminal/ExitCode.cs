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

    /// <summary>With <c>plan --detailed-exitcode</c>: the change is safe in any order.</summary>
    public const int SafeChange = 3;

    /// <summary>Of <c>drift</c>: the cluster differs from the inventory.</summary>
    public const int Differs = 3;

    /// <summary>With <c>plan --detailed-exitcode</c>: the change is safe if you follow the steps.</summary>
    public const int SafeInOrder = 4;

    /// <summary>A bug in ConsulGen.</summary>
    public const int Defect = 70;
}
