using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServiceWithoutPort : LintRule
{
    private static readonly string[] EndpointKeys = ["ports", "address", "socket_path"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                // Consul gives a sidecar its name and port. Other rules check the ports of proxies and gateways.
                if (service["name"] is not ScalarValue name || DefinitionKeys.IsSet(service, "kind"))
                    continue;
                var hasPort = service["port"] is not null && service.Number("port") != 0;
                if (hasPort || EndpointKeys.Any(key => DefinitionKeys.IsSet(service, key)))
                    continue;
                // unknown-agent-key reports a misspelled `port`.
                if (service.Entries.Any(entry => IsMisspelledPort(entry.Key)))
                    continue;
                var span = name.Span.Exists ? name.Span : defined.Agent.DeclaredServices.Find(name.Text)?.KeySpan;
                report(
                    (span ?? SourceSpan.None).SpanOr(defined.Agent) with { Via = service.Span.Via },
                    $"The service `{name.Text.Truncate()}` has neither a port nor an address. Some Java clients fail "
                        + $"when the catalog has such a service.",
                    "Set its `port`. If it doesn't listen, set `address: \"${address}\"`.",
                    fileHelp: "Set its `port`. If it doesn't listen, set its `address` to that of the host."
                );
            }
    }

    private static bool IsMisspelledPort(string key) => key != "port" && Suggestion.For(key, ["port"]) is not null;
}
