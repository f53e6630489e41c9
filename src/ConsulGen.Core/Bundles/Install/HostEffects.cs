using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A file of a host that is added, changed or removed.</summary>
/// <param name="Path">Absolute on the host, or a name in the host's directory of the bundle.</param>
/// <param name="Effect">What the agent or the proxy needs to use it. For a pool, a restart means new machines.</param>
public sealed record ChangedFile(string Path, FileKind Kind, FileEffect Effect)
{
    public bool IsRemoved { get; init; }

    /// <inheritdoc cref="HostFile.Keys"/>
    public ImmutableArray<string> Keys { get; init; } = [];

    /// <summary>Its path on this host's machine. Null for a file that only describes the host.</summary>
    public string? FindPathOn(Host host)
    {
        if (Path == SecretsTemplate.FileName && host is Agent agent)
            return agent.ResolveLinks(AgentPaths.SecretsFile(agent));
        return Path.StartsWith('/') ? Path : null;
    }
}

/// <summary>
/// Compares two versions of a host as <c>install.sh</c> does: by the restart hash and the effect of each file, which
/// <c>install.conf</c> lists. Neither inventory may have errors.
/// </summary>
public static class HostEffects
{
    /// <summary>
    /// The files in a host's directory of the bundle, by <see cref="ChangedFile.Path"/>. An unmanaged host has no
    /// directory, and gets the files that ConsulGen would put on it.
    /// </summary>
    public static Dictionary<string, HostFile> ListFiles(Host host, Topology topology) =>
        new HostPart(host, topology).List().ToDictionary(file => file.Path);

    /// <summary>
    /// The files that differ, in ordinal order of paths. <c>install.conf</c> and <c>setup.sh</c> describe the others,
    /// so they count only if they change alone.
    /// </summary>
    public static ImmutableArray<ChangedFile> CompareFiles(Host old, Topology before, Host next, Topology after) =>
        old is Agent oldAgent && next is Agent newAgent && HaveSameInputs(oldAgent, before, newAgent, after)
            ? []
            : RenderAndCompare(old, before, next, after);

    /// <summary>The lines of the agent's systemd unit that affect the running agent.</summary>
    public static ListValue ListDirectives(Agent agent, Topology topology)
    {
        var units = new SystemdEmitter().Emit(agent, topology.TemplatesFor(agent));
        var lines = units.SelectMany(unit => unit.Directives!.Split('\n'));
        if (RaftReplay.CanUseSocket(agent))
            lines = lines.Append($"Environment={new BindAddressModel(agent).Variable}");
        return ListValue.From(lines);
    }

    /// <summary>Whether only <c>install.sh</c> reads this file of a host, so that a bundle can lack it.</summary>
    public static bool IsForInstaller(string name) => name is InstallConf.FileName or SecretsTemplate.FileName;

    /// <summary>The effect of another text in one file of a host. An empty text stands for a missing file.</summary>
    /// <param name="path">The path on the host, or a name in the host's directory of the bundle.</param>
    public static FileEffect CompareTexts(Host host, Topology topology, string path, string old, string next)
    {
        var file = new HostPart(host, topology).Placed.Find(file => file.Path == path);
        if (file?.Directives is not null)
            return HostFile.FindEffect(ReadUnit(old), ReadUnit(next));
        if (host is not Agent agent || !IsConfiguration(agent, path))
            return file?.Effect ?? FileEffect.None;
        return ValueComparison.AreEqual(ReadSettings(old), ReadSettings(next)) ? FileEffect.Reload : FileEffect.Restart;

        HostFile ReadUnit(string text) => HostFile.CreateUnit(path, IniFile.Parse(text));

        MapValue ReadSettings(string text)
        {
            var config = ConfigText.Read(new SourceText(path, text), new FindingBag());
            return RestartSettings.Select(agent, config ?? MapValue.Empty);
        }
    }

    /// <summary>
    /// Whether an agent keeps its files, without rendering most of them. An <see cref="IAgentEmitter"/> sees only the
    /// agent and its templates, and the descriptions also see the <see cref="ClusterFacts"/>.
    /// </summary>
    internal static bool HaveSameInputs(Agent old, Topology before, Agent next, Topology after) =>
        AgentComparison.AreEqual(old, next)
        && before.TemplatesFor(old).IsSameAs(after.TemplatesFor(next))
        && ClusterFacts.ForAgent(old, before) == ClusterFacts.ForAgent(next, after)
        && EmitterCatalog.Hosts.All(emitter => emitter.Emit(old, before).SequenceEqual(emitter.Emit(next, after)));

    /// <inheritdoc cref="CompareFiles"/>
    internal static ImmutableArray<ChangedFile> RenderAndCompare(Host old, Topology before, Host next, Topology after)
    {
        var (oldPart, newPart) = (new HostPart(old, before), new HostPart(next, after));
        var changed = Compare(oldPart.ListContent(), newPart.ListContent());
        if (changed.Count == 0)
            changed = Compare(oldPart.ListDescriptions(), newPart.ListDescriptions());
        var hasNewHash = changed.Exists(f => f.Kind == FileKind.Agent) && ChangesRestartHash(oldPart, newPart);
        return [.. changed.Select(file => Restarts(file) ? file with { Effect = FileEffect.Restart } : file)];

        bool Restarts(ChangedFile file) =>
            (next.Pool is not null && file.Kind != FileKind.PoolPorts) || (file.Kind == FileKind.Agent && hasNewHash);
    }

    private static List<ChangedFile> Compare(IEnumerable<HostFile> old, IEnumerable<HostFile> next)
    {
        var oldFiles = old.ToDictionary(file => file.Path);
        var changed = new List<ChangedFile>();
        foreach (var file in next)
            if (!oldFiles.Remove(file.Path, out var former) || former != file)
                changed.Add(Describe(file, HostFile.FindEffect(former, file)));
        foreach (var file in oldFiles.Values)
            changed.Add(Describe(file, HostFile.FindEffect(file, null)) with { IsRemoved = true });
        changed.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
        return changed;

        static ChangedFile Describe(HostFile file, FileEffect effect) =>
            new(file.Path, file.Kind, effect) { Keys = file.Keys };
    }

    private static bool ChangesRestartHash(HostPart old, HostPart next) =>
        (old.Revealed, next.Revealed) is (Agent oldAgent, Agent newAgent)
        && RestartHash.Compute(oldAgent) != RestartHash.Compute(newAgent);

    /// <summary>Whether the agent reads this file as a part of its configuration.</summary>
    public static bool IsConfiguration(Agent agent, string path)
    {
        var isInDirectory = path == $"{agent.Install.ConfigDir}/{Path.GetFileName(path)}";
        return path == SecretsTemplate.FileName || (isInDirectory && Path.GetExtension(path) is ".hcl" or ".json");
    }
}
