namespace ConsulGen.Plan;

/// <summary>
/// Steps for load balancers and Prometheus. They come after the agents whose addresses and ports they use.
/// </summary>
internal static class LoadBalancerStage
{
    private const string PrometheusDirectory = "prometheus/";
    private const string PrometheusMachine = "the machine of Prometheus";

    public static IEnumerable<Stage> Balancers(TopologyChange change, string datacenter)
    {
        var changed = change
            .LoadBalancers.Where(b =>
                b.Balancer.Datacenter == datacenter && b is not { Old: not null, New: not null, Keys.IsEmpty: true }
            )
            .ToList();
        ImmutableArray<Step> steps =
        [
            // install.sh checks the proxy's files before the proxy reads them, and restores the old ones if they are
            // wrong.
            .. changed
                .Where(b => b.New is not null)
                .Select(b => new Step(
                    b.Old is null ? $"Add load balancer {b.Balancer.Name}"
                        : b.Old.Address == b.Balancer.Address ? $"Update load balancer {b.Balancer.Name}"
                        : $"Move load balancer {b.Balancer.Name} to {b.Balancer.Address}",
                    [b.Balancer.Name],
                    [.. Commands(b, change), .. FirewallStage.LoadBeside(b.Balancer, change)]
                )
                {
                    WaitFor = [WaitForListeners(b.Balancer)],
                    RollBack = [.. RollBack(b, change)],
                }),
            .. changed
                .Where(b => b.New is null)
                .Select(b => (b.Balancer.Name, Switched(b, change).Gone))
                // If other load balancers share the proxy, their step removes the listener.
                .Where(b => b.Gone.Count > 0)
                .Select(b => new Step(
                    $"Remove load balancer {b.Name}",
                    [b.Name],
                    [new Instruction("point the programs that use it to another address"), Disable(b.Gone)]
                )
                {
                    RollBack = [Enable(b.Gone)],
                }),
        ];
        return steps.IsEmpty ? [] : [new Stage(datacenter, "Load balancers", steps)];
    }

    public static IEnumerable<Stage> Prometheus(TopologyChange change, ImmutableArray<FileChange> files)
    {
        var changed = files.Where(f => f.Path.StartsWith(PrometheusDirectory, StringComparison.Ordinal)).ToList();
        var ca = CaToCopy(change);
        if (changed.Count == 0 && ca is null)
            return [];
        if (changed.Count > 0 && changed.TrueForAll(f => f.Kind == FileChangeKind.Removed))
            return
            [
                new Stage(
                    "",
                    "Prometheus",
                    [
                        new Step(
                            "Remove the cluster from Prometheus",
                            [],
                            [
                                new Instruction(
                                    "remove the old bundle's `prometheus/` from the configuration of Prometheus"
                                ),
                                "systemctl reload prometheus",
                            ]
                        )
                        {
                            Place = PrometheusMachine,
                            RollBack =
                            [
                                new Instruction($"copy `{PrometheusDirectory}` of the old bundle to Prometheus"),
                                "systemctl reload prometheus",
                            ],
                        },
                    ]
                ),
            ];
        var step = new Step(
            "Update Prometheus",
            [],
            [
                .. ca is null
                    ? ImmutableArray<StepAction>.Empty
                    : [new Instruction($"copy the CA of the agents to {ca}")],
                .. changed.Count == 0
                    ? ImmutableArray<StepAction>.Empty
                    : [new Instruction($"copy `{PrometheusDirectory}` of the new bundle to Prometheus")],
                "promtool check config /etc/prometheus/prometheus.yml",
                "systemctl reload prometheus",
            ]
        )
        {
            Place = PrometheusMachine,
            WaitFor = [new WaitCondition(Targets(change.New))],
            RollBack =
            [
                new Instruction($"copy `{PrometheusDirectory}` of the old bundle to Prometheus"),
                "systemctl reload prometheus",
            ],
        };
        return [new Stage("", "Prometheus", [step])];
    }

    /// <summary>
    /// Where Prometheus needs the agents' new CA. Without the file, it drops the job and no alert fires.
    /// </summary>
    private static string? CaToCopy(TopologyChange change)
    {
        if (
            change.New.Monitoring is not { ScrapeAgents: true } monitoring
            || ScrapeTls.Ca(monitoring, change.New.Agents) is not { } path
        )
            return null;
        var isNew =
            change.Old.Monitoring is not { ScrapeAgents: true } old || ScrapeTls.Ca(old, change.Old.Agents) != path;
        return
            isNew
            || change.Agents.Any(a =>
                a is { Old: { } was, New: { } next }
                && !TlsFiles.UsedBy(was).Cas.SequenceEqual(TlsFiles.UsedBy(next).Cas)
            )
            ? path
            : null;
    }

    private static string Targets(Topology topology)
    {
        var agents = topology.Monitoring is { ScrapeAgents: true }
            ? topology.Agents.Count(a => MetricsPort.Find(a) is not null)
            : 0;
        return agents == 0
            ? "every target is up"
            : $"Prometheus shows {Quantity.Format(agents, "agent")} as targets, all up";
    }

    private static IEnumerable<StepAction> Commands(LoadBalancerChange change, TopologyChange whole)
    {
        var (gone, come) = Switched(change, whole);
        foreach (
            var other in whole.LoadBalancers.Where(b =>
                b.New is null && b.Balancer.MachineId == change.Balancer.MachineId
            )
        )
            yield return new Instruction($"point the programs that use {other.Balancer.Name} to another address");
        // The step of another load balancer on the machine has stopped these units already.
        gone.RemoveAll(
            whole
                .LoadBalancers.TakeWhile(b => b != change)
                .Where(b => b.New is not null && b.Old?.MachineId == change.Old?.MachineId)
                .SelectMany(b => Units(b.Old))
                .Contains
        );
        // Two proxies can't use the same ports, and a firewall stays active without its file.
        if (gone.Count > 0)
            yield return Disable(gone);
        if (change.Old is { } was && was.Address != change.Balancer.Address && Address.IsIP(change.Balancer.Address))
            yield return HostCommands.MoveTo(change.Balancer, change.MovesToOtherMachine);
        yield return HostCommands.Install;
        foreach (var instruction in FirewallStage.RemoveRules(change.Old, change.Balancer))
            yield return instruction;
    }

    private static IEnumerable<StepAction> RollBack(LoadBalancerChange change, TopologyChange whole)
    {
        var (gone, come) = Switched(change, whole);
        if (come.Count > 0)
            yield return Disable(come);
        if (change.Old is null)
            yield break;
        if (change.MovesToOtherMachine)
            yield return HostCommands.MoveTo(change.Old, isOtherMachine: true);
        foreach (var command in HostCommands.UndoInstall)
            yield return command;
        foreach (var instruction in FirewallStage.RemoveRules(change.Balancer, change.Old))
            yield return instruction;
    }

    /// <summary>The units that stop and that start on the host.</summary>
    private static (List<string> Gone, List<string> Come) Switched(LoadBalancerChange change, TopologyChange whole)
    {
        var (before, after) = (Units(change.Old), Units(change.New));
        // If the load balancer moves, the old machine stops all units and the new one starts them.
        var kept = change.MovesToOtherMachine ? [] : before.Intersect(after).ToList();
        return (
            [.. before.Except(kept).Except(Others(change.Old, whole.New))],
            [.. after.Except(kept).Except(Others(change.New, whole.Old))]
        );

        // Other load balancers on the machine use the same proxy.
        IEnumerable<string> Others(LoadBalancer? one, Topology topology) =>
            one is null
                ? []
                : topology
                    .LoadBalancers.Where(b => b.MachineId == one.MachineId && b.BundlePath != one.BundlePath)
                    .SelectMany(Units);
    }

    private static IEnumerable<string> Units(LoadBalancer? balancer) =>
        balancer is null ? []
        : new FirewallUnit(balancer).Service is { } service ? [.. balancer.Units, service]
        : balancer.Units;

    private static WaitCondition WaitForListeners(LoadBalancer balancer)
    {
        var endpoints = balancer.Listeners.Select(l => Address.WithPort(balancer.Address, l.Port)).Distinct().ToList();
        return new(
            endpoints.Count == 0
                ? $"{balancer.Software} runs"
                : $"{balancer.Software} accepts connections at {string.Join(", ", endpoints)}"
        );
    }

    private static RunCommand Disable(IEnumerable<string> units) =>
        new("systemctl disable --now " + string.Join(' ', units));

    private static RunCommand Enable(IEnumerable<string> units) =>
        new("systemctl enable --now " + string.Join(' ', units));
}
