using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>One run of <c>consulgen secrets</c>. It decides everything for all clusters before it writes.</summary>
internal sealed class SecretsRun(SecretsOptions options, TimeSpan renewBefore, Topology topology, CliContext context)
{
    private readonly AnsibleVault? _vault = options.VaultPasswordFile is { } file
        ? new AnsibleVault(file, context.Progress)
        : null;

    /// <param name="Cluster">The directory of a separate cluster; otherwise empty.</param>
    /// <param name="Action">Such as "created" or "taken over".</param>
    /// <param name="Kind">What several of them are called together: "certificate".</param>
    /// <param name="Name">Which one; empty if there is only one.</param>
    public readonly record struct Change(string Cluster, string Action, string Kind, string Name, string? Reason);

    public SecretsOptions Options => options;

    public bool IsImported => topology.IsImported;

    public ProgressLine Progress => context.Progress;

    public TimeSpan RenewBefore => renewBefore;

    public DateTimeOffset Now { get; } = context.Clock.GetUtcNow();

    public Func<string, string?> Variable => context.Variable;

    /// <summary>The values in agents' files below <c>--from</c>, by their qualified references.</summary>
    public ILookup<string, string>? Collected { get; private set; }

    public List<ClusterUpdate> Clusters { get; } = [];

    public List<Change> Changes { get; } = [];

    /// <summary>If there are any, nothing was written.</summary>
    public List<string> Problems { get; } = [];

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
        Open();
        foreach (var cluster in Clusters)
            Try(cluster.Check);
    }

    /// <exception cref="InputException">An option names no secret, or several.</exception>
    public void Update()
    {
        using var directory = new SecretsDirectory(options.Output, isEncrypted: _vault is not null);
        Open();
        if (options.NewCluster && !directory.WasInterrupted && Clusters.TrueForAll(c => c.Store.Index is not null))
            throw new SecretsException(
                $"{options.Output} already has the secrets of {topology.Name}. Leave out --new-cluster."
            );
        Select(options.Rotate, c => c.Rotated);
        Select(options.DropPrevious, c => c.Dropped);
        foreach (var cluster in Clusters)
            Try(cluster.Update);
        if (Problems.Count > 0)
            return;
        var files = Clusters.SelectMany(Finish).ToList();
        Progress.Begin("Writing the secrets");
        directory.Commit(files);
        WarnAboutGit();
    }

    private IEnumerable<(string Path, string? Text)> Finish(ClusterUpdate cluster)
    {
        var (store, required) = (cluster.Store, cluster.Required);
        if (_vault is not null && store.PlainFiles.Any())
            cluster.Report("encrypted", Quantity.Format(store.PlainFiles.Count(), "file"));
        var index = new SecretIndex(topology.Name, (store.Index ?? cluster.Source?.Index)?.Id ?? Guid.NewGuid(), [])
        {
            Datacenter = required.Directory is "" ? null : required.Directory,
            Servers = HasDefaultName ? [.. ServersOf(required)] : null,
        };
        return store.Finish(index).Select(f => (cluster.Qualify(f.Key), f.Value));
    }

    private bool HasDefaultName => topology.Name == Path.GetFileNameWithoutExtension(InventoryInput.DefaultPath);

    private static IEnumerable<string> ServersOf(ClusterSecrets cluster) =>
        cluster.Datacenters.SelectMany(d => d.Servers).Select(s => s.Address);

    private void Open()
    {
        if (options.From is { } from && !Directory.Exists(from))
            throw new SecretsException($"{from} is not a directory.");
        foreach (var required in topology.RequiredSecrets.Clusters.Where(c => !c.IsEmpty))
        {
            var source = options.From is null ? null : Open(options.From, required);
            Clusters.Add(new ClusterUpdate(this, required, Open(options.Output, required), source));
        }

        if (options.From is not null && Clusters.Exists(c => c.Source?.Index is null))
            Collected = (
                from found in ImportResult.FromFiles(ImportInput.From([options.From]).Files).FindSecrets(topology)
                let reference = topology.RequiredSecrets.Locate(found.Agent, found.Secret)?.Reference
                where reference is not null
                select (Name: topology.RequiredSecrets.ClusterOf(found.Agent).PathOf(reference), found.Value)
            ).ToLookup(s => s.Name, s => s.Value, StringComparer.Ordinal);
    }

    /// <exception cref="SecretsException">The directory belongs to another cluster.</exception>
    private SecretStore Open(string root, ClusterSecrets required)
    {
        var store = new SecretStore(Path.Join(root, required.Directory), _vault, Now);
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

    /// <summary>A name is a short name, a reference, or a JSON file for all its entries.</summary>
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
        var files = found.Select(f => f.Cluster.Qualify(SecretStore.FileOf(f.Reference))).Distinct().ToList();
        if (files.Count > 1)
            throw new InputException(
                $"Several secrets have the name \"{name}\". Choose one: "
                    + HostNames.Short(found.Select(f => f.Cluster.Qualify(f.Reference)))
            );
        selection(found[0].Cluster).UnionWith(found.Select(f => f.Reference));
    }

    /// <summary><c>app-vault</c> stands for that app's tokens on all hosts.</summary>
    private static IEnumerable<string> NamesOf(string reference, string name) =>
        name.Split('.') is [_, _, .., ['a', 'p', 'p', '-', ..] app]
            ? [name, reference, SecretStore.FileOf(reference), app]
            : [name, reference, SecretStore.FileOf(reference)];

    private void WarnAboutGit()
    {
        string[] arguments = ["-C", options.Output, "ls-files", "-z", "--cached", "--others", "--exclude-standard"];
        var committed = ExternalProgram.Run(new ProcessStartInfo("git", arguments), input: "").Output.Split('\0');
        var plain = Clusters.SelectMany(c => c.Store.PlainFiles.Select(c.Qualify)).Intersect(committed).ToList();
        if (plain.Count > 0)
            Warn(
                $"Git would commit {Quantity.Format(plain.Count, "file")} with plain secrets in {options.Output}: "
                    + $"{HostNames.Short(plain)}. Add --vault-password-file FILE, or add the directory to .gitignore."
            );
    }
}
