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
    /// <summary>The directory that has the inventory's files.</summary>
    private string Home => Directory.Exists(inventory) ? inventory : InventoryInput.DirectoryOf(inventory);

    /// <summary>The inventory in messages.</summary>
    private string Shown => inventory == "-" ? "the inventory from standard input" : inventory;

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
        var recorded = new Cluster(Id: "", servers);
        var makers = ListMakers(directory, indexes);
        if (makers.Exists(IsThisInventory))
            RequireNoOwner(directory, [], ListTwinsOutside().Where(twin => HasCopyOf(directory, twin)), recorded);
        else
            RequireNoOwner(directory, makers, ListFilesNearby().Concat(ListTwinsOutside()), recorded);
        if (!Fits(topology, recorded))
            context.Error.WriteLine(
                $"warning: {directory} was made for other servers: {HostNames.Short(servers)}. If {Shown} is a "
                    + "second cluster, give it another `name`. Otherwise, both have the same keys and tokens."
            );
    }

    /// <param name="directory">That of the bundle. It needn't exist.</param>
    /// <param name="secrets">The directory of the secrets. It needn't exist.</param>
    /// <exception cref="DeployException">The bundle belongs to another inventory.</exception>
    public void RequireOwnBundle(string directory, string secrets)
    {
        if (EarlierBuilds.ReadManifests(directory) is not [{ Inventory: { } builder } manifest, ..])
            return;
        var recorded = new Cluster(manifest.InventoryId, manifest.Servers);
        if (manifest.Servers.Count > 0 && Fits(topology, recorded))
            return;
        // A manifest names the inventory of the last build, which can be a copy that nobody had edited yet. The
        // secrets know better. If this inventory has made them, a file nearby with its old servers is a backup.
        var makers = ListMakers(secrets, ReadIndexes(secrets));
        var isLastBuilder = builder == topology.InventoryPath;
        var candidates = isLastBuilder && makers.Exists(IsThisInventory) ? [] : makers.Concat(ListFilesNearby());
        // A manifest lacks the inventory's directory, so prod/inventory.yml looks like staging/inventory.yml.
        if (!IsInHome(directory))
            candidates = candidates.Concat(ListTwinsOutside());
        var beside = LocalPath.Join(Path.GetDirectoryName(inventory), Path.GetFileName(builder));
        RequireNoOwner(directory, isLastBuilder ? [] : [beside, builder], candidates, recorded);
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
        if (index.InventoryId is not { } id || !DifferInId(topology, id))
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
            if (ReadIndexes(other).Find(index => WasMadeBeforeRename(other, index)) is { } index)
                throw new DeployException(
                    $"{Shown} was {FindMaker(other, index)} before, and its secrets are in {other}. "
                        + "Nothing was changed.",
                    $"To keep the cluster, add `name: {index.Cluster.Truncate()}` to {Shown}."
                );
    }

    private bool WasMadeBeforeRename(string directory, SecretIndex index) =>
        index.InventoryId == topology.Identity.Id
        && HasServer(topology, index.Servers ?? [])
        && FindMaker(directory, index) is { } maker
        && !Path.Exists(maker);

    /// <summary>Searches for an inventory that has this one's name, but describes another cluster.</summary>
    /// <param name="makers">Where the inventory was that has written the directory.</param>
    /// <param name="candidates">Where else it can be. These count only if they fit the record.</param>
    /// <exception cref="DeployException">There is one, or a maker is so broken that it could be one.</exception>
    private void RequireNoOwner(string directory, List<string> makers, IEnumerable<string> candidates, Cluster recorded)
    {
        foreach (var maker in makers)
        {
            var compilation = Compile(maker);
            if (compilation is { Topology: null } && compilation.Findings.All(f => f.Rule != OtherFileFormat.Rule))
                throw new DeployException(
                    $"{directory} belongs to {maker}, which has errors. Nothing was changed.",
                    $"Fix them first. If {Shown} is another cluster, give it another `name`."
                );
            if (AsNamesake(compilation) is not { } other)
                continue;
            if (IsOtherCluster(other))
                throw Refuse(directory, maker);
            return;
        }

        if (Fits(topology, recorded))
            return;
        foreach (var path in candidates)
            if (AsNamesake(Compile(path)) is { } other && IsOtherCluster(other) && Fits(other, recorded))
                throw Refuse(directory, path);
    }

    /// <returns>Null if the path is that of this inventory, or if it can't be read.</returns>
    private Compilation? Compile(string path)
    {
        var isReadable = Directory.Exists(path) || (File.Exists(path) && InputFile.IsFile(path));
        if (!isReadable || IsThisInventory(path))
            return null;
        try
        {
            return InventoryCompiler.Compile(InventoryInput.Read(path, context), new() { Lint = false });
        }
        catch (InputException)
        {
            return null;
        }
    }

    /// <summary>Returns the topology if it has this one's name. A base without servers is no cluster.</summary>
    private Topology? AsNamesake(Compilation? other) =>
        other?.Topology is { } cluster && cluster.Name == topology.Name && ListServers(cluster).Count > 0
            ? cluster
            : null;

    /// <summary>The YAML files beside the inventory, and those with its name one directory below.</summary>
    private IEnumerable<string> ListFilesNearby()
    {
        var directory = InventoryInput.DirectoryOf(inventory);
        return Directory
            .EnumerateFiles(directory, "*", new EnumerationOptions())
            .Where(InventoryInput.IsPartOfDirectory)
            .Select(file => LocalPath.GetRelativePath(".", file))
            .Order(StringComparer.Ordinal)
            .Concat(ListSubdirectories(directory).Select(below => LocalPath.Join(below, Path.GetFileName(inventory))));
    }

    /// <summary>
    /// For staging/inventory.yml, these are such as prod/inventory.yml and inventory.yml. For a directory, they are the
    /// directories beside it.
    /// </summary>
    private IEnumerable<string> ListTwinsOutside()
    {
        // Beside the top of a repository, there are other repositories, and other clones of this one.
        if (Path.Exists(Path.Join(Home, ".git")))
            return [];
        var parent = Path.Join(Home, "..");
        if (Directory.Exists(inventory))
            return ListSubdirectories(parent);
        return from directory in ListSubdirectories(parent).Append(parent)
               select LocalPath.GetRelativePath(".", Path.Join(directory, Path.GetFileName(inventory)));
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

    private bool IsOtherCluster(Topology other) => !Fits(topology, new Cluster(other.Identity.Id, ListServers(other)));

    /// <summary>Whether nothing that is known about a cluster contradicts the inventory.</summary>
    private static bool Fits(Topology candidate, Cluster cluster) =>
        !DifferInId(candidate, cluster.Id) && (cluster.Servers.Count == 0 || HasServer(candidate, cluster.Servers));

    private static bool DifferInId(Topology candidate, string id) =>
        id != "" && candidate.Identity.Id != "" && id != candidate.Identity.Id;

    /// <param name="servers">Endpoints, or only addresses in an index of format 2.</param>
    private static bool HasServer(Topology candidate, IEnumerable<string> servers)
    {
        var addresses = candidate.Datacenters.SelectMany(datacenter => datacenter.Servers).Select(s => s.Address);
        return ListServers(candidate).Concat(addresses).Intersect(servers).Any();
    }

    private static List<string> ListServers(Topology cluster) => ServerEndpoints.List(cluster.Datacenters);

    private DeployException Refuse(string directory, string owner)
    {
        var file = Path.GetFileNameWithoutExtension(inventory);
        var name = file == "inventory" ? new DirectoryInfo(Home).Name : file;
        return new DeployException(
            $"{directory} belongs to {owner}, but {Shown} is another cluster with the same name, {topology.Name}. "
                + "Nothing was changed.",
            $"To separate them, set `name: {(NamePatterns.IsNode(name) && name != topology.Name ? name : "NAME")}` in "
                + $"{Shown}. It then gets its own secrets and bundle."
        );
    }

    /// <summary>What tells a cluster from others with its name.</summary>
    /// <param name="Id">The <c>id</c> of its inventory. Empty if that is unknown.</param>
    /// <param name="Servers">Its <see cref="ServerEndpoints"/>. Empty if they are unknown.</param>
    private sealed record Cluster(string Id, IReadOnlyList<string> Servers);
}
