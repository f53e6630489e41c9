using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Neither default is safe: one replaces the team's files, and the other stops renewing ConsulGen's.</remarks>
internal sealed class CertificatesUndecided : LintRule
{
    private const string Keep = "To keep the files on the hosts,";

    public override void Check(Topology topology, Report report)
    {
        // One line at the top fixes all hosts, so there is only one finding.
        var agents = topology.Managed.DistinctConfigs;
        foreach (var agent in agents)
        {
            if (agent.Tls.FindUndecidedFile() is not { } file)
                continue;
            var withOwnKeys = agents.Where(a => a.Security.Tls is null).ToList();
            var choices = agent.Security.Tls is null
                ? Advise(withOwnKeys)
                : [$"{Keep} add `certificates: external` to `tls`."];
            report(
                agent.SpanOf(file.Value),
                "A deployment would replace this file with one from ConsulGen's CA, and the inventory doesn't say "
                    + "whose file it is.",
                HelpSteps.Join(
                    "Say whose certificates the hosts use.",
                    [.. choices, "To let ConsulGen create and renew them, write `generated` instead of `external`."]
                )
            );
            return;
        }
    }

    /// <summary>Names the <c>tls</c> block that keeps the agents' files, and says what else it does.</summary>
    private static string[] Advise(List<Agent> agents)
    {
        var kept = agents.SelectMany(agent => Tls.KeepCertificates(agent.Config, agent.IsServer).Entries);
        var keys = kept.DistinctBy(entry => entry.Key).ToDictionary(entry => entry.Key, entry => entry.Value);
        var unchanged = Format(keys);
        if (!keys.Remove("verify"))
            return [$"{Keep} add {unchanged}, which changes no setting."];
        // Verification needs the files that the agents' own keys leave out.
        if (agents.Exists(agent => !agent.Tls.HasCa(TlsSettings.Rpc)))
            keys.Remove("ca");
        if (agents.Exists(agent => !agent.Tls.HasCertificate(TlsSettings.Rpc) && !agent.Tls.GetsCertificate))
        {
            keys.Remove("cert");
            keys.Remove("key");
        }

        var who = agents.Exists(agent => agent.IsServer && agent.Tls.VerifyIncoming(TlsSettings.Rpc) is null)
            ? "anyone who can reach a server"
            : "anyone with a certificate of your CA";
        return
        [
            $"{Keep} add {Format(keys)}. This also turns on the verification that your keys leave out. For a running "
                + $"cluster, `consulgen plan` shows the steps.",
            $"{unchanged} changes no setting, but lets {who} act as a server, and copy all keys and tokens.",
        ];
    }

    private static string Format(Dictionary<string, Value> keys)
    {
        var entries =
            from entry in keys
            orderby entry.Key != "certificates", entry.Key
            select $"{entry.Key}: {((ScalarValue)entry.Value).Text}";
        return $"`tls: {{ {string.Join(", ", entries)} }}`";
    }
}
