namespace ConsulGen.Cli;

/// <summary>The result of <c>check</c>, from which all its formats are written.</summary>
/// <param name="inventories">At least one.</param>
internal sealed class GateResult(IEnumerable<InventoryResult> inventories)
{
    /// <summary>The worst verdict comes first.</summary>
    public ImmutableArray<InventoryResult> Inventories { get; } = [.. inventories.OrderByDescending(i => i.Verdict)];

    /// <inheritdoc cref="InventoryResult.Verdict"/>
    public Verdict? Verdict => Inventories[0].Verdict;

    /// <summary>The verdict, with its cause for one inventory, and with a count for several.</summary>
    public string Heading
    {
        get
        {
            if (Inventories is [var only])
                return only.Heading;
            var label = Inventories[0].Label;
            var count = Inventories.Count(inventory => inventory.Label == label);
            return $"{label}: {count} of {Inventories.Length} inventories.";
        }
    }

    /// <summary>Each inventory with all that the gate has found, for the formats of <c>lint</c>.</summary>
    public List<Compilation> Findings =>
        field ??= FindingReport.RemoveRepeated(Inventories.Select(GateFindings.Collect));
}
