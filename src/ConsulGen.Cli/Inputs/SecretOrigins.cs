using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <inheritdoc cref="ISecretOrigins"/>
/// <param name="output">The directory of the bundles.</param>
/// <param name="secrets">The directory of the secrets, or null for the default.</param>
internal sealed class SecretOrigins(GitSession git, string output, string? secrets = null) : ISecretOrigins
{
    private KnownSecrets? _known;

    public string? FindIgnorePattern(string path)
    {
        path = LinkPolicy.NameOf(path);
        return git.FindRepository(path)?.FindSharedIgnorePattern(path) is { } match
            ? $"the pattern `{match.Pattern.Truncate()}` at `{match.Position}`"
            : null;
    }

    public bool IgnoresBundle(Topology topology) =>
        FindIgnorePattern(Path.Join(output, topology.Name, Manifest.FileName)) is not null;

    public IEnumerable<(int Index, int Length, string Name)> FindClusterSecrets(Topology topology, string text)
    {
        _known ??= new KnownSecrets(topology, new LocalDirectory(secrets ?? SecretsDirectory.FindDefault(topology)));
        return _known.Find(text);
    }
}
