namespace ConsulGen.Plan;

/// <summary>agent/consul/state/config_entry.go; github.com/hashicorp/nomad issue 14802.</summary>
internal sealed class ConfigEntryRecreated()
    : RiskRule("config-entry-recreated", Severity.Warning, "A configuration entry must be deleted while others change")
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        if (change.New.Agents.FirstOrDefault(a => a.IsServer) is not { } server)
            return;
        foreach (var entry in new EntrySchedule(change, server).Recreated)
        {
            var name = TruncatedText.Truncate(entry.Name);
            var effect = entry.Kind switch
            {
                "ingress-gateway" => "the gateway accepts no connections",
                "service-intentions" => $"wildcard intentions or the default policy decide who can call {name}",
                _ => $"requests for {name} ignore its rules",
            };
            report(
                Severity.Warning,
                entry.Body.Span,
                $"Consul rejects this change while the {entry.Kind} `{name}` exists. Consul updates one entry at a "
                    + $"time, and in any order, a new entry contradicts an old one. The steps delete `{name}` and "
                    + $"write it again. Meanwhile, {effect}.",
                "Run the steps for configuration entries without a pause. The playbook can't do them.",
                [server.Name]
            );
        }
    }
}
