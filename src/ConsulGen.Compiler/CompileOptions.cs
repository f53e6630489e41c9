using ConsulGen.Core.Inventories;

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

    /// <summary>
    /// Leaves the checks of rendered files to a caller that renders the bundle anyway. It must then call
    /// <see cref="Compilation.FinishChecks"/> before it reports anything, or changes a file.
    /// </summary>
    public bool DefersFileChecks { get; init; }
}
