using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <inheritdoc cref="ISecretOrigins"/>
/// <param name="output">The directory of the bundles.</param>
/// <param name="secrets">The directory of the secrets, or null for the default.</param>
internal sealed class SecretOrigins(GitSession git, string output, string? secrets = null) : ISecretOrigins
{
    private KnownSecrets? _known;

    public Protection? FindProtection(string path) => GitProtection.Find(path, git);

    public bool MayHaveFilter(string path) => GitProtection.MayHaveFilter(path);

    public string? FindExposed(Topology topology, IEnumerable<string> paths, Protection origin)
    {
        var bundle = LinkPolicy.NameOf(Path.Join(output, topology.Name));
        if (git.FindRepository(bundle) is not { } repository)
            return paths.FirstOrDefault();
        var tracked = repository.ListTracked(bundle).Select(entry => entry.Path).ToHashSet();
        return paths.FirstOrDefault(path =>
        {
            var relative = repository.Relative(Path.Join(bundle, path));
            return GitProtection.Find(repository, relative, tracked.Contains)?.Covers(origin) is not true;
        });
    }

    public IEnumerable<(int Index, int Length, string Name)> FindClusterSecrets(Topology topology, string text)
    {
        _known ??= new KnownSecrets(topology, new LocalDirectory(secrets ?? SecretsDirectory.FindDefault(topology)));
        return _known.Find(text);
    }
}
