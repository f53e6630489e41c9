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
        var outdated = files
            .Where(file => file.Text.Contains(Modeline, StringComparison.Ordinal))
            .Select(file => LocalPath.Join(Path.GetDirectoryName(file.Location), FileName))
            .Distinct()
            .Where(IsMissingOrOld)
            .ToList();
        foreach (var path in outdated)
            File.WriteAllText(path, InventorySchema.FileText);
        return outdated;
    }

    private static bool IsMissingOrOld(string path)
    {
        var kind = DiskEntry.Read(path).Kind;
        if (kind != EntryKind.File)
            return kind == EntryKind.None;
        var text = File.ReadAllText(path).ReplaceLineEndings("\n");
        return text != InventorySchema.FileText && text.Contains(Title, StringComparison.Ordinal);
    }
}
