using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>What the placeholders of all hosts of one thread share.</summary>
internal sealed class Expansion(FindingBag findings, PlaceholderValueReader values)
{
    public Expansion(FindingBag findings)
        : this(findings, new PlaceholderValueReader(findings))
    {
    }

    public FindingBag Findings { get; } = findings;

    public PlaceholderValueReader Values { get; } = values;

    public ExpansionLimit Limit { get; } = new(findings);

    public ItemKeys ItemKeys => field ??= new();

    /// <summary>For the variables that templates can read, which have a limit of their own.</summary>
    public Expansion ForTemplates => field ??= CreatePreview();

    /// <summary>For placeholders that are expanded again later. It drops their counts and findings.</summary>
    public Expansion CreatePreview() => new(new FindingBag(), Values);

    /// <summary>Reports what only the hosts of both threads together show.</summary>
    public void Finish(Expansion other)
    {
        Limit.Add(other.Limit);
        ItemKeys.Report([ItemKeys, other.ItemKeys], Findings);
    }
}
