using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>What the update of one cluster tells the user. No step of the update reads it.</summary>
internal sealed class UpdateLog(ClusterSecrets cluster)
{
    private readonly List<SecretChange> _changes = [];
    private readonly List<string> _warnings = [];

    public IReadOnlyList<SecretChange> Changes => _changes;

    public IReadOnlyList<string> Warnings => _warnings;

    public void AddChange(SecretAction action, string kind, string name = "", string? reason = null) =>
        _changes.Add(new SecretChange(cluster.Directory, action, kind, name, reason));

    public void AddWarning(string message) => _warnings.Add(message);
}
