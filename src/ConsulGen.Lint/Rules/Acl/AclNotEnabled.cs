using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Only <c>enabled</c> counts: agent/config/builder.go in Consul 1.4.0 and later.</remarks>
internal sealed class AclNotEnabled : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            CheckOldKeys(datacenter, report);
            CheckServers(datacenter, report);
            if (datacenter.Servers.FirstOrDefault(s => s.Acl is { IsOn: true, DefaultPolicy: null }) is { } server)
                report(
                    server.SpanOf(server.Config.At("acl", "enabled") ?? server.Config["acl_datacenter"]),
                    "ACLs allow requests without a token, because the default policy isn't set. Anyone can read and "
                        + "change nearly everything.",
                    $"Set `{(server.Version.Has(Feature.AclStanza) ? "acl." : "acl_")}default_policy` to `deny`, or to "
                        + $"`allow` until all callers have tokens."
                );
        }

        foreach (var agent in topology.DistinctConfigs)
        {
            // With `enabled: false`, ACLs are off on purpose. Before 1.4.0, the key doesn't exist.
            var acl = agent.Config.Map("acl");
            if (agent.Acl.IsOn || !agent.Version.Has(Feature.AclStanza) || acl["enabled"] is not null)
                continue;
            var settings = acl
                .Entries.Where(HasValue)
                .Select(e => ("acl." + e.Key, e.KeySpan))
                .Concat(
                    agent
                        .Config.Entries.Where(e => e.Key.StartsWith("acl_", StringComparison.Ordinal) && HasValue(e))
                        .Select(e => (e.Key, e.KeySpan))
                )
                .ToList();
            if (settings is not [var (_, place), ..])
                continue;
            report(
                place.SpanOr(agent),
                $"{string.Join(", ", settings.Select(s => $"`{s.Item1}`"))} {(settings.Count == 1 ? "has" : "have")} "
                    + $"no effect without `acl.enabled`. Anyone can read and change everything.",
                "Set `acl.enabled: true`. For a running cluster, `consulgen transition acl old.yml new.yml` splits "
                    + "this change into safe steps. If you don't want ACLs, set `acl.enabled: false`."
            );
        }
    }

    private static bool HasValue(Entry entry) => entry.Value.Leaves().Any(v => v is not ScalarValue { Text: "" });

    /// <summary>Before 1.4.0, only <c>acl_datacenter</c> turns ACLs on.</summary>
    private static void CheckOldKeys(Datacenter datacenter, Report report)
    {
        if (datacenter.Servers is not [var server, ..] || server.Version.Has(Feature.AclStanza) || server.Acl.IsOn)
            return;
        foreach (var entry in server.Config.Entries)
            if (
                entry.Key is "acl_default_policy" or "acl_enforce_version_8" or "acl_master_token"
                && entry.Value is not ScalarValue { Text: "allow" or "false" or "" }
            )
            {
                report(
                    entry.KeySpan.SpanOr(server),
                    $"ACLs are off, because `acl_datacenter` is not set. `{entry.Key}` has no effect, and anyone can "
                        + $"read and change everything.",
                    $"Set `acl_datacenter: {datacenter.Name}` for all agents. If you don't want ACLs, remove "
                        + $"`{entry.Key}`."
                );
                return;
            }
    }

    /// <remarks>A client turns ACLs off if servers answer "ACL support disabled": agent/consul/acl.go.</remarks>
    private static void CheckServers(Datacenter datacenter, Report report)
    {
        if (
            datacenter.Servers is [{ IsManaged: true }, ..]
            && !datacenter.Servers.Any(s => s.Acl.IsOn)
            && datacenter.Clients.FirstOrDefault(c => c.Acl.IsOn) is { } client
        )
            report(
                client.SpanOf(client.Config.At("acl", "enabled") ?? client.Config["acl_datacenter"]),
                (client.Version.Has(Feature.ClientAclsNeedServerAcls)
                    ? "Clients with ACLs reject service registrations with \"ACL not found\""
                    : "The ACL settings of clients have no effect")
                    + $", because ACLs are off on the servers in {datacenter.Name}. Anyone can read and change "
                    + $"everything.",
                "Move these settings to the datacenter's `agent` section, so that servers get them too."
            );
    }
}
