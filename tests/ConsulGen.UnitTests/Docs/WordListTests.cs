namespace ConsulGen.Tests.Docs;

/// <summary>Finds words and sentences that are hard to understand.</summary>
public sealed partial class WordListTests
{
    private static readonly string[] Directories = ["src", "docs", "schemas", "inventories"];

    private static readonly string[] Kinds = [".cs", ".json", ".md", ".sh", ".yml"];

    [Fact]
    public void texts_contain_no_unclear_words()
    {
        var found =
            from directory in Directories
            from path in Directory.EnumerateFiles(Repository.PathOf(directory), "*", SearchOption.AllDirectories)
            where Kinds.Contains(Path.GetExtension(path)) && !path.EndsWith("RenamedRules.cs", StringComparison.Ordinal)
            from line in File.ReadLines(path).Index()
            let word = Unclear().Match(line.Item)
            where word.Success
            select FormattableString.Invariant(
                $"{Path.GetRelativePath(Repository.Root, path)}:{line.Index + 1}: {word.Value}"
            );

        Assert.Empty(found);
    }

    [Fact]
    public void sentences_on_pages_have_at_most_35_words() =>
        Assert.Empty(
            from directory in Directories.Append("output")
            from path in Directory.EnumerateFiles(Repository.PathOf(directory), "*.md", SearchOption.AllDirectories)
            from sentence in SentenceEnd().Split(CodeOrTable().Replace(File.ReadAllText(path), "CODE"))
            where sentence.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length > 35
            select $"{Path.GetFileName(path)}: {sentence}"
        );

    /// <summary>
    /// Write fix for remedy and mend, risk for danger, stage for wave, command for verb, and must for "is to".
    /// Start a sentence with "Who" only if it is a question.
    /// </summary>
    [GeneratedRegex(
        @"\b(?i:remed(y|ies)|mend(s|ed|ing)?|dangers?|waves?|(is|are) to be|no more(?! than))\b"
            + @"|\bverbs?\b|\bWho [^?]*$"
    )]
    private static partial Regex Unclear();

    [GeneratedRegex(@"```[\s\S]*?```|`[^`]*`|(^\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex CodeOrTable();

    [GeneratedRegex(@"[.?:;][*"")]*\s|\n\s*(?:\n|- )")]
    private static partial Regex SentenceEnd();
}
