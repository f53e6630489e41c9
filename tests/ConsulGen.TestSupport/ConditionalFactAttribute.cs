namespace ConsulGen.Tests.Support;

/// <summary>A test that is skipped, with the reason, unless the machine has what it needs and these programs.</summary>
internal sealed class ConditionalFactAttribute : FactAttribute, IDeclaresPrograms
{
    public ConditionalFactAttribute(params string[] programs)
        : this(Needs.None, programs) { }

    public ConditionalFactAttribute(Needs needs, params string[] programs)
    {
        var requirements = new TestRequirements(needs, programs);
        Declared = requirements.Declared;
        Skip = requirements.FindSkipReason();
    }

    public IReadOnlyList<string>? Declared { get; }
}

/// <inheritdoc cref="ConditionalFactAttribute"/>
internal sealed class ConditionalTheoryAttribute : TheoryAttribute, IDeclaresPrograms
{
    public ConditionalTheoryAttribute(params string[] programs)
        : this(Needs.None, programs) { }

    public ConditionalTheoryAttribute(Needs needs, params string[] programs)
    {
        var requirements = new TestRequirements(needs, programs);
        Declared = requirements.Declared;
        Skip = requirements.FindSkipReason();
    }

    public IReadOnlyList<string>? Declared { get; }
}
