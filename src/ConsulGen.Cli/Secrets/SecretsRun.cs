using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>One run of <c>consulgen secrets</c>. It decides everything for all clusters before it writes.</summary>
internal sealed class SecretsRun(SecretsRequest request, Topology topology, CliContext context)
    : IDisposable
{
    private const string IgnoreFile = ".gitignore";
    private const string IgnoreAll = "# Plain secrets. ConsulGen deletes this file when it encrypts them.\n*\n";

    private SecretsDirectory? _locked;

    /// <param name="Cluster">The directory of a separate cluster; otherwise empty.</param>
    /// <param name="Action">Such as "created" or "taken over".</param>
    /// <param name="Kind">What several of them are called together: "certificate".</param>
    /// <param name="Name">Which one; empty if there is only one.</param>
    public readonly record struct Change(string Cluster, string Action, string Kind, string Name, string? Reason);

    public SecretsRequest Request => request;

    /// <summary>The directory of secrets, from the current directory.</summary>
    public string DirectoryPath { get; } = request.Output ?? DefaultDirectory(topology);

    /// <summary>Null if the secrets are plain text.</summary>
    public AnsibleVault? Vault { get; private set; }

    public bool IsEncrypted => Vault is not null;

    /// <summary>What <see cref="Save"/> writes: relative paths with their text. Null deletes a file.</summary>
    public List<(string Path, string? Text)> Files { get; } = [];

    public bool IsImported => topology.IsImported;

    public IEnumerable<Agent> Pools => topology.Pools;

    public ProgressLine Progress => context.Progress;

    public TimeSpan RenewBefore => request.RenewBefore;

    public DateTimeOffset Now { get; } = context.Clock.GetUtcNow();

    public Func<string, string?> Variable => context.Variable;

    /// <summary>The values in agents' files below <c>--from</c>, by their qualified references.</summary>
    public ILookup<string, string>? Collected { get; private set; }

    public List<ClusterUpdate> Clusters { get; } = [];

    public List<Change> Changes { get; } = [];

    /// <summary>If there are any, nothing was written.</summary>
    public List<string> Problems { get; } = [];

    public static string DefaultDirectory(Topology topology) =>
        UserPath.Resolve(topology.Deploy.Secrets) ?? $"secrets/{topology.Name}";

    /// <summary>The <c>consulgen secrets</c> command for the same inventory and directory.</summary>
    public string Command(params string[] more) => Shell.Line([.. ListWords("secrets", "-o"), .. more]);

    /// <summary>The command that repairs the files after a merge.</summary>
    public string PrepareCommand
    {
        get
        {
            if (request.Bundles is not { } bundles)
                return Command();
            var words = ListWords("prepare", "--secrets");
            if (bundles != WorkspaceOptions.DefaultOutput)
                words.AddRange(["-o", bundles]);
            return Shell.Line([.. words]);
        }
    }

    /// <summary>The next command that brings changed secrets to the hosts.</summary>
    public string DeployCommand =>
        topology.Deploy.HasExternalHosts && request.NewCluster
            ? Shell.Line([.. ListWords("export", "--secrets"), "-o", "export", "--new-cluster"])
            : Shell.Line(ListWords("apply", "--secrets"));

    public void Dispose() => _locked?.Dispose();

    public void Warn(string message) => context.Error.WriteLine("warning: " + message);

    /// <summary>Collects the problem, so that one run reports all of them.</summary>
    public void Try(Action action)
    {
        try
        {
            action();
        }
        catch (SecretsException e)
        {
            Problems.Add(e.Message);
        }
    }

    public void Check()
    {
        Vault = FindVault();
        Open();
        foreach (var cluster in Clusters)
            Try(cluster.Check);
    }

    /// <inheritdoc cref="ClusterUpdate.CheckPublicFiles"/>
    public void CheckPublicFiles()
    {
        Vault = FindVault();
        Open();
        foreach (var cluster in Clusters)
            Try(cluster.CheckPublicFiles);
    }

    /// <summary>
    /// Whether Git tracks an index in the directory, and that is in the inventory's repository. A stranger's pull
    /// request can set the path.
    /// </summary>
    public bool IsCommitted()
    {
        if (!Directory.Exists(DirectoryPath) || LinkPolicy.WorkTreeOf(request.Inventory) is not { } root)
            return false;
        var path = LocalPath.GetRelativePath(root, DirectoryPath);
        string[] arguments = ["-C", root, "ls-files", "--", $"{path}/*{SecretFiles.Index}"];
        return ExternalProgram.Run(new ProcessStartInfo("git", arguments), input: "").Output.Length > 0;
    }

    /// <inheritdoc cref="ClusterUpdate.CheckAgainstInventory"/>
    public void CheckAgainstInventory()
    {
        Open();
        foreach (var cluster in Clusters)
            Try(cluster.CheckAgainstInventory);
    }

    /// <summary>The value of one secret, or the document of a pool, such as <c>pools/dc1/workers</c>.</summary>
    /// <exception cref="InputException">No secret has this name, or several.</exception>
    public string Show(string name)
    {
        Vault = FindVault();
        Open();
        foreach (var cluster in Clusters)
            cluster.Store.CheckMerged();
        if (topology.Pools.FirstOrDefault(p => p.BundlePath == name) is { } pool)
            return ShowPool(pool);
        var secrets =
            from cluster in Clusters
            from reference in cluster.Store.Entries.Keys
            select (Store: cluster.Store, Reference: reference, Names: ListNames(cluster, reference));
        var found = secrets.Where(secret => secret.Names.Contains(name)).ToList();
        if (found is not [var (store, wanted, _)])
            throw new InputException(
                found.Count > 1
                    ? $"Several secrets have the name \"{name}\": {HostNames.Short(found.Select(f => f.Names[0]))}"
                    : $"{DirectoryPath} has no secret \"{name}\". "
                        + Suggestion.DescribeChoices(
                            name,
                            [.. secrets.Select(secret => secret.Names[1]), .. topology.Pools.Select(p => p.BundlePath)]
                        )
            );
        return store.GetChecked(wanted);

        static string[] ListNames(ClusterUpdate cluster, string reference) =>
            [cluster.Qualify(reference), cluster.Qualify(reference.Split('#')[^1]), reference.Split('#')[^1]];
    }

    private string ShowPool(Agent pool)
    {
        var store = Open(DirectoryPath, topology.RequiredSecrets.ClusterOf(pool));
        store.CheckPrevious();
        var oldGossipKey = store.GetPrevious(SecretFiles.GossipKey);
        return new PoolSecrets(pool, topology).WriteDocument(store.GetChecked, GetHash, oldGossipKey);

        string GetHash(string reference) =>
            store.Entries.GetValueOrDefault(reference) is { } entry
                ? entry.Hash
                : throw new SecretsException($"{store.Describe(reference)} is missing. Run `{Command()}`.");
    }

    /// <summary>Decides what changes, and keeps the directory locked. It creates no directory.</summary>
    /// <param name="isRepeatable">Whether <c>--new-cluster</c> accepts a directory that has its secrets.</param>
    /// <exception cref="InputException">An option names no secret, or several.</exception>
    public void Update(bool isRepeatable)
    {
        if (request.NewCluster && topology.IsImported)
            throw new InputException(
                "The inventory has `imported: true`, so its cluster already runs. Take over its secrets with "
                    + $"`{Command("--from", "DIRECTORY")}`. If it has never had any, remove that line first."
            );
        Vault = FindVault();
        _locked = Path.Exists(DirectoryPath) ? new SecretsDirectory(DirectoryPath, IsEncrypted) : null;
        Open();
        var hasSecrets = _locked is { WasInterrupted: false } && Clusters.TrueForAll(c => c.Store.Index is not null);
        if (request.NewCluster && hasSecrets && !isRepeatable)
            throw new SecretsException(
                $"{DirectoryPath} already has the secrets of {topology.Name}. Leave out --new-cluster."
            );
        Select(request.Rotate, c => c.Rotated);
        Select(request.DropPrevious, c => c.Dropped);
        foreach (var cluster in Clusters)
            Try(cluster.Update);
        if (Problems.Count == 0)
        {
            Files.AddRange(Clusters.SelectMany(Finish));
            Files.AddRange([.. ChangeIgnoreFile()]);
        }
    }

    /// <summary>Writes what <see cref="Update"/> has decided, unless there are problems.</summary>
    public void Save()
    {
        if (Problems.Count > 0)
            return;
        if (_locked is null)
        {
            _locked = new SecretsDirectory(DirectoryPath, IsEncrypted);
            if (Clusters.Exists(c => c.Store.Has(SecretFiles.Index)))
                throw new SecretsException($"Another run has created {DirectoryPath}. Run the command again.");
        }

        Progress.Begin("Writing the secrets");
        _locked.Commit(Files.ConvertAll(file => (file.Path, file.Text is null ? null : new Content(file.Text))));
        WarnAboutGit();
    }

    private List<string> ListWords(string command, string directoryOption)
    {
        List<string> words = ["consulgen", command, request.Inventory];
        if (DirectoryPath != DefaultDirectory(topology))
            words.AddRange([directoryOption, DirectoryPath]);
        if (request.VaultPasswordFile is { } file)
            words.AddRange(["--vault-password-file", file]);
        return words;
    }

    /// <summary>
    /// Ansible's own password encrypts a new directory, but not one that has plain secrets. <c>--check</c> never uses
    /// it, because a stranger's ansible.cfg can name a program.
    /// </summary>
    private AnsibleVault? FindVault()
    {
        if (request.VaultPasswordFile is null && request.Check)
            return null;
        if (AnsibleVault.Find(request.VaultPasswordFile, context) is not { } vault)
            return null;
        var stores = topology.RequiredSecrets.Clusters.Select(cluster =>
            new SecretStore(LocalPath.Join(DirectoryPath, cluster.Directory), null, Now)
        );
        var isPlain = request.VaultPasswordFile is null && stores.Any(store => store.IsPlainText);
        return isPlain ? null : vault;
    }

    private IEnumerable<(string Path, string? Text)> Finish(ClusterUpdate cluster)
    {
        var store = cluster.Store;
        var required = cluster.Required;
        if (Vault is not null && store.PlainFiles.Any())
            cluster.Report("encrypted", Quantity.Format(store.PlainFiles.Count(), "file"));
        var id = (store.Index ?? cluster.Source?.Index)?.Id ?? Guid.NewGuid();
        var index = new SecretIndex(topology.Name, id, store.Entries)
        {
            Datacenter = required.Directory is "" ? null : required.Directory,
            Servers = HasDefaultName ? [.. ServersOf(required)] : null,
        };
        return store.Finish(index).Select(f => (cluster.Qualify(f.Key), f.Value));
    }

    /// <summary>Hides a directory of plain secrets from Git, until they are encrypted.</summary>
    private IEnumerable<(string Path, string? Text)> ChangeIgnoreFile()
    {
        var path = LocalPath.Join(DirectoryPath, IgnoreFile);
        if (!IsEncrypted && !File.Exists(path) && Files.Count > 0)
            yield return (IgnoreFile, IgnoreAll);
        else if (IsEncrypted && File.Exists(path) && File.ReadAllText(path) == IgnoreAll)
            yield return (IgnoreFile, null);
    }

    private bool HasDefaultName => topology.Name == Path.GetFileNameWithoutExtension(InventoryInput.DefaultPath);

    private static IEnumerable<string> ServersOf(ClusterSecrets cluster) =>
        cluster.Datacenters.SelectMany(d => d.Servers).Select(s => s.Address);

    private void Open()
    {
        if (request.From is { } from && !Directory.Exists(from))
            throw new SecretsException($"{from} is not a directory.");
        foreach (var required in topology.RequiredSecrets.Clusters.Where(c => !c.IsEmpty))
        {
            var source = request.From is null ? null : Open(request.From, required);
            source?.CheckMerged();
            Clusters.Add(new ClusterUpdate(this, required, Open(DirectoryPath, required), source));
        }

        if (request.From is not null && Clusters.Exists(c => c.Source?.Index is null))
            Collected = (
                from found in ImportResult.FromFiles(ImportInput.From([request.From]).Files).FindSecrets(topology)
                let reference = topology.RequiredSecrets.Locate(found.Agent, found.Secret)?.Reference
                where reference is not null
                select (Name: topology.RequiredSecrets.ClusterOf(found.Agent).PathOf(reference), found.Value)
            ).ToLookup(s => s.Name, s => s.Value);
    }

    /// <exception cref="SecretsException">The directory belongs to another cluster.</exception>
    private SecretStore Open(string root, ClusterSecrets required)
    {
        var store = new SecretStore(LocalPath.Join(root, required.Directory), Vault, Now);
        // Without an index of its own, the cluster must not move in beside or above another one.
        string[] around =
            store.Index is null && Directory.Exists(root) ? [root, .. Directory.GetDirectories(root)] : [];
        foreach (var other in around.Select(path => new SecretStore(path, null, Now)).Prepend(store))
        {
            if (other.Index is not { } index)
                continue;
            var isSibling = other != store && index.Datacenter is not null && required.Directory.Length > 0;
            if (index.Cluster != topology.Name)
                throw new SecretsException(
                    $"{other.Directory} has the secrets of {index.Cluster}, and this inventory is {topology.Name}. Use "
                        + "another directory. If it is the same cluster, give the inventory that `name`."
                );
            if (!isSibling && (other != store || (index.Datacenter ?? required.Directory) != required.Directory))
                throw new SecretsException(
                    $"{other.Directory} has the secrets of {index.Datacenter ?? "all datacenters"}, and the inventory "
                        + $"needs those of {required.Datacenters[0].Name} in {store.Directory}. Move the files."
                );
            if (!isSibling && index.Servers is [_, ..] servers && !servers.Intersect(ServersOf(required)).Any())
                throw new SecretsException(
                    $"{other.Directory} has the secrets of a cluster with other servers. Give each inventory a `name`. "
                        + $"If all servers have moved, delete \"servers\" in {other.Describe(SecretFiles.Index)}."
                );
        }

        return store;
    }

    /// <summary>A name is a short name, a reference, or a group for all its secrets.</summary>
    private void Select(string? name, Func<ClusterUpdate, HashSet<string>> selection)
    {
        if (name is null)
            return;
        var found = (
            from cluster in Clusters
            from secret in cluster.Rotatable
            where NamesOf(secret.Reference, secret.Name).Any(n => n == name || cluster.Qualify(n) == name)
            select (Cluster: cluster, secret.Reference)
        ).ToList();
        if (found.Count == 0)
            throw new InputException(
                $"There is no secret \"{name}\". "
                    + Suggestion.DescribeChoices(
                        name,
                        [.. Clusters.SelectMany(c => c.Rotatable.Select(s => c.Qualify(s.Name)))]
                    )
            );
        var files = found.Select(f => f.Cluster.Qualify(SecretReference.GroupOf(f.Reference))).Distinct().ToList();
        if (files.Count > 1)
            throw new InputException(
                $"Several secrets have the name \"{name}\". Choose one: "
                    + HostNames.Short(found.Select(f => f.Cluster.Qualify(f.Reference)))
            );
        selection(found[0].Cluster).UnionWith(found.Select(f => f.Reference));
    }

    /// <summary><c>app-vault</c> stands for that app's tokens on all hosts.</summary>
    private static List<string> NamesOf(string reference, string name)
    {
        List<string> names = [name, reference, SecretReference.GroupOf(reference)];
        var parts = name.Split('.');
        if (parts.Length >= 3 && parts[^1].StartsWith("app-", StringComparison.Ordinal))
            names.Add(parts[^1]);
        return names;
    }

    private void WarnAboutGit()
    {
        string[] arguments = ["-C", DirectoryPath, "ls-files", "-z", "--cached", "--others", "--exclude-standard"];
        var committed = ExternalProgram.Run(new ProcessStartInfo("git", arguments), input: "").Output.Split('\0');
        var plain = Clusters.SelectMany(c => c.Store.PlainFiles.Select(c.Qualify)).Intersect(committed).ToList();
        if (plain.Count > 0)
            Warn(
                $"Git would commit {Quantity.Format(plain.Count, "file")} with plain secrets in {DirectoryPath}: "
                    + $"{HostNames.Short(plain)}. Add --vault-password-file FILE, or add the directory to .gitignore."
            );
    }
}
