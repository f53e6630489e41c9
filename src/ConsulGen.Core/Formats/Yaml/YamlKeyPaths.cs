using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Finds the keys that lead to a position in a YAML file.</summary>
public sealed class YamlKeyPaths
{
    private readonly (int Line, int Column)[] _positions;
    private readonly KeyPath[] _paths;

    /// <param name="root">The whole file. Without it, no position has a key.</param>
    public YamlKeyPaths(YamlMapping? root)
    {
        var found = new Dictionary<(int, int), KeyPath>();
        if (root is not null)
            Collect(root, null, found);
        (_positions, _paths) = ([.. found.Keys], [.. found.Values]);
        Array.Sort(_positions, _paths);
    }

    /// <summary>The keys from the top of the file, without the indexes of lists. Empty before the first key.</summary>
    public IEnumerable<string> Find(SourceSpan span)
    {
        var index = Array.BinarySearch(_positions, (span.Line, span.Column));
        var keys = new Stack<string>();
        var nearest = _paths.ElementAtOrDefault(index >= 0 ? index : ~index - 1);
        for (var path = nearest; path is not null; path = path.Parent)
            keys.Push(path.Key);
        return keys;
    }

    private static void Collect(YamlNode node, KeyPath? path, Dictionary<(int, int), KeyPath> found)
    {
        if (node is YamlMapping mapping)
        {
            foreach (var (key, value) in mapping.Written)
            {
                var child = new KeyPath(path, key.Text);
                found.TryAdd((key.Span.Line, key.Span.Column), child);
                Collect(value, child, found);
            }
        }
        else if (node is YamlSequence list)
        {
            foreach (var item in list.Items)
                Collect(item, path, found);
        }

        if (path is not null)
            found.TryAdd((node.Span.Line, node.Span.Column), path);
    }

    private sealed record KeyPath(KeyPath? Parent, string Key);
}
