using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using static ConsulGen.Cli.SecretReference;
using static ConsulGen.Core.Topologies.SecretFiles;

namespace ConsulGen.Cli;

/// <summary>Decides what changes in the directory of one cluster. It writes nothing.</summary>
/// <param name="source">The directory of <c>--from</c>; null if there is none.</param>
internal sealed class ClusterUpdate(SecretsRun run, ClusterSecrets required, SecretStore store, SecretStore? source)
{
    private const string TokenHelp = "Or set CONSUL_HTTP_TOKEN to a management token, and run this command again.";

    private readonly List<string> _missing = [];

    public SecretsRun Run => run;

    public ClusterSecrets Required => required;

    public SecretStore Store => store;

    public SecretStore? Source => source;

    /// <summary>The references that <c>--rotate</c> names.</summary>
    public HashSet<string> Rotated { get; } = [];

    /// <summary>The references that <c>--drop-previous</c> names.</summary>
    public HashSet<string> Dropped { get; } = [];

    /// <summary>What can be rotated: each reference with its short name.</summary>
    public IEnumerable<(string Reference, string Name)> Rotatable =>
        [
            .. required.NeedsCa ? [(Ca, "ca")] : Array.Empty<(string, string)>(),
            .. required.Values.Select(v => (v.Reference, v.Name)),
            .. required.Certificates.Select(c => (c.KeyPath, c.Holder)),
        ];

    public bool Rotates(string reference) => Rotated.Contains(reference);

    public bool Drops(string reference) => Dropped.Contains(reference);

    /// <summary>Problems go to <see cref="SecretsRun.Problems"/>.</summary>
    public void Update()
    {
        if (store is { Index: { } ours, TheirIndex: { } theirs })
        {
            store.Load(new IndexMerge(store, ours, theirs).Merge(run.PrepareCommand));
            Report("merged", SecretFiles.Index);
        }

        CheckRekey();
        var hasTokens = store.Has(Tokens) || store.UnlistedTables[Tokens].Count > 0;
        if (store.Index is null && source is null && (hasTokens || (store.Has("hosts") && !run.Request.NewCluster)))
            throw new SecretsException(
                $"{store.Describe(SecretFiles.Index)} is missing. Restore it, because hosts remember the cluster's "
                    + $"ID. If the directory never had one, add {Shell.Line("--from", run.DirectoryPath)}."
            );
        DropPrevious();
        UpdateRetired();
        var values = new SecretValues(this);
        foreach (var value in required.Values)
            run.Try(() => values.Update(value));
        var certificates = new CertificateUpdate(this);
        if (required.NeedsCa && certificates.UpdateCa() is { } ca)
            ForEachCertificate(certificate => certificates.Update(certificate, ca));
        if (_missing.Count > 0)
            throw new SecretsException(DescribeMissing());
        InheritLineages();
        DeleteUnneeded();
        store.CheckPrevious();
        if (run.Problems.Count == 0)
            DeleteUnlistedTables();
    }

    /// <summary>Like <see cref="Update"/> for <c>--check</c>. It needs only the index and certificates.</summary>
    public void Check()
    {
        CheckIndex();
        CheckFiles(store.ListSecretValues());
        CheckCertificates(trustsIndex: false);
    }

    /// <summary>
    /// Checks the index, and that the certificates fit their hosts and are valid now. It decrypts nothing, so the
    /// caller must check each value that it uses.
    /// </summary>
    public void CheckPublicFiles()
    {
        CheckIndex();
        CheckCertificates(trustsIndex: true);
    }

    /// <summary>
    /// Reports what <see cref="Update"/> would change because of the inventory. It reads only the index and the CA's
    /// certificate, and no clock, so an expiry is no problem here.
    /// </summary>
    public void CheckAgainstInventory()
    {
        CheckIndex();
        foreach (var reference in ListUnneeded().Where(one => IsToken(one) || IsIssued(one)))
            run.Problems.Add($"{store.Describe(reference)} is no longer needed.");
        if (!required.NeedsCa)
            return;
        var certificates = new CertificateUpdate(this);
        // Without the CA's key, nothing creates certificates for unmanaged hosts.
        var wanted = required.Certificates.Where(c => c.Agent?.IsManaged != false || store.Entries.ContainsKey(CaKey));
        // Only the key shows which CA issues certificates. All hosts must agree on one.
        var outdated = CertificateAuthority
            .ListFingerprints(ReadPublic(Ca))
            .Select(ca => wanted.Where(c => !certificates.WasVerified(c, ca) || !store.Has(c.Path)).ToList())
            .MinBy(found => found.Count)!;
        foreach (var certificate in outdated)
            run.Problems.Add($"{store.Describe(certificate.Path)} is missing, or is for other names or another CA.");
    }

    /// <summary>
    /// Whether a secret that all hosts share may be created: for a new cluster, or if the index shows that the cluster
    /// never had one. Otherwise, it is reported as missing.
    /// </summary>
    public bool MayCreate(string reference)
    {
        if (store.Index is null ? run.Request.NewCluster : source is null)
            return true;
        _missing.Add(NameOf(reference));
        return false;
    }

    public void Report(string action, string kind, string name = "", string? reason = null) =>
        run.Changes.Add(new SecretsRun.Change(required.Directory, action, kind, name, reason));

    /// <summary>The name with which the user can rotate a secret of this cluster.</summary>
    public string Qualify(string name) => required.PathOf(name);

    public string RotateOption(string name) => Shell.Line("--rotate", Qualify(name));

    public SecretsException Differs(string reference, string rotateName) =>
        new(
            $"{store.Describe(reference)} is not the one in {SecretFiles.Index}. Restore it. To replace it on "
                + $"purpose, add {RotateOption(rotateName)}."
        );

    /// <param name="rotateName">Null if the cluster can't work without the value.</param>
    public SecretsException Lost(string reference, string? rotateName) =>
        new(
            store.Damaged(reference, "is missing").Message
                + (rotateName is null ? "" : $" To replace it, add {RotateOption(rotateName)}.")
        );

    /// <summary>Tokens that were added after the rotation of their group have no previous value.</summary>
    private void DropPrevious()
    {
        var rotated = Dropped.Where(key => store.Entries.GetValueOrDefault(key)?.Previous is not null).ToList();
        if (Dropped.Count > 0 && rotated.Count == 0)
            throw new SecretsException($"{store.Describe(Dropped.First())} has no previous value.");
        foreach (var reference in rotated)
        {
            store.DropPrevious(reference);
            Report("dropped", "previous value", NameOf(reference));
        }
    }

    /// <summary>A secret that is taken over from a directory with an index keeps its age.</summary>
    private void InheritLineages()
    {
        foreach (var (reference, offered) in source?.Entries ?? [])
        {
            var isNew = store.Index?.Secrets.ContainsKey(reference) is not true;
            if (isNew && store.Entries.TryGetValue(reference, out var entry))
                store.Entries[reference] = entry.Succeed(offered);
        }
    }

    private void CheckIndex()
    {
        if (store.Index is null)
            throw new SecretsException($"{store.Describe(SecretFiles.Index)} is missing.");
        store.CheckMerged();
        foreach (var value in required.Values.Where(v => !store.Entries.ContainsKey(v.Reference)))
            run.Problems.Add($"{value.Name} is missing in {store.Directory}.");
        run.Try(CheckRekey);
        CheckTablesExist();
    }

    private List<string> ListUnneeded()
    {
        var needed = required
            .Values.Select(v => v.Reference)
            .Concat(required.Certificates.SelectMany(c => new[] { c.Path, c.KeyPath }))
            .Concat(required.NeedsCa ? [Ca, CaKey, NextCaKey] : []);
        return [.. store.Entries.Keys.Except(needed)];
    }

    private void CheckFiles(IEnumerable<StoredValue> values)
    {
        foreach (var file in values.GroupBy(value => value.File))
            run.Try(() => store.CheckFile(file.Key, file));
    }

    /// <summary><c>git commit -a</c> takes the index, but leaves out a new table.</summary>
    private void CheckTablesExist()
    {
        // A checkout can have only the public files.
        if (!store.Has(StateKey))
            return;
        foreach (var file in store.ListSecretFiles().Except(store.Entries.Keys).Where(file => !store.Has(file)))
            run.Problems.Add($"{store.Describe(file)} is missing. Commit it together with the index, or restore it.");
    }

    /// <summary>Finds the files that one branch has added while another one has changed the Vault password.</summary>
    private void CheckRekey()
    {
        var files = store.ListFilesWithoutRekey();
        if (files.Count == 0)
            return;
        if (!run.IsEncrypted)
            throw new SecretsException(
                $"{store.Describe(StateKey)} was encrypted again, so these files can have an old Vault password: "
                    + $"{HostNames.Short(files)}. To check them, update the secrets with the password."
            );
        // This fails if the user's own password is the old one.
        store.Get(StateKey);
        files.RemoveAll(CanDecrypt);
        if (files.Count > 0)
            throw new SecretsException(
                $"Some files in {store.Directory} still have an old Vault password. Run this with your password files:"
                    + "\n    ansible-vault rekey --vault-password-file OLD --new-vault-password-file NEW "
                    + Shell.Line([.. files.Select(store.Files.Describe)])
            );
    }

    private bool CanDecrypt(string file)
    {
        try
        {
            return store.Files.ReadText(file) is not null;
        }
        catch (SecretsException)
        {
            return false;
        }
    }

    /// <summary>No inventory names the retired management tokens, so the index gets all that are on disk.</summary>
    private void UpdateRetired()
    {
        CheckFiles(store.ListSecretValues().Where(value => GroupOf(value.Reference) == Retired));
        foreach (var file in store.UnlistedTables[Retired])
            foreach (var (reference, token) in store.ReadTable(Retired, file))
                store.Set(reference, token);
    }

    private void ForEachCertificate(Action<RequiredCertificate> action)
    {
        run.Progress.Begin("Checking certificate", required.Certificates.Count);
        foreach (var certificate in required.Certificates)
        {
            run.Progress.Count();
            run.Try(() => action(certificate));
        }
    }

    /// <param name="trustsIndex">Whether to skip a certificate that an earlier run has verified.</param>
    private void CheckCertificates(bool trustsIndex)
    {
        if (!required.NeedsCa)
            return;
        var ca = new CertificateAuthority(ReadPublic(Ca), store);
        CheckExpiry(Ca, ca.Dates.Expires);
        var update = new CertificateUpdate(this);
        List<string> issuers = trustsIndex ? [.. CertificateAuthority.ListFingerprints(ca.Files)] : [];
        ForEachCertificate(certificate =>
        {
            // Without the CA's key, nothing creates certificates for unmanaged hosts.
            if (certificate.Agent is { IsManaged: false } && !store.Entries.ContainsKey(certificate.Path))
                return;
            var wasVerified = issuers.Exists(issuer => update.WasVerified(certificate, issuer));
            if (!wasVerified || !update.HasValidDates(certificate, ca))
                CheckCertificate(certificate, ca);
        });
    }

    private void CheckCertificate(RequiredCertificate certificate, CertificateAuthority ca)
    {
        var certificates = ReadPublic(certificate.Path).Certificates;
        if (ca.FindFault(certificates, certificate, run.Now.UtcDateTime) is { } fault)
            throw new SecretsException($"{store.Describe(certificate.Path)} must be replaced, because {fault}.");
        CheckExpiry(certificate.Path, CertificateAuthority.DatesOf(certificates).Expires);
    }

    private PemFile ReadPublic(string file)
    {
        var pem = PemFile.Read(store, file, keyFile: null);
        if (pem.Certificates.IsEmpty)
            throw new SecretsException($"{store.Describe(file)} is missing.");
        return store.Matches(file, store.Get(file)!)
            ? pem
            : throw store.Damaged(file, $"is not the one in {SecretFiles.Index}");
    }

    private void CheckExpiry(string file, DateTime expires)
    {
        if (expires <= run.Now + run.RenewBefore)
            run.Problems.Add($"{store.Describe(file)} is valid only until {expires:yyyy-MM-dd}.");
    }

    private string DescribeMissing()
    {
        var command = run.Command();
        var lacks = source is null ? $"{store.Directory} lacks" : $"{store.Directory} and {source.Directory} lack";
        var create = run.IsImported ? "remove `imported: true` first." : $"create them: {command} --new-cluster";
        var mayBeNew = store.Index is null && required.Datacenters.Any(d => d.Servers.Any(s => s.IsManaged));
        return $"{lacks}: {string.Join(", ", _missing)}.\n"
            + $"  If the cluster already runs, put its secrets into files with these names: {command} --from DIRECTORY"
            + (source is not null && _missing.Contains(ManagementToken) ? $"\n  {TokenHelp}" : "")
            + (mayBeNew ? $"\n  If it never ran with them, {create}" : "");
    }

    /// <summary>Deletes the certificates and tokens that no host needs. Other secrets may be the last copy.</summary>
    private void DeleteUnneeded()
    {
        foreach (var reference in ListUnneeded())
        {
            var isToken = IsToken(reference);
            var isCertificate = IsIssued(reference);
            if (!isToken && !isCertificate && store.Get(reference) is not null)
                continue;
            if (isToken)
                Report("deleted", "ACL token", NameOf(reference));
            else if (isCertificate && store.Entries[reference].Expires is not null)
                Report("deleted", "certificate", Path.GetFileNameWithoutExtension(reference));
            store.Remove(reference);
        }
    }

    /// <summary>A merge leaves a table behind if each branch has removed some of its tokens.</summary>
    private void DeleteUnlistedTables()
    {
        var listed = store.ListSecretFiles();
        foreach (var (group, files) in store.UnlistedTables)
            foreach (var file in files.Where(file => !listed.Contains(file)))
                DeleteUnlistedTable(group, file);
    }

    /// <exception cref="SecretsException">It has a value that could be newer than the index.</exception>
    private void DeleteUnlistedTable(string group, string file)
    {
        foreach (var (reference, value) in store.ReadTable(group, file))
        {
            var isSpare = store.Entries.ContainsKey(reference)
                ? store.Matches(reference, value) || store.GetPrevious(reference) == value
                : IsToken(reference) || IsIssued(reference);
            if (!isSpare)
                throw new SecretsException(
                    $"{store.Describe(file)} has a value of {NameOf(reference)} that {SecretFiles.Index} doesn't list. "
                        + "If the cluster uses it, restore the index that lists it. Otherwise, run:\n    "
                        + Shell.Line("rm", store.Describe(file))
                );
        }

        store.Files.Delete(file);
        Report("deleted", file, reason: "nothing uses it");
    }
}
