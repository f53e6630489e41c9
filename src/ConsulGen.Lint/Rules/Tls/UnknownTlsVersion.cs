using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownTlsVersion : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        // The schema check reports unknown versions below tls.
        // An empty value means the default. Tested with 1.1.0 to 1.10.11.
        if (
            agent.Config["tls_min_version"]
                is ScalarValue { Kind: ScalarKind.String, Text.Length: > 0, HasPlaceholders: false } word
            && !AllowedValues.TlsVersions.KnownTo(agent.Version).Contains(word.Text)
        )
            report(
                agent.SpanOf(word),
                $"The agent doesn't start, because Consul {agent.Version} doesn't support `tls_min_version: "
                    + $"{word.Text.Truncate()}`.",
                $"Use one of {string.Join(", ", AllowedValues.TlsVersions.KnownTo(agent.Version))}.",
                mayBeNew: agent.Version.IsNewerThanKnown
            );
    }
}
