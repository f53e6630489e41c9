using System.Collections.Concurrent;

namespace ConsulGen.Cli;

/// <summary>
/// The repositories that one command reads, so that its parts share Git's answers and processes. The answers stay
/// true, because ConsulGen changes neither commits nor the index. It is thread-safe.
/// </summary>
internal sealed class GitSession : IDisposable
{
    private readonly ConcurrentDictionary<string, GitRepository> _repositories = [];

    /// <summary>The innermost work tree that contains a path, which needn't exist. Null if there is none.</summary>
    public GitRepository? FindRepository(string path) =>
        LinkPolicy.WorkTreeOf(path) is { } root ? _repositories.GetOrAdd(root, _ => new(root, this)) : null;

    public void Dispose()
    {
        foreach (var repository in _repositories.Values)
            repository.Dispose();
    }
}
