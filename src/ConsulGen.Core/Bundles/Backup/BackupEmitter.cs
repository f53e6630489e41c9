using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Snapshots of a datacenter. Each server has the script. A systemd timer runs it, or cron if supervisor runs the
/// agents.
/// </summary>
internal sealed class BackupEmitter : IAgentEmitter
{
    public ImmutableArray<string> Keys { get; } = ["backup"];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent { ActiveBackup: not null })
            yield return new($"{host.Unit}-backup", "Saves snapshots on a schedule, while its server is the leader.");
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (agent.ActiveBackup is not { } backup || HttpApi.FromAgent(agent) is not { } api)
            yield break;
        var model = new BackupModel(agent, backup, api);
        yield return new HostFile(model.Script, templates.Render("backup.sh", Shell.Quote, model), "0755");
        if (agent.Install.Systemd)
        {
            var unit = $"{agent.Install.UnitDir}/{model.Unit}-backup";
            yield return new HostFile(unit + ".service", templates.Render("backup.service", Systemd.Argument, model));
            yield return new HostFile(unit + ".timer", templates.Render("backup.timer", Systemd.Argument, model))
            {
                ExtraUnit = new($"{model.Unit}-backup.timer", ExtraUnitKind.Dedicated),
            };
        }
        else if (model.CronTimes is not null)
        {
            // Replace dots, because cron ignores a file with a dot in its name.
            var path = $"/etc/cron.d/{model.Unit.Replace('.', '_')}-backup";
            yield return new HostFile(path, templates.Render("backup.cron", Shell.Word, model));
        }
    }
}

internal sealed class BackupModel(Agent agent, Backup backup, HttpApi api) : ITemplateModel
{
    public string NodeName => agent.Name;

    public string Datacenter => agent.Datacenter;

    public string Unit => agent.Install.Unit;

    public string Binary => agent.Install.Binary;

    public string Script => agent.Install.BackupScript;

    public string Dir => backup.Dir;

    /// <inheritdoc cref="RequiredMounts"/>
    public IEnumerable<string> Mounts =>
        RequiredMounts.ListFor(agent, agent.ScriptDir, Dir, TextfileDir, RequiredMounts.ParentOf(backup.TokenFile));

    public int Keep => backup.Keep;

    public bool OnEveryServer => backup.OnEveryServer;

    /// <summary>The path of the token's file on the host. Empty without ACLs.</summary>
    public string TokenFile => backup.TokenFile ?? "";

    public string TextfileDir => backup.TextfileDir;

    /// <summary>
    /// Whether the server is in a pool. The script then records its success in Consul, because the engine can't look at
    /// a pool's disks.
    /// </summary>
    public bool IsInPool => agent.Pool is not null;

    public int EveryMinutes => backup.EveryMinutes;

    /// <summary>The words of <c>backup.after</c>. Each is split where the snapshot's path belongs.</summary>
    public IEnumerable<IEnumerable<string>> After =>
        backup.After.Select(word => word.Split($"${{{Backup.FilePlaceholder}}}"));

    /// <summary>The five fields of a crontab. Null if cron can't run at this interval.</summary>
    public string? CronTimes => CronTime.FromMinutes(backup.EveryMinutes);

    /// <summary>The options with which <c>consul</c> reaches this agent.</summary>
    public IEnumerable<string> ApiOptions => api.Options();
}
