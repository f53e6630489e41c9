namespace ConsulGen.Tests.Support;

/// <summary>Runs a command line in this process, or with the native binary in <c>CONSULGEN_NATIVE</c>.</summary>
internal static class Tool
{
    /// <summary>The path of the native binary. Null to run commands in this process.</summary>
    public static string? Native { get; } =
        Environment.GetEnvironmentVariable("CONSULGEN_NATIVE") is { Length: > 0 } path ? path : null;

    /// <summary>The words that start the program as a process.</summary>
    public static IReadOnlyList<string> Program =>
        Native is { } native ? [native] : ["dotnet", "exec", typeof(CommandRunner).Assembly.Location];

    public static ProgramResult Run(params string[] args) => RunWith("", args);

    public static ProgramResult RunWith(string input, params string[] args)
    {
        if (Native is { } native)
            return Support.Run.Program(native, args, input);

        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var code = CommandRunner.Run(args, new CliContext(new StringReader(input), output, error));
        return new ProgramResult(code, output.ToString(), error.ToString());
    }
}
