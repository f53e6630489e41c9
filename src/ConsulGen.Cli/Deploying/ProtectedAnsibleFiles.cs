using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// The files of an Ansible inventory that Git ignores, or that a filter of Git or Ansible Vault encrypts as a whole.
/// Ansible's export doesn't tell which variables come from them.
/// </summary>
internal static partial class ProtectedAnsibleFiles
{
    /// <summary>Returns the export with the lists that <see cref="EncryptedVariables"/> reads.</summary>
    /// <param name="passwordFile">Null for Ansible's own setting.</param>
    /// <exception cref="DeployException">A file can't be decrypted.</exception>
    public static string MarkVariables(string export, AnsibleInput input, string? passwordFile, CliContext context)
    {
        var homes = AnsibleSources.ListHomes(input).ToList();
        var variables = homes.SelectMany(_ => AnsibleSources.VariableDirectories, LocalPath.Join);
        var paths = variables.Concat(input.Sources.Select(UserPath.ExpandHome));
        var files = paths.SelectMany(ListFiles).Distinct().Where(IsReadByAnsible).ToList();
        var protections = files.ToDictionary(file => file, file => FindProtection(file, context.Git));
        files.RemoveAll(file => protections[file] is null);
        if (files.Count == 0)
            return export;

        var root = JsonNode.Parse(export, documentOptions: new() { MaxDepth = 1000 })!;
        var owners = ListGroupsAndHosts(root);
        // Ansible reads no variables of a group or host that the inventory lacks. They can have another password.
        files.RemoveAll(file => FindOwner(homes, file) is { } owner && !IsAmong(owner, owners));
        var encrypted = files.FindAll(file => protections[file]!.Kind == ProtectionKind.Vault);
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (file, text) in encrypted.Zip(Decrypt(encrypted, passwordFile, context)))
            names.UnionWith(ListNames(text, isVariableFile: FindOwner(homes, file) is not null));
        root["_meta"]?[EncryptedVariables.Key] = new JsonArray([.. names.Select(name => (JsonNode)name)]);

        // An ignored file has the strictest protection, so it names the origin of a variable that several files have.
        var origins = new SortedDictionary<string, JsonNode?>(StringComparer.Ordinal);
        foreach (var file in files.Except(encrypted).Order(StringComparer.Ordinal).OrderBy(f => protections[f]!.Kind))
        {
            var path = LocalPath.GetRelativePath(homes[0], file);
            foreach (var name in ListNames(File.ReadAllText(file), isVariableFile: FindOwner(homes, file) is not null))
                origins.TryAdd(name, EncryptedVariables.FormatOrigin(name, protections[file]!, path));
        }

        root["_meta"]?[EncryptedVariables.GitKey] = new JsonArray([.. origins.Values]);
        return root.ToJsonString(new JsonSerializerOptions { WriteIndented = true, MaxDepth = 1000 });
    }

    /// <remarks>The export records the answer, so a pattern counts even if other clones lack it.</remarks>
    private static Protection? FindProtection(string file, GitSession git) =>
        IsEncrypted(file) ? new(ProtectionKind.Vault) : GitProtection.Find(file, git, countsLocalPatterns: true);

    /// <summary>Ansible skips backups, which Git often ignores (INVENTORY_IGNORE_EXTS).</summary>
    private static bool IsReadByAnsible(string file) =>
        DiskEntry.Read(LinkPolicy.NameOf(file)) is { Kind: EntryKind.File, Length: > 0 }
        && !file.EndsWith('~')
        && Path.GetExtension(file) is not (".bak" or ".orig" or ".swp" or ".retry" or ".pyc" or ".md" or ".rst");

    private static string[] Decrypt(List<string> files, string? passwordFile, CliContext context)
    {
        if (files.Count == 0)
            return [];
        var vault = VaultPasswords.FindVault(passwordFile, context);
        try
        {
            return AnsibleVault.DecryptAll(vault, files.ConvertAll(file => (file, TextFile.Read(file))));
        }
        catch (SecretsException e)
        {
            throw new DeployException("Can't tell which variables of Ansible are encrypted.", e.Message);
        }
    }

    /// <summary>
    /// The top-level keys of a file of variables. For any other file, such as a list of hosts in INI or YAML, all words
    /// that can be a variable's name.
    /// </summary>
    private static IEnumerable<string> ListNames(string text, bool isVariableFile)
    {
        var syntax = new FindingBag();
        var root = isVariableFile ? YamlReader.Read(new SourceText("", text), syntax) : null;
        return root is not null && syntax.Findings.Count == 0
            ? root.Entries.Select(entry => entry.Key.Text)
            : AssignedName().Matches(text).Select(match => match.Value);
    }

    private static HashSet<string> ListGroupsAndHosts(JsonNode export) =>
        [
            .. export.AsObject().Select(group => group.Key),
            .. from entry in export.AsObject()
            from key in (string[])["hosts", "children"]
            from name in entry.Value?[key] as JsonArray ?? []
            select ((name as JsonObject)?.FirstOrDefault().Value ?? name)?.ToString(),
        ];

    /// <summary>The name below <c>group_vars</c> or <c>host_vars</c>. Null for a file that is elsewhere.</summary>
    private static string? FindOwner(List<string> homes, string file) =>
        homes.Select(home => FindOwner(home, file)).FirstOrDefault(owner => owner is not null);

    private static string? FindOwner(string home, string file) =>
        LocalPath.GetRelativePath(home, file).Split('/') is [var directory, var owner, ..]
        && AnsibleSources.VariableDirectories.Contains(directory)
            ? owner
            : null;

    private static bool IsAmong(string owner, HashSet<string> names)
    {
        var hasExtension = Path.GetExtension(owner) is ".yml" or ".yaml" or ".json";
        return names.Contains(owner) || (hasExtension && names.Contains(Path.GetFileNameWithoutExtension(owner)));
    }

    /// <summary>The files at or below a path. Like Ansible, it follows links, and skips hidden files.</summary>
    private static string[] ListFiles(string path)
    {
        if (!Directory.Exists(path))
            return File.Exists(path) ? [path] : [];
        // The depth ends a cycle of links.
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 16 };
        return Directory.GetFiles(path, "*", options);
    }

    private static bool IsEncrypted(string file)
    {
        using var reader = new StreamReader(file);
        var start = new char[32];
        return AnsibleVault.IsEncrypted(new string(start, 0, reader.ReadBlock(start)));
    }

    [GeneratedRegex("""(?<!\w)(?>\w+)(?=["']?[ \t]*[:=])""")]
    private static partial Regex AssignedName();
}
