using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Finds the inventories at any depth below <c>inventories</c>, in the work tree or in a commit. A subdirectory is one
/// inventory, or holds separate ones, or has only bases and the files of other tools.
/// </summary>
/// <param name="bundled">Shows how the team has built an inventory, if it has.</param>
/// <param name="needsBundles">Whether the team commits bundles, so that a base is what has none.</param>
internal sealed partial class InventorySearch(IInventoryTree tree, BundledInventories bundled, bool needsBundles)
{
    private const string Top = Inventory.UsualDirectory;

    /// <summary>Each inventory with its files.</summary>
    private readonly OrderedDictionary<string, List<Candidate>> _found = [];

    private readonly HashSet<string> _visited = [];
    private readonly List<string> _otherFiles = [];

    /// <summary>The YAML files that are neither an inventory, nor a part of one, nor a base.</summary>
    public List<string> Skipped { get; } = [];

    /// <summary>Returns the paths, without those that <c>inventories/*.yml</c> matches.</summary>
    /// <param name="earlier">The result for the base revision. Separate inventories stay separate.</param>
    /// <exception cref="InputException">A directory can't be read.</exception>
    public List<string> Run(IReadOnlyCollection<string> earlier)
    {
        AddFiles([.. tree.List(".").Where(name => name == "inventory.yaml").Select(Read)]);
        AddDirectory(Top, earlier);
        if (_found.Count == 0 && _otherFiles.Count == 0)
            return [];

        var usual = ListEntries(Top).Where(IsUsual).Concat(tree.List(".").Intersect([InventoryInput.DefaultPath]));
        var all = _found.Values.SelectMany(files => files).Concat(usual.Select(Read));
        var users = all.SelectMany(file => file.Bases, (file, path) => (file, path)).ToLookup(u => u.path, u => u.file);
        Skipped.AddRange(_otherFiles.Where(path => !users.Contains(path)));
        return [.. _found.Where(found => !IsOnlyBase(found.Key, found.Value)).Select(found => found.Key)];

        bool IsOnlyBase(string path, List<Candidate> files)
        {
            var isExtended = files.Where(file => file.MayBeInventory).All(file => users.Contains(file.Path))
                && files.Exists(file => users[file.Path].Except(files).Any());
            if (!isExtended || tree.Compile(path) is not CompiledInventory { Topology.Name: var name } inventory)
                return false;
            return needsBundles ? !bundled.Has(name) : inventory.IsIncomplete;
        }
    }

    private static bool IsUsual(string path) =>
        RelativePath.Parent(path) == Top && path.EndsWith(".yml", StringComparison.Ordinal);

    private List<string> ListEntries(string directory) =>
        [
            .. from name in tree.List(directory).Order(StringComparer.Ordinal)
            where name is not (['.', ..] or "group_vars" or "host_vars" or EditorSchema.FileName)
            select $"{directory}/{name}",
        ];

    private void AddDirectory(string directory, IReadOnlyCollection<string> earlier)
    {
        var entries = ListEntries(directory);
        var isBundle = entries.Contains($"{directory}/{Manifest.FileName}") && entries.Contains($"{directory}/hosts");
        if (entries.Count == 0 || isBundle || !_visited.Add(LinkPolicy.NameOf(directory)))
            return;
        var files = entries
            .Where(path => Path.GetExtension(path).ToLowerInvariant() is ".yml" or ".yaml" or ".json" && !IsUsual(path))
            .Select(Read)
            .ToList();
        var parts = files.FindAll(file => InventoryInput.IsPartOfDirectory(file.Path));
        if (directory != Top && !parts.Exists(part => earlier.Contains(part.Path)) && IsOneInventory(directory, parts))
        {
            // Its own lint names the files that it doesn't read.
            _found[directory] = parts;
            return;
        }

        AddFiles(files);
        foreach (var entry in entries)
            AddDirectory(entry, earlier);
    }

    private void AddFiles(List<Candidate> files)
    {
        foreach (var file in files)
            if (file.MayBeInventory)
                _found[file.Path] = [file];
            else if (!file.IsJson)
                _otherFiles.Add(file.Path);
    }

    private bool IsOneInventory(string directory, List<Candidate> parts)
    {
        if (bundled.Names(directory))
            return true;
        if (!parts.Exists(part => part.MayBeInventory) || parts.Exists(part => part.IsForOtherTool))
            return false;
        // A manifest has only the name of a file that isn't directly in the usual directory.
        if (parts.Select(part => Path.GetFileName(part.Path)).Any(name => bundled.Names(name) && !File.Exists(name)))
            return false;
        var bases = parts.SelectMany(part => part.Bases).ToHashSet();
        return parts.Count(part => part.StandsAlone && !bases.Contains(part.Path)) < 2;
    }

    private Candidate Read(string path)
    {
        try
        {
            return new Candidate(path, tree.Read(path));
        }
        catch (InputException)
        {
            // It can be an inventory, and the gate then reports why it can't be read.
            return new Candidate(path, null);
        }
    }

    /// <summary>Also finds the keys in a file with wrong syntax, and in some other spellings.</summary>
    [GeneratedRegex(@"\b(?:datacent(?:er|re)s|extends|consulgen)\W?\s*[:：]", RegexOptions.IgnoreCase)]
    private static partial Regex InventoryKey();

    /// <param name="source">Null if it can't be read.</param>
    private sealed class Candidate(string path, SourceText? source)
    {
        private readonly Lazy<YamlMapping?> _root = new(() => source is null ? null : YamlReader.Read(source, new()));

        public string Path => path;

        public bool IsJson => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);

        public bool IsForOtherTool =>
            source is not null
            && (AnsibleVault.IsEncrypted(source.Text) || OtherFileFormat.Report(source, _root.Value, new()));

        /// <summary>Most JSON files are lists of hosts, which can have a group or an output of any name.</summary>
        public bool MayBeInventory =>
            source is null
                ? !IsJson
                : InventoryKey().IsMatch(source.Text) && (IsJson ? StandsAlone && !Has("_meta") : !IsForOtherTool);

        /// <summary>Whether it has keys that only one file of a directory can have, together with hosts.</summary>
        public bool StandsAlone => Has("extends") || (Has("datacenters") && (Has("name") || Has("consul")));

        public IEnumerable<string> Bases
        {
            get
            {
                var value = source?.Text.Contains("extends", StringComparison.Ordinal) is true
                    ? _root.Value?["extends"]
                    : null;
                var names = (value is YamlSequence list ? list.Items : [value!]).OfType<YamlScalar>();
                return names.Select(name => ReferencedFiles.Resolve(name.Text, name.Span));
            }
        }

        private bool Has(string key) => _root.Value?[key] is not null;
    }
}
