using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The preparation must be deployed before the upgrade, while the older release still runs.</summary>
internal sealed class UpgradeUnprepared : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        CheckStreams(change, report);
        CheckDefaultToken(change, report);
        foreach (var datacenter in change.Datacenters)
            CheckKeyNames(datacenter, change.New, report);
        foreach (var datacenter in change.Datacenters)
            CheckNotes(datacenter, change, report);
    }

    private static void CheckNotes(DatacenterChange datacenter, TopologyChange change, Report report)
    {
        if (datacenter.Old is not { } old)
            return;
        foreach (var servers in ServerUpgrades.OfServers(datacenter))
        {
            var (from, to) = servers.Key;
            // Longer upgrades are reported by upgrade-skips-versions, with their preparations.
            if (UpgradePath.FindHops(from, to) is not [var hop])
                continue;
            foreach (var note in UpgradeNote.All)
            {
                var topology = note.IsPartOfUpgrade ? change.New : change.OldOf(datacenter.Name);
                if (!note.IsNeeded(hop, old, topology) || note.Before is not { } level)
                    continue;
                report(
                    level,
                    servers.First().SpanOf("consul.version"),
                    $"{datacenter.Name} {(level == Severity.Error ? "isn't" : "may not be")} ready for the upgrade "
                        + $"from Consul {from} to {to}. {note.Consequence}",
                    $"{note.Help} Do this {DescribeTiming(note)} the upgrade.",
                    servers.Select(s => s.Name),
                    datacenter: datacenter.Name
                );
            }
        }
    }

    private static string DescribeTiming(UpgradeNote note)
    {
        if (note.IsPartOfUpgrade)
            return "together with";
        return note.Before == Severity.Info ? "before" : "in a separate change before";
    }

    /// <inheritdoc cref="Feature.KeyNamesValidated"/>
    private static void CheckKeyNames(DatacenterChange datacenter, Topology next, Report report)
    {
        var servers = datacenter.KeptServers.FindKept((old, now) =>
            Feature.KeyNamesValidated.IsAddedBetween(old.Version, now.Version)
            && now.Config.Flag("disable_kv_key_validation") is not true
        );
        var keys = next.KvPairs.Where(pair => pair.Datacenter == datacenter.Name).Select(pair => pair.Key);
        if (servers is [var first, ..] && keys.Where(IsRefused).ToList() is [_, ..] refused)
            report(
                Severity.Error,
                first.SpanOf("consul.version"),
                $"Consul {first.Agent.Version} can't read or write these keys of {datacenter.Name}: "
                    + $"{HostNames.Short(refused.Select(key => $"`{key}`"))}.",
                "Rename them before the upgrade, or set `agent.disable_kv_key_validation: true` with it.",
                servers.Select(s => s.Name)
            );

        static bool IsRefused(string key) => key.Trim(' ') != key || key.Split('/').Contains("..") || HasBadEscape(key);

        static bool HasBadEscape(string key)
        {
            var decoded = Uri.UnescapeDataString(key);
            return decoded != key && decoded.Contains(' ', StringComparison.Ordinal);
        }
    }

    /// <summary>Consul rejects an unknown token even if the default policy is <c>allow</c>.</summary>
    private static void CheckDefaultToken(TopologyChange change, Report report)
    {
        var primaries = change.Datacenters.Where(GetsTokenApi).Select(d => d.Name).ToList();
        var agents = change.Agents.FindKept((old, next) =>
            !old.Acl.HasDefaultToken && RestartsBeforeTokensExist(next) && GetsGeneratedToken(next)
        );
        if (agents is not [var first, ..])
            return;
        report(
            Severity.Error,
            first.SpanOf("consul.version"),
            $"{AgentCount.Describe(agents, "agent")} will reject DNS queries and requests without a token during the "
                + "upgrade. You can only create the new default token after all servers run Consul "
                + $"{Feature.ChosenTokenSecrets.Since} or later.",
            "Add the default token in a second change. If it comes from the `acl` preset, upgrade with "
                + "`acl: { tokens: { default: null } }`.",
            agents.Select(a => a.Name)
        );

        // The primary's clients restart after the deployment has created the tokens.
        bool RestartsBeforeTokensExist(Agent agent)
        {
            var isClientOfPrimary = !agent.IsServer && agent.Acl.IsInPrimary;
            return !isClientOfPrimary && primaries.Exists(p => PrimaryDatacenter.IsPrimary(p, agent.Acl.Primary));
        }
    }

    /// <summary>Whether the primary's servers upgrade from a release that can't create a given token.</summary>
    private static bool GetsTokenApi(DatacenterChange datacenter) =>
        datacenter.KeptServers.Any(s =>
            s is { Old: { Acl.IsOn: true } old, New: { Acl: { IsOn: true, IsInPrimary: true } } next }
            && Feature.ChosenTokenSecrets.IsAddedBetween(old.Version, next.Version)
        );

    /// <summary>
    /// Whether the default token must be created first. A value from the inventory or the environment can be a token
    /// that the cluster already has.
    /// </summary>
    private static bool GetsGeneratedToken(Agent agent)
    {
        if (agent.Acl.DefaultToken is not SecretValue token)
            return false;
        var secret = agent.Secrets.GetValueOrDefault(token.Name);
        var isLiteral = secret is { Source: SecretSource.Literal };
        var isFromEnvironment = secret is { Source: SecretSource.Environment, Text.Length: > 0 };
        return !isLiteral && !isFromEnvironment;
    }

    /// <summary>
    /// Datacenters are upgraded one after another, so the first ones query older servers for a while
    /// (github.com/hashicorp/consul issue 16850).
    /// </summary>
    private static void CheckStreams(TopologyChange change, Report report)
    {
        foreach (var pool in WanPool.Find(change.Old))
        {
            var oldestServers = pool.Members.Select(d => d.Servers.MinBy(s => s.Version)).OfType<Agent>().ToList();
            var agents = change.Agents.Where(agent => OutgrowsOtherDatacenter(agent, oldestServers)).ToList();
            if (agents is not [var first, ..])
                continue;
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"Agents with Consul {first.Agent.Version} can't watch services in datacenters that still run a "
                    + $"release before {Feature.StreamsByNamedSubject.Since}. Blocking queries, such as those of "
                    + "consul-template, fail with \"Key is required\".",
                "Set `use_streaming_backend: false` on all agents until all datacenters are upgraded.",
                agents.Select(a => a.Name)
            );
        }
    }

    /// <param name="oldestServers">One for each datacenter of a WAN pool.</param>
    private static bool OutgrowsOtherDatacenter(AgentChange agent, List<Agent> oldestServers)
    {
        if (agent is not { Old: { } old, New: { } next } || agent.VersionChange() is not var (before, after))
            return false;
        if (!Feature.StreamsByNamedSubject.IsAddedBetween(before, after))
            return false;
        var isInPool = oldestServers.Exists(s => s.Datacenter == old.Datacenter);
        return isInPool && oldestServers.Exists(s => s.Datacenter != old.Datacenter && next.Streaming.IsTooNewFor(s));
    }
}
