namespace ConsulGen.Tests.Files;

/// <summary>Writes bundles over random states of their directory, the same ones in every run.</summary>
public sealed class RandomDirectoryTests
{
    private static readonly string[] Paths = ["a", "b", "d", "d/a", "d/b", "d/e", "d/e/a", "d/e/b", "f/a", "f/g/a"];

    [ConditionalTheory(Needs.Time)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void a_build_into_a_random_directory_loses_no_foreign_file(int seed)
    {
        var random = new Random(seed);
        using var output = new OutputDirectory();
        var victim = Directory.CreateDirectory(output.Outside("victim")).FullName;
        foreach (var name in new[] { "a", "b", "e" })
            File.WriteAllText(Path.Join(victim, name), "theirs\n");
        var ours = new HashSet<string>();
        var writer = new BundleWriter(output.Path, new());
        for (var round = 0; round < 150; round++)
        {
            var bundle = RandomBundle(random);
            Directory.CreateDirectory(output[""]);
            for (var i = random.Next(4); i > 0; i--)
                Disturb(random, output, victim);
            var before = Snapshot(output);

            var expected = writer.Compare(bundle).Changes.ToList();
            Assert.Equal(before, Snapshot(output));
            Assert.Equal(expected, writer.Write(bundle, force: false).Changes.ToList());

            var after = Snapshot(output);
            foreach (var (path, state) in before)
            {
                // Only files in a manifest can be deleted.
                if (state != "folder" && !ours.Contains(path))
                    Assert.Equal(state, after.GetValueOrDefault(path));
            }

            if (expected.Exists(change => change.Kind == ChangeKind.Foreign))
            {
                Assert.Equal(before, after);
                Assert.Empty(writer.Write(bundle, force: true).ListForeignFiles());
                after = Snapshot(output);
            }

            ours = [.. bundle.Files.Select(file => file.Path)];
            Assert.All(bundle.Files, file => Assert.Equal("file " + file.Text, after.GetValueOrDefault(file.Path)));
            Assert.Empty(writer.Compare(bundle).Changes);
            Assert.All(Directory.GetFiles(victim), f => Assert.Equal("theirs\n", File.ReadAllText(f)));
            Assert.Equal(3, Directory.GetFileSystemEntries(victim).Length);
            Assert.Equal(
                [OutputDirectory.Name],
                Directory.EnumerateFileSystemEntries(output.Path).Select(Path.GetFileName)
            );
        }
    }

    private static Bundle RandomBundle(Random random)
    {
        var files = new List<BundleFile>();
        foreach (var path in Paths.OrderBy(_ => random.Next()).Take(random.Next(Paths.Length)))
        {
            if (
                !files.Any(f =>
                    f.Path.StartsWith(path + "/", StringComparison.Ordinal)
                    || path.StartsWith(f.Path + "/", StringComparison.Ordinal)
                )
            )
                files.Add(new BundleFile(path, $"{random.Next(2)}\n"));
        }

        return OutputDirectory.BundleOf(files);
    }

    private static void Disturb(Random random, OutputDirectory output, string victim)
    {
        var path = random.Next(12) == 0 ? Manifest.FileName : Paths[random.Next(Paths.Length)];
        // Skips changes below a link or file.
        for (var slash = path.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = path.IndexOf('/', slash + 1))
        {
            if (new FileInfo(output[path[..slash]]) is { LinkTarget: not null } or { Exists: true })
                return;
        }

        var info = new FileInfo(output[path]);
        Directory.CreateDirectory(Path.GetDirectoryName(info.FullName) ?? "");
        if (info.LinkTarget is null && Directory.Exists(info.FullName))
            Directory.Delete(info.FullName, recursive: true);
        else
            info.Delete();
        switch (random.Next(5))
        {
            case 0:
                File.WriteAllText(info.FullName, $"{random.Next(4)}\n");
                break;
            // On Windows, only administrators can create links.
            case 1 when !OperatingSystem.IsWindows():
                File.CreateSymbolicLink(info.FullName, random.Next(2) == 0 ? victim : Path.Join(victim, "a"));
                break;
            case 2:
                Directory.CreateDirectory(info.FullName);
                break;
            case 3:
                Directory.CreateDirectory(info.FullName);
                File.WriteAllText(Path.Join(info.FullName, "foreign"), "mine\n");
                break;
            default:
                break;
        }
    }

    private static SortedDictionary<string, string> Snapshot(OutputDirectory output)
    {
        var found = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Add(new DirectoryInfo(output[""]), "");
        return found;

        void Add(DirectoryInfo directory, string prefix)
        {
            foreach (var info in directory.EnumerateFileSystemInfos())
            {
                var path = prefix + info.Name;
                found[path] =
                    info.LinkTarget is { } target ? "link " + target
                    : info is FileInfo ? "file " + File.ReadAllText(info.FullName)
                    : "folder";
                if (found[path] == "folder")
                    Add((DirectoryInfo)info, path + "/");
            }
        }
    }
}
