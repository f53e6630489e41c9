using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// Keeps an inventory away from the secrets and the bundle of another one with the same name, such as the original of a
/// copy. Both record their inventory's path, <c>id</c> and servers. No other inventory than the recorded one is read.
/// </summary>
/// <param name="inventory">The path of the topology's inventory.</param>
internal sealed class Ownership(Topology topology, string inventory, CliContext context)
{
    /// <summary>Whether the user has confirmed that the inventory has moved, and has only new servers.</summary>
    public bool IsSameCluster { get; init; }

    /// <summary>The directory that has the inventory's files.</summary>
    private string Home => Directory.Exists(inventory) ? inventory : InventoryInput.DirectoryOf(inventory);

    /// <summary>Whether <see cref="Home"/> is the top of a Git repository.</summary>
    private bool IsRepository => Path.Exists(Path.Join(Home, ".git"));

    /// <summary>The inventory in messages.</summary>
    private string Shown => inventory == "-" ? "the inventory from standard input" : inventory;

    /// <summary>Also warns if all servers have changed, because a copy can have replaced the recorded file.</summary>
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

        var makers = indexes.Select(index => FindMaker(directory, index)).OfType<string>().Distinct().ToList();
        var isOwn =
            indexes.Exists(index => IsRecorded(directory, index))
            || makers.Exists(maker => CompareWithMaker(directory, maker));
        var servers = indexes.SelectMany(index => index.Servers ?? []).ToList();
        if (servers.Count == 0 || HasServer(servers) || IsSameCluster)
            return;
        if (!isOwn)
            throw Refuse(
                directory,
                makers.Find(maker => !IsThisInventory(maker)) ?? "another inventory",
                "If it is the same cluster with new servers, run `consulgen prepare` with `--same-cluster` once."
            );
        context.Error.WriteLine(
            $"warning: {directory} was made for other servers: {HostNames.Short(servers)}. If {Shown} is a "
                + "second cluster, give it another `name`. Otherwise, both have the same keys and tokens."
        );
    }

    /// <param name="output">The directory of the bundles. It needn't exist.</param>
    /// <param name="secrets">The directory of the secrets. It needn't exist.</param>
    /// <exception cref="DeployException">The bundle belongs to another inventory.</exception>
    public void RequireOwnBundle(string output, string secrets)
    {
        var directory = LocalPath.Join(output, topology.Name);
        if (IsSameCluster || EarlierBuilds.ReadHeaders(directory) is not [{ Inventory: { } builder } manifest, ..])
            return;
        var hasOtherId = HasOtherId(manifest.InventoryId);
        if (!hasOtherId && (manifest.Servers is [] || HasServer(manifest.Servers)))
            return;
        // A manifest names the inventory of the last build, which can be a copy that nobody had edited yet. It also
        // lacks that inventory's directory, which is only known if the bundle is inside it. The secrets know better.
        var index = ReadIndexes(secrets).Find(index => index.Inventory is not null);
        var isRecorded = index is null
            ? builder == topology.InventoryPath && BundleLocation.Find(topology, inventory, output) is not null
            : IsRecorded(secrets, index);
        if (!hasOtherId && isRecorded)
            return;

        var owner = index is null || isRecorded ? builder.Truncate(200) : FindMaker(secrets, index);
        var isAmbiguous = owner is null || owner == topology.InventoryPath || IsThisInventory(owner);
        string[] option = output == CommandOptions.DefaultOutput ? [] : ["-o", output];
        var command = Shell.Line(["consulgen", "build", inventory, .. option, "--force"]);
        throw Refuse(directory, isAmbiguous ? "another inventory" : owner!, $"To replace the bundle, run `{command}`.");
    }

    /// <summary>Returns <see cref="SecretIndex.Inventory"/>: the same as before, unless that file is gone.</summary>
    public string? ChooseOwnerOfSecrets(string directory)
    {
        var kept = ReadIndexes(directory).Find(index => Path.Exists(FindMaker(directory, index)));
        if ((kept is not null && !IsSameCluster) || inventory == "-")
            return kept?.Inventory;
        var path = LinkPolicy.NameOf(inventory);
        if (FindPathToHome(directory) is { } home)
            return home + LocalPath.GetRelativePath(LinkPolicy.NameOf(Home), path);
        return LocalPath.GetRelativePath(LinkPolicy.NameOf(directory), path);
    }

    /// <summary>
    /// The path from the secrets to <see cref="Home"/> through its parent, such as <c>../../../prod/</c>. In a copy of
    /// that directory with its secrets, such a path still leads to the original.
    /// </summary>
    /// <returns>Null if the secrets are elsewhere, or at the top of a repository, whose clones have any name.</returns>
    private string? FindPathToHome(string directory)
    {
        var home = new DirectoryInfo(LinkPolicy.NameOf(Home));
        var secrets = Path.GetFullPath(LinkPolicy.NameOf(directory));
        if (home.Parent is null || !LinkPolicy.IsBelow(secrets, home.FullName) || IsRepository)
            return null;
        return $"{LocalPath.GetRelativePath(secrets, home.Parent.FullName)}/{home.Name}/";
    }

    /// <summary>Whether this is the inventory that the secrets record, and not a copy of its directory.</summary>
    private bool IsRecorded(string directory, SecretIndexHeader index) =>
        FindMaker(directory, index) is { } maker
        && IsThisInventory(maker)
        && index.Inventory!.StartsWith(FindPathToHome(directory) ?? "", StringComparison.Ordinal);

    private static List<SecretIndexHeader> ReadIndexes(string directory) =>
        Directory.Exists(directory) ? new StoredSecrets(new LocalDirectory(directory)).ReadHeaders() : [];

    /// <summary>The path of the inventory that made the secrets, from the current directory. It can be gone.</summary>
    private string? FindMaker(string directory, SecretIndexHeader index)
    {
        if (index.Inventory is not { } recorded || recorded.Any(char.IsControl))
            return null;
        var path = Path.GetFullPath(recorded, Path.GetFullPath(LinkPolicy.NameOf(directory)));
        // Secrets from before `git init` record the name of the repository's directory. A clone can have another one.
        var home = new DirectoryInfo(LinkPolicy.NameOf(Home));
        var hasSecrets = LinkPolicy.IsBelow(Path.GetFullPath(LinkPolicy.NameOf(directory)), home.FullName);
        if (!Path.Exists(path) && IsRepository && hasSecrets && home.Parent is { } parent)
            if (LocalPath.GetRelativePath(parent.FullName, path).Split('/', 2) is [not "..", var below])
                path = Path.Join(home.FullName, below);
        return LocalPath.GetRelativePath(LinkPolicy.NameOf("."), path);
    }

    private void RequireSameId(string directory, SecretIndexHeader index)
    {
        if (index.InventoryId is not { } id || !HasOtherId(id))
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

    private bool WasMadeBeforeRename(string directory, SecretIndexHeader index) =>
        index.InventoryId == topology.Identity.Id
        && HasServer(index.Servers ?? [])
        && FindMaker(directory, index) is { } maker
        && !Path.Exists(maker);

    /// <summary>Reads the recorded inventory as it is now, because the record can be outdated.</summary>
    /// <returns>True if it describes this cluster, and false if it is gone or has another name.</returns>
    /// <exception cref="DeployException">It is another cluster, or so broken that it could be one.</exception>
    private bool CompareWithMaker(string directory, string maker)
    {
        var compilation = Compile(maker, directory);
        if (compilation is UnreadableInput && compilation.Findings.All(f => f.Rule != OtherFileFormat.Rule))
            throw new DeployException(
                $"{directory} belongs to {maker}, which has errors. Nothing was changed.",
                $"Fix them first. If {Shown} is another cluster, give it another `name`."
            );
        // A base without servers is no cluster.
        if (compilation is not CompiledInventory { Topology: var other })
            return false;
        if (other.Name != topology.Name || ListServers(other) is [])
            return false;
        if (HasOtherId(other.Identity.Id) || !HasServer(ListServers(other)))
            throw Refuse(directory, maker);
        return true;
    }

    /// <returns>Null if the path is that of this inventory, or if no inventory is there.</returns>
    /// <exception cref="DeployException">It can't be read.</exception>
    private Compilation? Compile(string path, string directory)
    {
        var exists = Directory.Exists(path)
            ? Directory.EnumerateFiles(path).Any(InventoryInput.IsPartOfDirectory)
            : File.Exists(path) && InputFile.IsFile(path);
        if (!exists || IsThisInventory(path))
            return null;
        try
        {
            return InventoryCompiler.Compile(InventoryInput.Read(path, context), new() { Lint = false });
        }
        catch (InputException e)
        {
            throw new DeployException(
                $"{directory} belongs to {path}. {e.Message} Nothing was changed.",
                $"Fix that first. If {Shown} is another cluster, give it another `name`."
            );
        }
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

    private bool HasOtherId(string id) => id != "" && topology.Identity.Id != "" && id != topology.Identity.Id;

    /// <param name="servers">Endpoints, or only addresses in an index of format 2.</param>
    private bool HasServer(IEnumerable<string> servers)
    {
        var addresses = topology.Datacenters.SelectMany(datacenter => datacenter.Servers).Select(s => s.Address);
        return ListServers(topology).Concat(addresses).Intersect(servers).Any();
    }

    private static List<string> ListServers(Topology cluster) => ServerEndpoints.List(cluster.Datacenters);

    /// <param name="alternative">A sentence that says how to take the directory over. Empty if nothing can.</param>
    private DeployException Refuse(string directory, string owner, string alternative = "")
    {
        var file = Path.GetFileNameWithoutExtension(inventory);
        var name = file == "inventory" ? new DirectoryInfo(Home).Name : file;
        return new DeployException(
            $"{directory} belongs to {owner}, but {Shown} is another cluster with the same name, {topology.Name}. "
                + "Nothing was changed.",
            $"To separate them, set `name: {(NamePatterns.IsNode(name) && name != topology.Name ? name : "NAME")}` in "
                + $"{Shown}. It then gets its own secrets and bundle. {alternative}".TrimEnd()
        );
    }
}
