using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The lines of <c>install.conf</c> that say what a machine must provide, and must not override.</summary>
internal static class HostRequirements
{
    public static IEnumerable<(string Name, string? Value)> List(Host host, List<HostFile> files)
    {
        var agent = host as Agent;
        // The paths of nginx, Unbound and supervisor depend on the distribution. By default, they are Debian's.
        var usesDistributionPaths =
            host is LoadBalancer { Kind.UsesDistributionPaths: true }
            || host.Site is not null
            || agent?.Resolver == DnsResolver.Unbound
            || agent is { Install.Supervisor: true, SupervisorDirectory: null };
        yield return ("os_family", (host.OsFamily ?? (usesDistributionPaths ? OsFamily.Debian : null))?.ToWord());
        foreach (var program in ListPrograms(host, files))
            yield return ("program", program);
        if (RunsEnvoy(agent) && EnvoyVersions.For(agent!.Version) is { } envoy)
            yield return ("envoy", $"{envoy.Oldest} {envoy.Newest}");
        // An answer that is too long for UDP needs TCP. Of the resolvers, SELinux denies that only to dnsmasq.
        if (agent?.Resolver == DnsResolver.Dnsmasq && DnsService.FromAgent(agent) is { } dns)
            yield return ("selinux_port", $"dnsmasq_t name_connect tcp {dns.Port} dns_port_t");
    }

    /// <summary>The directories and groups that the agent's unit needs, and that the team provides.</summary>
    public static IEnumerable<(string Name, string? Value)> ListUnitNeeds(Agent agent)
    {
        var socketGroup = agent.Install.Systemd ? UnitNeed.FindSocketGroup(agent) : null;
        return UnitNeed
            .ListFor(agent)
            .Append(socketGroup)
            .OfType<UnitNeed>()
            .Select(need => (need.IsGroup ? "team_group" : "team_path", (string?)$"{need.Key} {need.Name}"));
    }

    public static bool RunsEnvoy(Agent? agent) => agent?.Apps.Any(app => app.Preset == AppPreset.Envoy) is true;

    /// <summary>
    /// Each required program as "COMMAND PACKAGE". An item is null if the host doesn't need that program.
    /// </summary>
    private static IEnumerable<string?> ListPrograms(Host host, List<HostFile> files)
    {
        var agent = host as Agent;
        var units = files.Select(f => f.ExtraUnit).OfType<ExtraUnit>().ToHashSet();
        if (agent is { Install.Supervisor: true })
            yield return "supervisorctl supervisor";
        if (agent is not { Install.Systemd: false } || units.Count > 0)
        {
            yield return "systemctl systemd";
            yield return "journalctl systemd";
        }

        yield return host is LoadBalancer { Software: var proxy } ? $"{proxy} {proxy}" : null;
        yield return units.Contains(ExtraUnit.Nginx) ? "nginx nginx" : null;
        yield return units.Overlaps([ExtraUnit.Keepalived, ExtraUnit.TeamKeepalived]) ? "keepalived keepalived" : null;
        yield return units.Contains(ExtraUnit.Dnsmasq) ? "dnsmasq dnsmasq" : null;
        yield return units.Contains(ExtraUnit.Unbound) ? "unbound unbound" : null;
        yield return agent?.Resolver == DnsResolver.SystemdResolved ? "resolvectl systemd-resolved" : null;
        yield return agent is { Install.Systemd: false, ActiveBackup: not null } ? "crontab cron or cronie" : null;
        yield return agent?.ActiveBackup is null ? null : "gzip gzip";
        yield return RunsEnvoy(agent) ? "envoy envoy" : null;
        yield return host.Firewall?.Tool switch
        {
            FirewallTool.Nftables => "nft nftables",
            FirewallTool.Firewalld => "firewall-cmd firewalld",
            FirewallTool.Ufw => "ufw ufw",
            _ => null,
        };
    }

    /// <summary>The protections that are on, each with its value. A token has none, because it is secret.</summary>
    public static IEnumerable<(string Name, string? Value)> ListSecuritySettings(Agent agent)
    {
        const string Setting = "security_setting";
        foreach (var key in (string[])["encrypt_verify_incoming", "encrypt_verify_outgoing"])
            if (agent.Gossip.HasKey && agent.Config.Flag(key) is not false)
                yield return (Setting, $"{key} true");
        foreach (var key in (string[])["verify_incoming", "verify_outgoing", "verify_server_hostname"])
            if (TlsSettings.Interfaces.Any(side => agent.Tls.Find(side, key) is { IsOn: true }))
                yield return (Setting, $"{key} true");
        yield return (Setting, agent.Config.Flag("enable_script_checks") is true ? null : "enable_script_checks false");
        yield return (Setting, agent.Install.Systemd ? $"User {agent.Install.User}" : null);
        if (!agent.Acl.IsOn)
            yield break;
        yield return (Setting, "acl.enabled true");
        yield return (Setting, agent.Acl.DeniesByDefault ? "default_policy deny" : null);
        foreach (var purpose in AclSettings.TokensToCreate.Where(p => agent.Acl.TokenFor(p) is not null))
        {
            yield return (Setting, $"tokens.{purpose}");
            yield return ("configured_token", agent.Acl.PersistsTokens ? purpose : null);
        }
    }
}
