using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>An imported agent, with the blocks of an inventory.</summary>
/// <param name="Name">Unique in its datacenter.</param>
/// <param name="Address">The address that others use.</param>
/// <param name="Span">The file with most of its settings.</param>
public sealed record ImportedHost(string Name, string Datacenter, bool IsServer, string Address, SourceSpan Span)
{
    /// <summary>The files and the command that it comes from.</summary>
    public required FoundAgent Found { get; init; }

    public string? WanAddress { get; init; }

    public ScalarValue? NodeId { get; init; }

    /// <summary>All settings except services. Secrets are references.</summary>
    public MapValue Agent { get; init; } = MapValue.Empty;

    /// <summary>The service definitions, by id.</summary>
    public MapValue Services { get; init; } = MapValue.Empty;

    /// <summary>
    /// Whether the host runs Windows, judged by its data directory. ConsulGen can't configure such a host.
    /// </summary>
    public bool IsWindows => PortablePath.HasWindowsDrive(Agent.Text("data_dir") ?? "");

    /// <summary>The inventory's <c>consul</c> block.</summary>
    public MapValue Consul { get; init; } = MapValue.Empty;

    public MapValue Systemd { get; init; } = MapValue.Empty;

    public MapValue Supervisor { get; init; } = MapValue.Empty;

    public MapValue Environment { get; init; } = MapValue.Empty;

    /// <summary>The inventory's <c>tls</c> block.</summary>
    public MapValue Tls { get; init; } = MapValue.Empty;

    /// <summary>
    /// The host's name in Ansible's inventory, or null if the playbook finds the host by its name or address.
    /// </summary>
    public string? AnsibleName
    {
        get
        {
            if (Found.Facts.Text("ansible_name") is not { } name || name == Address)
                return null;
            var isOwnName = name == Name || name.StartsWith(Name + ".", StringComparison.Ordinal);
            return isOwnName ? null : name;
        }
    }
}

/// <summary>An agent's files and start command, as far as they were found.</summary>
/// <param name="Name">The name that its path contains. Null if there is none.</param>
public sealed record FoundAgent(ImportPath Location, string? Name, ImmutableArray<ConfigFile> Files)
{
    public Launch? Launch { get; init; }

    /// <summary>What install.sh writes in addition to a bundle's files.</summary>
    public BundledHost? Host { get; init; }

    /// <summary>What <c>collect.yml</c> has found out about it and its machine. Empty for copied files.</summary>
    public MapValue Facts { get; init; } = MapValue.Empty;

    /// <summary>The version that the user has named. It overrides the host's own, to try an upgrade.</summary>
    public ConsulVersion? GivenVersion { get; init; }

    /// <summary>The version of Consul, which decides how the files are merged. Null if it is unknown.</summary>
    public ConsulVersion? Version => GivenVersion ?? Host?.Version ?? ConsulVersion.Parse(Facts.Text("version") ?? "");

    /// <summary>Whether <c>collect.yml</c> has found its process.</summary>
    public bool IsRunning => Facts["args"] is ListValue { Items.IsEmpty: false };

    /// <summary>The file with the most settings.</summary>
    public SourceText Main =>
        (Files.FirstOrDefault(f => f.IsComplete) ?? Files.FirstOrDefault())?.Source
        ?? Launch?.Source
        ?? throw new InvalidOperationException("The agent has no file and no command.");

    /// <summary>Everything that configures the agent, in Consul's order (agent/config/builder.go).</summary>
    public IReadOnlyList<MapValue> Sources
    {
        get
        {
            var fragments = Launch?.Command.Fragments ?? [];
            var flags = Launch?.Command.Values ?? MapValue.Empty;
            if (Version is not null || Files.Concat(fragments).Any(f => f.Config["ui_config"] is not null))
                flags = OldNames.RenameUiKeys(flags, Version ?? ConsulVersion.Newest);
            return
            [
                FromFact("hostname", "node_name"),
                Launch?.Command.Lists ?? MapValue.Empty,
                .. Files.Select(f => f.Config),
                Host?.Secrets ?? MapValue.Empty,
                flags,
                .. fragments.Select(f => f.Config),
            ];
        }
    }

    /// <summary>One configuration that means the same to Consul as all <see cref="Sources"/> together.</summary>
    public MapValue Config
    {
        get
        {
            var config = ConfigMerge.Merge(OldNames.Translate(Sources, Version));
            // The collected key from the keyring wins, because Consul ignores `encrypt` once it has a keyring.
            if (config.Text("encrypt") != Facts.Text("gossip_key"))
                config = Merge.Maps(config, FromFact("gossip_key", "encrypt"));
            var isAbsolute = config.Text("data_dir")?.StartsWith('/') is true;
            return isAbsolute ? config : Merge.Maps(config, FromFact("data_dir", "data_dir"));
        }
    }

    private MapValue FromFact(string fact, string key) =>
        Facts.Find(fact) is { } entry ? MapValue.Sorted([entry with { Key = key }]) : MapValue.Empty;
}
