using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidDefinition : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            foreach (var service in defined.Services)
                CheckService(defined.Agent, service, report);
            foreach (var check in defined.OwnChecks)
                if (!DefinitionKeys.IsSet(check, "id") && !DefinitionKeys.IsSet(check, "name"))
                    report(
                        defined.Agent.SpanOfDefinition(check),
                        "The agent doesn't start, because this check has no name.",
                        "Set `name`.",
                        condition: "check-name"
                    );
            foreach (var check in defined.Checks)
            {
                CheckThresholds(defined.Agent, check, report);
                CheckOsService(defined.Agent, check, report);
            }
        }
    }

    private static void CheckService(Agent agent, MapValue service, Report report)
    {
        // Consul also reads `Name`. unknown-agent-key reports the spelling.
        if (!DefinitionKeys.IsSet(service, "name") && !DefinitionKeys.IsSet(service, "Name"))
            report(
                agent.SpanOfDefinition(service),
                "The agent doesn't start, because this service has no name.",
                "Set `name`.",
                condition: "service-name"
            );
        if (IsKnown("service.ports", agent))
            ServicePortList.Check(agent, service, report);
        CheckSocket(agent, service, report);
        // Tested with 1.8.4 and 1.10.11. 1.6.5 accepts any text, and all releases accept any wan_ipv6.
        if (agent.Version.Has(Feature.TaggedAddressesChecked))
            CheckTaggedAddresses(agent, service, report);
    }

    private static void CheckSocket(Agent agent, MapValue service, Report report)
    {
        // Tried with 1.10.11, which refuses an empty path too.
        var hasSocket = service["socket_path"] is ScalarValue { Kind: not ScalarKind.Null };
        if (!hasSocket || !IsKnown("service.socket_path", agent))
            return;
        var hasPort = service.Number("port") is not (null or 0);
        if (hasPort || DefinitionKeys.IsSet(service, "address"))
            report(
                agent.SpanOfKey(service, "socket_path"),
                "The agent doesn't start, because this service has both a `socket_path` and an address or port.",
                "Remove `socket_path`, or remove `address` and `port`.",
                condition: "socket"
            );
    }

    private static void CheckTaggedAddresses(Agent agent, MapValue service, Report report)
    {
        foreach (var entry in service.Map("tagged_addresses").Entries)
        {
            if (FamilyOf(entry.Key) is not { } expected || entry.Value is not MapValue tagged)
                continue;
            if (tagged["address"].AsLiteral() is not { } address || expected.Fits(address.Text))
                continue;
            report(
                agent.SpanOf(address),
                $"The agent doesn't start, because `{address.Text.Truncate()}` in "
                    + $"`tagged_addresses.{entry.Key}` is not an {expected.Family} address.",
                $"Use an {expected.Family} address.",
                condition: "tagged-address"
            );
        }
    }

    /// <remarks>agent/checks/os_service_unix.go; tried with 1.21.4. Unmanaged hosts can run Windows.</remarks>
    private static void CheckOsService(Agent agent, MapValue check, Report report)
    {
        if (agent.IsManaged && DefinitionKeys.IsSet(check, "os_service") && IsKnown("check.os_service", agent))
            report(
                agent.SpanOf(check["os_service"]),
                "The agent doesn't start, because `os_service` checks work only on Windows.",
                "Use `args: [systemctl, is-active, NAME]`, and set `enable_local_script_checks: true`.",
                condition: "os-service"
            );
    }

    /// <summary>The default of failures_before_critical is 0 (agent/structs/check_type.go, 1.11.0).</summary>
    private static void CheckThresholds(Agent agent, MapValue check, Report report)
    {
        if (check.Number("failures_before_warning") is not { } warning)
            return;
        if (!IsKnown("check.failures_before_warning", agent))
            return;
        var critical = check.Number("failures_before_critical") ?? 0;
        if (warning > critical)
            report(
                agent.SpanOf(check["failures_before_warning"]),
                $"The agent doesn't start, because `failures_before_warning` ({warning}) is higher than "
                    + $"`failures_before_critical` "
                    + $"({critical}{(check["failures_before_critical"] is null ? " by default" : "")}).",
                $"Set `failures_before_critical` to at least {warning}.",
                condition: "thresholds"
            );
    }

    private static (string Family, Func<string, bool> Fits)? FamilyOf(string tag) =>
        tag switch
        {
            "lan_ipv4" or "wan_ipv4" => ("IPv4", Address.IsIPv4),
            "lan_ipv6" => ("IPv6", Address.IsIPv6),
            _ => null,
        };

    private static bool IsKnown(string path, Agent agent) =>
        AgentKeys.Instance.Find(path)?.IsKnownTo(agent.Version.ClampedToNewest) == true;
}
