using System.Runtime.Versioning;

namespace ConsulGen.Tests.Files;

public sealed class BundleWriterTests : IDisposable
{
    private readonly OutputDirectory _output = new();

    private readonly Bundle _two = OutputDirectory.BundleOf(
        new BundleFile("README.md", "# prod\n"),
        new BundleFile("hosts/dc1/a/install.sh", "#!/bin/sh\n", executable: true)
    );

    public void Dispose() => _output.Dispose();

    [Fact]
    public void writes_a_new_bundle_with_its_modes()
    {
        Assert.Equal("Added README.md, Added hosts/dc1/a/install.sh, Added manifest.json", _output.Build(_two));
        _output.AssertHolds(_two);
        Assert.Equal("", _output.Check(_two));
    }

    [Fact]
    public void writes_utf_8_without_a_byte_order_mark()
    {
        _output.Build(OutputDirectory.BundleOf(new BundleFile("a", "ä€𝄞\n")));
        Assert.Equal("ä€𝄞\n"u8.ToArray(), File.ReadAllBytes(_output["a"]));
    }

    [ConditionalFact(Needs.Unix)]
    public void touches_nothing_when_nothing_differs()
    {
        _output.Build(_two);
        var before = _output.Inodes(OutputDirectory.Name);
        Assert.Equal("", _output.Build(_two));
        Assert.Equal(before, _output.Inodes(OutputDirectory.Name));
    }

    [ConditionalFact(Needs.Unix)]
    public void keeps_the_inode_of_what_stays_the_same()
    {
        _output.Build(_two);
        var before = _output.Inode("hosts/dc1/a/install.sh");
        var next = OutputDirectory.BundleOf(new BundleFile("README.md", "# new\n"), _two.Files[1]);
        Assert.Equal("Changed README.md", _output.Build(next));
        _output.AssertHolds(next);
        Assert.Equal(before, _output.Inode("hosts/dc1/a/install.sh"));
    }

    [Fact]
    public void removes_stale_files_and_their_directories()
    {
        _output.Build(_two);
        var next = OutputDirectory.BundleOf(_two.Files[0]);
        Assert.Equal("Removed hosts/dc1/a/install.sh, Changed manifest.json", _output.Check(next));
        _output.Build(next);
        _output.AssertHolds(next);
        Assert.False(Directory.Exists(_output["hosts"]));
    }

    [Fact]
    public void turns_a_file_into_a_directory_and_back()
    {
        var directory = OutputDirectory.BundleOf(new BundleFile("x/y", "1\n"));
        var file = OutputDirectory.BundleOf(new BundleFile("x", "2\n"));
        _output.Build(directory);
        Assert.Equal("Changed manifest.json, Added x, Removed x/y", _output.Build(file));
        _output.AssertHolds(file);
        Assert.Equal("Changed manifest.json, Removed x, Added x/y", _output.Build(directory));
        _output.AssertHolds(directory);
    }

    [ConditionalFact(Needs.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void accepts_a_script_that_was_committed_on_windows()
    {
        _output.Build(_two);
        File.SetUnixFileMode(_output["hosts/dc1/a/install.sh"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Equal("", _output.Check(_two));
    }

    [ConditionalFact(Needs.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void accepts_the_modes_of_a_checkout_with_another_umask()
    {
        _output.Build(_two);
        File.SetUnixFileMode(_output["README.md"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Equal("", _output.Check(_two));
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData("000")]
    [InlineData("077")]
    public void gives_the_same_modes_under_every_umask(string umask)
    {
        Directory.CreateDirectory(_output.Path);
        BuilderProcess.BuildOnce(_output.Path, umask);
        _output.AssertHolds(BuilderProcess.First);
        Assert.Equal("755", _output.Mode(""));
        Assert.Equal("755", _output.Mode("hosts/h0"));
    }

    [ConditionalFact(Needs.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void keeps_the_mode_of_a_directory()
    {
        _output.Build(_two);
        File.SetUnixFileMode(
            _output["hosts"],
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.SetGroup
        );
        _output.Build(OutputDirectory.BundleOf(new BundleFile("hosts/b", "b\n"), _two.Files[1]));
        Assert.Equal("2700", _output.Mode("hosts"));
        Assert.Equal("b\n", _output.Read("hosts/b"));
        Assert.Equal(
            [OutputDirectory.Name],
            Directory.EnumerateFileSystemEntries(_output.Path).Select(Path.GetFileName)
        );
    }

    [Fact]
    public void check_writes_nothing()
    {
        Assert.Equal("Added README.md, Added hosts/dc1/a/install.sh, Added manifest.json", _output.Check(_two));
        Assert.False(Path.Exists(_output.Path));
    }

    [Fact]
    public void check_finds_a_missing_file()
    {
        _output.Build(_two);
        File.Delete(_output["README.md"]);
        Assert.Equal("Added README.md", _output.Check(_two));
        Assert.Equal("Added README.md", _output.Build(_two));
        _output.AssertHolds(_two);
    }

    [Fact]
    public void check_finds_a_single_edited_byte()
    {
        var big = OutputDirectory.BundleOf(
            Enumerable.Range(0, 300).Select(i => new BundleFile($"d{i % 7}/f{i}", new string('x', 5000) + "\n"))
        );
        _output.Build(big);
        using (var stream = new FileStream(_output["d3/f73"], FileMode.Open))
        {
            stream.Position = 4321;
            stream.WriteByte((byte)'y');
        }

        Assert.Equal("Changed d3/f73", _output.Check(big));
    }

    [Theory]
    [InlineData("../x")]
    [InlineData("/etc/x")]
    [InlineData("a/../../x")]
    [InlineData("a//b")]
    [InlineData("./a")]
    [InlineData("a/")]
    [InlineData("")]
    [InlineData("a\\b")]
    [InlineData("a\0b")]
    public void throws_on_a_path_outside_the_bundle(string path)
    {
        var bundle = OutputDirectory.BundleOf(new BundleFile(path, "x\n"));
        Assert.Throws<InvalidOperationException>(() => _output.Build(bundle, force: true));
        Assert.Throws<InvalidOperationException>(() => _output.Check(bundle));
        Assert.False(Path.Exists(_output.Path) && Directory.EnumerateFileSystemEntries(_output.Path).Any());
        Assert.False(Path.Exists(_output.Outside("x")));
    }

    [Theory]
    [InlineData("..")]
    [InlineData("a/b")]
    [InlineData("")]
    public void throws_on_an_invalid_bundle_name(string name) =>
        Assert.Throws<InvalidOperationException>(() => _output.Build(OutputDirectory.BundleOf(name, _two.Files)));

    [Fact]
    public void throws_on_a_path_that_is_both_file_and_directory()
    {
        var both = OutputDirectory.BundleOf(new BundleFile("a", "1\n"), new BundleFile("a/b", "2\n"));
        Assert.Throws<BundleWriteException>(() => _output.Build(both));
        Assert.False(Directory.Exists(_output.Path));
        _output.Build(_two);
        Assert.Throws<InvalidOperationException>(() => _output.Build(both));
        Assert.Throws<InvalidOperationException>(() => _output.Check(both));
        _output.AssertHolds(_two);
    }

    [Fact]
    public void accepts_an_output_directory_that_is_a_link()
    {
        var real = Directory.CreateDirectory(_output.Outside("real"));
        Directory.CreateSymbolicLink(_output.Path, real.FullName);
        _output.Build(_two);
        _output.AssertHolds(_two);
    }

    [Fact]
    public void compares_and_writes_the_same_text()
    {
        // Texts with non-ASCII characters, in sizes around those of pooled buffers.
        foreach (var size in new[] { 0, 1, 1023, 1024, 1025, 70_000 })
        {
            var bundle = OutputDirectory.BundleOf(new BundleFile("t", new string('€', size) + "\n"));
            _output.Build(bundle);
            Assert.Equal("", _output.Check(bundle));
            Assert.Equal(3 * size + 1, new FileInfo(_output["t"]).Length);
            Assert.Equal(
                Content.HashOf(Encoding.UTF8.GetBytes(bundle.Files[1].Text)),
                Content.HashOf(File.ReadAllBytes(_output["t"]))
            );
        }
    }
}
