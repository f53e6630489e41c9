using System.Security.Cryptography;
using ConsulGen.Core.Text;

namespace ConsulGen.Secrets;

/// <summary>
/// The files in one cluster's directory of secrets. It reads and decrypts each when it is first needed, and keeps
/// changes in memory. A table is a JSON file with values by their names.
/// </summary>
internal sealed partial class SecretFileCache(IReadOnlyDirectory directory, AnsibleVault? vault)
{
    private readonly string _newTable = RandomNumberGenerator.GetHexString(16, lowercase: true) + ".json";
    private readonly Dictionary<string, string?> _raw = [];
    private readonly Dictionary<string, string> _hashes = [];
    private readonly Dictionary<string, string?> _texts = [];
    private readonly Dictionary<string, Dictionary<string, string>> _tables = [];
    private readonly HashSet<string> _changed = [];

    public bool HasPassword => vault is not null;

    public string Describe(string file) => directory.Describe(file);

    public bool Has(string file) => directory.Has(file);

    public bool IsEncrypted(string file) => ReadRaw(file) is { } text && AnsibleVault.IsEncrypted(text);

    public bool HasConflict(string file) => ReadRaw(file) is { } text && ConflictMarkers.AreIn(text);

    /// <summary>The table for this run's new values of a group. No other branch has a file with this name.</summary>
    public string NameNewTable(string group) => $"{Path.GetFileNameWithoutExtension(group)}/{_newTable}";

    /// <summary>Whether a run can have given this path to a table of the group.</summary>
    public static bool IsTableOf(string group, string file) =>
        file.Split('/') is [var parent, var name]
        && parent == Path.GetFileNameWithoutExtension(group)
        && TableName().IsMatch(name);

    /// <summary>The tables on disk that earlier runs have written for a group.</summary>
    public IEnumerable<string> ListTables(string group)
    {
        var parent = Path.GetFileNameWithoutExtension(group);
        return directory
            .OpenDirectory(parent)
            .ListFiles()
            .Where(name => TableName().IsMatch(name))
            .Select(name => $"{parent}/{name}")
            .Order(StringComparer.Ordinal);
    }

    /// <summary>The text on disk, with the line ends that it has in Git. Null if the file is missing.</summary>
    public string? ReadRaw(string file)
    {
        if (!_raw.ContainsKey(file))
            _raw[file] = directory.ReadText(file)?.Replace("\r\n", "\n", StringComparison.Ordinal);
        return _raw[file];
    }

    /// <summary>The hash of <see cref="ReadRaw"/>.</summary>
    public string HashRaw(string file)
    {
        if (!_hashes.ContainsKey(file))
            _hashes[file] = SecretStore.Hash(ReadRaw(file) ?? "");
        return _hashes[file];
    }

    /// <summary>The plain text without trailing line feeds. Null if the file is missing.</summary>
    /// <exception cref="SecretsException">The file has a conflict, or can't be decrypted.</exception>
    public string? ReadText(string file)
    {
        if (_texts.TryGetValue(file, out var known))
            return known;
        if (HasConflict(file))
            throw new SecretsException(
                $"{Describe(file)} has a merge conflict. Take the file from the branch that has changed its value."
            );
        var text = IsEncrypted(file) ? AnsibleVault.Decrypt(vault, ReadRaw(file)!, Describe(file)) : ReadRaw(file);
        _texts[file] = text?.TrimEnd('\n');
        return _texts[file];
    }

    /// <summary>Does the work of <see cref="ReadText"/> for many files at once.</summary>
    /// <exception cref="SecretsException">A file can't be decrypted.</exception>
    public void DecryptAhead(IEnumerable<string> files)
    {
        var encrypted = files.Except(_texts.Keys).Where(file => IsEncrypted(file) && !HasConflict(file)).ToList();
        var texts = AnsibleVault.DecryptAll(vault, encrypted.ConvertAll(file => (Describe(file), _raw[file]!)));
        foreach (var (file, text) in encrypted.Zip(texts))
            _texts[file] = text.TrimEnd('\n');
    }

    /// <summary>Empty if the file is missing.</summary>
    /// <exception cref="SecretsException">The file is damaged, or can't be decrypted.</exception>
    public IReadOnlyDictionary<string, string> ReadTable(string file) => LoadTable(file);

    /// <summary>Changes nothing if the file was read with this text.</summary>
    public void Stage(string file, string text)
    {
        if (_texts.GetValueOrDefault(file) != text)
            _changed.Add(file);
        _texts[file] = text;
    }

    public void StageInTable(string file, string name, string value)
    {
        LoadTable(file)[name] = value;
        _changed.Add(file);
    }

    /// <summary>Writes a file again with the same text, which encrypts it.</summary>
    public void Rewrite(string file) => _changed.Add(file);

    public void Delete(string file)
    {
        _texts[file] = null;
        _tables.Remove(file);
        _changed.Add(file);
    }

    /// <summary>The files to write, and those to delete, whose text is null. They now count as written.</summary>
    /// <param name="isPublic">Whether a file stays plain even with a password.</param>
    public Dictionary<string, string?> TakeChanges(Func<string, bool> isPublic)
    {
        var changes = new Dictionary<string, string?>();
        foreach (var file in _changed)
        {
            if (_tables.GetValueOrDefault(file) is { Count: > 0 } table)
                changes[file] = JsonSerializer.Serialize(table, SecretsJson.Strict.Table) + "\n";
            else if (ReadText(file) is { } text)
                changes[file] = text + "\n";
            else if (Has(file))
                changes[file] = null;
        }

        if (vault is not null)
        {
            var secret = changes.Keys.Where(file => changes[file] is not null && !isPublic(file)).ToList();
            foreach (var (file, text) in secret.Zip(vault.Encrypt(secret.ConvertAll(file => changes[file]!))))
                changes[file] = text;
        }

        foreach (var (file, text) in changes)
        {
            _raw[file] = text;
            _hashes.Remove(file);
        }

        _changed.Clear();
        return changes;
    }

    private Dictionary<string, string> LoadTable(string file)
    {
        if (!_tables.ContainsKey(file))
            _tables[file] = TryParseTable(ReadText(file) ?? "{}") ?? throw SecretsException.Damaged(Describe(file));
        return _tables[file];
    }

    private static Dictionary<string, string>? TryParseTable(string json)
    {
        try
        {
            var table = JsonSerializer.Deserialize(json, SecretsJson.Strict.Table);
            return table is null || table.ContainsValue(null!) ? null : table;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"\A[0-9a-f]{16}\.json\z")]
    private static partial Regex TableName();
}
