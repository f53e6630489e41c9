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
                output.WriteLine(FormattableString.Invariant($"  failed clients: {outcome.LostClients}"));
            foreach (var service in outcome.Services)
                output.WriteLine(
                    service.IsLost
                        ? FormattableString.Invariant(
                            $"  service {service.Name}: unavailable, 0 of {service.All} instances left"
                        )
                        : FormattableString.Invariant(
                            $"  service {service.Name}: {service.Left} of {service.All} instances left"
                        )
                );
            foreach (var listener in outcome.LostListeners)
                output.WriteLine($"  load balancer {listener}: unavailable");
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
        failure.Servers == 1
            ? failure.Noun + " fails"
            : FormattableString.Invariant($"{failure.Servers} {failure.Noun}s fail");

    private static string Quorum(FailureOutcome outcome)
    {
        if (outcome.IsGone)
            return "unavailable, all hosts failed";
        var servers = outcome.Servers;
        if (servers.Voters == 0)
            return $"has no {servers.Noun}s";
        var running = FormattableString.Invariant($"{servers.RunningVoters} of {servers.Voters} {servers.Noun}s run");
        return servers.HasQuorum
            ? FormattableString.Invariant(
                $"available, {running}, {(servers.Tolerance == 0 ? "no other server" : servers.Tolerance)} can fail"
            )
            : FormattableString.Invariant($"unavailable, {running}, but {servers.Quorum} are needed to elect a leader");
    }
}

/// <summary>JSON: <c>{ "datacenters": [ … ] }</c>. Later versions only add properties.</summary>
internal sealed class SimulationJsonFormat : ISimulationFormat
{
    public void Write(ImmutableArray<FailureOutcome> outcomes, TextWriter output) => Write(output, json =>
        {
            foreach (var outcome in outcomes)
            {
                json.WriteStartObject();
                json.WriteString("name", outcome.Datacenter);
                json.WriteBoolean("gone", outcome.IsGone);
                json.WriteBoolean("has_quorum", outcome.Servers.HasQuorum);
                json.WriteNumber("servers", outcome.Servers.Voters);
                json.WriteNumber("running_servers", outcome.Servers.RunningVoters);
                json.WriteNumber("quorum", outcome.Servers.Quorum);
                json.WriteNumber("lost_clients", outcome.LostClients);
                WriteStrings(json, "lost_servers", outcome.LostServers);
                json.WriteStartArray("services");
                foreach (var service in outcome.Services)
                {
                    json.WriteStartObject();
                    json.WriteString("name", service.Name);
                    json.WriteNumber("instances", service.All);
                    json.WriteNumber("left", service.Left);
                    json.WriteEndObject();
                }

                json.WriteEndArray();
                WriteStrings(json, "lost_listeners", outcome.LostListeners);
                json.WriteEndObject();
            }
        });

    public void Write(ImmutableArray<SmallestFailures> failures, TextWriter output) => Write(output, json =>
        {
            foreach (var failure in failures)
            {
                json.WriteStartObject();
                json.WriteString("name", failure.Datacenter);
                json.WriteNumber("servers_that_stop_it", failure.Servers);
                WriteStrings(json, "zones_that_stop_it", failure.Zones);
                WriteStrings(json, "machines_that_stop_it", failure.Machines);
                WriteStrings(json, "services_with_one_instance", failure.SingleInstances);
                json.WriteEndObject();
            }
        });

    private static void Write(TextWriter output, Action<Utf8JsonWriter> datacenters) => JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("datacenters");
            datacenters(json);
            json.WriteEndArray();
            json.WriteEndObject();
        });

    private static void WriteStrings(Utf8JsonWriter json, string name, ImmutableArray<string> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts)
            json.WriteStringValue(text);
        json.WriteEndArray();
    }
}
