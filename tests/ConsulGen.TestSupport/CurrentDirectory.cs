namespace ConsulGen.Tests.Support;

/// <summary>
/// Runs a command in another directory. The whole process shares the current directory, so tests that change or read it
/// have the attribute <c>[Collection(CurrentDirectory.Name)]</c>, and run one after the other.
/// </summary>
public static class CurrentDirectory
{
    public const string Name = "in a folder";

    internal static ProgramResult Run(string directory, params string[] args)
    {
        if (Tool.Native is { } native)
            return Support.Run.Program(native, args, directory: directory);

        var before = Directory.GetCurrentDirectory();
        Directory.SetCurrentDirectory(directory);
        try
        {
            return Tool.Run(args);
        }
        finally
        {
            Directory.SetCurrentDirectory(before);
        }
    }
}
