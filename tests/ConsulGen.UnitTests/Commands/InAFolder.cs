namespace ConsulGen.Tests.Commands;

/// <summary>Any command can read the current directory, so no other test runs while these change it.</summary>
[CollectionDefinition(CurrentDirectory.Name, DisableParallelization = true)]
public sealed class InAFolder;
