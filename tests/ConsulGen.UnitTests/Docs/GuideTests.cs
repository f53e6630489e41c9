namespace ConsulGen.Tests.Docs;

/// <summary>Guides refer only to files that the bundle of their own inventory has.</summary>
public sealed partial class GuideTests
{
    [Theory]
    [InlineData("docs/start/first-cluster.md")]
    [InlineData("docs/generate/prometheus.md")]
    public void names_files_and_options_that_the_bundle_has(string page)
    {
        var text = DocPage.Text(page);
        var bundle = Inputs.Built(
            Inputs.CompileFiles([new SourceText("prod.yml", Inventory().Match(text).Groups[1].Value)], "prod")
        );
        var named = File().Matches(text);
        Assert.NotEmpty(named);
        Assert.All(named, file =>
            Assert.Contains(file.Groups[2].Value, bundle.Text(file.Groups[1].Value), StringComparison.Ordinal)
        );
    }

    [GeneratedRegex("^```yaml [a-z]+.yml\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Inventory();

    [GeneratedRegex(@"output/[a-z]+/([\w./-]+\w)(?: (--[a-z-]+))?")]
    private static partial Regex File();
}
