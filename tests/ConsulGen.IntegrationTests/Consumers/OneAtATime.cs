namespace ConsulGen.Tests.Consumers;

/// <summary>Tests of whole clusters. No other tests run at the same time, because elections have timeouts.</summary>
[CollectionDefinition(nameof(OneAtATime), DisableParallelization = true)]
public sealed class OneAtATime;
