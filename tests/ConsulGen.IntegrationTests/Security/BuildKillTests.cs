namespace ConsulGen.Tests.Security;

/// <summary>
/// Kills builds of 300 hosts while they write. Afterwards, all files belong to either the old or the new bundle, the
/// files that don't change are still there, and the next build completes the bundle.
/// </summary>
[Trait("Category", "Process")]
public sealed class BuildKillTests : IDisposable
{
    /// <summary>On a busy machine, a build can finish a step before the signal arrives.</summary>
    private const int AttemptsPerKill = 15;

    private readonly ScratchDirectory _scratch = new();

    /// <summary>The steps in which <c>BundleWriter</c> updates a bundle.</summary>
    public enum WriteStep
    {
        Staging,
        DeletingOldFiles,
        MovingNewFiles,
    }

    private string StagingDirectory => _scratch["out/.x.consulgen-new"];

    public void Dispose() => _scratch.Dispose();

    [ConditionalTheory(Needs.Time)]
    [InlineData(WriteStep.Staging)]
    [InlineData(WriteStep.DeletingOldFiles)]
    [InlineData(WriteStep.MovingNewFiles)]
    public void a_build_that_is_killed_never_mixes_two_bundles(WriteStep step)
    {
        var oldInventory = _scratch.Write("old/x.yml", Inventory(port: 80));
        var newInventory = _scratch.Write("new/x.yml", Inventory(port: 81));
        var newFiles = Build(newInventory);
        var oldFiles = Build(oldInventory);
        var changedFiles = newFiles.Except(oldFiles).Order().ToList();
        var unchangedFiles = newFiles.Intersect(oldFiles).ToHashSet();
        var random = new Random(Fuzz.First);
        var wantedKills = Fuzz.Kills(2);
        var kills = 0;

        for (var attempt = 0; kills < wantedKills; attempt++)
        {
            Assert.True(attempt < wantedKills * AttemptsPerKill, $"Only {kills} of {attempt} kills hit {step}.");
            var watched = changedFiles[random.Next(changedFiles.Count)];
            KillBuild(newInventory, () => HasReached(step, watched.Path, watched.Text));

            var files = ReadBundle();
            Assert.True(files.IsSubsetOf(oldFiles) || files.IsSubsetOf(newFiles), "The bundles are mixed.");
            Assert.Subset(files, unchangedFiles);
            if (FindInterruptedStep(files, oldFiles, newFiles) == step)
                kills++;

            // The next build can finish the change, or undo it.
            if (attempt % 2 == 0)
                Assert.Equal(newFiles, Build(newInventory));
            Assert.Equal(oldFiles, Build(oldInventory));
        }
    }

    private bool HasReached(WriteStep step, string changedPath, string newText)
    {
        if (step == WriteStep.Staging)
            return Directory.Exists(StagingDirectory);
        if (step == WriteStep.DeletingOldFiles)
            return !File.Exists(changedPath);
        try
        {
            return File.Exists(changedPath) && File.ReadAllText(changedPath) == newText;
        }
        catch (IOException)
        {
            return false; // The build has just deleted the old file.
        }
    }

    /// <returns>Null if the build hadn't started to write, or had written all files.</returns>
    private WriteStep? FindInterruptedStep(
        HashSet<(string, string)> files,
        HashSet<(string, string)> oldFiles,
        HashSet<(string, string)> newFiles
    )
    {
        if (!Directory.Exists(StagingDirectory) || files.SetEquals(newFiles))
            return null;
        if (files.SetEquals(oldFiles))
            return WriteStep.Staging;
        return files.IsSubsetOf(oldFiles) ? WriteStep.DeletingOldFiles : WriteStep.MovingNewFiles;
    }

    private void KillBuild(string inventory, Func<bool> isTime)
    {
        string[] arguments = [.. Tool.Program.Skip(1), "build", inventory, "-o", _scratch["out"], "-q"];
        using var build = Run.Start(Tool.Program[0], arguments);
        // A step takes only milliseconds, so this loop doesn't sleep.
        while (!build.HasExited && !isTime())
            Thread.Yield();
        build.Kill();
        build.WaitForExit();
    }

    /// <summary>Runs a whole build, and returns the files of the bundle.</summary>
    private HashSet<(string Path, string Text)> Build(string inventory)
    {
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _scratch["out"], "-q").ExitCode);
        Assert.Equal(["x"], Directory.GetFileSystemEntries(_scratch["out"]).Select(Path.GetFileName));
        return ReadBundle();
    }

    private HashSet<(string Path, string Text)> ReadBundle()
    {
        var paths = Directory.GetFiles(_scratch["out/x"], "*", SearchOption.AllDirectories);
        return [.. paths.Select(path => (path, File.ReadAllText(path)))];
    }

    private static string Inventory(int port) =>
        $$"""
            consul: { version: 1.21.4 }
            services: { web: { port: {{port}} } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { "c[1:297]": { address: "c[1:297].example.com" } } }

            """;
}
