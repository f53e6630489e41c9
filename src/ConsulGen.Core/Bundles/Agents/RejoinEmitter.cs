using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the service that brings a client back after it has lost all servers. Consul uses <c>retry_join</c> only at
/// its start, and gossip reconnects only to failed members that still have their address (tried with 1.21.4).
/// </summary>
internal sealed class RejoinEmitter : IAgentEmitter
{
    public ImmutableArray<string> Keys { get; } = ["rejoin"];

    public IEnumerable<OptionalFile> OptionalFiles =>
        [
            new(
                Agent.RejoinTemplates,
                host => host is Agent { HasRejoinUnit: true },
                "a client that has lost all servers doesn't join again by itself"
            ),
        ];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent { HasRejoinUnit: true })
            yield return new(
                $"{host.Unit}-rejoin",
                "Runs as root. It restarts the agent when that has lost all servers."
            );
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!agent.HasRejoinUnit)
            yield break;
        var model = RejoinModel.FromAgent(agent);
        var name = $"{model.Unit}-rejoin.service";
        var unit = new ExtraUnit(name, ExtraUnitKind.Dedicated);
        yield return new HostFile(model.Script, templates.RenderOnce("rejoin.sh", Shell.Word, model), "0755")
        {
            ExtraUnit = unit,
        };
        var text = templates.RenderOnce("rejoin.service", Systemd.Argument, model);
        yield return new HostFile($"{agent.Install.UnitDir}/{name}", text) { ExtraUnit = unit };
    }
}

/// <param name="Mounts">See <see cref="RequiredMounts"/>.</param>
/// <param name="ReusesName">See <see cref="Pool.ReusesNames"/>.</param>
/// <param name="ApiOptions">The options with which <c>consul</c> reaches this agent.</param>
/// <param name="Servers"><c>HOST/PORT</c> for each entry of <c>retry_join</c>. Empty if only Consul can resolve
/// one.</param>
internal sealed record RejoinModel(
    string Unit,
    string User,
    string Binary,
    string Script,
    EquatableList<string> Mounts,
    bool IsPool,
    bool ReusesName,
    EquatableList<string> ApiOptions,
    EquatableList<string> Servers
) : ITemplateModel
{
    public static RejoinModel FromAgent(Agent agent) =>
        new(
            agent.Install.Unit,
            agent.Install.User,
            agent.Install.Binary,
            $"{agent.ScriptDir}/{agent.Install.Unit}-rejoin",
            [.. RequiredMounts.ListFor(agent, agent.ScriptDir)],
            IsPool: agent.Pool is not null,
            ReusesName: agent.Pool is { ReusesNames: true },
            [.. HttpApi.FromAgent(agent)!.Options()],
            [.. ListServers(agent)]
        );

    private static IEnumerable<string> ListServers(Agent agent)
    {
        var entries = agent.RetryJoin!.Items.Select(JoinEntry.Parse).ToList();
        if (entries.Contains(null))
            return [];
        return entries.Select(entry => $"{entry!.Value.Host}/{entry.Value.Port ?? agent.Ports.SerfLan.Number}");
    }
}
