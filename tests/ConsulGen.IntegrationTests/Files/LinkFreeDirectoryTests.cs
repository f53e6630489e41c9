namespace ConsulGen.Tests.Files;

public sealed class LinkFreeDirectoryTests : IDisposable
{
    private readonly OutputDirectory _output = new();

    public LinkFreeDirectoryTests()
    {
        _output.Build(
            OutputDirectory.BundleOf(
                new BundleFile("a/b/file", "1\n"),
                new BundleFile("a/b/run.sh", "1\n", executable: true),
                new BundleFile("empty", "")
            )
        );
        Directory.CreateSymbolicLink(_output["a/link"], _output["a/b"]);
        File.CreateSymbolicLink(_output["a/b/link"], _output["a/b/file"]);
    }

    private static readonly string[] Held = ["a/b/file|1\n|", "a/b/run.sh|1\n|x", "empty||"];

    private static readonly string[] Others =
    [
        "a/b/file|1\n|x",
        "a/b/run.sh|1\n|",
        "a/b/file|2\n|",
        "a/b/file|1|",
        "a/b/file|1\n1\n|",
        "a/b/file||",
        "a/b||",
        "a/b/none|1\n|",
        "none/file|1\n|",
        "a/link/file|1\n|",
        "a/b/link|1\n|",
        "a/b/file/x|1\n|",
    ];

    public static TheoryData<string> Files => [.. Held, .. Others];

    public void Dispose() => _output.Dispose();

    [Theory]
    [MemberData(nameof(Files))]
    public void finds_files_but_follows_no_link(string file)
    {
        var parts = file.Split('|');
        var directory = new LinkFreeDirectory(_output[""]);
        Assert.Equal(
            Held.Contains(file),
            directory.Holds([new BundleFile(parts[0], parts[1], executable: parts[2] == "x")])
        );
    }

    [Fact]
    public void a_missing_directory_has_no_files()
    {
        var directory = new LinkFreeDirectory(_output.Outside("none"));
        Assert.False(directory.Holds([new BundleFile("empty", "")]));
    }

    [MachineFact(Needs.Linux)]
    public void does_not_wait_for_a_pipe()
    {
        File.Delete(_output["empty"]);
        Run.Program("mkfifo", [_output["empty"]]);
        var directory = new LinkFreeDirectory(_output[""]);
        Assert.False(directory.Holds([new BundleFile("empty", "1\n")]));
    }
}
