namespace ConsulGen.Lint;

/// <remarks><c>reapServices</c> in agent/agent.go. Tried with 1.21.4.</remarks>
internal sealed class ServiceDeregistered()
    : LintRule("service-deregistered", Severity.Info, "A service doesn't come back after a long failure")
{
    private const string Key = "deregister_critical_service_after";

    public override void Check(Topology topology, Report report)
    {
        // external-service-deregistered reports these.
        var external = topology.ExternalServices.Select(s => s.Service.Definition).ToHashSet();
        foreach (var defined in topology.Definitions.Where(d => d.Checks.Any(c => c[Key] is not null)))
            foreach (var check in defined.Services.Except(external).SelectMany(s => AgentDefinitions.ChecksOf(s)))
                if (GoDuration.Seconds(check.Text(Key)) > 0)
                    report(
                        defined.Agent.PlaceOf(check[Key]),
                        "If this check fails for long enough, the agent removes the service. The service stays missing "
                            + "after it recovers, until you reload the agent.",
                        $"Remove `{Key}`. It is for programs that register themselves at each start."
                    );
    }
}
