using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>
/// Translates old names of keys in each file, as agent/config/deprecated.go does, so that the later file wins under
/// either name. An old name stays if no other file has a related key, because it then means the same after the merge.
/// </summary>
internal static class OldNames
{
    /// <summary>Consul translates the old names of these after the merge. Flags set them directly.</summary>
    private static readonly string[] UiKeys = ["ui_config.content_path", "ui_config.dir", "ui_config.enabled"];

    /// <summary>
    /// The old keys with a single value that Consul translates. A translation never overwrites a value that the new key
    /// already has. So of two old names for one setting, the newer one comes first, and wins.
    /// </summary>
    private static readonly AgentKey[] Translated =
    [
        .. AgentKeys
            .Instance.With("replacement")
            .Where(key => key is { Removed: null, Type: "string" or "bool" or "duration" })
            .Where(key => !UiKeys.Contains(key.Replacements[^1].Key))
            .OrderByDescending(key => key.Since.General),
    ];

    /// <summary>
    /// The old keys for which another file has the same setting under another name, or a setting that the old key
    /// implies.
    /// </summary>
    public static IEnumerable<AgentKey> FindMixed(IReadOnlyList<MapValue> files)
    {
        return Translated.Where(key => files.Any(file => Has(file, key) && IsRelatedInOtherFile(key, file)));

        bool IsRelatedInOtherFile(AgentKey key, MapValue file) =>
            files.Any(other => other != file && ListRelated(key).Any(related => Has(other, related)));
    }

    /// <param name="version">Null for the newest.</param>
    public static IEnumerable<MapValue> Translate(IReadOnlyList<MapValue> files, ConsulVersion? version)
    {
        var release = version ?? ConsulVersion.Newest;
        if (!release.Has(Feature.OldNamesTranslatedPerFile))
            return files;
        // A bundle moves a secret to a file of its own. The old key would then override what it implies in the file
        // that it came from. So it is translated too if that file has such a setting.
        var parted = Translated.Where(key =>
            key.IsSecret && files.Any(file => Has(file, key) && ListImplied(key).Any(k => Has(file, k)))
        );
        // An implied setting can have an old name itself, and must then be translated together with its cause.
        var mixed = FindMixed(files).Concat(parted).SelectMany(key => ListImplied(key).Append(key));
        var keys = Translated.Intersect(mixed).Where(key => release >= key.Deprecated).ToList();
        return files.Select(file => keys.Aggregate(file, Translate));
    }

    /// <summary>Gives the settings of the web UI the names that they have in a version. The new name wins.</summary>
    public static MapValue RenameUiKeys(MapValue config, ConsulVersion version)
    {
        foreach (var newest in UiKeys)
        {
            if (KeySpellings.For(newest, version) is not { } wanted)
                continue;
            foreach (var key in KeySpellings.Find(newest).Where(key => key != wanted))
                if (config.At(key.Names.AsSpan()) is { } value)
                    config = Merge.Maps(Nest(wanted.Path, value), Remove(config, key.Names.AsSpan()));
        }

        return config;
    }

    private static bool Has(MapValue file, AgentKey key) => file.At(key.Names.AsSpan()) is not null;

    private static IEnumerable<AgentKey> ListRelated(AgentKey key) =>
        KeySpellings.FindAlternatives(key).Concat(ListImplied(key));

    /// <summary>
    /// The settings that an old key also changes, in all of their spellings. For example,
    /// <c>acl_replication_token</c> turns on the replication of tokens.
    /// </summary>
    private static IEnumerable<AgentKey> ListImplied(AgentKey key) =>
        key.Replacements[^1].Companions.SelectMany(companion => KeySpellings.Find(companion.Key));

    private static MapValue Translate(MapValue file, AgentKey key)
    {
        if (file.At(key.Names.AsSpan()) is not { } value)
            return file;
        if (key.Path == "tls_min_version")
            value = value.ReplaceStrings(text => text.Replace("tls1", "TLSv1_", StringComparison.Ordinal));
        var replacement = key.Replacements[^1];
        file = Merge.Maps(Nest(replacement.Key, value), Remove(file, key.Names.AsSpan()));
        foreach (var companion in replacement.Companions)
        {
            // If the old key implies `true`, that overrides the file's own value. An implied `false` is only a default.
            var turnsOn = companion.Value == "true";
            var implied = Nest(companion.Key, ScalarValue.From(turnsOn));
            file = turnsOn ? Merge.Maps(file, implied) : Merge.Maps(implied, file);
        }

        return file;
    }

    private static MapValue Nest(string path, Value value) => MapValue.Nest(path.Split('.'), value);

    private static MapValue Remove(MapValue map, ReadOnlySpan<string> path)
    {
        var name = path[0];
        var rest = path.Length == 1 ? MapValue.Empty : Remove(map.Map(name), path[1..]);
        return rest.IsEmpty ? map.Without(name) : map.Select(entry => entry.Key == name ? rest : entry.Value);
    }
}
