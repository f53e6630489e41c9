using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>What the update of one cluster tells the user. No step of the update reads it.</summary>
internal sealed class UpdateLog(ClusterSecrets cluster)
{
    private readonly List<SecretChange> _changes = [];
    private readonly List<string> _warnings = [];

    public IReadOnlyList<SecretChange> Changes => _changes;

    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>How many of the changes need no deployment.</summary>
    public int LocalChanges { get; private set; }

    public void AddChange(SecretAction action, string kind, string name = "", string? reason = null) =>
        _changes.Add(new SecretChange(cluster.Directory, action, kind, name, reason));

    public void AddDropped(SecretReference reference)
    {
        AddChange(SecretAction.Dropped, "previous value", reference.Name);
        if (!IsKeptInCluster(reference))
            LocalChanges++;
    }

    public void AddWarning(string message) => _warnings.Add(message);

    /// <summary>Whether the cluster accepts a secret's previous value until it is dropped and deployed.</summary>
    private static bool IsKeptInCluster(SecretReference reference) =>
        reference.IsToken || reference == SecretReference.Ca || reference == SecretReference.ManagementToken;
}
