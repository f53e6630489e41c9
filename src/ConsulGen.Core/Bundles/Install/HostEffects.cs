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
    public static Dictionary<string, HostFile> ListFiles(Host host, Topology topology)
    {
        var files = host.IsManaged
            ? BundleBuilder.RenderDirectory(host, topology, isForReview: false)
            : BundleBuilder.PlacedFiles(BundleBuilder.InlinePlaintextSecrets(host, topology), topology);
        return files.ToDictionary(file => file.Path);
    }

    /// <summary>The files that differ, in ordinal order of paths.</summary>
    public static ImmutableArray<ChangedFile> CompareFiles(Host old, Topology before, Host next, Topology after)
    {
        var oldFiles = ListFiles(old, before);
        var newFiles = ListFiles(next, after);
        var changed = ImmutableArray.CreateBuilder<ChangedFile>();
        foreach (var path in oldFiles.Keys.Union(newFiles.Keys).Order(StringComparer.Ordinal))
        {
            var oldFile = oldFiles.GetValueOrDefault(path);
            var newFile = newFiles.GetValueOrDefault(path);
            if (oldFile == newFile)
                continue;
            var kind = (newFile ?? oldFile)!.Kind;
            var effect = HostFile.FindEffect(oldFile, newFile);
            var isInImage = next.Pool is not null && kind != FileKind.PoolPorts;
            if (isInImage || (kind == FileKind.Agent && ChangesRestartHash(old, before, next, after)))
                effect = FileEffect.Restart;
            changed.Add(new ChangedFile(path, kind, effect) { IsRemoved = newFile is null });
        }

        return changed.ToImmutable();
    }

    /// <summary>The lines of the agent's systemd unit that affect the running agent.</summary>
    public static ListValue ListDirectives(Agent agent, Topology topology)
    {
        var canShare = !topology.Templates.ReplacesHostFiles;
        return canShare ? topology.Alike.Share(agent, Read).Lines : Read(agent).Lines;

        Directives Read(Agent target)
        {
            var units = new SystemdEmitter().Emit(target, topology.TemplatesFor(target));
            var lines = units.SelectMany(unit => unit.Directives!.Split('\n'));
            if (RaftReplay.CanUseSocket(target))
                lines = lines.Append($"Environment={new BindAddressModel(target).Variable}");
            return new(ListValue.From(lines));
        }
    }

    /// <summary>Whether only <c>install.sh</c> reads this file of a host, so that a bundle can lack it.</summary>
    public static bool IsForInstaller(string name) => name is InstallConf.FileName or SecretsTemplate.FileName;

    /// <summary>The effect of another text in one file of a host. An empty text stands for a missing file.</summary>
    /// <param name="path">The path on the host, or a name in the host's directory of the bundle.</param>
    public static FileEffect CompareTexts(Host host, Topology topology, string path, string old, string next)
    {
        var file = BundleBuilder.PlacedFiles(host, topology).Find(file => file.Path == path);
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

    private static bool ChangesRestartHash(Host old, Topology before, Host next, Topology after) =>
        BundleBuilder.InlinePlaintextSecrets(old, before) is Agent oldAgent
        && BundleBuilder.InlinePlaintextSecrets(next, after) is Agent newAgent
        && RestartHash.Compute(oldAgent, before) != RestartHash.Compute(newAgent, after);

    private static bool IsConfiguration(Agent agent, string path)
    {
        var isInDirectory = path == $"{agent.Install.ConfigDir}/{Path.GetFileName(path)}";
        return path == SecretsTemplate.FileName || (isInDirectory && Path.GetExtension(path) is ".hcl" or ".json");
    }

    private sealed record Directives(ListValue Lines);
}
