using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>A rule of <c>lint</c>. Without a class of its own, the code that reads the inventory reports it.</summary>
public class RuleDescriptor(string? name = null) : DocumentedRule(name)
{
    /// <summary>
    /// Whether an inventory can ignore the rule or change its severity. False if the inventory can't be built with such
    /// a finding.
    /// </summary>
    public virtual bool IsConfigurable => AllowsBuild || Severity != Severity.Error;

    /// <summary>Whether a bundle can be built despite this error of a reader, so that the user may ignore it.</summary>
    public bool AllowsBuild { get; init; }

    /// <summary>Whether the rule is off except in the production profile or with an explicit severity.</summary>
    public virtual bool IsForProduction => false;

    /// <summary>Whether its findings at one position are different problems. Reports show all, in its order.</summary>
    public virtual bool ReportsList => false;

    /// <summary>
    /// Whether each release of Consul gets its findings with time. They aren't the user's own mistakes, so they follow
    /// all others, <c>build</c> leaves them out, and an upgrade is expected to end them.
    /// </summary>
    public virtual bool IsAboutReleaseAge => false;

    /// <summary>Whether it reports a definition that nothing uses. In a base, another inventory can use it.</summary>
    public bool ReportsUnused { get; init; }

    /// <summary>Whether it reports a missing definition. For a base, another inventory can add it.</summary>
    public bool ReportsUndefined { get; init; }

    /// <summary>Whether it needs several inventories. To ignore it is then never an unused suppression.</summary>
    public bool ComparesInventories { get; init; }

    /// <summary>
    /// Whether the files of hosts can be rendered despite a finding. They are then checked too, and the old side of a
    /// plan can have it. Set it for a reader's error that loses no value.
    /// </summary>
    public bool AllowsRendering
    {
        get => field || IsConfigurable;
        init;
    }

    /// <summary>The page's file, and a last section that says whether and how you can ignore the rule.</summary>
    public override string Page => $"{base.Page}\n## Options\n\n{DescribeOptions()}\n";

    private string DescribeOptions()
    {
        if (!IsConfigurable)
            return "None. You have to fix this error before you can build.";
        var otherSeverity = Severity == Severity.Warning ? "error" : "warning";
        return $$"""
            Ignore the rule and give a reason, or change its severity:

            ```yaml
            lint:
              ignore: { {{Name}}: "your reason" }
              # or
              severity: { {{Name}}: {{otherSeverity}} }
            ```
            """;
    }
}
