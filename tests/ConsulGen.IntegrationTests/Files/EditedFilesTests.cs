namespace ConsulGen.Tests.Files;

public sealed class EditedFilesTests : IDisposable
{
    private readonly OutputDirectory _output = new();
    private readonly Bundle _first = OutputDirectory.BundleOf(new BundleFile("a", "1\n"), new BundleFile("b", "1\n"));
    private readonly Bundle _second = OutputDirectory.BundleOf(new BundleFile("a", "2\n"), new BundleFile("b", "2\n"));
    private readonly Bundle _withoutA = OutputDirectory.BundleOf(new BundleFile("b", "1\n"));

    public EditedFilesTests() => _output.Build(_first);

    public void Dispose() => _output.Dispose();

    [Fact]
    public void replaces_an_edited_file()
    {
        _output.Put("a", "mine\n");
        Assert.Equal("Changed a", _output.Check(_first));
        Assert.Equal("Changed a", _output.Build(_first));
        _output.AssertHolds(_first);
    }

    [Fact]
    public void removes_an_edited_file_that_the_bundle_no_longer_has()
    {
        _output.Put("a", "mine\n");
        Assert.Equal("Removed a, Changed manifest.json", _output.Build(_withoutA));
        _output.AssertHolds(_withoutA);
    }

    [ConditionalFact(Needs.Unix)]
    public void replaces_a_link_in_the_place_of_its_file_and_keeps_the_target()
    {
        File.Move(_output["a"], _output.Outside("moved"));
        File.CreateSymbolicLink(_output["a"], _output.Outside("moved"));
        Assert.Equal("Changed a", _output.Check(_first));
        Assert.Equal("Changed a, Changed b", _output.Build(_second));
        _output.AssertHolds(_second);
        Assert.Equal("1\n", File.ReadAllText(_output.Outside("moved")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("||||||| base\n\"b\"\n")]
    public void reads_both_sides_of_a_manifest_with_a_conflict(string ancestor)
    {
        var conflict = $"<<<<<<< ours\n\"a\"\n{ancestor}=======\n\"c\"\n>>>>>>> theirs\n";
        _output.Put("manifest.json", $"{{ \"consulgen\": \"0\", \"files\": [\"manifest.json\",\n{conflict}] }}\n");
        _output.Put("c", "1\n");
        Assert.Equal("Removed a, Removed c, Changed manifest.json", _output.Build(_withoutA));
        _output.AssertHolds(_withoutA);
    }

    [Theory]
    [InlineData("<<<<<<< HEAD\n")]
    [InlineData("{}\n")]
    [InlineData("[]\n")]
    [InlineData("")]
    [InlineData("""{ "consulgen": "0", "files": ["../../victim", "a", "b", "manifest.json"] }""")]
    public void deletes_and_replaces_nothing_without_a_readable_manifest(string manifest)
    {
        _output.Put("manifest.json", manifest);
        File.WriteAllText(_output.Outside("victim"), "");
        Assert.Equal("Foreign a, Foreign b, Foreign manifest.json", _output.Build(_second));
        Assert.Equal("Foreign manifest.json", _output.Build(_withoutA));
        Assert.Equal("1\n1\n" + manifest, _output.Read("a") + _output.Read("b") + _output.Read("manifest.json"));
        Assert.Equal("Changed a, Changed b, Changed manifest.json", _output.Build(_second, force: true));
        _output.AssertHolds(_second);
        Assert.True(File.Exists(_output.Outside("victim")));
    }

    [Fact]
    public void treats_all_files_as_foreign_without_a_manifest()
    {
        File.Delete(_output["manifest.json"]);
        Assert.Equal("Foreign a, Foreign b, Added manifest.json", _output.Build(_second));
        Assert.Equal("1\n1\n", _output.Read("a") + _output.Read("b"));
    }

    [Fact]
    public void adopts_equal_files_when_the_manifest_is_missing()
    {
        File.Delete(_output["manifest.json"]);
        Assert.Equal("Added manifest.json", _output.Build(_first));
        _output.AssertHolds(_first);
    }

    [Fact]
    public void repairs_a_manifest_that_was_merged_by_hand()
    {
        _output.Put("manifest.json", _output.Read("manifest.json").Replace("    ", "  ", StringComparison.Ordinal));
        Assert.Equal("Changed manifest.json", _output.Build(_first));
        _output.AssertHolds(_first);
    }
}
