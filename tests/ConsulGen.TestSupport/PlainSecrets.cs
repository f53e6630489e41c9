namespace ConsulGen.Tests.Support;

/// <summary>Reads a cluster's directory of plain secrets, without the code that has written it.</summary>
internal static class PlainSecrets
{
    /// <summary>The text of a file, or the value of <c>GROUP#NAME</c>.</summary>
    public static string Read(string directory, string reference) =>
        reference.Contains('#', StringComparison.Ordinal)
            ? ReadInTable(directory, FileOf(directory, reference), reference)
            : File.ReadAllText(Path.Join(directory, reference)).TrimEnd('\n');

    public static string ReadPrevious(string directory, string reference) =>
        ReadInTable(directory, FileOf(directory, reference, "previous_file"), reference);

    /// <summary>The table that the index names in this field.</summary>
    public static string FileOf(string directory, string reference, string field = "file") =>
        (string)JsonNode.Parse(Read(directory, "index.json"))!["secrets"]![reference]![field]!;

    private static string ReadInTable(string directory, string file, string reference) =>
        (string)JsonNode.Parse(Read(directory, file))![reference.Split('#')[^1]]!;
}
