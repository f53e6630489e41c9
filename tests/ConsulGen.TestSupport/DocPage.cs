namespace ConsulGen.Tests.Support;

/// <summary>A documentation page at the root or in <c>docs</c>.</summary>
internal static class DocPage
{
    /// <summary>Relative to the repository's root.</summary>
    public static IEnumerable<string> All =>
        Directory
            .GetFiles(Repository.Root, "*.md")
            .Concat(Directory.GetFiles(Repository.PathOf("docs"), "*.md", SearchOption.AllDirectories))
            .Select(f => Path.GetRelativePath(Repository.Root, f).Replace('\\', '/'))
            .Order(StringComparer.Ordinal);

    public static string Text(string page) => File.ReadAllText(Repository.PathOf(page));

    /// <summary>Checks that the output has the lines that a page shows below a command, except for "…".</summary>
    public static void CheckExcerpt(string page, string command, string output)
    {
        var shown = Text(page)
            .Split('\n')
            .SkipWhile(line => line != $"$ {command}")
            .Skip(1)
            .TakeWhile(line => line is not (['$', ..] or "```"))
            .Where(line => line != "…")
            .ToList();
        Assert.NotEmpty(shown);
        Assert.Equal(shown, output.Split('\n').Where(shown.Contains).Distinct());
    }

    /// <summary>Compares the text between two marks on a page with text that is generated from the code.</summary>
    public static void CheckPart(string page, string mark, string made)
    {
        var text = Text(page);
        var (start, end) = ($"<!-- {mark}: made by the tests -->\n", $"<!-- /{mark} -->\n");
        var (first, last) = (
            text.IndexOf(start, StringComparison.Ordinal),
            text.IndexOf(end, StringComparison.Ordinal)
        );
        Assert.True(first >= 0 && last > first, $"{page} has no marks of {mark}");
        Golden.CheckFile(Repository.PathOf(page), text[..(first + start.Length)] + made + text[last..]);
    }
}
