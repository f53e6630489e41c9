using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>The options of <see cref="InventoryCompiler.Compile"/>.</summary>
public sealed record CompileOptions
{
    /// <summary>The set of rules, with their severities.</summary>
    public Profile Profile { get; init; } = Profile.Default;

    /// <summary>
    /// Whether to run the lint rules. Without them, findings include only mistakes that affect the topology, such as
    /// unknown keys.
    /// </summary>
    public bool Lint { get; init; } = true;

    /// <summary>Exports the hosts of <c>hosts_from</c> from Ansible again. Null reads the committed export.</summary>
    public AnsibleExporter? ExportHosts { get; init; }

    /// <summary>Checks the inventory's files for what must stay out of Git. Null checks only the bundle.</summary>
    public ISecretOrigins? SecretOrigins { get; init; }

    /// <summary>Other inventories, whose agents must not have the addresses and ports of this one's.</summary>
    public IReadOnlyList<Topology> OtherClusters { get; init; } = [];
}
