using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the program that completes a machine of a pool at boot, with its unit and its two gates.</summary>
internal sealed class PoolEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Pool;

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host.Pool is not null)
            yield return new(
                $"{host.Unit}-boot",
                "Runs as root at boot. It fetches the secrets, and starts the agent."
            );
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (agent.Pool is null)
            yield break;
        var unit = agent.Install.Unit;
        var units = agent.Install.UnitDir;
        var script = agent.ScriptDir + "/consul-pool";
        var directories = AgentPaths.Directories(agent).Select(directory => directory.Path);
        var mounts = RequiredMounts.ListFor(agent, [agent.ScriptDir, .. directories]);
        var model = new PoolModel(agent.Name, unit, script, agent.Tls.GetsCertificate, mounts);
        yield return new HostFile(script, ScriptText.Load("consul_pool.py"), "0755", "root", "root");
        foreach (var gate in (string[])["ready", "retire"])
            yield return new HostFile(
                $"{agent.ScriptDir}/consul-{gate}",
                $"#!/bin/sh\n# {GeneratedComment.Text}\nexec {Shell.Word(script)} {gate} \"$@\"\n",
                "0755"
            );
        yield return new HostFile($"{units}/{unit}.service.d/consulgen-pool.conf", Render("boot-check.conf"));
        yield return new HostFile($"{units}/{unit}-boot.service", Render("boot.service"))
        {
            ExtraUnit = new($"{unit}-boot.service", ExtraUnitKind.Dedicated),
        };

        string Render(string name) => templates.Render(name, Systemd.Argument, model);
    }
}

/// <param name="Name">The pool's name.</param>
/// <param name="Unit">The agent's service.</param>
/// <param name="Script">The path of <c>consul-pool</c>.</param>
/// <param name="RequestsCertificate">Whether the agent uses <c>auto_encrypt</c>.</param>
/// <param name="Mounts">See <see cref="RequiredMounts"/>.</param>
internal sealed record PoolModel(
    string Name,
    string Unit,
    string Script,
    bool RequestsCertificate,
    IEnumerable<string> Mounts
) : ITemplateModel;
