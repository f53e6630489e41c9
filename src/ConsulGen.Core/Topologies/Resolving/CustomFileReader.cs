using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's <c>files</c>.</summary>
internal sealed class CustomFileReader(FindingBag findings)
{
    /// <param name="declared">The host's block, after inheritance.</param>
    public ImmutableArray<CustomFile> ReadHostFiles(MapValue declared, Placeholders placeholders)
    {
        var own = declared.IsEmpty ? [] : Merge.Prune(placeholders.Expand(declared)).Entries;
        if (own.IsEmpty)
            return [];
        var facts = placeholders.All();
        return [.. own.Select(e => Read(e, facts)).OfType<CustomFile>()];
    }

    private CustomFile? Read(Entry entry, MapValue facts)
    {
        // The schema check reports other types.
        if (entry.Value is not MapValue map)
            return null;
        if (map["dest"] is not ScalarValue { Kind: ScalarKind.String } dest)
            return Lacks("dest", "Add the path on the host, such as `dest: /etc/motd`.");
        if (
            map["template"] is not ScalarValue { Kind: ScalarKind.String }
            && map["text"] is not ScalarValue { Kind: ScalarKind.String }
        )
            return Lacks("template", "Add `template: FILE`, or write the content as `text`.");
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
        var isWritten = map["template"] is not ScalarValue;
        return new CustomFile(entry.Key, dest.Text, dest.Span)
        {
            Block = map,
            Source = (ScalarValue)(isWritten ? map["text"] : map["template"])!,
            IsInline = isWritten,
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
            if (map.Text(key) is not { } name || NamePatterns.IsUser(name))
                return map.Text(key) ?? "root";
            findings.Add(
                "invalid-name",
                map[key]!.Span,
                $"`{name.Truncate()}` can't be the `{key}` of a file.",
                NamePatterns.UserHelp
            );
            return "root";
        }
    }
}
