namespace ConsulGen.Regenerate;

/// <summary>Writes the generated files of the repository in the current directory.</summary>
internal static class Regeneration
{
    public const string Command = "dotnet run --project tools/ConsulGen.Regenerate";

    private const string SchemaSource = "schemas/inventory.source.yml";

    /// <summary>The text that each generated file must have, by its path below the root.</summary>
    /// <exception cref="InvalidDataException">The schema's source is invalid, or a page lacks its marks.</exception>
    public static Dictionary<string, string> ListFiles(string root)
    {
        var schema = SchemaGenerator.Generate(File.ReadAllText(Path.Join(root, SchemaSource)));
        var files = new Dictionary<string, string>
        {
            ["schemas/inventory.schema.json"] = schema,
            [EngineConstants.Path] = EngineConstants.Text,
        };
        foreach (var (page, mark, table) in new DocTables(root, schema).List())
        {
            var text = files.GetValueOrDefault(page) ?? File.ReadAllText(Path.Join(root, page));
            var (start, end) = ($"<!-- {mark}: generated -->\n", $"<!-- /{mark} -->\n");
            if (text.Split([start, end], StringSplitOptions.None) is not [var before, _, var after])
                throw new InvalidDataException($"{page} must have each mark of `{mark}` once.");
            files[page] = before + start + table + end + after;
        }

        return files;
    }

    private static int Main()
    {
        if (!File.Exists(SchemaSource))
        {
            Console.Error.WriteLine($"There is no {SchemaSource}. Run this at the top of the repository.");
            return 2;
        }

        foreach (var (path, text) in ListFiles("."))
        {
            if (File.Exists(path) && File.ReadAllText(path) == text)
                continue;
            File.WriteAllText(path, text);
            Console.WriteLine($"wrote {path}");
        }

        return 0;
    }
}
