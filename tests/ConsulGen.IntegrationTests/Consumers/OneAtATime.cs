namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Tests that change the current directory, or that a busy machine would fail, such as those of whole clusters, whose
/// elections have timeouts. No other test of their process runs at the same time. <c>.ci/labs</c> starts a few of these
/// processes at once.
/// </summary>
[CollectionDefinition(nameof(OneAtATime), DisableParallelization = true)]
public sealed class OneAtATime;
