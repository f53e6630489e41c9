using ConsulGen.Core.Bundles;

namespace ConsulGen.Cli;

/// <summary>Writes a bundle into the directory with its name: it renders, compares, and writes what differs.</summary>
/// <param name="outputDirectory">The parent directory. It is created if it is missing.</param>
/// <param name="onFile">Called for each file that is rendered, from several threads.</param>
internal sealed class BundleWriter(string outputDirectory, GitSession git, Action<BundleFile>? onFile = null)
{
    /// <summary>Returns what <see cref="Write"/> would do without force. It writes nothing.</summary>
    /// <exception cref="BundleWriteException">The directory can't be read, or is a symbolic link.</exception>
    public BundleChanges Compare(Bundle bundle) =>
        BundleWriteException.Wrap(
            $"Can't read {Describe(bundle)}",
            () => new BundleComparison(bundle, GetDirectory(bundle.Name), git, force: false, onFile).Changes
        );

    /// <summary>Makes the directory match the bundle. If the result has foreign files, nothing was written.</summary>
    /// <param name="force">Whether to replace and delete foreign files.</param>
    /// <exception cref="BundleWriteException">The disk or another build is in the way.</exception>
    public BundleChanges Write(Bundle bundle, bool force)
    {
        using var staged = Stage(bundle, force);
        return staged.Commit();
    }

    /// <summary>Renders the bundle, and prepares what <see cref="Write"/> does. Its directory doesn't change.</summary>
    /// <inheritdoc cref="Write"/>
    public StagedBundle Stage(Bundle bundle, bool force)
    {
        var failure = $"Can't write {Describe(bundle)}";
        return BundleWriteException.Wrap(failure, () =>
        {
            var (directory, staging) = (GetDirectory(bundle.Name), GetDirectory($".{bundle.Name}.consulgen-new"));
            var created = ListMissingDirectories();
            var staged = new StagedBundle(directory, staging, TakeLock(bundle), created, failure);
            try
            {
                staged.Render(bundle, git, force, onFile);
                return staged;
            }
            catch
            {
                staged.Dispose();
                throw;
            }
        });
    }

    /// <summary>The output directory and its parents, as far as they don't exist.</summary>
    private List<string> ListMissingDirectories()
    {
        var missing = new List<string>();
        for (var path = new DirectoryInfo(outputDirectory); path is { Exists: false }; path = path.Parent)
            missing.Add(path.FullName);
        return missing;
    }

    /// <summary>Returns the full path of a subdirectory, which needn't exist.</summary>
    private string GetDirectory(string name)
    {
        RelativePath.CheckName(name);
        var path = LocalPath.Join(outputDirectory, name);
        if (DiskEntry.Read(path).Kind is EntryKind.File or EntryKind.Link)
            throw new BundleWriteException(
                $"{path} is a file or a symbolic link, but the bundle needs a directory there. Move it, or choose "
                    + "another --output."
            );
        return Path.GetFullPath(path);
    }

    private LockFile TakeLock(Bundle bundle)
    {
        Directory.CreateDirectory(outputDirectory);
        return LockFile.TryTake(LocalPath.Join(outputDirectory, $".{bundle.Name}.consulgen-lock"))
            ?? throw new BundleWriteException(
                $"Another build is writing {Describe(bundle)}. Try again when it has finished."
            );
    }

    private string Describe(Bundle bundle) => LocalPath.Join(outputDirectory, bundle.Name);
}

/// <summary>An error of the disk that stops a build. The message is for the user, and names the path.</summary>
internal sealed class BundleWriteException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Runs the action, and throws this exception for an error of the disk.</summary>
    /// <param name="failure">The start of the message, such as "Can't write output/prod".</param>
    public static T Wrap<T>(string failure, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BundleWriteException($"{failure}: {e.Message.TrimEnd('.')}.", e);
        }
    }
}
