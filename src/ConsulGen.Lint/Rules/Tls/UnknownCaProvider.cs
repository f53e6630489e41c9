using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownCaProvider : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        var connect = agent.Config.Map("connect");
        if (connect["ca_provider"].AsLiteral() is not { } provider)
            return;
        var known = AllowedValues.CaProviders.KnownTo(agent.Version);
        if (!known.Contains(provider.Text))
            report(
                agent.SpanOf(provider),
                $"The agent doesn't start, because Consul {agent.Version} has no CA provider "
                    + $"`{provider.Text.Truncate()}`.",
                $"Use one of {string.Join(", ", known)}.",
                mayBeNew: agent.Version.IsNewerThanKnown,
                cause: provider.Text,
                condition: "name"
            );
        else if (FindProblem(agent, provider.Text, new EntryFields(connect.Map("ca_config"))) is { } problem)
            report(
                agent.SpanOf(provider),
                $"The agent doesn't start, because the CA provider `{provider.Text}` {problem.Reason}.",
                problem.Help,
                condition: "setting"
            );
    }

    /// <remarks>agent/connect/ca/provider_vault.go, provider_consul_config.go. Tested with 1.8.4 to 1.21.</remarks>
    private static (string Reason, string Help)? FindProblem(Agent agent, string provider, EntryFields config)
    {
        if (provider == "consul" && config.Has("root_cert") && !config.Has("private_key"))
            return Needs("private_key");
        if (provider != "vault")
            return null;
        var logsIn = config.Has("auth_method") && agent.Version.Has(Feature.VaultAuthMethod);
        if (logsIn && config.Has("token"))
            return ("has both `token` and `auth_method`", "Remove one of them.");
        var needsRoot =
            !agent.Version.Has(Feature.VaultRootOnlyInPrimary)
            || PrimaryDatacenter.NamedIn(agent.Config) == agent.Datacenter;
        if (needsRoot && !config.Has("root_pki_path"))
            return Needs("root_pki_path");
        if (!config.Has("intermediate_pki_path"))
            return Needs("intermediate_pki_path");
        if (!logsIn && !config.Has("token"))
            return Needs("token");
        return null;

        static (string, string) Needs(string key) => ($"needs `{key}`", $"Set `connect.ca_config.{key}`.");
    }
}
