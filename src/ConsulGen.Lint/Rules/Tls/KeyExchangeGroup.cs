using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class KeyExchangeGroup : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var key = AgentKeys.Instance.Find($"tls.defaults.{TlsCurves.Key}");
        foreach (var agent in topology.DistinctConfigs)
        {
            var releaseHasKey = key?.IsKnownTo(agent.Version.ClampedToNewest) is true;
            if (!releaseHasKey || agent.Config["tls"] is not MapValue stanzas)
                continue;
            foreach (var stanza in stanzas.Entries)
                if (stanzas.At(stanza.Key, TlsCurves.Key).AsLiteral() is { } groups)
                    CheckWords(agent, $"tls.{stanza.Key}.{TlsCurves.Key}", groups, report);
            CheckVersions(agent, report);
        }
    }

    private static void CheckWords(Agent agent, string key, ScalarValue groups, Report report)
    {
        foreach (var word in groups.Text.Split(',', StringSplitOptions.TrimEntries))
            if (!TlsCurves.Groups.Contains(word))
                report(
                    agent.SpanOf(groups),
                    $"The agent doesn't start, because Consul {agent.Version} doesn't support "
                        + $"`{word.Truncate()}` in `{key}`.",
                    Suggestion.Ask(word, TlsCurves.Groups)
                        ?? $"Use one or more of {string.Join(", ", TlsCurves.Groups)}.",
                    cause: word,
                    condition: "unsupported"
                );
    }

    private static void CheckVersions(Agent agent, Report report)
    {
        var tls = agent.Tls;
        foreach (var side in TlsSettings.Interfaces)
            if (tls.Find(side, TlsCurves.Key) is { IsSet: true } groups && TlsCurves.TooLow(tls, side) is { } least)
            {
                report(
                    agent.SpanOf(groups.Value),
                    $"The agent doesn't start, because `{groups.Key}` needs TLS 1.2 or later, but `{least.Key}` is "
                        + $"{least.Value}.",
                    $"Set `{least.Key}` to `TLSv1_2` or higher, or remove `{groups.Key}`.",
                    condition: "tls-version"
                );
                return;
            }
    }
}
