namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Tests of whole clusters. No other test of their process runs at the same time, because elections have timeouts.
/// <c>.ci/labs</c> starts a few of these processes at once.
/// </summary>
[CollectionDefinition(nameof(OneAtATime), DisableParallelization = true)]
public sealed class OneAtATime;
