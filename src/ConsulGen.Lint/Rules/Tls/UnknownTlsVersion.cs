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
        if (agent.Config["tls_min_version"].AsLiteral() is not { Kind: ScalarKind.String } word)
            return;
        var known = AllowedValues.TlsVersions.KnownTo(agent.Version);
        if (!known.Contains(word.Text))
            report(
                agent.SpanOf(word),
                $"The agent doesn't start, because Consul {agent.Version} doesn't support `tls_min_version: "
                    + $"{word.Text.Truncate()}`.",
                $"Use one of {string.Join(", ", known)}.",
                mayBeNew: agent.Version.IsNewerThanKnown,
                cause: word.Text
            );
    }
}
