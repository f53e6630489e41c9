namespace ConsulGen.Cli;

/// <summary>An input that can't be read. The message says which one and why.</summary>
internal sealed class InputException(string message) : Exception(message);
