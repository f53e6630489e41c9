using ConsulGen.Secrets;

namespace ConsulGen.Tests.SecretUpdates;

/// <param name="files">The text of each file by its path.</param>
/// <param name="prefix">Empty, or the path of a subdirectory with a slash at its end.</param>
internal sealed class MemoryDirectory(Dictionary<string, string> files, string prefix = "") : IReadOnlyDirectory
{
    public string Describe(string path = "") => $"secrets/{prefix}{path}".TrimEnd('/');

    public bool Has(string path) => files.ContainsKey(prefix + path) || ListBelow($"{prefix}{path}/").Any();

    public string? ReadText(string path) => files.GetValueOrDefault(prefix + path);

    public IEnumerable<string> ListFiles() => ListBelow(prefix).Where(path => path.Split('/').Length == 1);

    public IEnumerable<string> ListDirectories() =>
        ListBelow(prefix).Except(ListFiles()).Select(path => path.Split('/')[0]).Distinct();

    public IReadOnlyDirectory OpenDirectory(string name) =>
        name.Length == 0 ? this : new MemoryDirectory(files, $"{prefix}{name}/");

    private IEnumerable<string> ListBelow(string start) =>
        files.Keys.Where(path => path.StartsWith(start, StringComparison.Ordinal)).Select(path => path[start.Length..]);
}
