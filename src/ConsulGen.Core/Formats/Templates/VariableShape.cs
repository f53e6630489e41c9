namespace ConsulGen.Core.Formats;

/// <summary>What is known about a variable of a custom rule, or about a value in it, before the rule runs.</summary>
/// <param name="Keys">The keys of a mapping. Empty if it can have any key.</param>
/// <param name="Child">Returns the shape of the value at a key.</param>
public sealed record VariableShape(IReadOnlyCollection<string> Keys, Func<string, VariableShape> Child)
{
    /// <summary>A value of which nothing is known.</summary>
    public static VariableShape Any { get; } = new([], _ => Any!);

    /// <summary>The texts that it can have. Empty if it can have any.</summary>
    public IReadOnlyCollection<string> Values { get; init; } = [];

    /// <summary>The shape of the items, if it is a list. Otherwise null.</summary>
    public VariableShape? Item { get; private init; }

    /// <summary>A list, with the keys that Liquid gives it.</summary>
    public static VariableShape CreateList(VariableShape item) => new(["first", "last"], _ => item) { Item = item };
}
