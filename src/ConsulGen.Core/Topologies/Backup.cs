using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>How often a server saves a snapshot of its datacenter, and where.</summary>
public sealed record Backup(SourceSpan Span)
{
    /// <summary>The placeholder in <see cref="After"/> that stands for the path of the snapshot.</summary>
    public const string FilePlaceholder = "file";

    /// <summary>The inventory's block, after placeholders are expanded.</summary>
    public MapValue Source { get; init; } = MapValue.Empty;

    /// <summary>The minutes between two snapshots, at least 1.</summary>
    public int EveryMinutes { get; init; } = 60;

    /// <summary>
    /// The age at which the last backup is late: three intervals. A change of the leader can skip two.
    /// </summary>
    public int MaxAgeSeconds => EveryMinutes * 60 * 3;

    /// <summary>The number of snapshots that a host keeps.</summary>
    public int Keep { get; init; } = 24;

    public string Dir { get; init; } = "/var/lib/consul-backup";

    /// <summary>Path on the host. Null if no token is needed.</summary>
    public string? TokenFile { get; init; }

    /// <summary>
    /// The directory from which the node exporter reads text files. The default is that of Debian's package.
    /// </summary>
    public string TextfileDir { get; init; } = "/var/lib/prometheus/node-exporter";

    /// <summary>Whether all servers save snapshots, not only the leader.</summary>
    public bool OnEveryServer { get; init; }

    /// <summary>A program and its arguments, to run after each snapshot. Empty if there is none.</summary>
    public ImmutableArray<string> After { get; init; } = [];

    /// <summary>Adds the file for the token that ConsulGen creates, unless the inventory names one.</summary>
    internal Backup WithDefaultToken(Agent agent) =>
        TokenFile is null && agent.IsServer && agent.Acl.IsOn && agent.Version.Has(Feature.ChosenTokenSecrets)
            ? this with { TokenFile = agent.Install.ConfigDir + "/backup.token" }
            : this;

    /// <summary>The position of a key in the block, or of the block if the key isn't set.</summary>
    public SourceSpan SpanOf(string key) => Source[key]?.Span ?? Span;
}
