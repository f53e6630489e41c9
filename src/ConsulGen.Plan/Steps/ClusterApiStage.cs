namespace ConsulGen.Plan;

/// <summary>
/// Changes over the API of the running cluster: configuration entries, and services of machines without an agent.
/// </summary>
internal static class ClusterApiStage
{
    public static IEnumerable<Stage> Create(TopologyChange change)
    {
        var entries = ConfigEntries(change).ToList();
        ImmutableArray<Step> steps = [.. entries, .. Deregistrations(change), .. Registrations(change)];
        return steps.IsEmpty
            ? []
            : [new Stage("", "Configuration entries and external services", steps) { IsOrdered = entries.Count > 1 }];
    }

    /// <summary>The entries and external services that differ between the inventories.</summary>
    public static IEnumerable<ClusterChange> Changes(TopologyChange change) =>
        [
            .. Compare(Entries(change.Old), Entries(change.New), "configuration entry"),
            .. Compare(Services(change.Old, change), Services(change.New, change), "external service"),
        ];

    private static IEnumerable<(string Name, MapValue Body)> Entries(Topology topology) =>
        EntrySchedule
            .ById(topology)
            .Values.Select(e =>
                (
                    $"{e.Kind} {NameOf(e)}"
                        + string.Concat(Tenancy.Options(e.Body).Select(o => $", {o[1..].Replace('=', ' ')}")),
                    e.Body
                )
            );

    private static IEnumerable<(string Name, MapValue Body)> Services(Topology topology, TopologyChange change) =>
        topology.ExternalServices.Select(s =>
            (
                $"{s.Service.Id} at {s.Agent.Name}"
                    + (change.Datacenters.Length == 1 ? "" : $" ({s.Agent.Datacenter})"),
                s.Service.Definition
            )
        );

    private static IEnumerable<ClusterChange> Compare(
        IEnumerable<(string Name, MapValue Body)> old,
        IEnumerable<(string Name, MapValue Body)> next,
        string noun
    )
    {
        var (before, after) = (old.ToLookup(e => e.Name, e => e.Body), next.ToLookup(e => e.Name, e => e.Body));
        foreach (var name in before.Concat(after).Select(g => g.Key).Distinct(StringComparer.Ordinal))
            if (!after.Contains(name))
                yield return new ClusterChange(HostChangeKind.Removed, name, noun);
            else if (!before.Contains(name))
                yield return new ClusterChange(HostChangeKind.Added, name, noun);
            else if (!ValueComparison.AreEqual(before[name].First(), after[name].First()))
                yield return new ClusterChange(HostChangeKind.Changed, name, noun);
    }

    /// <summary>
    /// A client leaves, and another agent takes over its external services. Registering these first means that they are
    /// always there.
    /// </summary>
    public static bool TakesOverServices(DatacenterChange datacenter)
    {
        if (datacenter is not { Old: { External.IsEmpty: false } old, New: { External.IsEmpty: false } next })
            return false;
        var staying = next.Agents.Select(a => a.Name).ToHashSet(StringComparer.Ordinal);
        var kept = next.External.Select(s => s.Service.Name).ToHashSet(StringComparer.Ordinal);
        return old.External.Any(s => !staying.Contains(s.Agent.Name) && kept.Contains(s.Service.Name));
    }

    private static IEnumerable<Step> ConfigEntries(TopologyChange change)
    {
        if (change.New.Agents.FirstOrDefault(a => a.IsServer) is not { } server)
            yield break;
        var commands = HostCommands.For(server, change);
        var schedule = new EntrySchedule(change, server);
        var rest = schedule.Operations;
        while (rest.Count > 0)
        {
            var deletes = rest[0].New is null;
            var some = rest.TakeWhile(o => o.New is null == deletes).ToList();
            rest = rest[some.Count..];
            yield return Step(
                deletes ? "Delete configuration entries" : "Write configuration entries",
                some.Select(o => o.New is null ? Delete(o.Old!) : Write(o.New)),
                some.Select(o => o.Old is null ? Delete(o.New!) : Write(o.Old)).Reverse()
            ) with
            {
                // The playbook writes all entries by kind.
                IsInPlaybook = !deletes && !schedule.IsReordered,
            };
        }

        Step Step(string title, IEnumerable<StepAction> actions, IEnumerable<StepAction> rollBack) =>
            new(title, [server.Name], [.. actions]) { Datacenter = server.Datacenter, RollBack = [.. rollBack] };

        StepAction Write(ConfigEntry entry)
        {
            var write = commands.Consul(server, ["config", "write"]);
            return write with { Text = $"{write.Text} - <<< {Json(entry.Body)}" };
        }

        StepAction Delete(ConfigEntry entry) =>
            commands.Consul(
                server,
                ["config", "delete", "-kind=" + entry.Kind, "-name=" + NameOf(entry), .. Tenancy.Options(entry.Body)]
            );
    }

    /// <summary>Some kinds have a single entry with a fixed name.</summary>
    private static string NameOf(ConfigEntry entry) =>
        entry.Name.Length > 0 ? entry.Name
        : entry.Kind == "mesh" ? "mesh"
        : "global";

    private static IEnumerable<Step> Registrations(TopologyChange change)
    {
        var before = change.Old.ExternalServices.ToLookup(KeyOf);
        // An agent that was missing when the cluster was captured registers its services again.
        var missing = change
            .Old.Deployed.Agents.Select(a => a.BundlePath)
            .Except(change.Old.Agents.Select(a => a.BundlePath))
            .ToHashSet(StringComparer.Ordinal);
        foreach (
            var group in change
                .New.ExternalServices.Where(s =>
                    missing.Contains(s.Agent.BundlePath)
                    || !before[KeyOf(s)].Any(o => ValueComparison.AreEqual(o.Service.Definition, s.Service.Definition))
                )
                .GroupBy(s => s.Agent)
        )
            yield return new Step(
                $"Register external services at {group.Key.Name}",
                [group.Key.Name],
                [.. group.Select(s => Register(s, change))]
            )
            {
                IsInPlaybook = true,
                Datacenter = group.Key.Datacenter,
                RollBack =
                [
                    .. group.Select(s =>
                        before[KeyOf(s)].FirstOrDefault() is { } old
                            ? Register(old, change)
                            : Deregister(s, s.Agent, change)
                    ),
                ],
            };
    }

    /// <summary>Services that a staying agent has registered, and no longer should.</summary>
    private static IEnumerable<Step> Deregistrations(TopologyChange change)
    {
        var kept = change.New.ExternalServices.Select(KeyOf).ToHashSet();
        var staying = change.New.Agents.ToLookup(a => (a.Datacenter, a.Name));
        return change
            .Old.ExternalServices.Where(s => !kept.Contains(KeyOf(s)))
            .GroupBy(s => staying[(s.Agent.Datacenter, s.Agent.Name)].FirstOrDefault())
            .Where(g => g.Key is not null)
            .Select(g => new Step(
                $"Deregister external services at {g.Key!.Name}",
                [g.Key.Name],
                [.. g.Select(s => Deregister(s, g.Key, change))]
            )
            {
                Datacenter = g.Key.Datacenter,
                RollBack = [.. g.Select(s => Register(s, change))],
            });
    }

    private static (string, string, string) KeyOf(ExternalService service) =>
        (service.Agent.Datacenter, service.Agent.Name, service.Service.Id.ToLowerInvariant());

    private static StepAction Register(ExternalService service, TopologyChange change)
    {
        var body = Json(RegistrationKeys.Rename(service.Service.Definition));
        return HostCommands
            .For(service.Agent, change)
            .Curl(service.Agent, "/v1/agent/service/register", $"-X PUT -d {body}")
            ?? new Instruction(
                $"{service.Agent.Name} has no HTTP API: open ports.http or ports.https, and register "
                    + service.Service.Id
            );
    }

    private static StepAction Deregister(ExternalService service, Agent agent, TopologyChange change) =>
        HostCommands
            .For(agent, change)
            .Consul(
                agent,
                ["services", "deregister", "-id=" + service.Service.Id, .. Tenancy.Options(service.Service.Definition)]
            );

    /// <summary>As one word of a shell, in one line.</summary>
    private static string Json(MapValue body) =>
        Shell.Quote(string.Concat(JsonWriter.Write(body).ToString().Split('\n').Select(l => l.TrimStart())));
}
