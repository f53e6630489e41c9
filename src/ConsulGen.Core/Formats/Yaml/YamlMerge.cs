using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Merges the files of a directory into one inventory. Mappings are merged. Any other key that two files define is an
/// error.
/// </summary>
internal static class YamlMerge
{
    /// <summary>If a file has more duplicate keys, it is probably another inventory.</summary>
    private const int MaxDuplicatesToList = 2;

    private const string SeparateInventoriesHelp =
        "All files in a directory are one inventory. To check separate inventories, run `consulgen lint DIR/*.yml`.";

    /// <summary>
    /// Merges the files of a directory. Null if the files have different names, so that they are several inventories.
    /// </summary>
    /// <param name="documents">At least one, in the order of their file names.</param>
    public static YamlMapping? Merge(IReadOnlyList<YamlMapping> documents, FindingBag findings)
    {
        var named = documents
            .Where(d => d["name"] is YamlScalar)
            .Select(d => d.Entries.First(e => e.Key.Text == "name"))
            .ToList();
        if (named.Find(n => !IsSameScalar(named[0].Value, n.Value)) is { Key: { } other })
        {
            DuplicateKey.Report(findings, other, named[0].Key.Span, SeparateInventoriesHelp);
            return null;
        }

        var merged = documents[0];
        foreach (var next in documents.Skip(1))
        {
            var conflicts = new List<(YamlScalar Key, SourceSpan First)>();
            merged = Merge(merged, next, conflicts);
            if (conflicts.Count > MaxDuplicatesToList || conflicts.Exists(c => c.Key.Text == "extends"))
                DuplicateKey.Report(
                    findings,
                    conflicts[0].Key,
                    conflicts[0].First,
                    SeparateInventoriesHelp,
                    conflicts.Count - 1
                );
            else
                conflicts.ForEach(c => DuplicateKey.Report(findings, c.Key, c.First));
        }

        return merged;
    }

    private static YamlMapping Merge(
        YamlMapping first,
        YamlMapping second,
        List<(YamlScalar Key, SourceSpan First)> conflicts
    )
    {
        var entries = new OrderedDictionary<string, YamlEntry>();
        foreach (var entry in first.Entries)
            entries[entry.Key.Text] = entry;
        var duplicates = first.Duplicates.AddRange(second.Duplicates).ToBuilder();
        foreach (var entry in second.Entries)
        {
            if (!entries.TryGetValue(entry.Key.Text, out var known))
                entries[entry.Key.Text] = entry;
            else if (known.Value is YamlMapping a && entry.Value is YamlMapping b)
                entries[entry.Key.Text] = known with { Value = Merge(a, b, conflicts) };
            // Each file can repeat `consulgen`, the version of the format, with the same value.
            else if (!IsSameScalar(known.Value, entry.Value) || entry.Key.Text != "consulgen")
            {
                conflicts.Add((entry.Key, known.Key.Span));
                duplicates.Add(entry);
            }
        }

        return new YamlMapping(first.Span, [.. entries.Values]) { Duplicates = duplicates.ToImmutable() };
    }

    private static bool IsSameScalar(YamlNode a, YamlNode b) =>
        a is YamlScalar x && b is YamlScalar y && x.Text == y.Text;
}

internal static class DuplicateKey
{
    public const string RemoveHelp = "Remove one of them.";

    public const string MergeHelp = "Merge the two into one mapping, or rename one of them.";

    /// <param name="more">The number of other duplicate keys in this file.</param>
    public static void Report(
        FindingBag findings,
        YamlScalar key,
        SourceSpan first,
        string help = RemoveHelp,
        int more = 0
    )
    {
        var message = $"`{key.Text}` is already defined at {first.Describe(key.Span)}";
        if (more > 0)
            message += $", and so {(more == 1 ? "is" : "are")} {Quantity.Format(more, "other key")} in this file";
        findings.Add("duplicate-key", key.Span, message + ".", help);
    }
}
