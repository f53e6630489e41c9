namespace ConsulGen.Plan;

/// <summary>Certificates, keys and ACL tokens that the new inventory needs, before install.sh needs them.</summary>
internal static class SecretsStage
{
    private const string GossipKey = "gossip key";
    private const string ManagementToken = "management token";

    public static IEnumerable<Stage> Build(TopologyChange change, ImmutableArray<FileChange> files)
    {
        ImmutableArray<Step> steps =
        [
            .. Create(change),
            .. CopyExternalTlsFiles(change),
            .. HasAcls(change.Old) && !change.Datacenters.Any(GetsTokenApi) ? Tokens(files, change.Paths) : [],
        ];
        return steps.IsEmpty ? [] : [new Stage("", "Secrets", steps) { IsOrdered = true }];
    }

    /// <summary>
    /// The first policies and tokens of a running datacenter. You can create them once all servers have ACLs and
    /// accept the tokens of <c>consulgen secrets</c>.
    /// </summary>
    public static IEnumerable<Stage> AfterServers(
        DatacenterChange datacenter,
        ImmutableArray<FileChange> files,
        ChangePaths paths
    )
    {
        var getsAcls = datacenter.KeptServers.Any(s =>
            s is { Old.Acl.IsOn: false, New.Acl: { IsOn: true, IsInPrimary: true } }
        );
        if (!getsAcls && !GetsTokenApi(datacenter))
            return [];
        ImmutableArray<Step> steps = [.. Tokens(files, paths)];
        return steps.IsEmpty ? [] : [new Stage("", "ACL tokens", steps)];
    }

    /// <summary>Whether the primary's servers upgrade from a release that can't create a given token.</summary>
    public static bool GetsTokenApi(DatacenterChange datacenter) =>
        datacenter.KeptServers.Any(s =>
            s is { Old: { Acl.IsOn: true } old, New: { Acl: { IsOn: true, IsInPrimary: true } } next }
            && Feature.ChosenTokenSecrets.IsAddedBetween(old.Version, next.Version)
        );

    private static bool HasAcls(Topology topology) => !AclDomain.In(topology).IsEmpty;

    private static IEnumerable<Step> Create(TopologyChange change)
    {
        var hosts = change
            .Agents.Where(a => a.New is { IsManaged: true } next && NeedsSecrets(a, next, change))
            .Select(a => a.Name)
            .ToImmutableArray();
        if (hosts.IsEmpty)
            yield break;
        var (before, after) = (SharedSecrets(change.Old), SharedSecrets(change.New));
        // Before Consul 1.5.0, the cluster has a management token, but the directory of secrets doesn't.
        var lacksToken = HasAcls(change.Old) && !before.Contains(ManagementToken);
        before = lacksToken ? before.Add(ManagementToken) : before;
        var first = string.Join(" and ", after.Except(before));
        yield return new Step(
            $"Create the missing secrets of {HostNames.Short(hosts)}",
            [],
            [new CreateSecrets(change.Paths, AreFirst: before.IsEmpty && first.Length > 0)]
        )
        {
            Notes =
            [
                .. lacksToken ? AskForManagementToken(change) : [],
                .. DescribeSharedSecrets(change, before, first),
            ],
        };
    }

    private static IEnumerable<string> AskForManagementToken(TopologyChange change) =>
        change.New.RequiredSecrets
            .Clusters.SelectMany(c => c.Values).Where(v => v is { Kind: SecretKind.ManagementToken, Definition: null })
            .Select(v => $"First save your management token as `{change.Paths.Secrets}/{v.Reference}`.");

    /// <param name="first">Shared secrets that the cluster doesn't have yet.</param>
    private static IEnumerable<string> DescribeSharedSecrets(
        TopologyChange change,
        ImmutableArray<string> existing,
        string first
    )
    {
        if (KeyringStage.RotatesKey(change))
        {
            existing = existing.Remove(GossipKey);
            var values = change.New.RequiredSecrets.Clusters.SelectMany(c => c.Values);
            if (values.FirstOrDefault(v => v.Kind == SecretKind.GossipKey)?.Definition is { Source: SecretSource.Environment, Text: var variable })
                yield return $"First export the new gossip key as `{variable}`. `consul keygen` prints one.";
        }

        var kept = existing is [_, .., var last]
            ? $"{string.Join(", ", existing[..^1])} and {last}"
            : string.Concat(existing);
        if (kept.Length > 0 && first.Length > 0)
            yield return $"Add `--new-cluster` to create the first {first}. The directory must already have the "
                + $"{kept} of this cluster.";
        else if (kept.Length > 0)
            yield return $"This keeps the existing {kept}."
                + (existing.Contains("CA") ? " That CA signs new certificates." : "");
    }

    /// <summary>Secrets that <c>consulgen secrets</c> creates only once for a cluster.</summary>
    private static ImmutableArray<string> SharedSecrets(Topology topology)
    {
        var required = topology.RequiredSecrets;
        var values = required.Clusters.SelectMany(c => c.Values).Select(v =>
            v.Kind switch
            {
                SecretKind.GossipKey => GossipKey,
                SecretKind.ManagementToken => ManagementToken,
                SecretKind.Password => "keepalived password",
                _ => null,
            }
        );
        return [.. values.Prepend(required.Clusters.Any(c => c.NeedsCa) ? "CA" : null).OfType<string>().Distinct()];
    }

    private static bool NeedsSecrets(AgentChange change, Agent next, TopologyChange all) =>
        NeedsCertificate(change, next)
        || SecretsOf(next).Except(change.Old is { } old ? SecretsOf(old) : [], StringComparer.Ordinal).Any()
        || (
            next.Acl.IsOn
            && (
                change.Old is not { Acl.IsOn: true } former
                || former.NodeName != next.NodeName
                || former.Datacenter != next.Datacenter
            )
        )
        || TokenFiles(next, all.New)
            .Except(change.Old is { } was ? TokenFiles(was, all.Old) : [], StringComparer.Ordinal)
            .Any();

    /// <summary>Paths on the host of the tokens that <c>consulgen secrets</c> creates.</summary>
    private static IEnumerable<string> TokenFiles(Agent agent, Topology topology) =>
        AclDomain
            .AgentTokenSecrets(agent, topology)
            .Select(s => agent.Secrets.GetValueOrDefault(s))
            .Where(s => s is { Source: SecretSource.File })
            .Select(s => s!.Text);

    /// <summary>The names of the agent's secrets, with the variable if they have one.</summary>
    private static IEnumerable<string> SecretsOf(Agent agent) =>
        SecretValue
            .NamesIn(agent.Config)
            .Concat(agent.Services.SelectMany(s => SecretValue.NamesIn(s.Definition)))
            .Select(name =>
                agent.Secrets.GetValueOrDefault(name) is { Source: SecretSource.Environment } secret
                    ? $"{name} {secret.Text}"
                    : name
            );

    private static bool NeedsCertificate(AgentChange change, Agent next) =>
        HasTlsFiles(next)
        && (
            change.Old is not { } old
            || !HasTlsFiles(old)
            // The servers created its certificate so far.
            || (TlsFiles.UsedBy(old).Certificates.IsEmpty && !TlsFiles.UsedBy(next).Certificates.IsEmpty)
            || old.Install.ConfigDir != next.Install.ConfigDir
            || !CertificateNames.ForAgent(old, []).SequenceEqual(CertificateNames.ForAgent(next, []))
        );

    private static bool HasTlsFiles(Agent agent) =>
        TlsFiles.UsedBy(agent) is { Cas.IsEmpty: false } or { Certificates.IsEmpty: false };

    /// <summary>Files that <c>consulgen secrets</c> doesn't create, such as those of another CA.</summary>
    private static IEnumerable<Step> CopyExternalTlsFiles(TopologyChange change) =>
        HostGroups
            .Create(
                change.Agents.Where(a =>
                    a.New is { IsManaged: true } next && !NeedsCertificate(a, next) && a.NewTlsFiles().Any()
                ),
                a => [.. a.NewTlsFiles().Select(f => new Instruction($"put the new file at {Shell.Word(f)}"))],
                _ => []
            )
            .Select(g => g.Step("Copy the new TLS files"));

    private static IEnumerable<Step> Tokens(ImmutableArray<FileChange> files, ChangePaths paths)
    {
        if (!files.Any(f => f.Kind != FileChangeKind.Removed && f.Path.StartsWith("acl/", StringComparison.Ordinal)))
            yield break;
        yield return new Step("Create the new ACL policies and tokens", [], [new WriteAcl(paths)])
        {
            Notes = ["The new bundle's README shows how to do this without Ansible."],
            IsInPlaybook = true,
        };
    }
}
