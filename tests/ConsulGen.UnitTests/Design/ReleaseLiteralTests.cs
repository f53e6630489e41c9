namespace ConsulGen.Tests.Design;

/// <summary>Only one directory contains versions of Consul. All other code refers to them by name.</summary>
public partial class ReleaseLiteralTests
{
    private static readonly string DirectoryPath =
        Path.Combine("ConsulGen.Core", "Consul", "Releases") + Path.DirectorySeparatorChar;

    /// <summary>The versions of nginx and SARIF.</summary>
    private static readonly string[] Others = ["NginxDirectives.cs", "NginxParameters.cs", "SarifFormat.cs"];

    [Fact]
    public void no_release_is_named_outside_of_the_directory_of_releases()
    {
        var source = Repository.PathOf("src");
        var named =
            from file in Directory.GetFiles(source, "*.cs", SearchOption.AllDirectories)
            let path = Path.GetRelativePath(source, file)
            where !path.StartsWith(DirectoryPath, StringComparison.Ordinal) && !Others.Contains(Path.GetFileName(path))
            where !path.Contains("KnownIssues", StringComparison.Ordinal)
            from line in File.ReadLines(file).Select((text, index) => (Text: text, Number: index + 1))
            where
                !line.Text.TrimStart().StartsWith("//", StringComparison.Ordinal)
                && (Text().IsMatch(line.Text) || Made().IsMatch(line.Text))
            select $"{path}:{line.Number}: {line.Text.Trim()}";
        Assert.Empty(named);
    }

    [GeneratedRegex(@"(?<![\w.])[12]\.\d+\.\d+(?![\w.])")]
    private static partial Regex Text();

    [GeneratedRegex(@"ConsulVersion\(\d|new\(\s*[12],\s*\d+,\s*\d+\)")]
    private static partial Regex Made();
}
