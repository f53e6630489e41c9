using System.Collections.Frozen;

namespace ConsulGen.Core;

/// <summary>
/// The directives that systemd knows in service units, and their valid values. systemd ignores others and only logs a
/// warning. Source: <c>systemd --dump-configuration-items</c> of 252, and later changes of
/// <c>src/core/load-fragment-gperf.gperf.in</c>.
/// </summary>
public static partial class SystemdDirectives
{
    private const string OfUnit =
        "After AllowIsolate AssertACPower AssertArchitecture AssertCPUFeature AssertCPUPressure AssertCPUs "
        + "AssertCapability AssertControlGroupController AssertCredential AssertDirectoryNotEmpty AssertEnvironment "
        + "AssertFileIsExecutable AssertFileNotEmpty AssertFirstBoot AssertGroup AssertHost AssertIOPressure "
        + "AssertKernelCommandLine AssertKernelModuleLoaded AssertKernelVersion AssertMemory AssertMemoryPressure "
        + "AssertNeedsUpdate AssertOSRelease AssertPathExists AssertPathExistsGlob AssertPathIsDirectory "
        + "AssertPathIsEncrypted AssertPathIsMountPoint AssertPathIsReadWrite AssertPathIsSymbolicLink AssertSecurity "
        + "AssertUser AssertVersion AssertVirtualization Before BindTo BindsTo CollectMode ConditionACPower "
        + "ConditionArchitecture ConditionCPUFeature ConditionCPUPressure ConditionCPUs ConditionCapability "
        + "ConditionControlGroupController ConditionCredential ConditionDirectoryNotEmpty ConditionEnvironment "
        + "ConditionFileIsExecutable ConditionFileNotEmpty ConditionFirmware ConditionFirstBoot ConditionGroup "
        + "ConditionHost ConditionIOPressure ConditionKernelCommandLine ConditionKernelModuleLoaded "
        + "ConditionKernelVersion ConditionMemory ConditionMemoryPressure ConditionNeedsUpdate ConditionOSRelease "
        + "ConditionPathExists ConditionPathExistsGlob ConditionPathIsDirectory ConditionPathIsEncrypted "
        + "ConditionPathIsMountPoint ConditionPathIsReadWrite ConditionPathIsSymbolicLink ConditionSecurity "
        + "ConditionUser ConditionVersion ConditionVirtualization Conflicts DefaultDependencies Description "
        + "Documentation FailureAction FailureActionExitStatus IgnoreOnIsolate JobRunningTimeoutSec JobTimeoutAction "
        + "JobTimeoutRebootArgument JobTimeoutSec JoinsNamespaceOf OnFailure OnFailureIsolate OnFailureJobMode "
        + "OnSuccess OnSuccessJobMode PartOf PropagateReloadFrom PropagateReloadTo PropagatesReloadTo PropagatesStopTo "
        + "RebootArgument RefuseManualStart RefuseManualStop ReloadPropagatedFrom Requires RequiresMountsFor "
        + "RequiresOverridable Requisite RequisiteOverridable SourcePath StartLimitAction StartLimitBurst "
        + "StartLimitInterval StartLimitIntervalSec StopPropagatedFrom StopWhenUnneeded SuccessAction "
        + "SuccessActionExitStatus SurviveFinalKillSignal Upholds Wants WantsMountsFor";

    private const string OfService =
        "AllowedCPUs AllowedMemoryNodes AmbientCapabilities AppArmorProfile BPFDelegateAttachments BPFDelegateCommands "
        + "BPFDelegateMaps BPFDelegatePrograms BPFProgram BindLogSockets BindPaths BindReadOnlyPaths BlockIOAccounting "
        + "BlockIODeviceWeight BlockIOReadBandwidth BlockIOWeight BlockIOWriteBandwidth BusName CPUAccounting "
        + "CPUAffinity CPUQuota CPUQuotaPeriodSec CPUSchedulingPolicy CPUSchedulingPriority CPUSchedulingResetOnFork "
        + "CPUShares CPUWeight CacheDirectory CacheDirectoryAccounting CacheDirectoryMode CacheDirectoryQuota "
        + "CapabilityBoundingSet ConfigurationDirectory ConfigurationDirectoryMode CoredumpFilter CoredumpReceive "
        + "DefaultMemoryLow DefaultMemoryMin DefaultStartupMemoryLow Delegate DelegateNamespaces DelegateSubgroup "
        + "DeviceAllow DevicePolicy DisableControllers DynamicUser Environment EnvironmentFile ExecCondition ExecPaths "
        + "ExecReload ExecSearchPath ExecStart ExecStartPost ExecStartPre ExecStop ExecStopPost ExitType "
        + "ExtensionDirectories ExtensionImagePolicy ExtensionImages FailureAction FileDescriptorStoreMax "
        + "FileDescriptorStorePreserve FinalKillSignal Group GuessMainPID IOAccounting IODeviceLatencyTargetSec "
        + "IODeviceWeight IOReadBandwidthMax IOReadIOPSMax IOSchedulingClass IOSchedulingPriority IOWeight "
        + "IOWriteBandwidthMax IOWriteIOPSMax IPAccounting IPAddressAllow IPAddressDeny IPCNamespacePath "
        + "IPEgressFilterPath IPIngressFilterPath IgnoreSIGPIPE ImportCredential InaccessibleDirectories "
        + "InaccessiblePaths KeyringMode KillMode KillSignal LandlockConfig LimitAS LimitCORE LimitCPU LimitDATA "
        + "LimitFSIZE LimitLOCKS LimitMEMLOCK LimitMSGQUEUE LimitNICE LimitNOFILE LimitNPROC LimitRSS LimitRTPRIO "
        + "LimitRTTIME LimitSIGPENDING LimitSTACK LoadCredential LoadCredentialEncrypted LockPersonality "
        + "LogExtraFields LogFilterPatterns LogLevelMax LogNamespace LogRateLimitBurst LogRateLimitIntervalSec "
        + "LogsDirectory LogsDirectoryAccounting LogsDirectoryMode LogsDirectoryQuota ManagedOOMMemoryPressure "
        + "ManagedOOMMemoryPressureDurationSec ManagedOOMMemoryPressureLimit ManagedOOMPreference ManagedOOMSwap "
        + "MemoryAccounting MemoryDenyWriteExecute MemoryHigh MemoryKSM MemoryLimit MemoryLow MemoryMax MemoryMin "
        + "MemoryPressureThresholdSec MemoryPressureWatch MemorySwapMax MemoryZSwapMax MemoryZSwapWriteback "
        + "MountAPIVFS MountFlags MountImagePolicy MountImages NFTSet NUMAMask NUMAPolicy NetworkNamespacePath Nice "
        + "NoExecPaths NoNewPrivileges NonBlocking NotifyAccess OOMPolicy OOMScoreAdjust OpenFile PAMName PIDFile "
        + "PassEnvironment PermissionsStartOnly Personality PrivateBPF PrivateDevices PrivateIPC PrivateMounts "
        + "PrivateNetwork PrivatePIDs PrivateTmp PrivateUsers ProcSubset ProtectClock ProtectControlGroups ProtectHome "
        + "ProtectHostname ProtectKernelLogs ProtectKernelModules ProtectKernelTunables ProtectProc ProtectSystem "
        + "ReadOnlyDirectories ReadOnlyPaths ReadWriteDirectories ReadWritePaths RebootArgument RefreshOnReload "
        + "ReloadSignal RemainAfterExit RemoveIPC Restart RestartForceExitStatus RestartKillSignal RestartMaxDelaySec "
        + "RestartMode RestartPreventExitStatus RestartSec RestartSteps RestrictAddressFamilies RestrictFileSystems "
        + "RestrictNamespaces RestrictNetworkInterfaces RestrictRealtime RestrictSUIDSGID RootDirectory "
        + "RootDirectoryStartOnly RootEphemeral RootHash RootHashSignature RootImage RootImageOptions RootImagePolicy "
        + "RootVerity RuntimeDirectory RuntimeDirectoryMode RuntimeDirectoryPreserve RuntimeMaxSec "
        + "RuntimeRandomizedExtraSec SELinuxContext SecureBits SendSIGHUP SendSIGKILL SetCredential "
        + "SetCredentialEncrypted SetLoginEnvironment Slice SmackProcessLabel SocketBindAllow SocketBindDeny Sockets "
        + "StandardError StandardInput StandardInputData StandardInputText StandardOutput StartLimitAction "
        + "StartLimitBurst StartLimitInterval StartupAllowedCPUs StartupAllowedMemoryNodes StartupBlockIOWeight "
        + "StartupCPUShares StartupCPUWeight StartupIOWeight StartupMemoryHigh StartupMemoryLow StartupMemoryMax "
        + "StartupMemorySwapMax StartupMemoryZSwapMax StateDirectory StateDirectoryAccounting StateDirectoryMode "
        + "StateDirectoryQuota SuccessExitStatus SupplementaryGroups SyslogFacility SyslogIdentifier SyslogLevel "
        + "SyslogLevelPrefix SystemCallArchitectures SystemCallErrorNumber SystemCallFilter SystemCallLog TTYColumns "
        + "TTYPath TTYReset TTYRows TTYVHangup TTYVTDisallocate TasksAccounting TasksMax TemporaryFileSystem "
        + "TimeoutAbortSec TimeoutCleanSec TimeoutSec TimeoutStartFailureMode TimeoutStartSec TimeoutStopFailureMode "
        + "TimeoutStopSec TimerSlackNSec Type UMask USBFunctionDescriptors USBFunctionStrings UnsetEnvironment User "
        + "UtmpIdentifier UtmpMode WatchdogSec WatchdogSignal WorkingDirectory";

    /// <summary>Directives that are yes or no in all releases.</summary>
    private static readonly FrozenSet<string> Flags = Set(
        "AllowIsolate CPUAccounting CPUSchedulingResetOnFork CoredumpReceive DefaultDependencies DynamicUser "
            + "GuessMainPID IOAccounting IPAccounting IgnoreOnIsolate IgnoreSIGPIPE LockPersonality MemoryAccounting "
            + "MemoryDenyWriteExecute NoNewPrivileges NonBlocking PermissionsStartOnly PrivateDevices PrivateIPC "
            + "PrivateMounts PrivateNetwork ProtectClock ProtectKernelLogs ProtectKernelModules ProtectKernelTunables "
            + "RefuseManualStart RefuseManualStop RemainAfterExit RemoveIPC RestrictRealtime RestrictSUIDSGID "
            + "RootDirectoryStartOnly SendSIGHUP SendSIGKILL StopWhenUnneeded SurviveFinalKillSignal SyslogLevelPrefix "
            + "TTYReset TTYVHangup TTYVTDisallocate TasksAccounting"
    );

    /// <summary>Limits in bytes.</summary>
    private static readonly FrozenSet<string> Sizes = Set(
        "LimitAS LimitCORE LimitDATA LimitFSIZE LimitMEMLOCK LimitMSGQUEUE LimitRSS LimitSTACK"
    );

    private static readonly FrozenSet<string> Yes = Set("1 yes y true t on");
    private static readonly FrozenSet<string> No = Set("0 no n false f off");

    private static readonly FrozenDictionary<string, FrozenSet<string>> Words = new Dictionary<string, string>
    {
        ["KillMode"] = "control-group process mixed none",
        ["ProtectHome"] = "read-only tmpfs 1 yes y true t on 0 no n false f off",
        ["ProtectSystem"] = "full strict 1 yes y true t on 0 no n false f off",
        ["Restart"] = "no on-success on-failure on-abnormal on-watchdog on-abort always",
        ["Type"] = "simple forking oneshot dbus notify notify-reload idle exec",
    }.ToFrozenDictionary(w => w.Key, w => Set(w.Value));

    private static readonly FrozenDictionary<string, FrozenSet<string>> Sections = new Dictionary<string, string>
    {
        ["Unit"] = OfUnit,
        ["Service"] = OfService,
        ["Install"] = "Alias Also DefaultInstance RequiredBy UpheldBy WantedBy",
    }.ToFrozenDictionary(s => s.Key, s => Set(s.Value));

    public static IEnumerable<string> AllSections => Sections.Keys.Order(StringComparer.Ordinal);

    /// <summary>The directives of a section. Null if service units don't have the section.</summary>
    public static IReadOnlySet<string>? In(string section) => Sections.GetValueOrDefault(section);

    /// <summary>Whether the name is reserved for other programs.</summary>
    public static bool IsExtension(string name) => name.StartsWith("X-", StringComparison.Ordinal);

    /// <summary>The expected value. Null if the value is valid, or if only systemd can know.</summary>
    public static string? Expected(string directive, string text)
    {
        // An empty text resets the directive.
        if (text.Length == 0)
            return null;
        var isFlag = Yes.Contains(text.ToLowerInvariant()) || No.Contains(text.ToLowerInvariant());
        if (Flags.Contains(directive))
            return isFlag ? null : "yes or no";
        if (Words.TryGetValue(directive, out var words))
            return words.Contains(text) || (isFlag && words.Contains("yes"))
                ? null
                : "one of "
                    + string.Join(
                        ", ",
                        words.Where(w => w.Length > 1 || words.Count < 8).Order(StringComparer.Ordinal)
                    );
        if (
            directive.StartsWith("Limit", StringComparison.Ordinal)
            && directive is not ("LimitCPU" or "LimitNICE" or "LimitRTTIME")
        )
            return (Sizes.Contains(directive) ? Size() : Count()).IsMatch(text)
                ? null
                : "a number, such as 65536, two with a colon between them, or infinity";
        return directive.EndsWith("Sec", StringComparison.Ordinal) && !Time().IsMatch(text)
            ? "a time, such as 30s, 5min or infinity"
            : null;
    }

    private static FrozenSet<string> Set(string names) => names.Split(' ').ToFrozenSet(StringComparer.Ordinal);

    [GeneratedRegex("^(infinity|[0-9]+)(:(infinity|[0-9]+))?$")]
    private static partial Regex Count();

    [GeneratedRegex("^(infinity|[0-9.]+ *[BKMGTPE]?)(:(infinity|[0-9.]+ *[BKMGTPE]?))?$")]
    private static partial Regex Size();

    [GeneratedRegex(
        "^ *(infinity|([0-9]+(\\.[0-9]*)? "
            + "*(usec|us|µs|msec|ms|seconds|second|sec|s|minutes|minute|min|m|hours|hour|hr|h|days|day|d|weeks|week|w"
            + "|months|month|M|years|year|y)? *)+)$"
    )]
    private static partial Regex Time();
}
