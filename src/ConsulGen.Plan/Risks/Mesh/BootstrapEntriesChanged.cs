using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// After each election, the leader writes the entries that don't exist yet: <c>bootstrapConfigEntries</c> of
/// <c>agent/consul/leader.go</c>; run with 1.10.11.
/// </summary>
internal sealed class BootstrapEntriesChanged : DatacenterRisk
{
    public override Timing? ManualTask => Timing.After;

    public override ImmutableArray<string> JudgedKeys => ["agent.config_entries.bootstrap"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter
            .KeptServers.Where(s => s.Key("config_entries.bootstrap") is { Old: not null })
            .ToList();
        if (servers is not [var first, ..])
            return;
        report(
            Severity.Info,
            first.SpanOf("config_entries.bootstrap"),
            $"`config_entries.bootstrap` changes in {datacenter.Name}. The leader creates new entries, but doesn't "
                + "update or delete existing ones.",
            "New entries need no extra command. If you changed an entry, also run `consul config write`. If you "
                + "removed one, run `consul config delete`.",
            servers.Select(s => s.Name)
        );
    }
}
