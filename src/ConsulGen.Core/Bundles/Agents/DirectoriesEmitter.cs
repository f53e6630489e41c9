using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the unit that creates an agent's directories on a host that only has a copy of <c>rootfs</c>. The agent's own
/// unit can't: systemd 252 runs none of its commands while a path of <c>ReadWritePaths</c> is missing.
/// </summary>
internal sealed class DirectoriesEmitter : IAgentEmitter, ICachedEmitter
{
    public const string Suffix = "-directories.service";

    public FileKind Kind => FileKind.Unit;

    public static bool IsRequired(Agent agent) =>
        agent is { Install.Systemd: true, Pool: null } && new DirectoriesModel(agent).Paths.Count > 0;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        if (!IsRequired(agent))
            return [];
        var text = templates.Render("directories.service", Systemd.Argument, new DirectoriesModel(agent));
        return [new HostFile($"{agent.Install.UnitDir}/{agent.Install.Unit}{Suffix}", text)];
    }
}

internal sealed class DirectoriesModel(Agent agent) : ITemplateModel
{
    private readonly List<HostDirectory> _owned = AgentPaths.ListCreatedAtStart(agent);

    /// <summary>A directory that must belong to the agent.</summary>
    /// <param name="ListCommand">Prints the names in the current directory that aren't the agent's.</param>
    public sealed record Directory(string Path, string Mode, string ListCommand) : ITemplateModel;

    public string Unit => agent.Install.Unit;

    public string User => agent.Install.User;

    public string Group => agent.Install.Group;

    /// <summary>All directories to create. Those for the unit's output stay with root.</summary>
    public List<string> Paths => [.. _owned.Select(one => one.Path).Union(AgentPaths.OutputDirectories(agent))];

    /// <inheritdoc cref="RequiredMounts"/>
    public IEnumerable<string> Mounts => RequiredMounts.List(Paths);

    public IEnumerable<Directory> Owned =>
        _owned.Select(one => new Directory(one.Path, one.Mode, AgentPaths.CreateListCommand(agent, one.Path)));
}
