namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 5787.</remarks>
internal sealed class ServiceCheckOnNode()
    : LintRule("service-check-on-node", Severity.Warning, "One service's check applies to all services of its host")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions.Where(d => d.Services.Length > 1))
            foreach (var check in defined.OwnChecks.Where(c => c["service_id"] is null))
                if (FindIntendedService(defined, check) is { } service)
                    report(
                        check.Span.PlaceOr(defined.Agent),
                        $"This check tests the service {TruncatedText.Truncate(service)}, but belongs to the host. If "
                            + $"it fails, all services of the host become unhealthy.",
                        $"Add `service_id: {TruncatedText.Truncate(service)}`, or move the check to that service."
                    );
    }

    /// <summary>The service with the check's ID, or at the port that the check connects to.</summary>
    private static string? FindIntendedService(AgentDefinitions defined, MapValue check)
    {
        var port = Port(defined.Agent, check);
        return defined
            .Services.Select(s => (Id: DefinitionKeys.IdOf(s)?.Text, Port: s.Number("port")))
            .FirstOrDefault(s => s.Id is not null && (s.Id == check.Text("id") || (port > 0 && s.Port == port)))
            .Id;
    }

    /// <summary>The port that the check connects to on its own host. Zero if there is none.</summary>
    private static int Port(Agent agent, MapValue check)
    {
        var target = check.Text("http")
            ?? (check.Text("tcp") ?? check.Text("grpc") ?? check.Text("h2ping")) switch
            {
                { } address => "tcp://" + address,
                null => null,
            };
        return
            Uri.TryCreate(target, UriKind.Absolute, out var url)
            && (url.IsLoopback || url.Host == agent.Address || url.Host == agent.AdvertisedAddress)
            ? url.Port
            : 0;
    }
}
