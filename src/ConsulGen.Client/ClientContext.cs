using ConsulGen.Core.Text;

namespace ConsulGen.Client;

/// <summary>What the client needs from the program around it.</summary>
/// <param name="Clock">For timeouts, pauses, and the time of an observation.</param>
/// <param name="Progress">Counts the requests.</param>
public sealed record ClientContext(TimeProvider Clock, IProgressReporter Progress);
