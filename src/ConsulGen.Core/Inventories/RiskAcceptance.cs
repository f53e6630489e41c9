using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>An accepted risk in the inventory's <c>risks</c>.</summary>
/// <param name="Hosts">The hosts for which it is accepted. Empty for all.</param>
/// <param name="Until">The last day of the acceptance, such as <c>2027-01-31</c>. Null if it has no
/// end.</param>
public sealed record RiskAcceptance(string Accept, ImmutableArray<string> Hosts, string Reason, string? Until)
{
    /// <summary>The position of <see cref="Accept"/>. None for an option of the command line.</summary>
    public SourceSpan Span { get; init; } = SourceSpan.None;

    /// <summary>Whether both say the same. A record compares its array only by reference.</summary>
    public bool IsSameAs(RiskAcceptance other) =>
        Accept == other.Accept && Reason == other.Reason && Until == other.Until && Hosts.SequenceEqual(other.Hosts);

    /// <summary>Reads <c>risks</c>. Skips incomplete risks, which the schema check reports.</summary>
    public static ImmutableArray<RiskAcceptance> Read(YamlMapping root, FindingBag findings)
    {
        if (root["risks"] is not YamlSequence risks)
            return [];
        long hosts = 0;
        foreach (var host in risks.Items.OfType<YamlMapping>().SelectMany(HostsOf))
        {
            hosts += HostRange.Parse(host.Text)?.Count ?? 1;
            if (hosts <= Limits.RiskHosts)
                continue;
            Limits.Report(
                findings,
                host.Span,
                $"{Limits.Count(Limits.RiskHosts)} hosts in `risks`",
                "To accept a risk for all hosts, remove its `hosts`."
            );
            return [];
        }

        return [.. risks.Items.OfType<YamlMapping>().Select(ReadOne).OfType<RiskAcceptance>()];
    }

    private static IEnumerable<YamlScalar> HostsOf(YamlMapping map) =>
        map["hosts"] is YamlSequence list ? list.Items.Select(Text).OfType<YamlScalar>() : [];

    private static RiskAcceptance? ReadOne(YamlMapping map)
    {
        if (Text(map["accept"]) is not { } accept || Text(map["reason"]) is not { } reason)
            return null;
        ImmutableArray<string> hosts = [.. HostsOf(map).SelectMany(h => Expand(h.Text))];
        return new RiskAcceptance(accept.Text, hosts, reason.Text, Text(map["until"])?.Text) { Span = accept.Span };
    }

    private static YamlScalar? Text(YamlNode? node) =>
        node is YamlScalar scalar && CoreSchema.Resolve(scalar).Kind != ScalarKind.Null ? scalar : null;

    private static IEnumerable<string> Expand(string host) =>
        HostRange.Parse(host) is { Count: <= Limits.Hosts } range
            ? Enumerable.Range(0, (int)range.Count).Select(i => range[i])
            : [host];
}
