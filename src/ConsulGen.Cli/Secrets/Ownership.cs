using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// Keeps an inventory away from the secrets and the bundle of another one with the same name, such as the original of a
/// copy. Both record their inventory's path and servers. The path finds that inventory, and the servers find it after a
/// rename.
/// </summary>
/// <param name="inventory">The path of the topology's inventory.</param>
internal sealed class Ownership(Topology topology, string inventory, CliContext context)
{
    private readonly List<string> _servers = ListServers(topology);

    /// <summary>The directory that has the inventory's files.</summary>
    private string Home => Directory.Exists(inventory) ? inventory : InventoryInput.DirectoryOf(inventory);

    /// <summary>Also warns if all servers have changed, because the original of a copy can be elsewhere.</summary>
    /// <param name="directory">It needn't exist.</param>
    /// <exception cref="DeployException">They belong to another inventory, or this one has lost its name.</exception>
    public void RequireOwnSecrets(string directory)
    {
        var indexes = ReadIndexes(directory);
        if (indexes.Count == 0)
            RequireSameName(directory);
        // StoredSecrets refuses the secrets of another name.
        indexes.RemoveAll(index => index.Cluster != topology.Name);
        foreach (var index in indexes)
            RequireSameId(directory, index);

        var servers = indexes.SelectMany(index => index.Servers ?? []).ToList();
        var makers = ListMakers(directory, indexes);
        var owner = makers.Exists(IsThisInventory)
            ? FindOwner([], ListTwins().Where(twin => HasCopyOf(directory, twin)), servers)
            : FindOwner(makers, ListFilesBeside().Concat(ListTwins()), servers);
        if (owner is not null)
            throw Refuse(directory, owner);
        if (AreAllReplaced(servers))
            context.Error.WriteLine(
                $"warning: {directory} was made for other servers: {HostNames.Short(servers)}. If {inventory} is a "
                    + "second cluster, give it another `name`. Otherwise, both have the same keys and tokens."
            );
    }

    /// <param name="directory">That of the bundle. It needn't exist.</param>
    /// <param name="secrets">The directory of the secrets. It needn't exist.</param>
    /// <exception cref="DeployException">The bundle belongs to another inventory.</exception>
    public void RequireOwnBundle(string directory, string secrets)
    {
        if (EarlierBuilds.ReadManifests(directory) is not [{ Inventory: { } recorded } manifest, ..])
            return;
        if (SharesServer(manifest.Servers))
            return;
        // A manifest names the inventory of the last build, which can be a copy that nobody had edited yet. The
        // secrets know better. If this inventory has made them, a file beside it with its old servers is a backup.
        var isLastBuilder = recorded == topology.InventoryPath;
        var isMaker = ListMakers(secrets, ReadIndexes(secrets)).Exists(IsThisInventory);
        var beside = LocalPath.Join(Path.GetDirectoryName(inventory), Path.GetFileName(recorded));
        var candidates = isLastBuilder && isMaker ? [] : ListFilesBeside();
        // A manifest lacks the inventory's directory, so prod/inventory.yml looks like staging/inventory.yml.
        if (!IsInHome(directory))
            candidates = candidates.Concat(ListTwins());
        if (FindOwner(isLastBuilder ? [] : [beside, recorded], candidates, manifest.Servers) is { } owner)
            throw Refuse(directory, owner);
    }

    /// <summary>Returns <see cref="SecretIndex.Inventory"/>: the same as before, unless that file is gone.</summary>
    public string? ChooseOwnerOfSecrets(string directory)
    {
        var kept = ReadIndexes(directory).Find(index => Path.Exists(FindMaker(directory, index)));
        if (kept is not null || inventory == "-")
            return kept?.Inventory;
        return LocalPath.GetRelativePath(LinkPolicy.NameOf(directory), LinkPolicy.NameOf(inventory));
    }

    private static List<SecretIndex> ReadIndexes(string directory) =>
        Directory.Exists(directory) ? new StoredSecrets(new LocalDirectory(directory)).ReadIndexes() : [];

    private static List<string> ListMakers(string directory, List<SecretIndex> indexes) =>
        [.. indexes.Select(index => FindMaker(directory, index)).OfType<string>().Distinct()];

    /// <summary>The path of the inventory that made the secrets, from the current directory. It can be gone.</summary>
    private static string? FindMaker(string directory, SecretIndex index)
    {
        if (index.Inventory is not { } path || path.Any(char.IsControl))
            return null;
        return LocalPath.GetRelativePath(LinkPolicy.NameOf("."), Path.Combine(LinkPolicy.NameOf(directory), path));
    }

    private void RequireSameId(string directory, SecretIndex index)
    {
        if (index.InventoryId is not { } id || !IsOtherId(id))
            return;
        var maker = FindMaker(directory, index) ?? "another inventory";
        if (!IsThisInventory(maker))
            throw Refuse(directory, maker);
        throw new DeployException(
            $"{directory} belongs to an earlier {inventory} with another `id`. Nothing was changed.",
            $"For a new cluster, give the inventory another `name`. For the same cluster, set `id: {id.Truncate()}`."
        );
    }

    /// <summary>Without a <c>name</c>, a renamed file would get new secrets, although its cluster has some.</summary>
    private void RequireSameName(string directory)
    {
        var parent = InventoryInput.DirectoryOf(directory);
        if (Path.GetFileName(directory) != topology.Name || !Directory.Exists(parent))
            return;
        foreach (var other in ListSubdirectories(parent))
            foreach (var index in ReadIndexes(other).Where(index => index.InventoryId == topology.Identity.Id))
                if (FindMaker(other, index) is { } maker && !Path.Exists(maker) && SharesServer(index.Servers ?? []))
                    throw new DeployException(
                        $"{inventory} was {maker} before, and its secrets are in {other}. Nothing was changed.",
                        $"To keep the cluster, add `name: {index.Cluster.Truncate()}` to {inventory}."
                    );
    }

    /// <summary>Finds an inventory that has this one's name, but describes another cluster.</summary>
    /// <param name="makers">Where the inventory was that has written the files.</param>
    /// <param name="candidates">Where else it can be, if it still has a server of that time.</param>
    /// <param name="servers">Its servers at that time.</param>
    private string? FindOwner(List<string> makers, IEnumerable<string> candidates, IReadOnlyList<string> servers)
    {
        foreach (var maker in makers)
            if (ReadNamesake(maker) is { } other)
                return IsOtherCluster(other) ? maker : null;
        return AreAllReplaced(servers) ? candidates.FirstOrDefault(HasThoseServers) : null;

        bool HasThoseServers(string path) =>
            ReadNamesake(path) is { } other && IsOtherCluster(other) && ListServers(other).Intersect(servers).Any();
    }

    /// <summary>Returns the inventory at a path, if it is another one with the same name, and has servers.</summary>
    private Topology? ReadNamesake(string path)
    {
        var isReadable = Directory.Exists(path) || (File.Exists(path) && InputFile.IsFile(path));
        if (!isReadable || IsThisInventory(path) || Compile(path) is not { } other)
            return null;
        return other.Name == topology.Name && ListServers(other).Count > 0 ? other : null;
    }

    private Topology? Compile(string path)
    {
        try
        {
            return InventoryCompiler.Compile(InventoryInput.Read(path, context), new() { Lint = false }).Topology;
        }
        catch (InputException)
        {
            return null;
        }
    }

    private IEnumerable<string> ListFilesBeside()
    {
        var directory = InventoryInput.DirectoryOf(inventory);
        return Directory
            .EnumerateFiles(directory, "*", new EnumerationOptions())
            .Where(InventoryInput.IsPartOfDirectory)
            .Select(file => LocalPath.GetRelativePath(".", file))
            .Order(StringComparer.Ordinal);
    }

    /// <summary>For staging/inventory.yml, such as prod/inventory.yml. For a directory, those beside it.</summary>
    private IEnumerable<string> ListTwins()
    {
        // Beside the top of a repository, there are other repositories, and other clones of this one.
        if (Path.Exists(Path.Join(Home, ".git")))
            return [];
        var fileName = Directory.Exists(inventory) ? "" : Path.GetFileName(inventory);
        return ListSubdirectories(Path.Join(Home, "..")).Select(directory => LocalPath.Join(directory, fileName));
    }

    private bool IsInHome(string directory) => LinkPolicy.IsBelow(Path.GetFullPath(directory), Path.GetFullPath(Home));

    /// <summary>Whether a twin has that directory too, as after a copy of an environment with all its files.</summary>
    private bool HasCopyOf(string directory, string twin)
    {
        var twinHome = Directory.Exists(twin) ? twin : InventoryInput.DirectoryOf(twin);
        return IsInHome(directory) && Directory.Exists(Path.Join(twinHome, Path.GetRelativePath(Home, directory)));
    }

    private static IEnumerable<string> ListSubdirectories(string parent) =>
        Directory
            .EnumerateDirectories(parent, "*", new EnumerationOptions())
            .Select(directory => LocalPath.GetRelativePath(".", directory))
            .Order(StringComparer.Ordinal);

    /// <summary>A directory and its inventory.yml count as one, because commands accept both.</summary>
    private bool IsThisInventory(string path)
    {
        var own = LinkPolicy.NameOf(inventory);
        var other = LinkPolicy.NameOf(path);
        return other == own
            || other == LocalPath.Join(own, InventoryInput.DefaultPath)
            || own == LocalPath.Join(other, InventoryInput.DefaultPath);
    }

    private static List<string> ListServers(Topology cluster) => ServerEndpoints.List(cluster.Datacenters);

    private bool IsOtherCluster(Topology other) => IsOtherId(other.Identity.Id) || !SharesServer(ListServers(other));

    private bool IsOtherId(string id) => id != "" && topology.Identity.Id != "" && id != topology.Identity.Id;

    private bool SharesServer(IEnumerable<string> servers) => servers.Intersect(_servers).Any();

    private bool AreAllReplaced(IReadOnlyList<string> servers) => servers.Count > 0 && !SharesServer(servers);

    private DeployException Refuse(string directory, string owner)
    {
        string[] names = [Path.GetFileNameWithoutExtension(inventory), new DirectoryInfo(Home).Name];
        var name = Array.Find(names, name => NamePatterns.IsNode(name) && name != topology.Name && name != "inventory");
        return new DeployException(
            $"{directory} belongs to {owner}. {inventory} is another cluster, but has the same name, {topology.Name}. "
                + "Nothing was changed.",
            $"To separate them, set `name: {name ?? "NAME"}` in {inventory}. It then gets its own secrets and bundle."
        );
    }
}
