using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>Knows secrets that have no telling form, by asking Git and the cluster's directory of secrets.</summary>
public interface ISecretOrigins
{
    /// <summary>How the repository's own files make Git ignore or encrypt a file. Null if they don't.</summary>
    Protection? FindProtection(string path);

    /// <summary>False if no filter can apply to a file. This answer needs no Git.</summary>
    bool MayHaveFilter(string path);

    /// <summary>The first of some files of the bundle that isn't protected like an origin. Null if all are.</summary>
    /// <param name="paths">From the top of the bundle. They needn't exist.</param>
    string? FindExposed(Topology topology, IEnumerable<string> paths, Protection origin);

    /// <summary>The keys and tokens of the cluster in a text, each with its position and its name.</summary>
    IEnumerable<(int Index, int Length, string Name)> FindClusterSecrets(Topology topology, string text);
}
