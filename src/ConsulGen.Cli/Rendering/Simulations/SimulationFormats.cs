namespace ConsulGen.Cli;

/// <summary>A format of <c>simulate</c>.</summary>
internal interface ISimulationFormat
{
    void Write(ImmutableArray<FailureOutcome> outcomes, TextWriter output);

    void Write(ImmutableArray<SmallestFailures> failures, TextWriter output);
}

internal sealed class SimulationTextFormat : ISimulationFormat
{
    public void Write(ImmutableArray<FailureOutcome> outcomes, TextWriter output)
    {
        foreach (var outcome in outcomes)
        {
            output.WriteLine($"{outcome.Datacenter}: {Quorum(outcome)}");
            if (!outcome.LostServers.IsEmpty)
                output.WriteLine($"  failed servers: {HostNames.Short(outcome.LostServers)}");
            if (outcome.LostClients > 0)
                output.WriteLine($"  failed clients: {outcome.LostClients}");
            foreach (var service in outcome.Services)
                output.WriteLine(
                    $"  service {service.Name}: {(service.IsLost ? "unavailable, " : "")}{service.Left} of "
                        + $"{service.All} instances left"
                );
            foreach (var listener in outcome.LostListeners)
                output.WriteLine($"  load balancer {listener}: unavailable");
            foreach (var import in outcome.StaleImports)
                output.WriteLine($"  imported service {import}: stays healthy in DNS, whatever happens to it");
        }
    }

    public void Write(ImmutableArray<SmallestFailures> failures, TextWriter output)
    {
        foreach (var failure in failures)
        {
            if (failure.Servers == 0)
            {
                output.WriteLine($"{failure.Datacenter}: has no {failure.Noun}s");
                continue;
            }

            output.WriteLine(
                $"{failure.Datacenter}: unavailable if any {Fail(failure)}"
                    + DescribeZones(failure)
                    + DescribeJointFailure("machine", failure.Machines)
            );
            if (!failure.SingleInstances.IsEmpty)
                output.WriteLine($"  services with only one instance: {string.Join(", ", failure.SingleInstances)}");
        }
    }

    private static string DescribeZones(SmallestFailures failure) =>
        failure.AreZonesAlike
            ? ", or any " + (failure.Zones is [_] ? "zone" : Quantity.Format(failure.Zones.Length, "zone"))
            : DescribeJointFailure("zone", failure.Zones);

    private static string DescribeJointFailure(string what, ImmutableArray<string> names) =>
        names switch
        {
            [] => "",
            [var name] => $", or {what} {name}",
            _ => $", or {what}s {string.Join(" and ", names)} together",
        };

    private static string Fail(SmallestFailures failure) =>
        failure.Servers == 1 ? failure.Noun + " fails" : $"{failure.Servers} {failure.Noun}s fail";

    private static string Quorum(FailureOutcome outcome)
    {
        if (outcome.IsGone)
            return "unavailable, all hosts failed";
        var servers = outcome.Servers;
        if (servers.Voters == 0)
            return $"has no {servers.Noun}s";
        var running = $"{servers.RunningVoters} of {servers.Voters} {servers.Noun}s run";
        return servers.HasQuorum
            ? $"available, {running}, {(servers.Tolerance == 0 ? "no other server" : servers.Tolerance)} can fail"
            : $"unavailable, {running}, but {servers.Quorum} are needed to elect a leader";
    }
}

/// <summary>JSON: <c>{ "datacenters": [ … ] }</c>. Later versions only add properties.</summary>
internal sealed class SimulationJsonFormat : ISimulationFormat
{
    public void Write(ImmutableArray<FailureOutcome> outcomes, TextWriter output) =>
        JsonText.Write(output, new JsonObject { ["datacenters"] = JsonText.List(outcomes.Select(Describe)) });

    public void Write(ImmutableArray<SmallestFailures> failures, TextWriter output) =>
        JsonText.Write(output, new JsonObject { ["datacenters"] = JsonText.List(failures.Select(Describe)) });

    private static JsonObject Describe(FailureOutcome outcome) =>
        new()
        {
            ["name"] = outcome.Datacenter,
            ["gone"] = outcome.IsGone,
            ["has_quorum"] = outcome.Servers.HasQuorum,
            ["servers"] = outcome.Servers.Voters,
            ["running_servers"] = outcome.Servers.RunningVoters,
            ["quorum"] = outcome.Servers.Quorum,
            ["lost_clients"] = outcome.LostClients,
            ["lost_servers"] = JsonText.List(outcome.LostServers),
            ["services"] = JsonText.List(outcome.Services.Select(Describe)),
            ["lost_listeners"] = JsonText.List(outcome.LostListeners),
            ["stale_imports"] = JsonText.List(outcome.StaleImports),
        };

    private static JsonObject Describe(ServiceOutcome service) =>
        new()
        {
            ["name"] = service.Name,
            ["instances"] = service.All,
            ["left"] = service.Left,
        };

    private static JsonObject Describe(SmallestFailures failure) =>
        new()
        {
            ["name"] = failure.Datacenter,
            ["servers_that_stop_it"] = failure.Servers,
            ["zones_that_stop_it"] = JsonText.List(failure.Zones),
            ["machines_that_stop_it"] = JsonText.List(failure.Machines),
            ["services_with_one_instance"] = JsonText.List(failure.SingleInstances),
        };
}
