namespace ConsulGen.Core.Text;

/// <summary>
/// The part of a finding that is about one host, or about one file of an agent. A comment, a baseline and the old
/// inventory are compared with each fact on its own.
/// </summary>
/// <param name="Span">Where the finding would be if it had only this fact.</param>
/// <param name="Host">The name of its host. Null if it is about all hosts that get its line.</param>
/// <param name="Datacenter">Null if only the host's name is known.</param>
public sealed record Fact(SourceSpan Span, string? Host = null, string? Datacenter = null)
{
    /// <summary>What <see cref="Finding.Summarize"/> needs to word it, such as the host.</summary>
    public object? Detail { get; init; }
}
