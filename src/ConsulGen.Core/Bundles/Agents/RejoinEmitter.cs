using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the service that brings a client back after it has lost all servers. Consul uses <c>retry_join</c> only at
/// its start, and gossip reconnects only to failed members that still have their address (tried with 1.21.4).
/// </summary>
internal sealed class RejoinEmitter : IAgentEmitter, ICachedEmitter
{
    public FileKind Kind => FileKind.Rejoin;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!agent.HasRejoinUnit)
            yield break;
        var model = new RejoinModel(agent, HttpApi.FromAgent(agent)!);
        var name = $"{model.Unit}-rejoin.service";
        var unit = new ExtraUnit(name, ExtraUnitKind.Dedicated);
        yield return new HostFile(model.Script, templates.Render("rejoin.sh", Shell.Word, model), "0755")
        {
            ExtraUnit = unit,
        };
        var text = templates.Render("rejoin.service", Systemd.Argument, model);
        yield return new HostFile($"{agent.Install.UnitDir}/{name}", text) { ExtraUnit = unit };
    }
}

internal sealed class RejoinModel(Agent agent, HttpApi api) : ITemplateModel
{
    public string Unit => agent.Install.Unit;

    public string User => agent.Install.User;

    public string Binary => agent.Install.Binary;

    public string Script => $"{agent.ScriptDir}/{Unit}-rejoin";

    /// <inheritdoc cref="RequiredMounts"/>
    public IEnumerable<string> Mounts => RequiredMounts.ListFor(agent, agent.ScriptDir);

    public bool IsPool => agent.Pool is not null;

    /// <inheritdoc cref="Pool.ReusesNames"/>
    public bool ReusesName => agent.Pool is { ReusesNames: true };

    /// <summary>The options with which <c>consul</c> reaches this agent.</summary>
    public IEnumerable<string> ApiOptions => api.Options();

    /// <summary><c>HOST/PORT</c> for each entry of <c>retry_join</c>. Empty if only Consul can resolve one.</summary>
    public IEnumerable<string> Servers
    {
        get
        {
            var entries = agent.RetryJoin!.Items.Select(JoinEntry.Parse).ToList();
            if (entries.Contains(null))
                return [];
            return entries.Select(entry => $"{entry!.Value.Host}/{entry.Value.Port ?? agent.Ports.SerfLan.Number}");
        }
    }
}
