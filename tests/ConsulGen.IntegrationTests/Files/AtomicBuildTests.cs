using System.Runtime.Versioning;

namespace ConsulGen.Tests.Files;

public sealed class AtomicBuildTests : IDisposable
{
    private readonly OutputDirectory _output = new();
    private readonly Bundle _first = OutputDirectory.BundleOf(new BundleFile("a", "1\n"), new BundleFile("d/b", "1\n"));
    private readonly Bundle _second = OutputDirectory.BundleOf(new BundleFile("a", "2\n"));

    public void Dispose() => _output.Dispose();

    [ConditionalFact(Needs.Time)]
    public void a_killed_build_leaves_no_old_file_beside_a_new_one()
    {
        var random = new Random(1);
        for (var round = 0; round < 12; round++)
        {
            using (var builder = BuilderProcess.StartBuilding(_output.Path))
            {
                Thread.Sleep(random.Next(80));
                builder.Kill(); // SIGKILL
                builder.WaitForExit();
            }

            var (old, next) = (BuilderProcess.First, BuilderProcess.Second);
            var named = _output.Read(Manifest.FileName) == old.Text(Manifest.FileName) ? old : next;
            foreach (var path in Directory.EnumerateFiles(_output[""], "*", SearchOption.AllDirectories))
                Assert.Equal(named.Text(Path.GetRelativePath(_output[""], path)), File.ReadAllText(path));
            var wanted = round % 2 == 0 ? old : next;
            Assert.DoesNotMatch("Foreign", _output.Build(wanted));
            _output.AssertHolds(wanted);
            Assert.Single(Directory.GetDirectories(_output["hosts/h0"]));
        }
    }

    [Fact]
    public void removes_what_a_killed_build_left_even_when_nothing_differs()
    {
        _output.Build(_first);
        Directory.CreateDirectory(Path.Join(_output.Neighbour("new"), "deep"));
        File.WriteAllText(Path.Join(_output.Neighbour("new"), "deep", "file"), "half");
        File.WriteAllText(_output.Neighbour("lock"), "");
        Assert.Equal("", _output.Build(_first));
        _output.AssertHolds(_first);
    }

    [ConditionalFact(Needs.Unix)]
    public void a_rebuild_touches_only_the_directories_with_a_change()
    {
        var same = new BundleFile("same/file", "1\n");
        _output.Build(OutputDirectory.BundleOf(new BundleFile("d/b", "1\n"), same));
        string Describe() => _output.Inodes("prod/same") + _output.Inode("") + _output.Inode("d");
        var before = Describe();
        _output.Build(OutputDirectory.BundleOf(new BundleFile("d/c", "2\n"), same));
        Assert.Equal(before, Describe());
    }

    [Fact]
    public void a_failing_build_leaves_the_old_bundle_whole()
    {
        _output.Build(_first);
        var tooLong = new string('n', 300);
        var bundle = OutputDirectory.BundleOf(
            new BundleFile("a", "2\n"),
            new BundleFile(tooLong + "/x", "x\n"),
            new BundleFile("z" + tooLong, "z\n")
        );
        var exception = Assert.Throws<BundleWriteException>(() => _output.Build(bundle));
        Assert.Contains(tooLong, exception.Message, StringComparison.Ordinal);
        _output.AssertHolds(_first);
    }

    [Fact]
    public void a_failing_first_build_leaves_no_bundle()
    {
        Assert.Throws<BundleWriteException>(() =>
            _output.Build(
                OutputDirectory.BundleOf(new BundleFile("a", "1\n"), new BundleFile(new string('n', 300), "x\n"))
            )
        );
        Assert.False(Directory.Exists(_output.Path));
    }

    [ConditionalFact(Needs.UnixUser)]
    [UnsupportedOSPlatform("windows")]
    public void a_directory_that_nobody_may_write_to_is_refused_in_plain_words()
    {
        _output.Build(_first);
        File.SetUnixFileMode(_output.Path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var exception = Assert.Throws<BundleWriteException>(() => _output.Build(_second));
        Assert.Contains(_output.Path, exception.Message, StringComparison.Ordinal);
        Assert.Equal("", _output.Check(_first));
        _output.AssertHolds(_first);
    }

    [Fact]
    public void refuses_a_second_build_at_the_same_time()
    {
        _output.Build(_first);
        using (new FileStream(_output.Neighbour("lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None))
            Assert.Contains(
                "Another build",
                Assert.Throws<BundleWriteException>(() => _output.Build(_second)).Message,
                StringComparison.Ordinal
            );
        _output.AssertBundleHolds(_first);
        _output.Build(_second);
        _output.AssertHolds(_second);
    }

    [Fact]
    public async Task many_builds_at_the_same_time_leave_a_whole_bundle()
    {
        var wins = 0;
        var builders = Enumerable
            .Range(0, 4)
            .Select(builder =>
                Task.Run(() =>
                {
                    for (var i = 0; i < 20; i++)
                    {
                        try
                        {
                            _output.Build((builder + i) % 2 == 0 ? _first : _second);
                            Interlocked.Increment(ref wins);
                        }
                        catch (BundleWriteException e)
                        {
                            Assert.Contains("Another build", e.Message, StringComparison.Ordinal);
                        }
                    }
                })
            );
        await Task.WhenAll(builders);
        Assert.NotEqual(0, wins);
        _output.AssertHolds(_output.Read("a") == "1\n" ? _first : _second);
    }
}
