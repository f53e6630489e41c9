namespace ConsulGen.Cli;

/// <summary>The state of running clusters, as the bundle's <c>capture.sh</c> saves it.</summary>
internal sealed record CaptureInput(
    ImmutableArray<LiveMember> Members,
    ImmutableArray<ImmutableArray<LivePeer>> Rafts,
    ImmutableArray<LiveAgent> Agents
)
{
    /// <summary>More than any cluster prints.</summary>
    private const int MaxBytes = 64 * 1024 * 1024;

    /// <param name="members">One file per datacenter, like <paramref name="raft"/>.</param>
    /// <param name="agents">A directory, or null.</param>
    /// <exception cref="InputException">A file can't be read, or has other content.</exception>
    public static CaptureInput Read(IEnumerable<string> members, IEnumerable<string> raft, string? agents) =>
        new(
            [.. members.SelectMany(f => Read(f, Captures.Members))],
            [.. raft.Select(f => Read(f, Captures.Peers))],
            [.. AgentFiles(agents).Select(f => Read(f, text => Captures.Agent(Path.GetFileName(f), text)))]
        );

    /// <param name="directories">Directories that the script wrote, one per datacenter.</param>
    /// <exception cref="InputException">As <see cref="Read"/>.</exception>
    public static CaptureInput In(IReadOnlyCollection<string> directories)
    {
        var all = directories
            .Select(f =>
                Read(
                    [Path.Join(f, "members.txt")],
                    [Path.Join(f, "raft.txt")],
                    Path.Join(f, "agents") is var a && Directory.Exists(a) ? a : null
                )
            )
            .ToList();
        return new CaptureInput(
            [.. all.SelectMany(c => c.Members)],
            [.. all.SelectMany(c => c.Rafts)],
            [.. all.SelectMany(c => c.Agents)]
        );
    }

    private static IEnumerable<string> AgentFiles(string? directory)
    {
        if (directory is null)
            return [];
        if (!Directory.Exists(directory))
            throw new InputException($"There is no directory {directory}.");
        LinkPolicy.Check(directory);
        return Directory.GetFiles(directory, "*.json").Order(StringComparer.Ordinal);
    }

    private static T Read<T>(string file, Func<string, T> read)
    {
        var text = new UTF8Encoding(false).GetString(InputFile.Read(file, MaxBytes).Bytes);
        try
        {
            return read(text);
        }
        catch (CaptureException e)
        {
            throw new InputException($"Can't read {file}: {e.Message}");
        }
    }
}
