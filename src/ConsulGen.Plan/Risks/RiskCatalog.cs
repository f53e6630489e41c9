namespace ConsulGen.Plan;

/// <summary>All risks. A new one is a class and a page in <c>Risks/</c>, and a line here.</summary>
public static class RiskCatalog
{
    /// <summary>In ordinal order of names.</summary>
    public static readonly ImmutableArray<RiskRule> Rules =
    [
        new AclEnforced(),
        new AclLoosened(),
        new AddressesSwapped(),
        new AllServersReplaced(),
        new AppInterrupted(),
        new AutoEncryptRemoved(),
        new AutopilotSetOnLiveDatacenter(),
        new BehaviorChanged(),
        new BootstrapEntriesChanged(),
        new BootstrapExpectChanged(),
        new BootstrapOnLiveDatacenter(),
        new CaChanged(),
        new CallsDenied(),
        new ChangedTagsReset(),
        new ChecksStartCritical(),
        new ClientCertificatesChanged(),
        new ClientPortChanged(),
        new ClusterRenamed(),
        new ConfigEntryRecreated(),
        new DatacenterRenamed(),
        new DatacentersChanged(),
        new DefaultChanged(),
        new DnsDomainChanged(),
        new EditionChanged(),
        new EnvoyRestartNeeded(),
        new EnvoyTooOld(),
        new FailureToleranceLowered(),
        new FederationChanged(),
        new GossipEncryptionChanged(),
        new GossipKeyChanged(),
        new GrpcTlsChanged(),
        new LoadBalancerMoved(),
        new ManagementTokenChanged(),
        new MeshCaSetOnLiveDatacenter(),
        new MeshRemoved(),
        new MinQuorumOutdated(),
        new NoSafeOrder(),
        new NodeIdChanged(),
        new NodeIdReused(),
        new PersistedTokensOverrideFiles(),
        new PoolNetworksReplaced(),
        new PrimaryDatacenterChanged(),
        new RaftProtocolLowered(),
        new RaftProtocolRaised(),
        new RaftStoreChanged(),
        new ReadReplicaChanged(),
        new RetryJoinServersRemoved(),
        new ServerAddressChanged(),
        new ServerCountWithoutGain(),
        new ServerPortChanged(),
        new ServerWithoutApi(),
        new ServersLeaveWhenStopped(),
        new ServiceRemoved(),
        new ServiceUnreachable(),
        new SidecarPortsMove(),
        new TlsChanged(),
        new TokenReplicationEnabled(),
        new TokensLostAtRestart(),
        new TokensRemoved(),
        new TooManyServersRemoved(),
        new TooMuchInOneChange(),
        new UpgradeOrder(),
        new UpgradeSkipsStops(),
        new UpgradeToBadRelease(),
        new UpgradeUnprepared(),
        new VersionDowngraded(),
        new WanLinkChanged(),
    ];

    public static readonly ImmutableSortedDictionary<string, RiskRule> All = Rules.ToImmutableSortedDictionary(
        r => r.Name,
        r => r,
        StringComparer.Ordinal
    );

    /// <summary>The page of a risk in Markdown. Null for an unknown one.</summary>
    public static string? Page(string rule) =>
        All.ContainsKey(rule) ? Resources.Text($"risks/{rule}.md", typeof(RiskCatalog).Assembly) : null;
}
