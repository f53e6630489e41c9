using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's <c>files</c>.</summary>
internal sealed class CustomFileReader(FindingBag findings)
{
    private static readonly ImmutableArray<string> ContentKeys = ["source", "template", "text"];

    /// <param name="declared">The host's block, after inheritance.</param>
    public ImmutableArray<CustomFile> ReadHostFiles(MapValue declared, Placeholders placeholders)
    {
        var own = declared.IsEmpty ? [] : Merge.Prune(placeholders.Expand(declared, "files")).Entries;
        if (own.IsEmpty)
            return [];
        var facts = placeholders.All();
        // A text whose placeholder has a finding is no template yet.
        return [.. own.Select(e => Read(e, facts)).OfType<CustomFile>().Where(f => !IsUnexpanded(f))];

        bool IsUnexpanded(CustomFile file) => file.IsInline && placeholders.HasFailed(file.Source);
    }

    private CustomFile? Read(Entry entry, MapValue facts)
    {
        // The schema check reports other types.
        if (entry.Value is not MapValue map)
            return null;
        if (map["dest"] is not ScalarValue { Kind: ScalarKind.String } dest)
            return Lacks("dest", "Add the path on the host, such as `dest: /etc/motd`.");
        var keys = ContentKeys.Where(key => map[key] is ScalarValue { Kind: ScalarKind.String }).ToList();
        if (keys.Count == 0)
            return Lacks("template", "Add `template: FILE` or `source: FILE`, or write the content as `text`.");
        if (keys.Count > 1)
            findings.Add(
                "value-not-allowed",
                map[keys[1]]!.Span,
                $"The file `{entry.Key.Truncate()}` has both `{keys[0]}` and `{keys[1]}`.",
                "Remove one of them. If it is inherited, set it to `null`."
            );
        if (!NamePatterns.IsAbsolutePath(dest.Text) || dest.Text.EndsWith('/'))
        {
            findings.Add(
                "invalid-path",
                dest.Span,
                $"`{dest.Text.Truncate()}` can't be the `dest` of a file.",
                NamePatterns.PathHelp
            );
            return null;
        }

        NamePatterns.CheckPortable(dest.Text, dest.Span, findings);
        return new CustomFile(entry.Key, dest.Text, dest.Span)
        {
            Block = map,
            Source = (ScalarValue)map[keys[0]]!,
            IsInline = keys[0] == "text",
            IsCopied = keys[0] == "source",
            Mode = map.Text("mode") ?? "0644",
            Owner = User("owner"),
            Group = User("group"),
            Variables = facts,
        };

        CustomFile? Lacks(string key, string help)
        {
            findings.Add("missing-key", entry.KeySpan, $"The file `{entry.Key.Truncate()}` has no `{key}`.", help);
            return null;
        }

        string User(string key)
        {
            if (map.Text(key) is not { } name || NamePatterns.IsAccount(name))
                return map.Text(key) ?? "root";
            findings.Add(
                "invalid-name",
                map[key]!.Span,
                $"`{name.Truncate()}` can't be the `{key}` of a file.",
                NamePatterns.AccountHelp
            );
            return "root";
        }
    }
}
