namespace ConsulGen.Tests.Support;

/// <summary>A table in <c>tests/tables</c>, with the cases of a rule that several programs have.</summary>
internal static class CaseTable
{
    public static IEnumerable<string> ReadRows(string name) =>
        File.ReadLines(Repository.PathOf($"tests/tables/{name}.tsv")).Where(line => !line.StartsWith('#'));

    public static int ParseNumber(string cell) => int.Parse(cell, CultureInfo.InvariantCulture);
}
