namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Rotate gossip encryption keys". An agent uses <c>encrypt</c> only if its data directory has
/// no keyring file yet (<c>agent/keyring.go</c>; run with 1.6.5 and 1.10.11).
/// </summary>
internal sealed class GossipKeyChanged() : RiskRule("gossip-key-changed", Severity.Error, "The gossip key changes")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var changed = datacenter.Agents.Where(a => a.Key("encrypt") is { Old: not null, New: not null }).ToList();
            if (changed is not [var first, ..])
                continue;
            if (KeyringStage.FindAgentsWithWrongKey(datacenter).Count == changed.Count)
            {
                report(
                    Severity.Warning,
                    first.SpanOf("encrypt"),
                    $"The new `encrypt` has no effect on {AgentCount.Describe(changed, "agents")} in "
                        + $"{datacenter.Name}. An agent keeps the key that it stored at its first start, and can't "
                        + "join if that key is wrong.",
                    "Follow the steps. They delete `serf/*.keyring` in `data_dir`, and restart Consul.",
                    changed.Select(a => a.Name)
                );
                continue;
            }

            var exposed = changed.Where(a => !KeepsKeyring(a)).ToList();
            // Servers of a new datacenter join these over the WAN.
            var newcomers = datacenter
                .Agents.Where(a => a.Old is null)
                .Concat(
                    change.New.AreSeparate
                        ? []
                        : change
                            .Datacenters.Where(d => d.Old is null && d != datacenter)
                            .SelectMany(d => d.AddedServers)
                )
                .ToList();
            var what =
                $"The gossip key of {AgentCount.Describe(changed, "agents")} in {datacenter.Name} changes"
                + (IsKnown(first) ? "." : " (ConsulGen assumes that the new secret has another value).");
            if (exposed.Count > 0 || newcomers.Count > 0)
                report(
                    Severity.Error,
                    first.SpanOf("encrypt"),
                    exposed.Count > 0
                        ? $"{what} Without a keyring file, {AgentCount.Describe(exposed, "agents")} can't read the "
                            + "others' messages after the restart."
                        : $"{what} Running agents keep the old key, so {AgentCount.Describe(newcomers, "new agents")} "
                            + "can't join with the new key.",
                    "First rotate the key in the running cluster with `consul keyring -install`, `-use` and `-remove`. "
                        + (exposed.Count > 0 ? "Then deploy the new `encrypt`." : "Then add the new agents."),
                    exposed.Count > 0 ? exposed.Select(a => a.Name) : newcomers.Concat(changed).Select(a => a.Name)
                );
            else
                report(
                    Severity.Warning,
                    first.SpanOf("encrypt"),
                    $"{what} New files aren't enough, because agents keep the key that they stored at their first "
                        + "start.",
                    "Follow the steps of this plan. They rotate the key with `consul keyring`, without a restart.",
                    changed.Select(a => a.Name)
                );
        }
    }

    private static bool KeepsKeyring(AgentChange agent) =>
        agent is { Old.KeepsKeyring: not false, New.KeepsKeyring: not false, MovesData: false };

    /// <summary>False for secrets: two sources can hold the same key.</summary>
    private static bool IsKnown(AgentChange agent) =>
        agent.Key("encrypt") is { Old: not SecretValue, New: not SecretValue };
}
