namespace ConsulGen.Tests.Files;

public sealed class ForeignFilesTests : IDisposable
{
    private readonly OutputDirectory _output = new();
    private readonly Bundle _first = OutputDirectory.BundleOf(new BundleFile("hosts/a", "1\n"));
    private readonly Bundle _second = OutputDirectory.BundleOf(new BundleFile("hosts/b", "2\n"));

    public void Dispose() => _output.Dispose();

    [ConditionalFact(Needs.Unix)]
    public void keeps_foreign_files_links_and_directories()
    {
        _output.Build(_first);
        _output.Put("notes.txt", "mine\n");
        _output.Put("notes/.hidden", "mine\n");
        Directory.CreateDirectory(_output["empty/deeper"]);
        File.CreateSymbolicLink(_output["dangling"], "nowhere");
        var victim = Directory.CreateDirectory(_output.Outside("victim"));
        File.WriteAllText(Path.Join(victim.FullName, "file"), "");
        Directory.CreateSymbolicLink(_output["notes/link"], victim.FullName);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_output["empty"], UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Assert.Equal("", _output.Check(_first));
        string[] kept = ["notes.txt", "notes/.hidden", "dangling", "notes/link"];
        var inodes = kept.Select(_output.Inode).ToList();

        Assert.Equal("Removed hosts/a, Added hosts/b, Changed manifest.json", _output.Build(_second, force: true));

        Assert.Equal(
            "mine\nmine\n2\n",
            _output.Read("notes.txt") + _output.Read("notes/.hidden") + _output.Read("hosts/b")
        );
        Assert.Equal("nowhere", new FileInfo(_output["dangling"]).LinkTarget);
        Assert.Equal(victim.FullName, new FileInfo(_output["notes/link"]).LinkTarget);
        Assert.True(Directory.Exists(_output["empty/deeper"]));
        Assert.True(File.Exists(Path.Join(victim.FullName, "file")));
        Assert.Equal("500", _output.Mode("empty"));
        Assert.Equal(inodes, kept.Select(_output.Inode));
    }

    [Theory]
    [InlineData("hosts/.hidden")]
    [InlineData("hosts/dc1/other/install.conf")]
    [InlineData("cluster/dc1/kv.json")]
    [InlineData("deploy/group_vars/all.yml")]
    [InlineData("pools/dc1/web/rootfs/etc/motd")]
    [InlineData("prometheus/rules/own.yml")]
    public void finds_a_foreign_file_in_a_directory_that_gets_deployed(string path)
    {
        _output.Build(_first);
        _output.Put(path, "mine\n");
        Assert.Equal($"Foreign {path}", _output.Check(_first));
        Assert.Equal($"Foreign {path}", _output.Build(_first));
        Assert.Equal($"Removed {path}", _output.Build(_first, force: true));
        _output.AssertHolds(_first);
    }

    /// <summary>If the first build listed it in the manifest, the second one would replace it.</summary>
    [Fact]
    public void keeps_a_foreign_file_that_is_in_the_way()
    {
        _output.Put("hosts/b", "mine\n");
        _output.Build(_second);
        Assert.Equal("Foreign hosts/b, Added manifest.json", _output.Build(_second));
        Assert.Equal("mine\n", _output.Read("hosts/b"));
    }

    [Fact]
    public void replaces_a_foreign_file_that_is_in_the_way_when_forced()
    {
        _output.Put("hosts/b", "mine\n");
        Assert.Equal("Changed hosts/b, Added manifest.json", _output.Build(_second, force: true));
        _output.AssertHolds(_second);
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData(false)]
    [InlineData(true)]
    public void never_writes_through_a_link_to_a_file(bool force)
    {
        _output.Build(_first);
        var victim = _output.Outside("victim");
        File.WriteAllText(victim, "theirs\n");
        File.CreateSymbolicLink(_output["hosts/b"], victim);
        var kind = force ? "Changed" : "Foreign";
        Assert.Equal($"Removed hosts/a, {kind} hosts/b, Changed manifest.json", _output.Build(_second, force));
        Assert.Equal("theirs\n", File.ReadAllText(victim));
        if (force)
            _output.AssertHolds(_second);
        else
            Assert.Equal(victim, new FileInfo(_output["hosts/b"]).LinkTarget);
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData(false)]
    [InlineData(true)]
    public void never_enters_a_link_to_a_directory(bool force)
    {
        _output.Build(_first);
        var victim = Directory.CreateDirectory(_output.Outside("victim")).FullName;
        foreach (var name in new[] { "a", "b" })
            File.WriteAllText(Path.Join(victim, name), "1\n");
        Directory.Delete(_output["hosts"], recursive: true);
        Directory.CreateSymbolicLink(_output["hosts"], victim);
        var expected = force
            ? "Removed hosts, Added hosts/b, Changed manifest.json"
            : "Foreign hosts, Added hosts/b, Changed manifest.json";
        Assert.Equal(expected, _output.Build(_second, force));
        Assert.Equal("1\n1\n", File.ReadAllText(Path.Join(victim, "a")) + File.ReadAllText(Path.Join(victim, "b")));
        if (force)
            _output.AssertHolds(_second);
        else
            Assert.Equal(victim, new FileInfo(_output["hosts"]).LinkTarget);
    }

    [Fact]
    public void replaces_a_directory_with_foreign_files_only_when_forced()
    {
        _output.Put("hosts/b/mine", "mine\n");
        Assert.Equal("Added hosts/b, Foreign hosts/b/mine, Added manifest.json", _output.Build(_second));
        Assert.Equal("mine\n", _output.Read("hosts/b/mine"));
        _output.Build(_second, force: true);
        _output.AssertHolds(_second);
    }

    [Fact]
    public void replaces_an_empty_directory()
    {
        Directory.CreateDirectory(_output["hosts/b/empty"]);
        Assert.Equal("Added hosts/b, Added manifest.json", _output.Build(_second));
        _output.AssertHolds(_second);
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData(false)]
    [InlineData(true)]
    public void refuses_a_bundle_directory_that_is_a_link(bool force)
    {
        var victim = Directory.CreateDirectory(_output.Outside("victim")).FullName;
        Directory.CreateDirectory(_output.Path);
        Directory.CreateSymbolicLink(_output[""].TrimEnd('/'), victim);
        Assert.Contains(
            "symbolic link",
            Assert.Throws<BundleWriteException>(() => _output.Build(_first, force)).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<BundleWriteException>(() => _output.Check(_first));
        Assert.Empty(Directory.EnumerateFileSystemEntries(victim));
    }

    [Fact]
    public void refuses_a_bundle_directory_that_is_a_file()
    {
        Directory.CreateDirectory(_output.Path);
        File.WriteAllText(_output[""].TrimEnd('/'), "mine\n");
        Assert.Throws<BundleWriteException>(() => _output.Build(_first, force: true));
        Assert.Equal("mine\n", File.ReadAllText(_output[""].TrimEnd('/')));
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData("new")]
    [InlineData("lock")]
    public void refuses_links_with_the_names_that_a_build_needs(string suffix)
    {
        _output.Build(_first);
        var victim = Directory.CreateDirectory(_output.Outside("victim")).FullName;
        File.WriteAllText(Path.Join(victim, "file"), "");
        Directory.CreateSymbolicLink(_output.Neighbour(suffix), victim);
        Assert.Throws<BundleWriteException>(() => _output.Build(_second));
        Assert.True(File.Exists(Path.Join(victim, "file")));
        Assert.NotNull(new FileInfo(_output.Neighbour(suffix)).LinkTarget);
        _output.AssertBundleHolds(_first);
    }

    [ConditionalFact(Needs.Linux)]
    public void does_not_wait_for_a_pipe()
    {
        _output.Build(_first);
        File.Delete(_output["hosts/a"]);
        Run.Program("mkfifo", [_output["hosts/a"], _output["pipe"]]);
        var inode = _output.Inode("pipe");
        Assert.Equal("Changed hosts/a", _output.Check(_first));
        Assert.Equal("Removed hosts/a, Added hosts/b, Changed manifest.json", _output.Build(_second));
        Assert.Equal(inode, _output.Inode("pipe"));
    }
}
