namespace ConsulGen.Plan;

/// <summary>Checks the datacenter's health and saves a snapshot before a change of voters.</summary>
internal static class PreparationStage
{
    public static string SnapshotOf(string datacenter) => Shell.Word($"before-{datacenter}.snap");

    /// <param name="datacenters">Running datacenters whose voters change.</param>
    public static ImmutableArray<Stage> Create(IEnumerable<DatacenterChange> datacenters)
    {
        var steps = datacenters.SelectMany(d => Steps(d)).ToImmutableArray();
        return steps.IsEmpty ? [] : [new Stage("", "Prepare", steps)];
    }

    private static IEnumerable<Step> Steps(DatacenterChange datacenter)
    {
        if (HealthCommands.ForDatacenter(datacenter, before: true) is not { } health || datacenter.Old is not { } old)
            yield break;
        var voters = Voters.QuorumOf(old).Voters;
        yield return new Step($"Check that {datacenter.Name} is healthy", [health.Name], [])
        {
            Datacenter = datacenter.Name,
            WaitFor =
            [
                health.Peers(
                    voters == 1 ? "1 voter, the leader" : $"{Quantity.Format(voters, "voter")}, one is the leader",
                    voters,
                    new ExpectedLine(" leader +true")
                ),
                .. health.Healthy(RaftCluster.WithVoters(old.Servers, s => s.Name)) is { } healthy
                    ? [healthy]
                    : ImmutableArray<WaitCondition>.Empty,
                WaitCondition.Create(
                    health.Name,
                    health.Members,
                    "all alive or left",
                    new ExpectedLine("^[^ ]+ +[^ ]+ +failed ", 0)
                ),
            ],
        };
        var snapshot = SnapshotOf(datacenter.Name);
        var save = health.Consul("snapshot save", snapshot) with { IsRetried = true };
        yield return new Step(
            $"Take a snapshot of {datacenter.Name}",
            [health.Name],
            [save, $"{health.Program} snapshot inspect {snapshot}", new FetchFile(snapshot)]
        )
        {
            Datacenter = datacenter.Name,
            // With TLS, followers sometimes lose the end of the leader's answer (github.com/hashicorp/consul issue
            // 6893; tried with 1.7.3 and 1.21.4).
            Notes =
                old.Servers.Length > 1 && old.Servers.Any(s => s.Tls.IsOn)
                    ? ["With TLS, saving sometimes fails with \"unexpected EOF\" or \"connection reset\". Try again."]
                    : [],
        };
    }
}
