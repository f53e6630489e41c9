using System.Collections.Concurrent;
using System.IO.Enumeration;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Everything that was below a directory when it was read. Links aren't followed, and paths are relative, with
/// <c>/</c>. It stores each name once and no paths, because a large bundle has 200,000 entries with few distinct names.
/// </summary>
internal sealed class DiskTree
{
    private static readonly EnumerationOptions AllEntries = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly Node _root = new("", new DiskEntry(EntryKind.Directory));
    private readonly ConcurrentDictionary<string, string> _names = new(StringComparer.Ordinal);

    /// <param name="root">A missing directory has no entries.</param>
    /// <exception cref="IOException">A directory can't be listed.</exception>
    public DiskTree(string root)
    {
        (string Path, Node Node)[] level = Directory.Exists(root) ? [(root, _root)] : [];
        while (level.Length > 0)
        {
            var nextLevel = new ConcurrentQueue<(string, Node)>();
            ParallelWork.ForEach(level, directory =>
            {
                Node[] children = [.. new FileSystemEnumerable<Node>(directory.Path, CreateNode, AllEntries)];
                Array.Sort(children, (a, b) => string.CompareOrdinal(a.Name, b.Name));
                directory.Node.Children = children;
                foreach (var child in children)
                    if (child.Entry.Kind == EntryKind.Directory)
                        nextLevel.Enqueue((Path.Join(directory.Path, child.Name), child));
            });
            level = [.. nextLevel];
        }
    }

    /// <summary>Returns what is at a path, with exactly this spelling. It is thread-safe.</summary>
    public DiskEntry Find(string path)
    {
        var node = _root;
        foreach (var name in path.AsSpan().Split('/'))
        {
            var index = node.Children.AsSpan().BinarySearch(new NameSearch(path.AsSpan(name)));
            if (index < 0)
                return default;
            node = node.Children[index];
        }

        return node.Entry;
    }

    /// <summary>Returns the paths of all files and links.</summary>
    public IEnumerable<string> ListFiles() => List(kind => kind != EntryKind.Directory);

    public IEnumerable<string> ListDirectories() => List(kind => kind == EntryKind.Directory);

    private IEnumerable<string> List(Func<EntryKind, bool> includes)
    {
        var directories = new Stack<(string Prefix, Node Node)>([("", _root)]);
        while (directories.TryPop(out var directory))
        {
            foreach (var child in directory.Node.Children)
            {
                if (includes(child.Entry.Kind))
                    yield return directory.Prefix + child.Name;
                if (child.Children.Length > 0)
                    directories.Push((directory.Prefix + child.Name + "/", child));
            }
        }
    }

    private Node CreateNode(ref FileSystemEntry entry)
    {
        if (!_names.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(entry.FileName, out var name))
        {
            name = entry.FileName.ToString();
            _names[name] = name;
        }

        return new Node(name, DiskEntry.FromListing(ref entry));
    }

    private sealed class Node(string name, DiskEntry entry)
    {
        public string Name => name;

        public DiskEntry Entry => entry;

        /// <summary>In ordinal order of their names.</summary>
        public Node[] Children { get; set; } = [];
    }

    private readonly ref struct NameSearch(ReadOnlySpan<char> name) : IComparable<Node>
    {
        private readonly ReadOnlySpan<char> _name = name;

        public int CompareTo(Node? other) => _name.SequenceCompareTo(other!.Name);
    }
}
