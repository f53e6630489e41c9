namespace ConsulGen.Plan;

/// <summary>
/// Adds the steps that build the bundles and copy each host's own files to it: the new ones, and the old ones for a
/// rollback. All later steps can then run on the hosts.
/// </summary>
internal sealed class CopySteps
{
    private readonly TopologyChange _change;
    private readonly Dictionary<(string Datacenter, string Name), HostChange> _hosts = [];
    private readonly List<Copy> _copies;
    private readonly HashSet<(bool IsOld, MachineId Machine)> _sharedMachines;
    private readonly HashSet<MachineId> _vacatedMachines;
    private readonly UnmanagedHostSteps _unmanaged;

    private CopySteps(TopologyChange change, List<Step> steps)
    {
        (_change, _unmanaged) = (change, new UnmanagedHostSteps(change));
        var hosts = change
            .Agents.Select(a => new HostChange(a.Old, a.New, a.MovesToOtherMachine))
            .Concat(change.LoadBalancers.Select(b => new HostChange(b.Old, b.New, b.MovesToOtherMachine)))
            .ToList();
        // Steps use the new name of a host that has one.
        foreach (var (host, both) in hosts.Select(h => (h.New, h)).Concat(hosts.Select(h => (h.Old, h))))
            if (host is not null)
                _hosts.TryAdd((host.Datacenter, host.Name), both);
        _vacatedMachines = [.. hosts.Select(h => h.Old).OfType<Host>().Select(h => h.MachineId)];
        _vacatedMachines.ExceptWith(
            hosts.Where(h => h.Old?.MachineId == h.New?.MachineId).Select(h => h.New?.MachineId ?? default)
        );
        _copies = [.. steps.SelectMany(CopiesFor).DistinctBy(c => (c.IsOld, c.Files.BundlePath, c.Machine.MachineId))];
        _sharedMachines =
        [
            .. _copies.CountBy(c => (c.IsOld, c.Machine.MachineId)).Where(m => m.Value > 1).Select(m => m.Key),
        ];
    }

    public static ImmutableArray<Stage> Insert(ImmutableArray<Stage> stages, TopologyChange change)
    {
        var steps = stages.SelectMany(s => s.Steps).ToList();
        return steps.Exists(NeedsBundle) ? new CopySteps(change, steps).Insert(stages, steps) : stages;
    }

    private static bool NeedsBundle(Step step) =>
        step.Actions.Concat(step.RollBack).Any(a => a is InstallFiles or WriteAcl);

    private static bool CreatesSecrets(Step step) => step.Actions is [CreateSecrets];

    private ImmutableArray<Stage> Insert(ImmutableArray<Stage> stages, List<Step> steps)
    {
        var first = stages.Index().First(s => s.Item.Steps.Any(t => NeedsBundle(t) || CreatesSecrets(t))).Index;
        var hasSecretsStep = steps.Exists(CreatesSecrets);
        var start = stages[..first].Sum(s => s.Steps.Length) + (hasSecretsStep ? 1 : 0);
        // The playbook copies the files itself, but leaves none for steps that a person does.
        var isInPlaybook = steps[start..(steps.FindLastIndex(NeedsBundle) + 1)].TrueForAll(s => s.IsInPlaybook);
        var early = _copies.FindAll(c => !IsLate(c));
        // `consulgen secrets` can replace secrets that a rollback needs, so the old files go first.
        var before = hasSecretsStep ? early.FindAll(c => c.IsOld) : early;
        var all = stages.Select(s => s with { Steps = [.. s.Steps.SelectMany(Expand)] }).ToList();
        if (before.Count > 0 || !hasSecretsStep)
        {
            var step = hasSecretsStep
                ? CreateStep("Copy the old files to the hosts, for a rollback", before, buildsNew: false, defines: true)
                : CreateStep("Copy the files to the hosts", before, buildsNew: true, defines: true);
            all.Insert(
                first,
                new Stage("", "Copy the files", [step with { IsInPlaybook = isInPlaybook && !hasSecretsStep }])
            );
        }

        return [.. all];

        IEnumerable<Step> Expand(Step step)
        {
            if (step.Actions.Any(a => a is InstallFiles) && CopiesFor(step).Where(IsLate).ToList() is [_, ..] late)
                yield return CreateStep("Copy the files to the new host", late, buildsNew: false, defines: false) with
                {
                    Notes = [DescribeTakeover(late)],
                    IsInPlaybook = step.IsInPlaybook,
                };
            foreach (var part in UseDirectories(step))
                yield return part;
            if (CreatesSecrets(step))
                yield return CreateStep(
                    "Copy the new files to the hosts",
                    early.FindAll(c => !c.IsOld),
                    buildsNew: true,
                    defines: before.Count == 0
                ) with
                {
                    IsInPlaybook = isInPlaybook,
                };
        }
    }

    private string DescribeTakeover(List<Copy> late) =>
        late is [{ Machine: var host }]
            ? $"{host.Name} takes over the address {host.Address} from "
                + $"{_change.Old.Hosts.First(h => h.MachineId == host.MachineId).Name}. Give it that address "
                + "now. To roll back, take the address away again."
            : "These hosts take over addresses that other hosts had until now. Give them those addresses now. To roll "
                + "back, take the addresses away again.";

    /// <param name="defines">Whether it defines the shell function, which later steps use too.</param>
    private Step CreateStep(string title, List<Copy> copies, bool buildsNew, bool defines)
    {
        var (paths, hasFunction) = (_change.Paths, _copies.Count > 0);
        ImmutableArray<StepAction> actions =
        [
            .. defines && hasFunction ? [new CopyBundle(Function())] : ImmutableArray<StepAction>.Empty,
            .. copies.Exists(c => c.IsOld) ? Build(paths.Old, "old") : [],
            .. buildsNew ? Build(paths.New, "new") : [],
            .. copies
                .GroupBy(c => (c.IsOld, Directory: DirectoryOf(c.Files, c.IsOld)))
                .OrderByDescending(g => g.Key.IsOld)
                .SelectMany(g =>
                    CopyLoops.Create(
                        [.. g.Select(c => ($"{c.Files.Datacenter}/{c.Files.Name}", c.Machine.Address))],
                        host => $"copy {(g.Key.IsOld ? paths.Old : paths.New).Bundle} {host} {g.Key.Directory}"
                    )
                )
                .Select(c => new CopyBundle(c, IsForHosts: true)),
        ];
        return new Step(copies.Count == 0 ? "Build the new bundle" : title, [], actions)
        {
            Notes =
                defines && hasFunction
                    ? ["`copy BUNDLE HOST ADDRESS DIR` sends a host's files over SSH. It replaces only `~root/DIR`."]
                    : [],
            Place = defines || copies.Count == 0 ? "your machine" : "your machine, in the shell that has `copy`",
        };
    }

    private static IEnumerable<StepAction> Build(InventoryPaths paths, string side)
    {
        if (!paths.IsSaved)
            yield return new Instruction($"save the {side} inventory as {paths.Inventory}");
        yield return new CopyBundle(paths.Build);
    }

    /// <summary>Its arguments are the bundle, DATACENTER/HOST, the address, and the directory on the host.</summary>
    private string Function()
    {
        var (old, next) = (SecretDirectories(_change.Old.Deployed), SecretDirectories(_change.New));
        var count = _copies.Count(c => (c.IsOld ? old : next).Contains(c.Files.BundlePath));
        var directory = $"{_change.Paths.Secrets}/hosts/$2";
        var secrets =
            count == 0 ? ""
            : count == _copies.Count ? $" -C {directory} ."
            : $" $(test -d {directory} && echo -C {directory} .)";
        return $"copy() {{ tar -cC $1 install.sh -C hosts/$2 .{secrets} | "
            + "ssh root@$3 \"rm -rf ${4:?}; mkdir $4; tar -xoC $4\"; }";

        static IReadOnlySet<string> SecretDirectories(Topology topology) =>
            topology.Hosts.Where(h => topology.RequiredSecrets.For(h).Count > 0).Select(h => h.BundlePath).ToHashSet();
    }

    private IEnumerable<Copy> CopiesFor(Step step)
    {
        var sides = step.Actions.Concat(step.RollBack).OfType<InstallFiles>().Select(i => i.FromOldBundle).Distinct();
        foreach (var isOld in sides)
            foreach (var name in step.Hosts)
                if (_hosts.GetValueOrDefault((step.Datacenter, name)) is { } host && host.Files(isOld) is { } files)
                {
                    // A machine that gets another address still has its old one.
                    yield return new Copy(files, isOld, host.Old ?? files, IsNewHost: host.Old is null);
                    if (host is { MovesToOtherMachine: true, New: { } next })
                        yield return new Copy(files, isOld, next, IsNewHost: false);
                }
    }

    /// <summary>Until another host has given up the address, it can belong to another machine.</summary>
    private bool IsLate(Copy copy) => copy.IsNewHost && _vacatedMachines.Contains(copy.Machine.MachineId);

    /// <summary>Hosts on the same machine need a directory each. Their agents have different units.</summary>
    private string DirectoryOf(Host files, bool isOld)
    {
        var host = _hosts[(files.Datacenter, files.Name)];
        Host?[] both = [host.Old, host.New];
        var isShared = both.Any(h => _sharedMachines.Contains((isOld, h?.MachineId ?? default)));
        var suffix = files is Agent agent ? agent.Install.Unit : $"{files.Datacenter}.{files.Name}";
        return Shell.Word(InstallFiles.DirectoryFor(isOld) + (isShared && suffix != "consul" ? "." + suffix : ""));
    }

    /// <summary>Splits the step if its hosts have their files in different directories.</summary>
    private IEnumerable<Step> UseDirectories(Step step)
    {
        if (!step.Actions.Concat(step.RollBack).Any(a => a is InstallFiles))
            return [step];
        var groups = step.Hosts.GroupBy(h => (Old: Find(h, isOld: true), New: Find(h, isOld: false))).ToList();
        return groups.Select(
            (group, i) =>
                step with
                {
                    Hosts = [.. group],
                    Actions = [.. step.Actions.Select(a => Use(a, group))],
                    RollBack = [.. step.RollBack.Select(a => Use(a, group))],
                    IsInPlaybook = step.IsInPlaybook && group.Key.New is not null,
                    WaitFor = i == groups.Count - 1 ? step.WaitFor : [],
                    Quorum = i == groups.Count - 1 ? step.Quorum : null,
                }
        );

        string? Find(string name, bool isOld) =>
            !step.Actions.Concat(step.RollBack).Any(a => a is InstallFiles i && i.FromOldBundle == isOld) ? ""
            : _hosts.GetValueOrDefault((step.Datacenter, name))?.Files(isOld) is { } files ? DirectoryOf(files, isOld)
            : null;

        StepAction Use(StepAction action, IGrouping<(string? Old, string? New), string> hosts) =>
            action is not InstallFiles install ? action
            : (install.FromOldBundle ? hosts.Key.Old : hosts.Key.New) is { } directory ? install.In(directory)
            : _unmanaged.Describe(install, step with { Hosts = [.. hosts] });
    }

    private sealed record HostChange(Host? Old, Host? New, bool MovesToOtherMachine)
    {
        /// <summary>Null if that bundle has no files for the host.</summary>
        public Host? Files(bool isOld) => (isOld ? Old : New) is { IsManaged: true } host ? host : null;
    }

    /// <param name="Files">The host in the bundle.</param>
    /// <param name="Machine">The host whose address gets the files.</param>
    private sealed record Copy(Host Files, bool IsOld, Host Machine, bool IsNewHost);
}
