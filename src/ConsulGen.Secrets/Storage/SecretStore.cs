using System.Security.Cryptography;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>
/// The secrets of one cluster by reference, with their index. It keeps changes in memory. Every method can throw
/// <see cref="SecretsException"/> for a file that it can't read.
/// </summary>
/// <remarks>
/// Git can't merge an encrypted file, and a file for each token would be slow. So each run writes its new values of a
/// group into a new table, which later runs don't change. The index says which table has a value, and a table is
/// deleted when the index no longer lists it.
/// </remarks>
internal sealed class SecretStore
{
    private const string Salt = ".salt";

    private static readonly string[] Groups =
    [
        SecretFiles.Tokens,
        SecretFiles.Values,
        SecretFiles.Retired,
        SecretFiles.Previous,
    ];

    private readonly DateTime? _now;
    private HashSet<string> _listedAtStart = [];

    /// <param name="now">The time that the index records for new values. Null if the caller only reads.</param>
    public SecretStore(IReadOnlyDirectory directory, AnsibleVault? vault = null, DateTimeOffset? now = null)
    {
        Directory = directory.Describe();
        Files = new SecretFileCache(directory, vault);
        if (now is { } time)
            _now = DateTime.UnixEpoch.AddSeconds(time.ToUnixTimeSeconds());
        var text = Files.ReadRaw(SecretFiles.Index);
        if (text is not null && ConflictMarkers.AreIn(text))
        {
            TheirIndex = ParseIndex(ConflictMarkers.ReadTheirs(text));
            text = ConflictMarkers.ReadOurs(text);
        }

        Load(text is null ? null : ParseIndex(text));
    }

    /// <summary>For messages.</summary>
    public string Directory { get; }

    /// <summary>For messages.</summary>
    public string IndexPath => Files.Describe(SecretFiles.Index);

    public SecretFileCache Files { get; }

    /// <summary>The index as it was read, with our side of merge conflicts. Null if the directory has none.</summary>
    public SecretIndex? Index { get; private set; }

    /// <summary>The index with their side of its merge conflicts. Null if it has none.</summary>
    public SecretIndex? TheirIndex { get; }

    /// <summary>The index with all changes so far.</summary>
    public SortedDictionary<SecretReference, IndexEntry> Entries { get; } = new(SecretReference.Order);

    /// <summary>By group: the tables that <see cref="Index"/> doesn't list, as after a merge or its loss.</summary>
    public Dictionary<string, List<string>> UnlistedTables { get; } = [];

    /// <summary>Secret files that aren't encrypted on disk.</summary>
    public IEnumerable<string> PlainFiles =>
        ListSecretFiles().Where(file => Files.ReadRaw(file) is not null && !Files.IsEncrypted(file));

    /// <summary>Whether the directory has secrets, and none of them is encrypted.</summary>
    public bool IsPlainText => Index is not null && !ListSecretFiles().Any(Files.IsEncrypted);

    private string VaultHash => Files.HashRaw(SecretFiles.StateKey)[..16];

    public static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text));

    /// <summary>Whether a relative path is that of a table, from a run or from a user.</summary>
    public static bool IsTable(string file) =>
        Array.Exists(Groups, group => file == group || SecretFileCache.IsTableOf(group, file));

    /// <summary>Replaces the entries with those of this index.</summary>
    public void Load(SecretIndex? index)
    {
        Index = index;
        Entries.Clear();
        foreach (var (reference, entry) in index?.Secrets.AsEnumerable() ?? [])
            Entries[reference] = entry;
        _listedAtStart = ListSecretFiles();
        foreach (var group in Groups)
            UnlistedTables[group] = [.. Files.ListTables(group).Where(file => !_listedAtStart.Contains(file))];
    }

    /// <summary>The current and previous values in the index, except for those in public files.</summary>
    public IEnumerable<StoredValue> ListSecretValues() =>
        Entries.SelectMany(entry =>
            entry.Value.ListValues(entry.Key).Where(value => entry.Value.Expires is null || !value.HasOwnFile)
        );

    public HashSet<string> ListSecretFiles() => [.. ListSecretValues().Select(value => value.File)];

    /// <summary>For messages: <c>secrets/gossip.key</c>, or <c>dc1.web1.agent in secrets/tokens/ID.json</c>.</summary>
    public string Describe(SecretReference reference)
    {
        var path = Files.Describe(Entries.GetValueOrDefault(reference)?.File ?? reference.GroupOrFile);
        return reference.IsInGroup ? $"{reference.Name} in {path}" : path;
    }

    /// <summary>Whether the file exists, for a secret that has its own.</summary>
    public bool HasFile(SecretReference reference) => Files.Has(reference.Text);

    /// <returns>The value without trailing line feeds. Null if it is missing.</returns>
    public string? Get(SecretReference reference) => FindFile(reference) is { } file ? Read(reference, file) : null;

    /// <summary>Like <see cref="Get"/>, but a value that is missing or differs from the index is an error.</summary>
    public string GetChecked(SecretReference reference) =>
        Get(reference) is { } value && Matches(reference, value) ? value : throw Damaged(reference);

    /// <summary>Decrypts the files of these secrets on all processors, for the calls of <see cref="Get"/>.</summary>
    public void DecryptAhead(IEnumerable<SecretReference> references) =>
        Files.DecryptAhead(references.Select(FindFile).OfType<string>());

    /// <returns>The value before a rotation. Null if there is none.</returns>
    public string? GetPrevious(SecretReference reference) =>
        Entries.GetValueOrDefault(reference)?.PreviousFile is { } file ? Read(reference, file) : null;

    /// <summary>The values in a table of this group, by reference.</summary>
    public IEnumerable<(SecretReference Reference, string Value)> ReadTable(string group, string file)
    {
        // The keys of previous values are whole references.
        foreach (var (key, value) in Files.ReadTable(file).Where(pair => pair.Key != Salt))
            yield return (group == SecretFiles.Previous ? new(key) : SecretReference.InGroup(group, key), value);
    }

    /// <summary>Whether the index has the reference with this value.</summary>
    public bool Matches(SecretReference reference, string value) =>
        Entries.TryGetValue(reference, out var entry)
        && entry.Hash == Hash(reference, entry.Locate(reference).File, value);

    /// <summary>Whether the index has the reference with another value.</summary>
    public bool Differs(SecretReference reference, string value) =>
        Entries.ContainsKey(reference) && !Matches(reference, value);

    /// <summary>Whether the file has the value with this hash.</summary>
    public bool Holds(StoredValue stored) =>
        Read(stored.Reference, stored.File) is { } value
        && Hash(stored.Reference, stored.File, value.TrimEnd('\r')) == stored.Hash;

    /// <summary>Whether a secret's encrypted file and the password are the same as when it was last checked.</summary>
    public bool IsUnchanged(SecretReference reference) =>
        Entries.TryGetValue(reference, out var entry) && HasSameFile(reference, entry) && entry.Vault == VaultHash;

    /// <summary>Whether a secret has the value in the index. An unchanged file isn't decrypted.</summary>
    public bool IsIntact(SecretReference reference) =>
        IsUnchanged(reference) || (Get(reference) is { } value && Matches(reference, value));

    /// <summary>The files that stayed the same when <c>state.key</c> was encrypted again.</summary>
    public List<string> ListFilesWithoutRekey()
    {
        if (!Files.IsEncrypted(SecretFiles.StateKey))
            return [];
        var missed = Entries.Where(entry => entry.Value.Vault != VaultHash && HasSameFile(entry.Key, entry.Value));
        return [.. missed.Select(entry => entry.Value.Locate(entry.Key).File).Distinct()];
    }

    /// <summary>Stores a value, and puts it into the index.</summary>
    /// <param name="dates">The validity of a certificate, in UTC. Null for other secrets.</param>
    public void Set(SecretReference reference, string value, (DateTime NotBefore, DateTime Expires)? dates = null)
    {
        var entry = Entries.GetValueOrDefault(reference);
        var created = Matches(reference, value) ? entry!.Created : _now!.Value;
        var file = Stage(reference, value);
        var hash = Hash(reference, file, value);
        Entries[reference] = new IndexEntry(created)
        {
            File = reference.IsInGroup ? file : null,
            Sha256 = IsSalted(reference) ? null : hash,
            Salted = IsSalted(reference) ? hash : null,
            NotBefore = dates?.NotBefore,
            Expires = dates?.Expires,
            Previous = entry?.Previous,
            PreviousFile = entry?.PreviousFile,
        }.InheritLineage(entry);
    }

    public void Remove(SecretReference reference)
    {
        DropPrevious(reference);
        if (!reference.IsInGroup)
            Files.Delete(reference.Text);
        Entries.Remove(reference);
    }

    /// <summary>Keeps a secret's value as its previous one. Call this before <see cref="Set"/> replaces it.</summary>
    public void KeepPrevious(SecretReference reference, string value)
    {
        var entry = Entries[reference];
        if (entry.Previous is not null)
            throw new SecretsException(
                $"The current value of {Describe(reference)} wasn't replaced, because its last rotation isn't finished."
            );
        var file = entry.Locate(reference).File;
        if (!reference.IsInGroup)
        {
            file = Files.NameNewTable(SecretFiles.Previous);
            Files.StageInTable(file, reference.Text, value);
        }

        Entries[reference] = entry with { Previous = Hash(reference, file, value), PreviousFile = file };
    }

    public void DropPrevious(SecretReference reference)
    {
        if (Entries.GetValueOrDefault(reference) is not { Previous: not null } entry)
            return;
        // Keep an old management token as a retired one. Without a deployment since the rotation, the cluster
        // accepts only that token. The servers of a pool create their old token again, as long as they run with it.
        var isPoolToken = reference.IsToken && Pool.IsManagementToken(reference.Name);
        if ((reference == SecretReference.ManagementToken || isPoolToken) && GetPrevious(reference) is { } token)
            Set(SecretReference.InGroup(SecretFiles.Retired, Hash(token)[..16]), token);
        Entries[reference] = entry with { Previous = null, PreviousFile = null };
    }

    /// <summary>
    /// Checks a secret file against the index, as far as possible without a password. It can be missing, as in a
    /// checkout with only the public files.
    /// </summary>
    public void CheckFile(string file, IEnumerable<StoredValue> values)
    {
        if (Files.ReadRaw(file) is not { } text)
            return;
        var reference = new SecretReference(file);
        if (!Files.HasPassword && AnsibleVault.IsEncrypted(text))
        {
            if (!AnsibleVault.IsComplete(text))
                throw Damaged(reference);
            return;
        }

        var isRight = reference.IsPrivateKey
            ? Matches(reference, PemFile.ReadKey(this, reference).Pem)
            : values.All(Holds);
        if (!isRight)
            throw Damaged(reference, text.Length == 0 ? "is empty" : $"is not the one in {SecretFiles.Index}");
    }

    /// <summary>Checks that the index has no conflict markers.</summary>
    public void CheckMerged()
    {
        if (TheirIndex is not null)
            throw new SecretsException($"{IndexPath} has a merge conflict. `consulgen prepare` repairs it.");
    }

    /// <summary>Checks that the directory has the previous values in the index.</summary>
    public void CheckPrevious()
    {
        foreach (var (reference, entry) in Entries)
            if (entry.LocatePrevious(reference) is { } previous && !Holds(previous))
                throw new SecretsException(
                    $"{Files.Describe(previous.File)} lacks the previous value of {reference.Name}. Restore it. If "
                        + $"every host has the new value, add {Shell.Line("--drop-previous", reference.Text)}."
                );
    }

    /// <summary>
    /// The files to write, and those to delete, whose text is null. With a password, all secrets are encrypted. From
    /// now on, the store treats them as written.
    /// </summary>
    public Dictionary<string, string?> TakeChanges(SecretIndex index)
    {
        foreach (var file in _listedAtStart.Except(ListSecretFiles()).Where(file => !Entries.ContainsKey(new(file))))
            Files.Delete(file);
        var changes = Files.HasPassword ? TakeEncryptedChanges() : Files.TakeChanges(IsPublic);
        var text = (index with { Secrets = Entries }).Write() + "\n";
        if (text != Files.ReadRaw(SecretFiles.Index))
            changes[SecretFiles.Index] = text;
        return changes;
    }

    public SecretsException Damaged(SecretReference reference, string problem = "is damaged") =>
        SecretsException.Damaged(Describe(reference), problem);

    private Dictionary<string, string?> TakeEncryptedChanges()
    {
        foreach (var file in PlainFiles)
            Files.Rewrite(file);
        // Only tokens and hosts' keys grow with the number of hosts. Each update decrypts the other secrets.
        var perHost = Entries.Keys.Where(key => key.IsToken || (key.IsPrivateKey && key.IsIssued));
        var intact = perHost.Where(IsIntact).ToDictionary(reference => reference, AddAccessor);
        var changes = Files.TakeChanges(IsPublic);
        foreach (var (reference, entry) in intact)
            Entries[reference] = entry with { Encrypted = HashFile(reference, entry), Vault = VaultHash };
        return changes;
    }

    /// <summary>Returns the entry of an intact secret, with its accessor ID if it is a token.</summary>
    private IndexEntry AddAccessor(SecretReference reference)
    {
        var entry = Entries[reference];
        if (!reference.IsToken || (entry.Accessor is not null && HasSameFile(reference, entry)))
            return entry;
        var token = Get(reference);
        // The engine must decrypt a token that isn't a UUID, or it couldn't hide that token in its messages.
        if (!Guid.TryParseExact(token, "D", out _))
            return entry with { Accessor = null };
        // As derive_accessor in secrets.py.
        return entry with { Accessor = new Guid(Hash($"accessor of {token}")[..32]) };
    }

    /// <summary>The file that the index names, or else a table that has the secret. Null if there is none.</summary>
    private string? FindFile(SecretReference reference)
    {
        if (!reference.IsInGroup)
            return reference.Text;
        if (Entries.TryGetValue(reference, out var entry))
            return entry.Locate(reference).File;
        // Users hand over values in a file with the group's name. A listed table can still have a removed token, which
        // must not come back.
        var group = reference.GroupOrFile;
        if (!_listedAtStart.Contains(group) && Read(reference, group) is not null)
            return group;
        var tables = UnlistedTables[group].FindAll(file => Read(reference, file) is not null);
        if (tables.DistinctBy(file => Read(reference, file)).Count() > 1)
            throw new SecretsException(
                $"{HostNames.Short(tables.Select(Files.Describe))} have different values of {reference.Name}. "
                    + $"Restore {SecretFiles.Index}, or put the right value into {Files.Describe(group)}."
            );
        return tables.FirstOrDefault();
    }

    private string? Read(SecretReference reference, string file) =>
        file == reference.Text ? Files.ReadText(file) : Files.ReadTable(file).GetValueOrDefault(reference.Name);

    /// <returns>The file that has the value now.</returns>
    private string Stage(SecretReference reference, string value)
    {
        if (!reference.IsInGroup)
        {
            Files.Stage(reference.Text, value);
            return reference.Text;
        }

        var file = FindFile(reference);
        if (file is null || Read(reference, file) != value)
        {
            file = Files.NameNewTable(reference.GroupOrFile);
            Files.StageInTable(file, reference.Name, value);
        }

        if (IsSalted(reference) && !Files.ReadTable(file).ContainsKey(Salt))
            Files.StageInTable(file, Salt, RandomNumberGenerator.GetHexString(32, lowercase: true));
        return file;
    }

    private SecretIndex ParseIndex(string text)
    {
        if (SecretIndex.TryParse(text) is { } index)
            return index;
        if (SecretIndex.HasNewerFormat(text))
            throw new SecretsException($"{IndexPath} has the format of a newer ConsulGen. Update ConsulGen.");
        throw SecretsException.Damaged(IndexPath);
    }

    /// <summary>Whether the file is a certificate. Only certificates have an expiry date in the index.</summary>
    private bool IsPublic(string file) => Entries.GetValueOrDefault(new(file))?.Expires is not null;

    private bool HasSameFile(SecretReference reference, IndexEntry entry) =>
        entry.Encrypted is not null && entry.Encrypted == HashFile(reference, entry);

    /// <summary>Computes <see cref="IndexEntry.Encrypted"/>. The engine computes the same hash in secrets.py.</summary>
    private string HashFile(SecretReference reference, IndexEntry entry) =>
        Hash(entry.Hash + entry.Accessor?.ToString() + Files.HashRaw(entry.Locate(reference).File))[..32];

    private string Hash(SecretReference reference, string file, string value) =>
        Hash(IsSalted(reference) ? Files.ReadTable(file).GetValueOrDefault(Salt) + value : value);

    private static bool IsSalted(SecretReference reference) => reference.GroupOrFile == SecretFiles.Values;
}
