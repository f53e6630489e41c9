namespace ConsulGen.Audit;

/// <summary>All checks. A new one is a class and a page in <c>Checks/</c>, and a line here.</summary>
public static class CheckCatalog
{
    /// <summary>The most urgent first. Reports keep this order within a severity.</summary>
    public static readonly ImmutableArray<AuditCheck> All =
    [
        new DatacenterUnreachable(),
        new NoLeader(),
        new ServerLacksData(),
        new NoFailureTolerance(),
        new DeadRaftPeer(),
        new ServerNotVoting(),
        new AgentNeverSynced(),
        new CatalogOutdated(),
        new UncheckedServices(),
        new SettingsCheck("remote-script-checks"),
        new ScriptChecksWithoutToken(),
        new SettingsCheck("script-checks-over-api"),
        new RemoteExecEnabled(),
        new SettingsCheck("acl-off"),
        new MemberWithoutAcl(),
        new AnonymousTokenWrites(),
        new AnonymousTokenReadsKeys(),
        new DefaultTokenPrivileged(),
        new CertificateExpires(),
        new MeshCaExpires(),
        new PeeringDown(),
        new AclReplicationStalled(),
        new SettingsCheck("rpc-unencrypted"),
        new SettingsCheck("gossip-unencrypted"),
        new SettingsCheck("api-unencrypted"),
        new SettingsCheck("grpc-unencrypted"),
        new SettingsCheck("old-tls-version"),
        new SettingsCheck("port-open-to-internet"),
        new MeshAllowsEverything(),
        new VotersCheck("single-server"),
        new VotersCheck("even-server-count"),
        new VotersCheck("too-many-servers"),
        new BootstrapMode(),
        new NodeIdConflict(),
        new FollowerLags(),
        new DiskNearlyFull(),
        new OrphanedServices(),
        new DuplicateInstances(),
        new FailedMembers(),
        new UdpBlocked(),
        new DnsWithoutToken(),
        new ExpiringNomadTokens(),
        new LoginTokensLeak(),
        new ManyManagementTokens(),
        new LargeKvStore(),
        new RaftLogBloated(),
        new ConnectionLimitLow(),
        new SharedSettingsCheck("agent-settings-differ"),
        new SettingsCheck("leave-on-terminate-server"),
        new SettingsCheck("data-in-temporary-directory"),
        new SettingsCheck("auto-encrypt-unverified"),
        new SettingsCheck("https-without-certificate"),
        new SettingsCheck("limit-too-low"),
        new SettingsCheck("log-retention-unlimited"),
        new SettingsCheck("max-query-time-ignored"),
        new SettingsCheck("old-raft-protocol"),
        new SettingsCheck("recursor-loop"),
        new SettingsCheck("streaming-disabled"),
        new VersionsCheck("versions-too-far-apart"),
        new VersionsCheck("client-newer-than-servers"),
        new VersionsCheck("secondary-newer-than-primary"),
        new ReleaseCheck("unmaintained-release"),
        new KnownBugs(),
    ];

    /// <summary>All names that a report can have.</summary>
    public static IEnumerable<string> Names => All.Select(c => c.Name).Append(UpgradeStep.CheckName);

    /// <summary>The checks that aren't lint rules, in ordinal order of names.</summary>
    public static IEnumerable<AuditCheck> WithOwnPage =>
        All.Where(c => !RuleCatalog.All.ContainsKey(c.Name)).OrderBy(c => c.Name, StringComparer.Ordinal);

    /// <summary>The page of a check, in Markdown. Null for a lint rule, and for an unknown name.</summary>
    public static string? Page(string name) => WithOwnPage.FirstOrDefault(c => c.Name == name)?.Page;
}
