namespace ConsulGen.Tests.Support;

/// <summary>
/// Runs a command in another directory. The whole process shares the current directory, so a test that changes it must
/// be in a collection that runs alone: <see cref="Name"/> in the unit tests, and <c>OneAtATime</c> in the others.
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
