namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Runs the commands with random inventories and checks their exit codes. It skips the parser of the command line,
/// which would take longer than the rest.
/// </summary>
public sealed class ExitTests
{
    private static readonly string[] Formats = [.. FindingsFormats.Names];

    [Fact]
    public void every_inventory_gives_a_documented_exit_code()
    {
        var built = 0;
        using var scratch = new ScratchDirectory();
        Fuzz.Check(RandomInventory.Broken, (seed, text) =>
        {
            var options = OptionsOf(seed, scratch["none"]);
            var (code, output) = Run(options, TrustedNetwork.Declare(text));
            Assert.True(
                code is ExitCode.Ok or ExitCode.GateFails or ExitCode.Usage,
                $"{options.GetType().Name} ends with {code}"
            );
            // There is no bundle to compare with yet.
            if (options is BuildOptions && output.Contains("added    ", StringComparison.Ordinal))
                built++;
        });
        Assert.True(built > Fuzz.Count / 20, $"only {built} of {Fuzz.Count} were built");
    }

    private static CommandOptions OptionsOf(int seed, string output) =>
        (seed % 20) switch
        {
            < 13 => new BuildOptions
            {
                Inventories = ["-"],
                Output = output,
                Check = true,
                FailOn = Severity.Error,
            },
            < 17 => new LintOptions
            {
                Inventories = ["-"],
                Format = Formats[seed / 20 % Formats.Length],
                FailOn = Severity.Warning,
            },
            _ => new InspectOptions { Inventory = "-", Format = seed % 40 < 20 ? "text" : "json" },
        };

    private static (int Code, string Output) Run(CommandOptions options, string input)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var context = new CliContext(new StringReader(input), output, error);
        var code = AllCommands.Run(options, context.WithSanitizedOutput());
        return (code, output.ToString());
    }
}
