using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Creates, takes over, renews, rotates and deletes the secrets of an inventory.</summary>
public static class SecretsUpdater
{
    /// <summary>
    /// Returns the files that the caller must save, or all problems. It changes nothing, and decrypts only the files
    /// that it needs. New keys come from the system's random number generator.
    /// </summary>
    /// <param name="topology">Has the required secrets.</param>
    public static SecretsUpdate Update(
        Topology topology,
        StoredSecrets stored,
        SecretsRequest request,
        DateTimeOffset now,
        IProgressReporter? progress = null
    )
    {
        var collector = new ProblemCollector();
        var contexts = collector.Run(() => OpenClusters(topology, stored, request, now)) ?? [];
        var logs = new List<UpdateLog>();
        foreach (var context in contexts)
            logs.Add(new ClusterUpdater(context, collector, progress).Update());
        var update = collector.HasProblems ? null : collector.Run(() => CreateUpdate(topology, contexts, logs));
        return (update ?? new SecretsUpdate()) with
        {
            Problems = collector.Problems,
            Warnings = [.. logs.SelectMany(log => log.Warnings)],
        };
    }

    /// <summary>Reads the indexes, and finds out what the request means for each cluster.</summary>
    private static List<UpdateContext> OpenClusters(
        Topology topology,
        StoredSecrets stored,
        SecretsRequest request,
        DateTimeOffset now
    )
    {
        if (request.NewCluster && topology.IsImported)
            throw new SecretsException(
                "The inventory has `imported: true`, so its cluster already runs. Take over its secrets with "
                    + $"`{request.SecretsCommand} --from DIRECTORY`. If it has never had any, remove that line first.",
                isUsageError: true
            );
        var sources = request.From is null ? [] : new StoredSecrets(request.From, stored.Vault).OpenClusters(topology);
        foreach (var source in sources)
            source.Store.CheckMerged();
        var clusters = stored.OpenClusters(topology, now);
        if (request.RefusesExisting && clusters.TrueForAll(cluster => cluster.Store.Index is not null))
            throw new SecretsException(
                $"{stored.Directory.Describe()} already has the secrets of {topology.Name}, so this isn't a new "
                    + "cluster. For a second cluster, give its inventory another `name`."
            );

        var readsAgentFiles = sources.Exists(source => source.Store.Index is null);
        var agentValues = readsAgentFiles ? request.External.ReadAgentFiles(request.From!).ToList() : null;
        var selected = SecretSelector.Select(clusters, request).ToLookup(secret => secret.Cluster);
        return clusters.ConvertAll(cluster => new UpdateContext(cluster, request, now.UtcDateTime)
        {
            Source = sources.Find(source => source.Required == cluster.Required)?.Store,
            AgentValues = agentValues is null ? null : GroupByReference(agentValues, topology, cluster.Required),
            Selected = selected[cluster].Select(secret => secret.Reference).ToHashSet(),
            RootDirectory = stored.Directory.Describe(),
            IsImported = topology.IsImported,
        });
    }

    private static ILookup<SecretReference, string> GroupByReference(
        List<(Agent Agent, SecretValue Secret, string Value)> agentValues,
        Topology topology,
        ClusterSecrets cluster
    )
    {
        var values =
            from found in agentValues
            where topology.RequiredSecrets.ClusterOf(found.Agent) == cluster
            let reference = topology.RequiredSecrets.Locate(found.Agent, found.Secret)?.Reference
            where reference is not null
            select (Reference: reference, found.Value);
        return values.ToLookup(found => found.Reference, found => found.Value);
    }

    /// <summary>Turns the changed stores into the text of their files.</summary>
    private static SecretsUpdate CreateUpdate(Topology topology, List<UpdateContext> contexts, List<UpdateLog> logs)
    {
        var kept = contexts
            .Where(IsStepOfAll)
            .SelectMany(context => new FullRotation(context.Cluster).DescribeKept(topology))
            .Distinct()
            .ToList();
        List<SecretChange> changes = [.. logs.SelectMany(log => log.Changes), .. ListEncryptions(contexts)];
        var files = new Dictionary<string, string?>();
        foreach (var context in contexts)
            foreach (var (file, text) in context.Store.TakeChanges(CreateIndex(topology, context)))
                files[context.Required.PathOf(file)] = text;

        var newClusters = contexts.Where(c => c.Store.Index is null).Select(c => c.Required);
        var status = SecretsStatus.FromClusters(contexts.ConvertAll(c => c.Cluster));
        return new SecretsUpdate
        {
            Files = files,
            Changes = changes,
            NeedsDeployment = changes.Count > logs.Sum(log => log.LocalChanges),
            HasFirstSecrets = newClusters.Any(cluster => cluster.SharedValues.Count > 0 || cluster.NeedsCa),
            PlainFiles = [.. contexts.SelectMany(c => c.Store.PlainFiles.Select(c.Required.PathOf))],
            Kept = kept,
            Status = status with { RotatesAll = contexts.Exists(RotatesAll) },
        };
    }

    /// <summary>With a password, the stores also encrypt the secrets that were plain text so far.</summary>
    private static IEnumerable<SecretChange> ListEncryptions(List<UpdateContext> contexts) =>
        from context in contexts
        where context.Store.Files.HasPassword && context.Store.PlainFiles.Any()
        let files = Quantity.Format(context.Store.PlainFiles.Count(), "file")
        select new SecretChange(context.Required.Directory, SecretAction.Encrypted, files, Name: "", Reason: null);

    private static SecretIndex CreateIndex(Topology topology, UpdateContext context)
    {
        var id = (context.Store.Index ?? context.Source?.Index)?.Id ?? ValueUpdater.CreateUuid();
        return new SecretIndex(topology.Name, id, context.Store.Entries)
        {
            Format = SecretIndex.OwnFormat,
            RotatesAll = RotatesAll(context) ? true : null,
            Datacenter = context.Required.Directory is "" ? null : context.Required.Directory,
            Inventory = context.Request.Inventory,
            InventoryId = topology.Identity.Id is "" ? context.Store.Index?.InventoryId : topology.Identity.Id,
            Servers = [.. ServerEndpoints.List(context.Required.Datacenters)],
        };
    }

    /// <summary>Whether <c>--rotate all</c> has steps left after this update.</summary>
    private static bool RotatesAll(UpdateContext context)
    {
        var cluster = context.Cluster;
        var starts = context.Request.Step == RotationStep.Rotate && context.Request.Names.Contains(SecretsRequest.All);
        var hasStarted = starts || new FullRotation(cluster).HasStarted;
        return hasStarted && cluster.ListRotatable().Any(secret => cluster.IsRotating(secret.Reference));
    }

    /// <summary>After <c>--rotate all</c>, the user can also take the later steps for single secrets.</summary>
    private static bool IsStepOfAll(UpdateContext context) =>
        context.Request.Names.Contains(SecretsRequest.All)
        || (context.Selected.Count > 0 && new FullRotation(context.Cluster).HasStarted);
}
