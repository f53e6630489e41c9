using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>Knows secrets that have no telling form, by asking Git and the cluster's directory of secrets.</summary>
public interface ISecretOrigins
{
    /// <summary>Where the repository's own <c>.gitignore</c> ignores an untracked file. Null if it doesn't.</summary>
    string? FindIgnorePattern(string path);

    /// <summary>Whether Git ignores the bundle, so that nobody commits it.</summary>
    bool IgnoresBundle(Topology topology);

    /// <summary>The keys and tokens of the cluster in a text, each with its position and its name.</summary>
    IEnumerable<(int Index, int Length, string Name)> FindClusterSecrets(Topology topology, string text);
}
