using System.Security.Cryptography;
using System.Text.Json.Serialization.Metadata;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// The secrets of one cluster by reference, with their index. It reads a file when it is first needed, and keeps
/// changes in memory. Every method can throw <see cref="SecretsException"/> for a file that it can't read.
/// </summary>
internal sealed class SecretStore
{
    private const string Salt = SecretFiles.Values + "#.salt";

    private readonly AnsibleVault? _vault;
    private readonly DateTime _now;
    private readonly string _fullPath;
    private readonly Dictionary<string, string?> _onDisk = [];
    private readonly Dictionary<string, string?> _original = [];
    private readonly Dictionary<string, string?> _changed = [];
    private readonly Dictionary<string, SortedDictionary<string, string>> _tables = [];
    private readonly HashSet<string> _changedTables = [];

    /// <param name="directory">As the user has typed it.</param>
    public SecretStore(string directory, AnsibleVault? vault, DateTimeOffset now)
    {
        Directory = directory;
        _fullPath = Path.GetFullPath(directory);
        _vault = vault;
        _now = DateTime.UnixEpoch.AddSeconds(now.ToUnixTimeSeconds());
        if (ReadFile(SecretFiles.Index) is not { } text)
            return;
        Index = Parse(text, SecretsJson.Strict.SecretIndex, SecretFiles.Index);
        foreach (var (reference, entry) in Index.Secrets)
            Entries[reference] = entry is not null && IsPlain(reference) ? entry : throw Damaged(SecretFiles.Index);
    }

    public string Directory { get; }

    /// <summary>As it was read. Null if the directory has none.</summary>
    public SecretIndex? Index { get; }

    /// <summary>The index with all changes so far.</summary>
    public SortedDictionary<string, IndexEntry> Entries { get; } = new(StringComparer.Ordinal);

    /// <summary>The references in each file that isn't public. <c>previous.json</c> has none of its own.</summary>
    public IEnumerable<(string File, IEnumerable<string> References)> SecretFileReferences =>
        Entries
            .Where(e => e.Value.Expires is null)
            .GroupBy(e => FileOf(e.Key), e => e.Key, (file, references) => (file, references))
            .Append((SecretFiles.Previous, []));

    /// <summary>Secret files in the index that aren't encrypted on disk.</summary>
    public IEnumerable<string> PlainFiles =>
        SecretFileReferences.Select(f => f.File).Where(f => ReadFile(f) is { } text && !AnsibleVault.IsEncrypted(text));

    /// <summary>Whether the directory has secrets, and none of them is encrypted.</summary>
    public bool IsPlainText =>
        Index is not null
        && !SecretFileReferences.Any(f => ReadFile(f.File) is { } text && AnsibleVault.IsEncrypted(text));

    public static string FileOf(string reference) => reference.Split('#')[0];

    public static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text));

    /// <summary>For messages: <c>secrets/gossip.key</c>, or <c>dc1.web1.agent in secrets/tokens.json</c>.</summary>
    public string Describe(string reference) =>
        reference.Split('#', 2) is [var file, var key] ? $"{key} in {Describe(file)}" : Path.Join(Directory, reference);

    public bool Has(string file) => Path.Exists(Path.Join(Directory, file));

    /// <returns>The value without trailing line feeds. Null if it is missing.</returns>
    public string? Get(string reference)
    {
        if (reference.Split('#', 2) is [var file, var key])
            return Table(file).GetValueOrDefault(key);
        return _changed.TryGetValue(reference, out var value) ? value : Original(reference);
    }

    /// <summary>Like <see cref="Get"/>, but a value that is missing or differs from the index is an error.</summary>
    public string GetChecked(string reference) =>
        Get(reference) is { } value && Matches(reference, value) ? value : throw Damaged(reference);

    /// <summary>Whether the index has the reference with this value.</summary>
    public bool Matches(string reference, string value) =>
        Entries.GetValueOrDefault(reference) is { } entry && (entry.Sha256 ?? entry.Salted) == Hash(reference, value);

    /// <summary>Whether the index has the reference with another value.</summary>
    public bool Differs(string reference, string value) => Entries.ContainsKey(reference) && !Matches(reference, value);

    /// <summary>Whether a file is encrypted, and has the same bytes as when it was last checked.</summary>
    public bool IsUnchanged(string file) =>
        Entries.GetValueOrDefault(file)?.Encrypted is { } hash && ReadFile(file) is { } text && Hash(text) == hash;

    /// <summary>Whether a file has the value in the index. An unchanged file isn't decrypted.</summary>
    public bool IsIntact(string file) => IsUnchanged(file) || (Get(file) is { } value && Matches(file, value));

    /// <summary>Stores a value, and puts it into the index.</summary>
    /// <param name="dates">Of a certificate, in UTC.</param>
    public void Set(string reference, string value, (DateTime NotBefore, DateTime Expires)? dates = null)
    {
        var isSalted = FileOf(reference) == SecretFiles.Values;
        if (isSalted && Get(Salt) is null)
            Put(Salt, RandomNumberGenerator.GetHexString(32, lowercase: true));
        Put(reference, value);
        var entry = Entries.GetValueOrDefault(reference);
        Entries[reference] = new IndexEntry(Matches(reference, value) ? entry!.Created : _now)
        {
            Sha256 = isSalted ? null : Hash(value),
            Salted = isSalted ? Hash(reference, value) : null,
            NotBefore = dates?.NotBefore,
            Expires = dates?.Expires,
            Previous = entry?.Previous,
        };
    }

    public void Remove(string reference)
    {
        DropPrevious(reference);
        Put(reference, null);
        Entries.Remove(reference);
    }

    /// <summary>Call it before <see cref="Set"/> replaces the value.</summary>
    public void KeepPrevious(string reference, string value)
    {
        if (Entries[reference].Previous is not null)
            throw new SecretsException(
                $"The last rotation of {Describe(reference)} isn't finished. Deploy it, and then run this command with "
                    + $"{Shell.Line("--drop-previous", reference)}."
            );
        Put($"{SecretFiles.Previous}#{reference}", value);
        Entries[reference] = Entries[reference] with { Previous = Hash(reference, value) };
    }

    public void DropPrevious(string reference)
    {
        if (Entries.GetValueOrDefault(reference) is not { Previous: not null } entry)
            return;
        var previous = $"{SecretFiles.Previous}#{reference}";
        // Without a deployment since the rotation, the cluster accepts only this token.
        // The servers of a pool create their own again, as long as they run with it.
        var isOfPool = reference.Split('#') is [SecretFiles.Tokens, var name] && Pool.IsManagementToken(name);
        if ((reference == SecretFiles.ManagementToken || isOfPool) && Get(previous) is { } token)
            Retire(token);
        Put(previous, null);
        Entries[reference] = entry with { Previous = null };
    }

    /// <summary>Keeps a management token that a cluster or one of its backups can still have.</summary>
    public void Retire(string token) => Set($"{SecretFiles.Retired}#{Hash(token)[..16]}", token);

    /// <summary>
    /// Checks a secret file against the index, without a password. It can be missing, as in a checkout with only the
    /// public files.
    /// </summary>
    public void CheckFile(string file, IEnumerable<string> references)
    {
        if (ReadFile(file) is not { } text)
            return;
        if (_vault is null && AnsibleVault.IsEncrypted(text))
        {
            if (!AnsibleVault.IsComplete(text))
                throw Damaged(file);
        }
        else if (file == SecretFiles.Previous)
            CheckPrevious();
        else if (!references.All(reference => ReadValue(reference) is { } value && Matches(reference, value)))
            throw Damaged(file, text.Length == 0 ? "is empty" : $"is not the one in {SecretFiles.Index}");

        string? ReadValue(string reference) =>
            reference.EndsWith("-key.pem", StringComparison.Ordinal) && reference == file
                ? PemFile.ReadKey(this, file).Pem
                : Get(reference)?.TrimEnd('\r');
    }

    /// <summary>Checks that <c>previous.json</c> has exactly the values in the index.</summary>
    public void CheckPrevious()
    {
        var table = Table(SecretFiles.Previous);
        if (table.Any(p => Entries.GetValueOrDefault(p.Key)?.Previous != Hash(p.Key, p.Value)))
            throw Damaged(SecretFiles.Previous);
        if (Entries.FirstOrDefault(e => e.Value.Previous is not null && !table.ContainsKey(e.Key)).Key is { } lost)
            throw new SecretsException(
                $"{Describe($"{SecretFiles.Previous}#{lost}")} is missing. Restore it. If every host has the new "
                    + $"value, add {Shell.Line("--drop-previous", lost)}."
            );
    }

    /// <summary>
    /// The files to write, and those to delete, whose text is null. A vault encrypts all secrets. From now on, the
    /// store treats them as written.
    /// </summary>
    public Dictionary<string, string?> Finish(SecretIndex index)
    {
        foreach (var file in _changedTables)
            _changed[file] = _tables[file] is { Count: > 0 } table
                ? JsonSerializer.Serialize(table, SecretsJson.Strict.Table)
                : null;
        foreach (var file in _vault is null ? [] : PlainFiles)
            _changed.TryAdd(file, Original(file));
        var files = _changed
            .Where(f => f.Value is not null || Has(f.Key))
            .ToDictionary(f => f.Key, f => f.Value is null ? null : f.Value + "\n");
        if (_vault is not null)
            Encrypt(files, _vault);
        var text = JsonSerializer.Serialize(index with { Secrets = Entries }, SecretsJson.Strict.SecretIndex) + "\n";
        if (text != ReadFile(SecretFiles.Index))
            files[SecretFiles.Index] = text;
        foreach (var (file, content) in files)
            _onDisk[file] = content;
        return files;
    }

    public SecretsException Damaged(string reference, string problem = "is damaged") =>
        new($"{Describe(reference)} {problem}. Restore it from Git or from a backup.");

    private void Encrypt(Dictionary<string, string?> files, AnsibleVault vault)
    {
        var secret = files
            .Where(f => f.Value is not null && Entries.GetValueOrDefault(f.Key)?.Expires is null)
            .ToList();
        foreach (var (file, text) in secret.Zip(vault.Encrypt([.. secret.Select(f => f.Value!)])))
            files[file.Key] = text;
        foreach (var key in Entries.Keys.Where(IsHostKey).ToList())
            if ((files.GetValueOrDefault(key) ?? (_original.ContainsKey(key) ? ReadFile(key) : null)) is { } text)
                Entries[key] = Entries[key] with { Encrypted = Hash(text) };

        static bool IsHostKey(string reference) =>
            reference.StartsWith("hosts/", StringComparison.Ordinal)
            && reference.EndsWith("-key.pem", StringComparison.Ordinal);
    }

    private void Put(string reference, string? value)
    {
        if (reference.Split('#', 2) is [var file, var key])
        {
            if (Get(reference) == value)
                return;
            _changedTables.Add(file);
            if (value is null)
                Table(file).Remove(key);
            else
                Table(file)[key] = value;
        }
        else if (value is null || _changed.ContainsKey(reference) || _original.GetValueOrDefault(reference) != value)
        {
            _changed[reference] = value;
        }
    }

    private SortedDictionary<string, string> Table(string file)
    {
        if (_tables.TryGetValue(file, out var known))
            return known;
        var table = Original(file) is { } text ? Parse(text, SecretsJson.Strict.Table, file) : [];
        if (table.ContainsValue(null!))
            throw Damaged(file);
        _tables[file] = new(table, StringComparer.Ordinal);
        return _tables[file];
    }

    private string? Original(string file)
    {
        if (_original.TryGetValue(file, out var known))
            return known;
        var text = ReadFile(file);
        if (text is not null && AnsibleVault.IsEncrypted(text))
            text = AnsibleVault.Decrypt(_vault, text, Describe(file));
        return _original[file] = text?.TrimEnd('\n');
    }

    /// <summary>Reads each file once. Devices and pipes have no length, and reading them might never end.</summary>
    private string? ReadFile(string file)
    {
        if (_onDisk.TryGetValue(file, out var known))
            return known;
        var info = new FileInfo(Path.Join(_fullPath, file));
        if (info.Exists && info.Attributes.HasFlag(FileAttributes.ReparsePoint))
            info = (FileInfo)info.ResolveLinkTarget(returnFinalTarget: true)!;
        return _onDisk[file] = !info.Exists ? null
            : info.Length == 0 ? ""
            : Encoding.UTF8.GetString(File.ReadAllBytes(info.FullName));
    }

    private T Parse<T>(string json, JsonTypeInfo<T> type, string file)
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw Damaged(file);
        }
        catch (JsonException)
        {
            throw Damaged(file);
        }
    }

    private string Hash(string reference, string value) =>
        Hash(FileOf(reference) == SecretFiles.Values ? Get(Salt) + value : value);

    private static bool IsPlain(string reference) =>
        !reference.Any(c => c == '\\' || char.IsControl(c))
        && FileOf(reference).Split('/').All(name => name is not ("" or "." or ".."));
}
