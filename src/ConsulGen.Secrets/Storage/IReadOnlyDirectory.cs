namespace ConsulGen.Secrets;

/// <summary>
/// A directory whose files are read only when they are needed. A missing directory is empty. The paths of files are
/// relative, and have <c>/</c> as their separator.
/// </summary>
public interface IReadOnlyDirectory
{
    /// <summary>The path that messages and printed commands show. An empty path gives the directory's own.</summary>
    string Describe(string path = "");

    /// <summary>Whether a file or a directory has this path.</summary>
    bool Has(string path);

    /// <returns>Null if the file is missing.</returns>
    string? ReadText(string path);

    /// <summary>The names of the files, without those in subdirectories.</summary>
    IEnumerable<string> ListFiles();

    /// <summary>The names of the subdirectories.</summary>
    IEnumerable<string> ListDirectories();

    /// <param name="name">Empty for this directory.</param>
    IReadOnlyDirectory OpenDirectory(string name);
}
