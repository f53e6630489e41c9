namespace ConsulGen.Tests.Design;

/// <summary>Lines have at most 120 characters, or 160 in raw strings and project files, which can't wrap.</summary>
public sealed class LineLengthTests
{
    private const int LongestCode = 120;
    private const int LongestText = 160;

    private static readonly string[] Kinds =
    [
        ".cs",
        ".md",
        ".sh",
        ".py",
        ".jsonnet",
        ".c",
        ".csproj",
        ".props",
        ".yml",
        ".txt",
        "",
    ];

    /// <summary>Generated files and test data can have longer lines.</summary>
    private static readonly string[] Data = ["output/", "tests/ConsulGen.UnitTests/Cases/"];

    private static readonly string[] Directories = [".ci", "bench", "docs", "inventories", "packaging", "src", "tests"];

    [Fact]
    public void lines_are_not_too_long() =>
        Assert.Empty(
            Files().SelectMany(file => TooLong(file).Select(line => FormattableString.Invariant($"{file}:{line}")))
        );

    /// <summary>Also recorded metrics and snapshots.</summary>
    private static bool CannotWrap(string file) =>
        Path.GetExtension(file) is ".csproj" or ".props" or ".txt"
        || file.Contains("/Series/", StringComparison.Ordinal);

    private static IEnumerable<string> Files() =>
        Directories
            .SelectMany(directory =>
                Directory.EnumerateFiles(Repository.PathOf(directory), "*", SearchOption.AllDirectories)
            )
            .Concat(Directory.EnumerateFiles(Repository.Root))
            .Select(file => Path.GetRelativePath(Repository.Root, file).Replace('\\', '/'))
            .Where(file =>
                Kinds.Contains(Path.GetExtension(file)) && !Data.Any(d => file.StartsWith(d, StringComparison.Ordinal))
            );

    /// <summary>
    /// The numbers of lines that are too long. On pages, program output and table rows are exceptions.
    /// </summary>
    private static IEnumerable<int> TooLong(string file)
    {
        var isPage = Path.GetExtension(file) == ".md";
        var isCode = Path.GetExtension(file) == ".cs";
        var isShown = false;
        var isText = false;
        var number = 0;
        foreach (var line in File.ReadLines(Repository.PathOf(file)))
        {
            number++;
            if (isPage && line.StartsWith("```", StringComparison.Ordinal))
                isShown = !isShown;
            if (isCode && line.Split("\"\"\"").Length % 2 == 0)
                isText = !isText;
            var longest =
                isText || line.Contains("\"\"\"", StringComparison.Ordinal) || CannotWrap(file)
                    ? LongestText
                    : LongestCode;
            if (line.Length > longest && !(isPage && (isShown || line.StartsWith('|'))))
                yield return number;
        }
    }
}
