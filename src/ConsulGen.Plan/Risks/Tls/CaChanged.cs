using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Compares only file names, because the files aren't in the inventory: github.com/hashicorp/consul issue 4818.
/// </summary>
internal sealed class CaChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys =
    [
        "ca_file",
        "ca_path",
        "tls.internal_rpc.ca_file",
        "tls.internal_rpc.ca_path",
        "tls.defaults.ca_file",
        "tls.defaults.ca_path",
    ];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var agents = datacenter.Agents.FindKept((old, next) =>
            VerifiesCertificates(old)
            && VerifiesCertificates(next)
            && HasOtherName(Ca(old), Ca(next))
            && HasOtherName(Certificate(old), Certificate(next))
        );
        if (agents is [var first, ..])
            report(
                Severity.Warning,
                first.SpanOf([.. Keys]),
                $"{AgentCount.Describe(agents, "agent").Capitalize()} in {datacenter.Name} will get another CA file "
                    + "and another certificate at the same time. If that is another CA, agents with the old and the "
                    + "new files reject each other.",
                "For another CA, use three changes. First add the new CA to the CA file. Then replace the "
                    + "certificates. Then remove the old CA.",
                agents.Select(a => a.Name)
            );
    }

    /// <summary>A file that only moves to another directory is probably the same one.</summary>
    private static bool HasOtherName(string? old, string? next) =>
        old is not null && next is not null && old.Split('/')[^1] != next.Split('/')[^1];

    private static string? Ca(Agent agent) => Text(agent, "ca_file") ?? Text(agent, "ca_path");

    private static string? Certificate(Agent agent) => Text(agent, "cert_file");

    private static string? Text(Agent agent, string key) =>
        agent.Tls.Find(TlsSettings.Rpc, key) is { IsSet: true, Value: ScalarValue { Text: var text } } ? text : null;

    private static bool VerifiesCertificates(Agent agent)
    {
        var settings = agent.Tls;
        return settings.VerifyOutgoing(TlsSettings.Rpc) is not null
            || settings.VerifyIncoming(TlsSettings.Rpc) is not null;
    }
}
