namespace ConsulGen.Lint;

internal sealed class ServerSettingsDiffer()
    : LintRule("server-settings-differ", Severity.Warning, "Servers in the same cluster have different settings")
{
    /// <param name="Meaning">The effective value, from any of the setting's keys.</param>
    /// <param name="Value">The written value; null for a default.</param>
    /// <param name="IsSharedOverWan">Must also be the same in datacenters that are joined over the WAN.</param>
    private sealed record Setting(
        string Path,
        Func<Agent, string> Meaning,
        Func<Agent, Value?> Value,
        bool IsSharedOverWan,
        string Consequence
    );

    private const string Rights = "One server can allow a request that another server denies.";

    private static readonly ImmutableArray<Setting> Settings =
    [
        new(
            "acl.default_policy",
            s => s.Acl.DefaultPolicy?.ToString() ?? "allow",
            s => s.Acl.DefaultPolicy,
            true,
            Rights
        ),
        new(
            "acl.enabled",
            s => Switch(s.Acl.IsOn),
            s => s.Config.At("acl", "enabled") ?? s.Config["acl_datacenter"],
            true,
            Rights
        ),
        new(
            "connect.enabled",
            s => Switch(s.Mesh.IsOn),
            s => s.Config.At("connect", "enabled") ?? s.Config.At("auto_encrypt", "allow_tls"),
            false,
            "The service mesh gets no certificates while the leader is a server with `false`."
        ),
        new(
            "domain",
            DnsService.DomainOf,
            s => s.Config["domain"],
            true,
            "A DNS name that works on one server fails on another."
        ),
        new(
            "primary_datacenter",
            s => s.Acl.Primary,
            s => s.Acl.PrimaryValue,
            true,
            "Each primary datacenter has its own ACLs, so tokens from one don't work in the other."
        ),
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var setting in Settings)
        {
            foreach (var datacenter in topology.Datacenters)
                Compare(datacenter.Servers, setting, isOverWan: false, report);
            // One server represents its datacenter. Before 1.4.0, no key sets only the primary datacenter.
            if (setting.IsSharedOverWan)
                Compare(
                    topology
                        .Datacenters.Select(d =>
                            Majority.Representative(d.Servers.Where(WanJoins.IsJoined), setting.Meaning)
                        )
                        .OfType<Agent>()
                        .Where(s =>
                            setting.Path != "primary_datacenter"
                            || s.Acl.IsOn
                            || s.Version.Has(Feature.PrimaryDatacenterKey)
                        ),
                    setting,
                    isOverWan: true,
                    report
                );
        }
    }

    private static void Compare(IEnumerable<Agent> servers, Setting setting, bool isOverWan, Report report)
    {
        // Defaults can differ between releases during an upgrade.
        foreach (var release in servers.GroupBy(s => s.Version))
        {
            var values = Majority.Groups(release, setting.Meaning).Select(g => g.First()).ToList();
            foreach (var server in values.Skip(1))
            {
                var first = values[0];
                var span = server.SpanOf(setting.Value(server));
                var other = first.SpanOf(setting.Value(first));
                if (setting.Path == "primary_datacenter" && values.TrueForAll(s => setting.Value(s) is null))
                {
                    report(
                        span,
                        "Each datacenter is its own primary, because no server sets `primary_datacenter`. They share "
                            + "neither ACLs nor the CA of the service mesh.",
                        "For a new cluster, set it to the same value on all servers. In a running one, that replaces "
                            + "the CA and ACLs of the other datacenters, so you may prefer to ignore this finding."
                    );
                    return;
                }

                report(
                    span,
                    $"Servers disagree about `{setting.Path}`. {Describe(server)}, but {Describe(first)}"
                        + $"{(other == span ? "" : $" (see {other.Describe(span)})")}. {setting.Consequence}",
                    $"Set `{setting.Path}` to the same value on all servers."
                );
            }
        }

        string Describe(Agent server) =>
            $"{(isOverWan ? $"{server.Datacenter}'s server " : "")}{server.Name} "
            + $"{(setting.Value(server) is null ? "defaults to" : "has")} "
            + $"`{TruncatedText.Truncate(setting.Meaning(server))}`";
    }

    private static string Switch(bool isOn) => isOn ? "true" : "false";
}
