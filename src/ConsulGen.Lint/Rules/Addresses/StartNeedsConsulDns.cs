using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class StartNeedsConsulDns : ConfigRule
{
    /// <summary>The lists that an agent resolves at its start, and whether it needs each of their items.</summary>
    private static readonly (string Path, bool NeedsAll, string Consequence)[] Lists =
    [
        ("auto_config.server_addresses", false, "can't get its configuration"),
        ("primary_gateways", false, "can't reach the primary datacenter"),
        ("recursors", true, "doesn't start"),
        ("retry_join", false, "can't join"),
        ("retry_join_wan", false, "can't join other datacenters"),
        ("start_join", false, "doesn't start"),
        ("start_join_wan", false, "doesn't start"),
    ];

    protected override void Check(Agent agent, Report report)
    {
        foreach (var (path, needsAll, consequence) in Lists)
        {
            var entries = agent.Config.At(path.Split('.')).ListItems<ScalarValue>();
            if (entries.FirstOrDefault(IsConsulName) is { } name && (needsAll || entries.All(IsConsulName)))
                Warn(path, name, name.Text, consequence);
        }

        foreach (var (path, consequence) in ListUrls(agent))
            if (
                agent.Config.At(path.Split('.')) is ScalarValue value
                && Uri.TryCreate(value.Text, UriKind.Absolute, out var url)
                && DnsService.IsConsulName(agent, url.Host)
            )
                Warn(path, value, url.Host, consequence);

        void Warn(string path, ScalarValue value, string name, string consequence) =>
            report(
                agent.SpanOf(value),
                $"While Consul's DNS is down, the agent {consequence}, because only Consul resolves "
                    + $"`{name.Truncate()}`.",
                $"In `{path}`, use an IP address, or a name outside Consul."
            );

        bool IsConsulName(ScalarValue entry) =>
            JoinEntry.Parse(entry) is { Host: var host } && DnsService.IsConsulName(agent, host);
    }

    private static IEnumerable<(string Path, string Consequence)> ListUrls(Agent agent)
    {
        var authorizes = agent.Config.Map("auto_config").Map("authorization").Flag("enabled") is true;
        if (authorizes)
        {
            yield return ("auto_config.authorization.static.jwks_url", "doesn't start");
            yield return ("auto_config.authorization.static.oidc_discovery_url", "doesn't start");
        }

        // A server starts without its CA, and the leader keeps trying. But clients can wait for their certificates.
        var signsForClients = authorizes || agent.Config.Map("auto_encrypt").Flag("allow_tls") is true;
        if (agent.IsServer && signsForClients && agent.Config.Map("connect").Text("ca_provider") == "vault")
            yield return ("connect.ca_config.address", "can't sign the certificates that clients need to start");
    }
}
