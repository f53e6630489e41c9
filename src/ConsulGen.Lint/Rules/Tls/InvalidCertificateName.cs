using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidCertificateName : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var agent in topology.Agents)
            foreach (var name in CertificateNames.ListAdded(agent).Where(name => !name.HasPlaceholders))
                if (FindProblem(agent, name.Text) is var (condition, reason, help))
                    report(
                        name.Span,
                        $"The certificate won't have this name, because {reason}.",
                        help,
                        condition: condition
                    );
    }

    private static (string Condition, string Reason, string Help)? FindProblem(Agent agent, string name)
    {
        var differsByMachine = agent.Pool?.HasStandIns(name) is true;
        if (!differsByMachine && (CertificateNames.Format(name) is null || Address.IsAny(name)))
            return (
                "syntax",
                $"`{name.Truncate()}` is no host's DNS name or IP address",
                "Write it without a protocol, a port or a final dot, such as `consul.example.org` or `*.example.org`."
            );
        if (agent.Tls.GetsCertificate)
            return IsRequested(agent, name) ? null : DescribeRequest(agent);
        return differsByMachine && !agent.HasExternalCertificates
            ? ("pool", "the machines of a pool share one certificate", "Use a name that all of them have.")
            : null;
    }

    private static bool IsRequested(Agent agent, string name) =>
        (agent.Config["auto_encrypt"]?.Texts() ?? []).Concat(agent.Config["auto_config"]?.Texts() ?? []).Contains(name);

    private static (string, string, string) DescribeRequest(Agent agent) =>
        agent.Version.Has(Feature.AutoEncryptNames)
            ? (
                "own-request",
                "your settings below `agent` decide which names the client requests",
                "Add it to the names in `agent.auto_encrypt` or `agent.auto_config`, or remove those."
            )
            : ("version", "clients of this Consul version can't request names", "Set `tls.clients: files`.");
}
