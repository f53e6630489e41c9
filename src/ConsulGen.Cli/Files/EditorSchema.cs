using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The copy of the schema beside an inventory, for editors. No command validates with it.</summary>
internal static class EditorSchema
{
    public const string FileName = "consulgen.schema.json";

    /// <summary>The comment that leads yaml-language-server to the copy.</summary>
    public const string Modeline = "# yaml-language-server: $schema=" + FileName;

    /// <summary>Only a file with this line is replaced.</summary>
    private const string Title = "\"title\": \"ConsulGen inventory\"";

    /// <summary>Writes the copy beside each file that has the <see cref="Modeline"/>, unless it is current.</summary>
    /// <returns>The paths that it has written.</returns>
    public static List<string> Update(IEnumerable<SourceText> files)
    {
        var outdated = ListOutdated(files);
        foreach (var path in outdated)
            FileContent.WriteText(path, InventorySchema.FileText);
        return outdated;
    }

    /// <summary>The paths that <see cref="Update"/> would write.</summary>
    public static List<string> ListOutdated(IEnumerable<SourceText> files) =>
        [
            .. files
                .Where(file => file.Text.Contains(Modeline, StringComparison.Ordinal))
                .Select(file => LocalPath.Join(Path.GetDirectoryName(file.Location), FileName))
                .Distinct()
                .Where(IsMissingOrOld),
        ];

    private static bool IsMissingOrOld(string path)
    {
        var entry = DiskEntry.Read(path);
        if (entry is not { Kind: EntryKind.File, Length: > 0 and <= Limits.Bytes })
            return entry.Kind == EntryKind.None;
        var text = File.ReadAllText(path).ReplaceLineEndings("\n");
        return text != InventorySchema.FileText && text.Contains(Title, StringComparison.Ordinal);
    }
}
