using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Tls;

internal sealed class UnknownCaProvider()
    : LintRule("unknown-ca-provider", Severity.Error, "The mesh CA provider is unknown or incomplete")
{
    /// <summary>Each key has a second name that Consul accepts. Tested with 1.6.5 and 1.10.11.</summary>
    private static readonly ImmutableArray<(string Key, string Other)> VaultPaths =
    [
        ("root_pki_path", "RootPKIPath"),
        ("intermediate_pki_path", "IntermediatePKIPath"),
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
        {
            var connect = agent.Config.Map("connect");
            if (connect["ca_provider"] is not ScalarValue { Text.Length: > 0, HasPlaceholders: false } provider)
                continue;
            var known = AllowedValues.CaProviders.KnownTo(agent.Version);
            if (!known.Contains(provider.Text, StringComparer.Ordinal))
                report(
                    agent.PlaceOf(provider),
                    $"The agent doesn't start, because Consul {agent.Version} has no CA provider "
                        + $"`{TruncatedText.Truncate(provider.Text)}`.",
                    $"Use one of {string.Join(", ", known)}."
                );
            else if (provider.Text == "vault" && !agent.Version.Has(Feature.VaultAuthMethod))
                // Later releases also accept auth_method, and need root_pki_path only in the primary datacenter.
                foreach (var (key, other) in VaultPaths.Add(("token", "Token")))
                    if (
                        !DefinitionKeys.IsSet(connect.Map("ca_config"), key)
                        && !DefinitionKeys.IsSet(connect.Map("ca_config"), other)
                    )
                        report(
                            agent.PlaceOf(provider),
                            $"The agent doesn't start, because the CA provider `vault` needs `{key}`.",
                            $"Set `connect.ca_config.{key}`."
                        );
        }
    }
}
