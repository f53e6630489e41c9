namespace ConsulGen.Cli;

internal enum GitKind
{
    None,
    File,
    Directory,
    Link,
    Submodule,
}

/// <summary>An entry of Git's index, or of a commit.</summary>
/// <param name="Path">From the root of its repository, which is <c>.</c>.</param>
/// <param name="Hash">The name of its object. For a submodule, that is a commit of the submodule.</param>
internal sealed record GitEntry(string Path, GitKind Kind, string Hash)
{
    /// <param name="mode">In octal, as Git prints it.</param>
    public static GitKind ParseMode(ReadOnlySpan<char> mode) =>
        mode switch
        {
            "000000" => GitKind.None,
            "40000" or "040000" => GitKind.Directory,
            "120000" => GitKind.Link,
            "160000" => GitKind.Submodule,
            _ => GitKind.File,
        };

    /// <summary>Compares two paths from the root of a repository.</summary>
    public static bool IsAtOrBelow(string path, string directory) =>
        directory == "."
        || (
            path.StartsWith(directory, StringComparison.Ordinal)
            && (path.Length == directory.Length || path[directory.Length] == '/')
        );
}
