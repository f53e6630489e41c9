using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Brings the store of one cluster up to date, in memory.</summary>
internal sealed class ClusterUpdater(UpdateContext context, ProblemCollector collector, IProgressReporter? progress)
{
    private const string TokenHelp = "Or set CONSUL_HTTP_TOKEN to a management token, and run this command again.";

    private readonly SecretStore _store = context.Store;
    private readonly UpdateLog _log = new(context.Required);

    public UpdateLog Update()
    {
        collector.Run(RunSteps);
        return _log;
    }

    private void RunSteps()
    {
        MergeIndex();
        RekeyCheck.Run(_store);
        CheckIndexIsNotLost();
        CheckSourceIsUsed();
        DropPrevious();
        UpdateRetiredTokens();
        var missing = UpdateValues();
        if (context.Required.NeedsCa)
        {
            var ca = new CaUpdater(context, _log).UpdateOrRotate();
            if (ca is not null)
                UpdateCertificates(ca);
            else
                missing.Add(SecretReference.Ca);
        }

        if (missing.Count > 0)
            throw new SecretsException(DescribeMissing(missing));
        InheritLineages();
        DeleteUnneeded();
        _store.CheckPrevious();
        if (!collector.HasProblems)
            DeleteUnlistedTables();
    }

    private void MergeIndex()
    {
        if (_store is not { Index: { } ours, TheirIndex: { } theirs })
            return;
        _store.Load(new IndexMerge(_store, ours, theirs).Merge(context.Request.RepairCommand));
        _log.AddChange(SecretAction.Merged, SecretFiles.Index);
    }

    private void CheckIndexIsNotLost()
    {
        var hasTokens = _store.Files.Has(SecretFiles.Tokens) || _store.UnlistedTables[SecretFiles.Tokens].Count > 0;
        var wasUsed = hasTokens || (_store.Files.Has("hosts") && !context.Request.NewCluster);
        if (_store.Index is null && context.Source is null && wasUsed)
            throw new SecretsException(
                $"{_store.IndexPath} is missing. Restore it, because hosts remember the cluster's ID. If the directory "
                    + $"never had one, add {Shell.Line("--from", context.RootDirectory)}."
            );
    }

    /// <returns>The secrets that are missing, and may not be created.</returns>
    private List<SecretReference> UpdateValues()
    {
        var updater = new ValueUpdater(context, _log);
        var missing = new List<SecretReference>();
        collector.RunForEach(context.Required.Values, value =>
        {
            if (!updater.TryUpdate(value))
                missing.Add(value.Reference);
        });
        return missing;
    }

    private void UpdateCertificates(CertificateAuthority ca)
    {
        var updater = new CertificateUpdater(context, _log);
        progress?.Begin("Checking certificate", context.Required.Certificates.Count);
        foreach (var certificate in context.Required.Certificates)
        {
            progress?.Count();
            collector.Run(() => updater.Update(certificate, ca));
        }
    }

    /// <summary>
    /// Refuses a rotation with <c>--from</c> if that directory has no new value. Otherwise, a wrong path would lead to
    /// a generated value.
    /// </summary>
    private void CheckSourceIsUsed()
    {
        var rotated = context.Selected.Where(context.ShouldRotate).ToList();
        // CaUpdater checks this for the CA.
        if (context.Source is not { } source || rotated.Count == 0 || rotated.Contains(SecretReference.Ca))
            return;
        if (rotated.Exists(IsOffered))
            return;
        var names = HostNames.Short(rotated.Select(reference => reference.Name));
        throw new SecretsException(
            $"{source.Directory} gives no new value for {names}. To generate one, leave out --from."
        );

        // A rotation always generates the key of a host.
        bool IsOffered(SecretReference secret) =>
            !secret.IsIssued && (source.Get(secret) is not null || context.AgentValues?.Contains(secret) is true);
    }

    /// <summary>Forgets the previous values that <c>--drop-previous</c> names, except that of the CA.</summary>
    private void DropPrevious()
    {
        if (context.Request.Step != RotationStep.DropPrevious)
            return;
        foreach (var reference in context.Selected.Except([SecretReference.Ca]).Where(context.Cluster.IsRotating))
        {
            _store.DropPrevious(reference);
            _log.AddDropped(reference);
        }
    }

    /// <summary>A secret that is taken over from a directory with an index keeps its lineage.</summary>
    private void InheritLineages()
    {
        foreach (var (reference, offered) in context.Source?.Entries ?? [])
        {
            var isNew = _store.Index?.Secrets.ContainsKey(reference) is not true;
            if (isNew && _store.Entries.TryGetValue(reference, out var entry))
                _store.Entries[reference] = entry.InheritLineage(offered);
        }
    }

    /// <summary>
    /// Checks the retired management tokens, and adds those of unlisted tables to the index. No inventory names these
    /// tokens, so all stored ones count.
    /// </summary>
    private void UpdateRetiredTokens()
    {
        var listed = _store.ListSecretValues().Where(value => value.Reference.GroupOrFile == SecretFiles.Retired);
        collector.RunForEach(listed.GroupBy(value => value.File), values => _store.CheckFile(values.Key, values));
        foreach (var file in _store.UnlistedTables[SecretFiles.Retired])
            foreach (var (reference, token) in _store.ReadTable(SecretFiles.Retired, file))
                _store.Set(reference, token);
    }

    private string DescribeMissing(List<SecretReference> missing)
    {
        var command = context.Request.SecretsCommand;
        var source = context.Source;
        var lacks = source is null ? $"{_store.Directory} lacks" : $"{_store.Directory} and {source.Directory} lack";
        var create = context.IsImported ? "remove `imported: true` first." : $"create them: {command} --new-cluster";
        var mayBeNew = _store.Index is null && context.Required.Datacenters.Any(d => d.Servers.Any(s => s.IsManaged));
        return $"{lacks}: {string.Join(", ", missing.Select(reference => reference.Name))}.\n"
            + $"  If the cluster already runs, put its secrets into files with these names: {command} --from DIRECTORY"
            + (source is not null && missing.Contains(SecretReference.ManagementToken) ? $"\n  {TokenHelp}" : "")
            + (mayBeNew ? $"\n  If it never ran with them, {create}" : "");
    }

    /// <summary>Deletes the certificates and tokens that no host needs. Other secrets may be the last copy.</summary>
    private void DeleteUnneeded()
    {
        // On a disk that ignores case, WEB1.pem can't stay beside web1.pem.
        var spellings = _store.Entries.Keys.ToLookup(reference => reference.Text, StringComparer.OrdinalIgnoreCase);
        foreach (var reference in context.Cluster.ListUnneeded())
        {
            var isToken = reference.IsToken;
            var isCertificate = reference.IsIssued;
            if (!isToken && !isCertificate && _store.Get(reference) is not null)
                continue;
            var canStay = isToken || (isCertificate && spellings[reference.Text].Count() == 1);
            if (canStay && context.KeepsUnused && !context.Cluster.IsRotating(reference))
                continue;
            if (isToken)
                _log.AddChange(SecretAction.Deleted, "ACL token", reference.Name);
            else if (isCertificate && _store.Entries[reference].Expires is not null)
                _log.AddChange(SecretAction.Deleted, "certificate", Path.GetFileNameWithoutExtension(reference.Text));
            _store.Remove(reference);
        }
    }

    /// <summary>
    /// Deletes the tables that the index doesn't list. A merge leaves such a table behind if each branch has removed
    /// some of its tokens.
    /// </summary>
    private void DeleteUnlistedTables()
    {
        var listed = _store.ListSecretFiles();
        foreach (var (group, files) in _store.UnlistedTables)
            foreach (var file in files.Where(file => !listed.Contains(file)))
                DeleteUnlistedTable(group, file);
    }

    /// <exception cref="SecretsException">It has a value that could be newer than the index.</exception>
    private void DeleteUnlistedTable(string group, string file)
    {
        var path = _store.Files.Describe(file);
        foreach (var (reference, value) in _store.ReadTable(group, file))
        {
            var isRedundant = _store.Entries.ContainsKey(reference)
                ? _store.Matches(reference, value) || _store.GetPrevious(reference) == value
                : reference.IsToken || reference.IsIssued;
            if (!isRedundant)
                throw new SecretsException(
                    $"{path} has a value of {reference.Name} that {SecretFiles.Index} doesn't list. "
                        + "If the cluster uses it, restore the index that lists it. Otherwise, run:\n    "
                        + Shell.Line("rm", path)
                );
        }

        _store.Files.Delete(file);
        _log.AddChange(SecretAction.Deleted, file, reason: "nothing uses it");
    }
}
