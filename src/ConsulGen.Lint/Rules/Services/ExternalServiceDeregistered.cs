namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 2338.</remarks>
internal sealed class ExternalServiceDeregistered()
    : LintRule("external-service-deregistered", Severity.Warning, "Consul removes an external service permanently")
{
    private const string Key = "deregister_critical_service_after";

    public override void Check(Topology topology, Report report)
    {
        foreach (var external in topology.ExternalServices)
            foreach (var check in AgentDefinitions.ChecksOf(external.Service.Definition))
                if (check.Find(Key) is { } entry)
                    report(
                        entry.KeySpan.SpanOr(external.Agent),
                        $"If the external service `{external.Service.Name}` on host `{external.Machine}` fails for "
                            + $"{check.Text(Key)}, Consul removes it, and no agent registers it again.",
                        $"Remove `{Key}`."
                    );
    }
}
