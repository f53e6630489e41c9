using System.Security.Cryptography;
using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen keygen >gossip.key")]
[CommandGroup("Tools")]
[Verb("keygen", HelpText = "Generate a gossip key.")]
internal sealed class KeygenOptions : CommandOptions;

internal static class KeygenCommand
{
    /// <summary>Like <c>consul keygen</c> since 1.6.0. Every release accepts 16, 24 and 32 bytes.</summary>
    private const int Bytes = 32;

    public static int Run(CliContext context)
    {
        context.Out.WriteLine(Convert.ToBase64String(RandomNumberGenerator.GetBytes(Bytes)));
        return ExitCode.Ok;
    }
}
