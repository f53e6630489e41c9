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

    /// <summary><see cref="Program"/>, quoted for a shell.</summary>
    public static string Command => string.Join(' ', Program.Select(word => $"'{word}'"));

    public static ProgramResult Run(params string[] args) => RunWith("", args);

    /// <summary>Runs with these environment variables. A clock works only in this process.</summary>
    public static ProgramResult RunIn(
        Dictionary<string, string> variables,
        string[] args,
        TimeProvider? clock = null
    ) =>
        Native is { } native && clock is null
            ? Support.Run.Program(native, args, environment: variables.Select(v => (v.Key, v.Value)))
            : RunHere("", args, c => c with { Variable = variables.GetValueOrDefault, Clock = clock ?? c.Clock });

    public static ProgramResult RunWith(string input, params string[] args)
    {
        input = TrustedNetwork.Declare(input);
        return Native is { } native ? Support.Run.Program(native, args, input) : RunHere(input, args, c => c);
    }

    private static ProgramResult RunHere(string input, string[] args, Func<CliContext, CliContext> change)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var code = CommandRunner.Run(args, change(new CliContext(new StringReader(input), output, error)));
        return new ProgramResult(code, output.ToString(), error.ToString());
    }
}
