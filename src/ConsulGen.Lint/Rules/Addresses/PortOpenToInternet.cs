namespace ConsulGen.Lint;

/// <remarks>github.com/mattfinlayson/ansible-consul issue 16.</remarks>
internal sealed class PortOpenToInternet()
    : LintRule("port-open-to-internet", Severity.Info, "The API or a DNS resolver listens on a public address")
{
    public override void Check(Topology topology, Report report)
    {
        var agents = topology.Agents.Where(a => a.Firewall is null && Address.IsPublic(a.Address)).ToList();
        ReportOpen("http", a => a.Ports.Http.IsOpen && !a.Acl.IsOn, "The HTTP API without ACLs");
        ReportOpen(
            "dns",
            a => a.Ports.Dns.Number == DnsService.StandardPort && a.Recursors is { Items.Length: > 0 },
            "A DNS resolver for all domains"
        );

        void ReportOpen(string port, Func<Agent, bool> isUnprotected, string subject)
        {
            var open = agents.FindAll(a => isUnprotected(a) && Listening.AddressFromOutside(a, port) == a.Address);
            if (open is [var first, ..])
                report(
                    Listening.SpanOf(first, port).SpanOr(first),
                    $"{subject} listens on the public address of {HostList.Summarize(open)}. Unless a firewall "
                        + $"blocks port {first.Ports[port]}, everyone on the internet can use it.",
                    "Set `client_addr` to 127.0.0.1 or to a private address. Or add `firewall`."
                );
        }
    }
}
