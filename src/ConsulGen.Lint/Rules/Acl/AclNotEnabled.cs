using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Only <c>enabled</c> counts: agent/config/builder.go in Consul 1.4.0 and later.</remarks>
internal sealed class AclNotEnabled : LintRule
{
    /// <summary>An agent sends these tokens to the servers even if its own ACLs are off (run with 1.22.7).</summary>
    private static readonly ImmutableArray<string> TokenKeys = ["acl.tokens", .. AclSettings.OldTokensToCreate];

    public override void Check(Topology topology, Report report)
    {
        var agents = topology.DistinctConfigs.ToLookup(agent => agent.Datacenter);
        foreach (var datacenter in topology.Datacenters)
        {
            CheckOldKeys(datacenter, report);
            CheckServers(datacenter, report);
            CheckDefaultPolicy(datacenter, report);
            foreach (var agent in agents[datacenter.Name])
                CheckIgnoredSettings(agent, datacenter, report);
        }
    }

    private static void CheckDefaultPolicy(Datacenter datacenter, Report report)
    {
        var server = datacenter.Servers.FirstOrDefault(s => s.Acl.IsOn && s.Acl.DefaultPolicy is null);
        if (server is null)
            return;
        var key = server.Version.Has(Feature.AclStanza) ? "acl.default_policy" : "acl_default_policy";
        report(
            SpanOfSwitch(server),
            "ACLs allow requests without a token, because the servers' default policy isn't set. "
                + DescribeAccess(server, datacenter),
            $"Set `{key}` to `deny`, or to `allow` until all callers have tokens.",
            condition: "default-allows"
        );
    }

    private static void CheckIgnoredSettings(Agent agent, Datacenter datacenter, Report report)
    {
        // There is nothing to report with `enabled: false`, which turns ACLs off on purpose, or before 1.4.0, where
        // that key doesn't exist.
        var acl = agent.Config.Map("acl");
        if (agent.Acl.IsOn || !agent.Version.Has(Feature.AclStanza) || acl["enabled"] is not null)
            return;
        var nestedKeys = acl.Entries.Select(entry => entry with { Key = "acl." + entry.Key });
        var oldKeys = agent.Config.Entries.Where(entry => entry.Key.StartsWith("acl_", StringComparison.Ordinal));
        var settings = nestedKeys.Concat(oldKeys).Where(HasValue).ToList();
        if (!agent.IsServer && !AnonymousAccess.ServersLackAcls(datacenter))
            settings.RemoveAll(setting => TokenKeys.Contains(setting.Key));
        if (settings.Count == 0 || agent.Automatic.RequestsConfiguration)
            return;
        report(
            settings[0].KeySpan.SpanOr(agent),
            $"{string.Join(", ", settings.Select(s => $"`{s.Key}`"))} {(settings.Count == 1 ? "has" : "have")} "
                + $"no effect without `acl.enabled`. {DescribeAccess(agent, datacenter)}",
            "Set `acl.enabled: true`. For a running cluster, `consulgen transition acl old.yml new.yml` splits "
                + "this change into safe steps. If you don't want ACLs, set `acl.enabled: false`.",
            fileHelp: "Set `acl.enabled: true`. If you don't want ACLs, set `acl.enabled: false`.",
            condition: "without-enabled"
        );
    }

    private static string DescribeAccess(Agent agent, Datacenter datacenter) =>
        $"Anyone who can reach the API can {AnonymousAccess.FromAgent(agent, datacenter).Describe()}.";

    /// <summary>The position of the key that turns ACLs on.</summary>
    private static SourceSpan SpanOfSwitch(Agent agent) =>
        agent.SpanOf(agent.Config.At("acl", "enabled") ?? agent.Config["acl_datacenter"]);

    private static bool HasValue(Entry entry) => entry.Value.Leaves().Any(v => v is not ScalarValue { Text: "" });

    /// <summary>Reports ACL keys without <c>acl_datacenter</c>. Before 1.4.0, only that key turns ACLs on.</summary>
    private static void CheckOldKeys(Datacenter datacenter, Report report)
    {
        if (datacenter.Servers is not [var server, ..] || server.Version.Has(Feature.AclStanza) || server.Acl.IsOn)
            return;
        if (server.Config.Entries.FirstOrDefault(IsOldKeyThatExpectsAcls) is not { } entry)
            return;
        report(
            entry.KeySpan.SpanOr(server),
            $"ACLs are off, because `acl_datacenter` is not set. `{entry.Key}` has no effect. "
                + DescribeAccess(server, datacenter),
            $"Set `acl_datacenter: {datacenter.Name}` for all agents. If you don't want ACLs, remove `{entry.Key}`.",
            condition: "without-datacenter"
        );
    }

    private static bool IsOldKeyThatExpectsAcls(Entry entry) =>
        entry.Key is "acl_default_policy" or "acl_enforce_version_8" or "acl_master_token"
        && entry.Value is not ScalarValue { Text: "allow" or "false" or "" };

    /// <remarks>A client turns ACLs off if servers answer "ACL support disabled": agent/consul/acl.go.</remarks>
    private static void CheckServers(Datacenter datacenter, Report report)
    {
        if (!AnonymousAccess.ServersLackAcls(datacenter))
            return;
        if (datacenter.Clients.FirstOrDefault(c => c.Acl.IsOn) is not { } client)
            return;
        var consequence = client.Version.Has(Feature.ClientAclsNeedServerAcls)
            ? "Clients with ACLs reject service registrations with \"ACL not found\""
            : "The ACL settings of clients have no effect";
        report(
            SpanOfSwitch(client),
            $"{consequence}, because ACLs are off on the servers in {datacenter.Name}. "
                + DescribeAccess(client, datacenter),
            "Move these settings to the datacenter's `agent` section, so that servers get them too.",
            fileHelp: "Turn on ACLs on the servers too.",
            condition: "servers-off"
        );
    }
}
