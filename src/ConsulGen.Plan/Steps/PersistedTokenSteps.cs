namespace ConsulGen.Plan;

/// <summary>
/// With <c>acl.enable_token_persistence</c>, a token that was set over the API overrides the one in the files. Setting
/// an empty token and reloading the files removes it (agent/token/persistence.go; tried with 1.6.5 and 1.18.2).
/// </summary>
internal static class PersistedTokenSteps
{
    public static IEnumerable<Stage> Create(TopologyChange change)
    {
        var groups = HostGroups.Create(
            change.Agents.Where(a => !SlotsOf(a).IsEmpty),
            a => RemovePersisted(a, HostCommands.For(a.Agent, change)),
            _ => []
        );
        ImmutableArray<Step> steps =
        [
            .. groups.Select(g =>
                g.Step("Use the new tokens") with
                {
                    Notes =
                    [
                        "The agents still use tokens that were set over the API. Delete the old tokens only after "
                            + "this step.",
                    ],
                }
            ),
        ];
        return steps.IsEmpty ? [] : [new Stage("", "Tokens that were set over the API", steps) { IsOrdered = true }];
    }

    /// <summary>The changed keys of <c>acl.tokens</c> that the agent may have a persisted token for.</summary>
    public static ImmutableArray<string> SlotsOf(AgentChange change) =>
        change
            is
        {
            Old.Acl: { IsOn: true, PersistsTokens: true },
            New: { Acl: { IsOn: true, PersistsTokens: true } } next
        }
        && HttpApi.FromAgent(next) is not null
            ?
            [
                .. AclSettings.TokensToCreate.Where(t =>
                    change.Key("acl.tokens." + t) is { Old: not null, New: not null }
                ),
            ]
            : [];

    private static ImmutableArray<StepAction> RemovePersisted(AgentChange change, HostCommands commands) =>
        [
            .. SlotsOf(change)
                .Select(s =>
                    (
                        commands.Consul(change.Agent, "acl set-agent-token") is var set
                            ? set with
                            {
                                Text = $"{set.Text} {s} ''",
                            }
                            : set
                    )
                ),
            new ReloadAgent(ServiceManager.Reload(change.Agent)),
        ];
}
