using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports settings that have no effect, such as a <c>vip</c> for servers. Each accepted key must have an effect, or
/// get a finding.
/// </summary>
public static class UnusedSettings
{
    public const string Rule = "unused-setting";

    /// <summary>
    /// The hosts that use a setting, where its <see cref="LevelKey.UsedBy"/> doesn't say. <c>*</c> is each key.
    /// </summary>
    private static readonly (string Path, HostKinds Users)[] Settings =
    [
        .. from key in LevelKey.All where key.UsedBy is not null select (key.Name, key.UsedBy!.Value),
        ("acl", HostKinds.Agents),
        ("acl.*", HostKinds.WithAcl),
        ("agent.*", HostKinds.Agents),
        ("apps.*.policy", HostKinds.WithAcl),
        ("consul.*", HostKinds.Agents),
        ("consul.sandbox", HostKinds.SystemdAgents),
        ("consul.unit_dir", HostKinds.SystemdAgents | HostKinds.WithFirewall),
        ("gossip", HostKinds.Agents),
        ("tls", HostKinds.Agents),
    ];

    /// <summary>Keys that <c>*</c> doesn't stand for. Load balancers read the ports and the binary too.</summary>
    private static readonly string[] AlwaysUsed = ["acl.enabled", "agent.ports", "consul.binary"];

    /// <summary>The directives for which <c>null</c> is a word of systemd (systemd.exec(5)).</summary>
    private static readonly string[] StreamDirectives = ["StandardError", "StandardInput", "StandardOutput"];

    public static void Check(Inventory inventory, FindingBag findings)
    {
        var levels = CollectHostKinds(inventory);
        CheckUsers(levels, findings);
        CheckNullStreams(inventory, levels.Keys, findings);
        CheckPortSets(inventory, levels.Keys, findings);
        CheckScrapeCa(inventory, levels.Keys, findings);
        foreach (var level in levels.Keys)
        {
            CheckEmptyBlocks(level, findings);
            CheckErrorLog(level, findings);
        }

        foreach (var host in inventory.Datacenters.SelectMany(d => d.Hosts))
            if (host is { NodeId: { Kind: not ScalarKind.Null } id } && host.Role == Role.LoadBalancer)
                Report(findings, id.Span, "node_id", "a load balancer runs no agent", "Remove it.");
        if (inventory is { Federation.Kind: Federation.MeshGateways, Datacenters: [_] })
            Report(
                findings,
                inventory.Federation.Span,
                "federation",
                "the inventory has only one datacenter",
                "Remove it until you add the second datacenter."
            );
    }

    /// <param name="reason">Completes "because".</param>
    internal static void Report(FindingBag findings, SourceSpan span, string name, string reason, string help) =>
        findings.Add(Rule, span, $"`{name.Truncate(80)}` has no effect, because {reason}.", help);

    /// <summary>The kinds of the hosts below each level that has hosts.</summary>
    private static Dictionary<Level, HostKinds> CollectHostKinds(Inventory inventory)
    {
        var below = new Dictionary<Level, HostKinds>(ReferenceEqualityComparer.Instance);
        foreach (var host in inventory.Datacenters.SelectMany(d => d.Hosts))
        {
            var kind = KindOf(host);
            if (HasFirewall(host.Level))
                kind |= HostKinds.WithFirewall;
            if (host.Role != Role.LoadBalancer && MayHaveAcls(host.Level, inventory))
                kind |= HostKinds.WithAcl;
            for (var level = host.Level; level is not null; level = level.Parent)
            {
                var known = below.GetValueOrDefault(level);
                // If a level has this kind already, the levels above have it too.
                if ((known & kind) == kind)
                    break;
                below[level] = known | kind;
            }
        }

        return below;
    }

    private static void CheckUsers(Dictionary<Level, HostKinds> levels, FindingBag findings)
    {
        // A trait is a level wherever it is used. Its setting is unused only if all of these levels don't use it.
        var settings =
            from level in levels
            from setting in ListSettings(level.Key, level.Value)
            where setting.Span.Exists
            group level.Value by setting;
        var unused = settings.Where(kinds => kinds.All(kind => (kind & kinds.Key.Users) == 0));
        foreach (var (name, span, users) in unused.Select(kinds => kinds.Key).DistinctBy(setting => setting.Span))
        {
            var help = users switch
            {
                HostKinds.WithFirewall => "Set `firewall.tool` to nftables, firewalld or ufw.",
                HostKinds.WithAcl => "Turn on ACLs with `acl: { enabled: true }`, or remove it.",
                HostKinds.Nginx => "Remove it. To publish the UI and the API, set `site` on the servers.",
                HostKinds.SupervisorAgents => "Set `consul: { service_manager: supervisor }`, or remove it.",
                _ => "Move it to the hosts that need it, or remove it.",
            };
            Report(findings, span, name, $"none of the hosts that it applies to {DescribeMissing(users)}", help);
        }
    }

    private static IEnumerable<Setting> ListSettings(Level level, HostKinds below)
    {
        // Without agents, the finding for a whole block says enough.
        var hasAgents = (below & HostKinds.Agents) != 0;
        foreach (var (path, users) in Settings.Where(setting => hasAgents || setting.Users != HostKinds.WithAcl))
            foreach (var (name, entry) in Find(level.Settings, path.Split('.')))
                if (!AlwaysUsed.Contains(name) && AsksForSomething(entry))
                    yield return new(name, entry.KeySpan, users);
        // A list of networks without a firewall is the error restriction-not-enforced. `any` is only superfluous.
        foreach (var path in (string[])["firewall.allow.*", "ui.allow"])
            foreach (var (name, entry) in Find(level.Settings, path.Split('.')))
                if (entry.Value.Texts().Contains("any"))
                    yield return new(name, entry.KeySpan, HostKinds.WithFirewall);
        if (level.Settings.Find("firewall") is { Value: MapValue { IsEmpty: true } } firewall)
            yield return new("firewall", firewall.KeySpan, HostKinds.WithFirewall);
    }

    /// <summary>A switch that is <c>true</c> is an empty map here.</summary>
    private static bool AsksForSomething(Entry entry) =>
        entry.Value switch
        {
            ScalarValue { Kind: ScalarKind.Null } => false,
            MapValue { IsEmpty: true } => LevelKey.Find(entry.Key) is { IsSwitch: true },
            _ => true,
        };

    /// <summary>The entries at a path, each with its own path.</summary>
    private static IEnumerable<(string Name, Entry Entry)> Find(MapValue map, string[] path)
    {
        foreach (var entry in map.Entries.Where(entry => path[0] == "*" || entry.Key == path[0]))
        {
            if (path.Length == 1)
                yield return (entry.Key, entry);
            else if (entry.Value is MapValue inner)
                foreach (var (name, found) in Find(inner, path[1..]))
                    yield return ($"{entry.Key}.{name}", found);
        }
    }

    private static void CheckEmptyBlocks(Level level, FindingBag findings)
    {
        foreach (var (name, span, value) in level.Settings.Map("agent").Entries)
            if (name is "acl" or "tls" && value is MapValue { IsEmpty: true })
                findings.Add(
                    Rule,
                    span,
                    $"An empty `{name}` below `agent` turns nothing on.",
                    $"Write `{name}: true` beside `agent`, not below it."
                );
    }

    private static void CheckErrorLog(Level level, FindingBag findings)
    {
        const string Redirect = Supervisor.RedirectOption;
        foreach (var option in Supervisor.ListErrorLogOptions(level.Settings.Map("supervisor")))
            if (Nearest(level, l => l.Map("supervisor")[Redirect])?.Text.ToLowerInvariant() is "true" or "yes" or "on")
                Report(
                    findings,
                    option.KeySpan,
                    $"supervisor.{option.Key}",
                    $"`{Redirect}` sends the errors to the log of the output",
                    $"Remove `supervisor.{Redirect}`, or this option."
                );
    }

    /// <summary>Reports a <c>null</c> that removes nothing, where the author may have meant systemd's word.</summary>
    private static void CheckNullStreams(Inventory inventory, IEnumerable<Level> levels, FindingBag findings)
    {
        // The built-in unit has none of these directives, but the team's own can.
        if (inventory.Templates["consul.service"] is not null)
            return;
        var nulls =
            from level in levels
            from entry in level.Settings.Map("systemd").Map("Service").Entries
            where StreamDirectives.Contains(entry.Key) && entry.Value is { Span.Text: "null" }
            where entry.Value is ScalarValue { Kind: ScalarKind.Null }
            group Nearest(level.Parent, l => l.At("systemd", "Service", entry.Key)) by (entry.Key, entry.Value.Span);
        foreach (var inherited in nulls.Where(values => values.All(v => v is null or { Kind: ScalarKind.Null })))
            Report(
                findings,
                inherited.Key.Span,
                $"{inherited.Key.Key}: null",
                "`null` removes a directive, and the unit doesn't have this one",
                $"For systemd's word, put it in quotes: `{inherited.Key.Key}: \"null\"`. Otherwise, remove it."
            );
    }

    private static void CheckPortSets(Inventory inventory, IEnumerable<Level> levels, FindingBag findings)
    {
        var chosen = levels.Select(level => level.Settings["port_set"]).OfType<ScalarValue>().ToList();
        // A placeholder can stand for any set, and a misspelled name has its own finding.
        if (chosen.Exists(name => name.Kind != ScalarKind.Null && inventory.PortSets[name.Text] is null))
            return;
        foreach (var set in inventory.PortSets.Entries.ExceptBy(chosen.Select(name => name.Text), set => set.Key))
            Report(
                findings,
                set.KeySpan,
                $"port_sets.{set.Key}",
                "no host chooses it",
                $"Set `port_set: {set.Key.Truncate()}` on a datacenter, role, group or host. Or remove it."
            );
    }

    private static void CheckScrapeCa(Inventory inventory, IEnumerable<Level> levels, FindingBag findings)
    {
        if (inventory.Prometheus?.Find("ca_file") is not { Value: ScalarValue { Kind: ScalarKind.String } } ca)
            return;
        // A port set can open the port for HTTPS too.
        var mayUseHttps =
            !inventory.PortSets.IsEmpty
            || levels.Any(level => (level.Settings["tls"] ?? level.Settings.At("agent", "ports", "https")) is not null);
        if (!mayUseHttps)
            Report(findings, ca.KeySpan, "prometheus.ca_file", "no agent uses HTTPS", "Set `tls: true`, or remove it.");
    }

    private static string DescribeMissing(HostKinds users) =>
        users switch
        {
            HostKinds.Nginx => "is a load balancer with nginx",
            HostKinds.LoadBalancers => "is a load balancer",
            HostKinds.Agents => "runs an agent",
            HostKinds.SupervisorAgents => "runs an agent under supervisor",
            HostKinds.WithFirewall => "sets `firewall.tool`",
            HostKinds.WithAcl => "runs an agent with ACLs",
            _ => "runs an agent under systemd",
        };

    private static HostKinds KindOf(HostEntry host)
    {
        if (host.Role == Role.LoadBalancer)
            return BalancerSoftware.Parse(Nearest(host.Level, l => l["software"])?.Text).HostKind;
        var managers = ListValues(host.Level, l => l["consul"] is MapValue map ? map["service_manager"] : l["consul"]);
        return managers.FirstOrDefault() switch
        {
            ScalarValue { Text: "supervisor" } => HostKinds.SupervisorAgents,
            ScalarValue { HasPlaceholders: true } or PendingMerge => HostKinds.Agents,
            MapValue => HostKinds.OtherAgents,
            _ => HostKinds.SystemdAgents,
        };
    }

    private static bool HasFirewall(Level host)
    {
        var tool = Nearest(host, l => l["firewall"] is MapValue block ? block[LevelKey.FirewallTool] : l["firewall"]);
        return tool is { Kind: not ScalarKind.Null };
    }

    /// <summary>ACLs can be turned on by the block <c>acl</c>, by its objects, or by the agent's own keys.</summary>
    private static bool MayHaveAcls(Level host, Inventory inventory)
    {
        var agentKeys = ListValues(host, l => l["agent"]).OfType<MapValue>().SelectMany(agent => agent.Entries);
        if (agentKeys.Any(entry => entry.Key.StartsWith("acl", StringComparison.Ordinal)))
            return true;
        var blocks = ListValues(host, l => l["acl"]).ToList();
        if (blocks.Concat(ListValues(host, l => l["agent"])).Any(PendingMerge.HasUnknownShape))
            return true;
        if (blocks.Count == 0)
            return !inventory.AclObjects.IsEmpty;
        var enabled = blocks.TakeWhile(block => block is MapValue).Select(block => ((MapValue)block)["enabled"]);
        return blocks[0] is MapValue && enabled.OfType<ScalarValue>().FirstOrDefault() is not { Text: "false" };
    }

    private static ScalarValue? Nearest(Level? level, Func<MapValue, Value?> setting) =>
        ListValues(level, setting).OfType<ScalarValue>().FirstOrDefault();

    /// <summary>The values of a setting at a level and above it, the nearest first.</summary>
    private static IEnumerable<Value> ListValues(Level? level, Func<MapValue, Value?> setting)
    {
        for (; level is not null; level = level.Parent)
            if (setting(level.Settings) is { } value)
                yield return value;
    }

    /// <summary>A setting of a level, and the hosts that would use it.</summary>
    private sealed record Setting(string Name, SourceSpan Span, HostKinds Users);
}
