using System.Runtime.CompilerServices;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A check of the topology. Rules have no state. The linter adds name and severity to findings.</summary>
public abstract class LintRule(bool isConfigurable = true, bool isForProduction = false, bool reportsList = false)
    : RuleDescriptor
{
    public override bool IsConfigurable => isConfigurable;

    public override bool IsForProduction => isForProduction;

    public override bool ReportsList => reportsList;

    public abstract void Check(Topology topology, Report report);

    /// <summary>Reports a finding: position, message, help, and an exact fix if there is one.</summary>
    /// <param name="mayBeNew">Whether the agent's Consul is newer than ConsulGen, and could know the word at the
    /// position. The finding is then the warning of <see cref="NewerConsul"/>.</param>
    /// <param name="isAlwaysOn">See <see cref="Finding.IsAlwaysOn"/>.</param>
    public delegate void Report(
        SourceSpan span,
        RuleMessage message,
        string help,
        Fix? fix = null,
        bool mayBeNew = false,
        bool isAlwaysOn = false
    );

    /// <summary>
    /// Passes on only the first finding at each position. Use it if a message names a host, because many hosts can
    /// share one line of the inventory.
    /// </summary>
    protected static Report OncePerPosition(Report report)
    {
        var reported = new HashSet<SourceSpan>();
        return (span, message, help, fix, mayBeNew, isAlwaysOn) =>
        {
            var isFirst = reported.Add(span);
            if (isFirst)
                report(span, message, help, fix, mayBeNew, isAlwaysOn);
        };
    }
}

/// <summary>A rule that checks each datacenter on its own.</summary>
internal abstract class DatacenterRule(bool isForProduction = false) : LintRule(isForProduction: isForProduction)
{
    public sealed override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            Check(datacenter, report);
    }

    protected abstract void Check(Datacenter datacenter, Report report);
}

/// <summary>A rule that checks each agent on its own.</summary>
internal abstract class AgentRule : LintRule
{
    public sealed override void Check(Topology topology, Report report)
    {
        foreach (var agent in SelectAgents(topology))
            Check(agent, report);
    }

    protected virtual IEnumerable<Agent> SelectAgents(Topology topology) => topology.Agents;

    protected abstract void Check(Agent agent, Report report);
}

/// <summary>A rule that checks only the agents in <see cref="Topology.DistinctConfigs"/>.</summary>
internal abstract class ConfigRule : AgentRule
{
    protected sealed override IEnumerable<Agent> SelectAgents(Topology topology) => topology.DistinctConfigs;
}

/// <summary>A rule of <c>lint</c>. Without a class of its own, the code that reads the inventory reports it.</summary>
public class RuleDescriptor(string? name = null) : DocumentedRule(name)
{
    /// <summary>
    /// Whether an inventory can ignore the rule or change its severity. False if the inventory can't be built with such
    /// a finding.
    /// </summary>
    public virtual bool IsConfigurable => Severity != Severity.Error;

    /// <summary>Whether the rule is off except in the production profile or with an explicit severity.</summary>
    public virtual bool IsForProduction => false;

    /// <summary>Whether its findings at one position are different problems. Reports show all, in its order.</summary>
    public virtual bool ReportsList => false;

    /// <summary>
    /// Whether each release of Consul gets its findings with time. They aren't the user's own mistakes, so they follow
    /// all others, <c>build</c> sums them up, and an upgrade is expected to end them.
    /// </summary>
    public virtual bool IsAboutReleaseAge => false;

    /// <summary>Whether it reports a definition that nothing uses. In a base, another inventory can use it.</summary>
    public bool ReportsUnused { get; init; }

    /// <summary>Whether it reports a missing definition. For a base, another inventory can add it.</summary>
    public bool ReportsUndefined { get; init; }

    /// <summary>Whether it needs several inventories. To ignore it is then never an unused suppression.</summary>
    public bool ComparesInventories { get; init; }

    /// <summary>
    /// Whether an earlier ConsulGen built inventories with this error. The old side of a plan can then have it.
    /// </summary>
    public bool IsNewError { get; init; }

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

/// <summary>
/// The message of a finding. During an upgrade, hosts with several releases can share a value. If their messages differ
/// only in the release, only one is reported. For this to work, the strings that <c>+</c> joins into a message must all
/// be interpolated ($"..."), or all be plain.
/// </summary>
[InterpolatedStringHandler]
public sealed class RuleMessage
{
    private readonly StringBuilder _text;
    private StringBuilder? _shared;

    public RuleMessage(int literalLength, int formattedCount) =>
        _text = new StringBuilder(literalLength + (formattedCount * 16));

    /// <summary>The message without releases.</summary>
    public string Shared => (_shared ?? _text).ToString();

    public static implicit operator RuleMessage(string text)
    {
        var message = new RuleMessage(text.Length, 0);
        message.AppendLiteral(text);
        return message;
    }

    public void AppendLiteral(string value)
    {
        _text.Append(value);
        _shared?.Append(value);
    }

    public void AppendFormatted(ConsulVersion value)
    {
        _shared ??= new StringBuilder().Append(_text);
        _text.Append(value.ToString());
    }

    public void AppendFormatted<T>(T value) =>
        AppendLiteral(
            value is IFormattable number ? number.ToString(null, CultureInfo.InvariantCulture) : value?.ToString() ?? ""
        );

    public override string ToString() => _text.ToString();
}

internal static class AgentSpans
{
    /// <summary>The position of a value, or of the host if the value is derived or missing.</summary>
    public static SourceSpan SpanOf(this Agent agent, Value? value) => (value?.Span ?? SourceSpan.None).SpanOr(agent);

    /// <summary>The position of a service or check. Without one, that of its first key, or of the host.</summary>
    public static SourceSpan SpanOfDefinition(this Agent agent, MapValue definition) =>
        definition.Entries.Select(e => e.KeySpan).Prepend(definition.Span).FirstOrDefault(s => s.Exists).SpanOr(agent);

    /// <summary>The position of a key in a map, or of the host if the key is derived or missing.</summary>
    public static SourceSpan SpanOfKey(this Agent agent, MapValue map, string key) =>
        (map.Find(key)?.KeySpan ?? SourceSpan.None).SpanOr(agent);

    /// <summary>The position, or that of the host if there is none.</summary>
    public static SourceSpan SpanOr(this SourceSpan span, Agent agent) => span.Exists ? span : agent.Span;
}

internal static class PinnedVersion
{
    public static bool IsPinned(Agent agent) => agent.Install.IsPinned;

    /// <summary>The position of the agent's version in the inventory.</summary>
    public static SourceSpan SpanOf(Agent agent) => agent.SpanOf(agent.Install.Source["version"]);
}

internal static class KeyPlaceholder
{
    /// <summary>Whether a key contains <c>${</c>. One rule reports these keys, and the others skip them.</summary>
    public static bool IsIn(string key) => key.Contains("${", StringComparison.Ordinal);
}
