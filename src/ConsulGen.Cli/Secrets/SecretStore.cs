using System.Security.Cryptography;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using static ConsulGen.Cli.SecretReference;

namespace ConsulGen.Cli;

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

    private readonly DateTime _now;
    private HashSet<string> _listedAtStart = [];

    /// <param name="directory">As the user has typed it.</param>
    public SecretStore(string directory, AnsibleVault? vault, DateTimeOffset now)
    {
        Directory = directory;
        Files = new SecretFileCache(directory, vault);
        _now = DateTime.UnixEpoch.AddSeconds(now.ToUnixTimeSeconds());
        var text = Files.ReadRaw(SecretFiles.Index);
        if (text is not null && ConflictMarkers.AreIn(text))
        {
            TheirIndex = ParseIndex(ConflictMarkers.ReadTheirs(text));
            text = ConflictMarkers.ReadOurs(text);
        }

        Load(text is null ? null : ParseIndex(text));
    }

    public string Directory { get; }

    public SecretFileCache Files { get; }

    /// <summary>As it was read, with our side of merge conflicts. Null if the directory has none.</summary>
    public SecretIndex? Index { get; private set; }

    /// <summary>The index with their side of its merge conflicts. Null if it has none.</summary>
    public SecretIndex? TheirIndex { get; }

    /// <summary>The index with all changes so far.</summary>
    public SortedDictionary<string, IndexEntry> Entries { get; } = new(StringComparer.Ordinal);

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

    /// <summary>Starts from this index.</summary>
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
            entry.Value.ListValues(entry.Key).Where(value => entry.Value.Expires is null || value.File != entry.Key)
        );

    public HashSet<string> ListSecretFiles() => [.. ListSecretValues().Select(value => value.File)];

    /// <summary>For messages: <c>secrets/gossip.key</c>, or <c>dc1.web1.agent in secrets/tokens/ID.json</c>.</summary>
    public string Describe(string reference)
    {
        var path = Files.Describe(Entries.GetValueOrDefault(reference)?.File ?? GroupOf(reference));
        return IsInGroup(reference) ? $"{NameOf(reference)} in {path}" : path;
    }

    public bool Has(string file) => Files.Has(file);

    /// <returns>The value without trailing line feeds. Null if it is missing.</returns>
    public string? Get(string reference) => FindFile(reference) is { } file ? Read(reference, file) : null;

    /// <summary>Like <see cref="Get"/>, but a value that is missing or differs from the index is an error.</summary>
    public string GetChecked(string reference) =>
        Get(reference) is { } value && Matches(reference, value) ? value : throw Damaged(reference);

    /// <summary>Decrypts the files of these secrets on all processors, for the calls of <see cref="Get"/>.</summary>
    public void DecryptAhead(IEnumerable<string> references) =>
        Files.DecryptAhead(references.Select(FindFile).OfType<string>());

    /// <returns>The value before a rotation. Null if there is none.</returns>
    public string? GetPrevious(string reference) =>
        Entries.GetValueOrDefault(reference)?.PreviousFile is { } file ? Read(reference, file) : null;

    /// <summary>The values in a table of this group, by reference.</summary>
    public IEnumerable<(string Reference, string Value)> ReadTable(string group, string file) =>
        Files
            .ReadTable(file)
            .Where(pair => pair.Key != Salt)
            .Select(pair => (group == SecretFiles.Previous ? pair.Key : $"{group}#{pair.Key}", pair.Value));

    /// <summary>Whether the index has the reference with this value.</summary>
    public bool Matches(string reference, string value) =>
        Entries.TryGetValue(reference, out var entry)
        && entry.Hash == Hash(reference, entry.Locate(reference).File, value);

    /// <summary>Whether the index has the reference with another value.</summary>
    public bool Differs(string reference, string value) => Entries.ContainsKey(reference) && !Matches(reference, value);

    /// <summary>Whether the file has the value with this hash.</summary>
    public bool Holds(StoredValue stored) =>
        Read(stored.Reference, stored.File) is { } value
        && Hash(stored.Reference, stored.File, value.TrimEnd('\r')) == stored.Hash;

    /// <summary>Whether a secret's encrypted file and the password are the same as when it was last checked.</summary>
    public bool IsUnchanged(string reference) =>
        Entries.TryGetValue(reference, out var entry) && HasSameFile(reference, entry) && entry.Vault == VaultHash;

    /// <summary>Whether a secret has the value in the index. An unchanged file isn't decrypted.</summary>
    public bool IsIntact(string reference) =>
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
    /// <param name="dates">Of a certificate, in UTC.</param>
    public void Set(string reference, string value, (DateTime NotBefore, DateTime Expires)? dates = null)
    {
        var entry = Entries.GetValueOrDefault(reference);
        var created = Matches(reference, value) ? entry!.Created : _now;
        var file = Write(reference, value);
        var hash = Hash(reference, file, value);
        Entries[reference] = new IndexEntry(created)
        {
            File = IsInGroup(reference) ? file : null,
            Sha256 = IsSalted(reference) ? null : hash,
            Salted = IsSalted(reference) ? hash : null,
            NotBefore = dates?.NotBefore,
            Expires = dates?.Expires,
            Previous = entry?.Previous,
            PreviousFile = entry?.PreviousFile,
        }.Succeed(entry);
    }

    public void Remove(string reference)
    {
        DropPrevious(reference);
        if (!IsInGroup(reference))
            Files.Delete(reference);
        Entries.Remove(reference);
    }

    /// <summary>Call it before <see cref="Set"/> replaces the value. A value in a table stays there.</summary>
    public void KeepPrevious(string reference, string value)
    {
        var entry = Entries[reference];
        if (entry.Previous is not null)
            throw new SecretsException(
                $"The last rotation of {Describe(reference)} isn't finished. Deploy it, and then run this command with "
                    + $"{Shell.Line("--drop-previous", reference)}."
            );
        var file = entry.Locate(reference).File;
        if (!IsInGroup(reference))
        {
            file = Files.NameNewTable(SecretFiles.Previous);
            Files.WriteInTable(file, reference, value);
        }

        Entries[reference] = entry with { Previous = Hash(reference, file, value), PreviousFile = file };
    }

    public void DropPrevious(string reference)
    {
        if (Entries.GetValueOrDefault(reference) is not { Previous: not null } entry)
            return;
        // Without a deployment since the rotation, the cluster accepts only this token.
        // The servers of a pool create their own again, as long as they run with it.
        var isOfPool = IsToken(reference) && Pool.IsManagementToken(NameOf(reference));
        if ((reference == SecretFiles.ManagementToken || isOfPool) && GetPrevious(reference) is { } token)
            Set($"{SecretFiles.Retired}#{Hash(token)[..16]}", token);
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
        if (!Files.HasPassword && AnsibleVault.IsEncrypted(text))
        {
            if (!AnsibleVault.IsComplete(text))
                throw Damaged(file);
            return;
        }

        var isRight = IsPrivateKey(file) ? Matches(file, PemFile.ReadKey(this, file).Pem) : values.All(Holds);
        if (!isRight)
            throw Damaged(file, text.Length == 0 ? "is empty" : $"is not the one in {SecretFiles.Index}");
    }

    /// <summary>Checks that the index has no conflict markers.</summary>
    public void CheckMerged()
    {
        if (TheirIndex is not null)
            throw new SecretsException(
                $"{Describe(SecretFiles.Index)} has a merge conflict. `consulgen prepare` repairs it."
            );
    }

    /// <summary>Checks that the directory has the previous values in the index.</summary>
    public void CheckPrevious()
    {
        foreach (var (reference, entry) in Entries)
            if (entry.LocatePrevious(reference) is { } previous && !Holds(previous))
                throw new SecretsException(
                    $"{Describe(previous.File)} lacks the previous value of {NameOf(reference)}. Restore it. If every "
                        + $"host has the new value, add {Shell.Line("--drop-previous", reference)}."
                );
    }

    /// <summary>
    /// The files to write, and those to delete, whose text is null. With a password, all secrets are encrypted. From
    /// now on, the store treats them as written.
    /// </summary>
    public Dictionary<string, string?> Finish(SecretIndex index)
    {
        foreach (var file in _listedAtStart.Except(ListSecretFiles()).Where(file => !Entries.ContainsKey(file)))
            Files.Delete(file);
        var changes = Files.HasPassword ? TakeEncryptedChanges() : Files.TakeChanges(IsPublic);
        var text = (index with { Secrets = Entries }).Format() + "\n";
        if (text != Files.ReadRaw(SecretFiles.Index))
            changes[SecretFiles.Index] = text;
        return changes;
    }

    public SecretsException Damaged(string reference, string problem = "is damaged") =>
        SecretsException.Damaged(Describe(reference), problem);

    private Dictionary<string, string?> TakeEncryptedChanges()
    {
        foreach (var file in PlainFiles)
            Files.Rewrite(file);
        // Only these grow with the number of hosts. Each update decrypts the other secrets.
        var numerous = Entries.Keys.Where(key => IsToken(key) || (IsPrivateKey(key) && IsIssued(key)));
        var intact = numerous.Where(IsIntact).ToList();
        var changes = Files.TakeChanges(IsPublic);
        foreach (var reference in intact)
        {
            var entry = Entries[reference];
            Entries[reference] = entry with { Encrypted = HashFile(entry.Locate(reference)), Vault = VaultHash };
        }

        return changes;
    }

    /// <summary>The file that the index names, or else a table that has the secret. Null if there is none.</summary>
    private string? FindFile(string reference)
    {
        if (!IsInGroup(reference))
            return reference;
        if (Entries.TryGetValue(reference, out var entry))
            return entry.Locate(reference).File;
        // Users hand over values in a file with the group's name. A listed table can still have a removed token, which
        // must not come back.
        var group = GroupOf(reference);
        if (!_listedAtStart.Contains(group) && Read(reference, group) is not null)
            return group;
        var tables = UnlistedTables[group].FindAll(file => Read(reference, file) is not null);
        if (tables.DistinctBy(file => Read(reference, file)).Count() > 1)
            throw new SecretsException(
                $"{HostNames.Short(tables.Select(Files.Describe))} have different values of {NameOf(reference)}. "
                    + $"Restore {SecretFiles.Index}, or put the right value into {Files.Describe(group)}."
            );
        return tables.FirstOrDefault();
    }

    private string? Read(string reference, string file) =>
        file == reference ? Files.ReadText(file) : Files.ReadTable(file).GetValueOrDefault(NameOf(reference));

    /// <returns>The file that has the value now.</returns>
    private string Write(string reference, string value)
    {
        if (!IsInGroup(reference))
        {
            Files.Write(reference, value);
            return reference;
        }

        var file = FindFile(reference);
        if (file is null || Read(reference, file) != value)
        {
            file = Files.NameNewTable(GroupOf(reference));
            Files.WriteInTable(file, NameOf(reference), value);
        }

        if (IsSalted(reference) && !Files.ReadTable(file).ContainsKey(Salt))
            Files.WriteInTable(file, Salt, RandomNumberGenerator.GetHexString(32, lowercase: true));
        return file;
    }

    private SecretIndex ParseIndex(string text) => SecretIndex.TryParse(text) ?? throw Damaged(SecretFiles.Index);

    private bool IsPublic(string file) => Entries.GetValueOrDefault(file)?.Expires is not null;

    private bool HasSameFile(string reference, IndexEntry entry) =>
        entry.Encrypted is not null && entry.Encrypted == HashFile(entry.Locate(reference));

    private string HashFile(StoredValue value) => Hash(value.Hash + Files.HashRaw(value.File))[..32];

    private string Hash(string reference, string file, string value) =>
        Hash(IsSalted(reference) ? Files.ReadTable(file).GetValueOrDefault(Salt) + value : value);

    private static bool IsSalted(string reference) => GroupOf(reference) == SecretFiles.Values;
}
