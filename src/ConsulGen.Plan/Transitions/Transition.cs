using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>A change in several phases, each of which is safe for a running cluster.</summary>
/// <param name="name">The argument of <c>consulgen transition</c>.</param>
/// <param name="title">One line for the help.</param>
public abstract class Transition(string name, string title)
{
    public string Name { get; } = name;

    public string Title { get; } = title;

    /// <summary>The phases, which end with the new inventory, or the reason why there are none.</summary>
    public abstract TransitionResult Phases(CompiledInventory old, CompiledInventory next);

    /// <summary>The phases of a transition, or the reason why there are none.</summary>
    /// <param name="Problem">Why there are no phases, and what to do instead. Null if there are.</param>
    public sealed record TransitionResult(ImmutableArray<Phase> Phases, string? Problem = null)
    {
        public static TransitionResult WithPhases(params ImmutableArray<Phase> phases) => new(phases);

        public static TransitionResult None(string problem) => new([], problem);
    }
}

/// <summary>An intermediate inventory between the old and the new one, and what to do with it.</summary>
/// <param name="Name">The file's name without number and extension.</param>
/// <param name="Base">The inventory that the edits apply to.</param>
/// <param name="Edits">The changes to that inventory.</param>
/// <param name="Notes">What it does, and what a person must do, as sentences.</param>
public sealed record Phase(string Name, CompiledInventory Base, ImmutableArray<Fix> Edits, ImmutableArray<string> Notes)
{
    /// <summary>The edited inventory. Comments and layout stay the same.</summary>
    public Compilation Compile() => Base.Edit(file => Fixes.Apply(file, Edits));
}

/// <summary>All transitions. A new one is a class in this directory and a line here.</summary>
public static class TransitionCatalog
{
    /// <summary>The kinds of transitions, in ordinal order of names.</summary>
    public static readonly ImmutableArray<Transition> All =
    [
        new AclTransition(),
        new AddressTransition(),
        new CaTransition(),
        new GossipTransition(),
        new TlsTransition(),
    ];

    public static Transition? Find(string name) => All.FirstOrDefault(t => t.Name == name);
}
