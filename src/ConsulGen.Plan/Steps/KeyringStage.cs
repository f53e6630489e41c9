namespace ConsulGen.Plan;

/// <summary>
/// Rotates the gossip key of running agents, which keep it in a keyring file. One command changes it in every federated
/// datacenter (Consul's documentation "Rotate gossip encryption keys").
/// </summary>
internal static class KeyringStage
{
    // Variables keep the keys out of the shell's history.
    private const string NewKey = "NEW_KEY";
    private const string OldKey = "OLD_KEY";

    public static bool RotatesKey(TopologyChange change) => ClustersWithNewKey(change).Any();

    /// <summary>Before agents get files with the new key.</summary>
    public static IEnumerable<Stage> InstallNewKey(TopologyChange change)
    {
        foreach (var (datacenter, health) in ClustersWithNewKey(change))
        {
            var counts = ExpectedKeyCounts(change, datacenter);
            yield return new Stage(
                datacenter,
                "Rotate the gossip key",
                [
                    new Step("Add the new gossip key", [health.Name], [KeyringCommand(health, "-install", NewKey)])
                    {
                        Datacenter = health.Datacenter,
                        Notes =
                        [
                            $"Run `read -rs {NewKey}`, and paste the new gossip key. Run `read -rs "
                                + $"{OldKey}`, and paste the key that `consul keyring -list` shows. Keep this shell "
                                + "open.",
                            "An agent that is off keeps the old key, and can't join later. Before you start it, delete "
                                + $"{KeyringOf(change, datacenter)} there.",
                        ],
                        WaitFor = [List(health, "-list", $"the new key has {counts}")],
                        RollBack = [KeyringCommand(health, "-remove", NewKey)],
                    },
                    new Step("Use the new gossip key", [health.Name], [KeyringCommand(health, "-use", NewKey)])
                    {
                        Datacenter = health.Datacenter,
                        // -list looks the same before and after -use.
                        WaitFor = health.CanListPrimaryKeys
                            ? [List(health, "-list-primary", $"the new key has {counts}")]
                            : [],
                        RollBack = [KeyringCommand(health, "-use", OldKey)],
                    },
                ]
            )
            {
                IsOrdered = true,
            };
        }
    }

    public static IEnumerable<Stage> RemoveOldKey(TopologyChange change)
    {
        foreach (var (datacenter, health) in ClustersWithNewKey(change))
            yield return new Stage(
                datacenter,
                "Remove the old gossip key",
                [
                    new Step(
                        "Remove the old gossip key",
                        [health.Name],
                        [KeyringCommand(health, "-remove", OldKey)]
                    )
                    {
                        Datacenter = health.Datacenter,
                        WaitFor = [List(health, "-list", "only the new key")],
                        RollBack = [KeyringCommand(health, "-install", OldKey)],
                    },
                ]
            )
            {
                IsOrdered = true,
            };
    }

    private static StepAction KeyringCommand(HealthCommands health, string option, string variable) =>
        health.Consul("keyring", $"{option} \"${variable}\"") with { NeedsInput = true };

    /// <summary>After agents that <see cref="FindAgentsWithWrongKey"/> returns got their files.</summary>
    public static IEnumerable<Stage> ReplaceStoredKeys(TopologyChange change)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var health = HealthCommands.ForDatacenter(datacenter, before: false);
            ImmutableArray<Step> steps =
            [
                .. FindAgentsWithWrongKey(datacenter)
                    .GroupBy(a => a.Agent.IsServer ? a.Name : "", StringComparer.Ordinal)
                    .SelectMany(agents => HostGroups.Create(agents, DeleteKeyring, _ => []))
                    .Select(g =>
                        g.Step("Delete the stored gossip key") with
                        {
                            Notes = ["Skip hosts that `consul members` on a server shows as alive."],
                            WaitFor = [.. health?.HaveStatus(g.Agents, "alive") ?? []],
                        }
                    ),
            ];
            if (!steps.IsEmpty)
                yield return new Stage(datacenter.Name, "Correct the gossip key", steps) { IsOrdered = true };
        }
    }

    /// <summary>
    /// Agents that get the key that a server already has. <c>consul keyring</c> can't reach them if their old key kept
    /// them from joining (github.com/hashicorp/consul issue 719).
    /// </summary>
    public static List<AgentChange> FindAgentsWithWrongKey(DatacenterChange datacenter) =>
        datacenter.KeptServers.FirstOrDefault(s => s.Key("encrypt") is null)?.Agent.GossipKey is { } key
            ? [.. datacenter.Agents.Where(a => HasNewKey(a) && TokensToCreate.IsSame(key, a.Agent.GossipKey))]
            : [];

    private static bool HasNewKey(AgentChange agent) =>
        agent.Key("encrypt") is { Old: not null, New: not null, Class: ChangeClass.NoEffect };

    private static ImmutableArray<StepAction> DeleteKeyring(AgentChange change) =>
        [
            new RunCommand($"rm -f -- {Shell.Word($"{change.Agent.DataDirectory}/serf")}/*.keyring")
            {
                NeedsInput = true,
            },
            ServiceManager.Restart(change.Agent),
        ];

    private static WaitCondition List(HealthCommands health, string option, string expected) =>
        WaitCondition.Create(health.Name, health.Consul("keyring", option), expected);

    /// <summary>
    /// Consul counts only agents that are up, so the plan says how many there should be: <c>[4/4] in dc1</c>.
    /// </summary>
    private static string ExpectedKeyCounts(TopologyChange change, string datacenter) =>
        string.Join(
            ", ",
            change
                .Old.Datacenters.Where(d => datacenter.Length == 0 || d.Name == datacenter)
                .Select(d =>
                    string.Create(CultureInfo.InvariantCulture, $"[{d.Agents.Length}/{d.Agents.Length}] in {d.Name}")
                )
        );

    private static string KeyringOf(TopologyChange change, string datacenter) =>
        string.Join(
            " or ",
            change
                .Old.Agents.Where(a =>
                    (datacenter.Length == 0 || a.Datacenter == datacenter) && a.DataDirectory is not null
                )
                .Select(a => $"{a.DataDirectory}/serf/*.keyring")
                .Distinct(StringComparer.Ordinal)
        );

    /// <summary>
    /// A staying server for each cluster with a new key. Federated datacenters are one cluster here, with an empty
    /// name.
    /// </summary>
    private static IEnumerable<(string Datacenter, HealthCommands Health)> ClustersWithNewKey(TopologyChange change)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (!datacenter.KeptServers.Any(HasNewKey) || FindAgentsWithWrongKey(datacenter).Count > 0)
                continue;
            if (HealthCommands.ForDatacenter(datacenter, before: false) is not { } health)
                continue;
            yield return (change.Old.AreSeparate ? datacenter.Name : "", health);
            if (!change.Old.AreSeparate)
                yield break;
        }
    }
}
