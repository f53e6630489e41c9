namespace ConsulGen.Cli;

internal enum ColorMode
{
    Auto,
    Always,
    Never,
}
