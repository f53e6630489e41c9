using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports settings that none of the level's hosts use, such as a <c>vip</c> for servers. It accepts them at the top of
/// the inventory, where they can be for future hosts, except for a firewall or an nginx that no host has.
/// </summary>
public static class UnusedSettings
{
    public static void Check(Inventory inventory, FindingBag findings)
    {
        // For each level, collect the kinds of the hosts below it.
        var below = new Dictionary<Level, HostKinds>(ReferenceEqualityComparer.Instance);
        foreach (var host in inventory.Datacenters.SelectMany(d => d.Hosts))
        {
            var kind = KindOf(host) | (HasFirewall(host.Level) ? HostKinds.WithFirewall : HostKinds.None);
            for (var level = host.Level; level is not null; level = level.Parent)
            {
                var known = below.GetValueOrDefault(level);
                // If a level has this kind already, the levels above have it too.
                if ((known & kind) == kind)
                    break;
                below[level] = known | kind;
            }
        }

        foreach (var (name, span, value) in below.Keys.SelectMany(level => level.Settings.Map("agent").Entries))
            if (name is "acl" or "tls" && value is MapValue { IsEmpty: true })
                findings.Add(
                    "unused-setting",
                    span,
                    $"An empty `{name}` below `agent` turns nothing on.",
                    $"Write `{name}: true` beside `agent`, not below it."
                );

        // A trait is a level wherever it is used. Its setting is unused only if all of these levels don't use it.
        var settings = below
            .SelectMany(b => Settings(b.Key).Select(s => (s.Name, s.Span, s.Users, Level: b.Key, Below: b.Value)))
            .Where(s => s.Users is HostKinds.WithFirewall or HostKinds.Nginx || s.Level.Parent is not null);
        foreach (var setting in settings.GroupBy(s => (s.Name, s.Span)))
        {
            var (name, span, users, _, _) = setting.First();
            if (!span.Exists || setting.Any(s => (s.Below & users) != 0))
                continue;
            findings.Add(
                "unused-setting",
                span,
                $"`{name}` has no effect, because none of the hosts that it applies to {DescribeMissing(users)}.",
                users switch
                {
                    HostKinds.WithFirewall => "Set `firewall.tool` to nftables, firewalld or ufw.",
                    HostKinds.Nginx => "Remove it. To publish the UI and the API, set `site` on the servers.",
                    _ => "Move it to the hosts that need it, or remove it.",
                }
            );
        }
    }

    private static IEnumerable<(string Name, SourceSpan Span, HostKinds Users)> Settings(Level level)
    {
        foreach (var (name, span, value) in level.Settings.Entries)
            if (value is not MapValue { IsEmpty: true } && LevelKey.Find(name)?.UsedBy is { } users)
                yield return (name, span, users);
        if (level.Settings.Map("firewall").Find("allow") is { Value: MapValue { IsEmpty: false } } allow)
            yield return ("firewall.allow", allow.KeySpan, HostKinds.WithFirewall);
        if (level.Settings.Find("firewall") is { Value: MapValue { IsEmpty: true } } firewall)
            yield return ("firewall", firewall.KeySpan, HostKinds.WithFirewall);
        if (level.Settings.Map("ui").Find("allow") is { Value.HoldsNull: false } networks)
            yield return ("ui.allow", networks.KeySpan, HostKinds.WithFirewall);
    }

    private static string DescribeMissing(HostKinds users) =>
        users switch
        {
            HostKinds.Nginx => "is a load balancer with nginx",
            HostKinds.LoadBalancers => "is a load balancer",
            HostKinds.SystemdAgents => "runs an agent under systemd",
            HostKinds.SupervisorAgents => "runs an agent under supervisor",
            HostKinds.WithFirewall => "sets `firewall.tool`",
            _ => "runs an agent",
        };

    private static HostKinds KindOf(HostEntry host)
    {
        if (host.Role == Role.LoadBalancer)
            return BalancerSoftware.Parse(Nearest(host.Level, l => l["software"])?.Text).HostKind;
        return Nearest(host.Level, l => l.Map("consul")["service_manager"]) switch
        {
            { Text: "supervisor" } => HostKinds.SupervisorAgents,
            { HasPlaceholders: true } => HostKinds.Agents,
            _ => HostKinds.SystemdAgents,
        };
    }

    private static bool HasFirewall(Level host)
    {
        var tool = Nearest(host, l => l["firewall"] is MapValue block ? block[LevelKey.FirewallTool] : l["firewall"]);
        return tool is { Kind: not ScalarKind.Null };
    }

    private static ScalarValue? Nearest(Level? level, Func<MapValue, Value?> setting)
    {
        for (; level is not null; level = level.Parent)
            if (setting(level.Settings) is ScalarValue value)
                return value;
        return null;
    }
}
