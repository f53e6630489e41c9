namespace ConsulGen.Core;

/// <summary>
/// Writes an nftables table and the unit that loads it. The host's other tables still check accepted packets.
/// </summary>
internal static class NftablesFiles
{
    private static readonly (string Family, string Type, bool IsIPv4)[] Families =
    [
        ("ip", "ipv4_addr", true),
        ("ip6", "ipv6_addr", false),
    ];

    /// <param name="rules">From <see cref="Write"/>.</param>
    public static IEnumerable<HostFile> Create(FirewallUnit subject, string rules)
    {
        var path = subject.RulesFile;
        return
        [
            FirewallEmitter.File(path, new Content(Table(subject, rules))),
            FirewallEmitter.File(subject.UnitFile, new Content(Unit(subject, path))),
            FirewallEmitter.File(
                $"{subject.UnitDir}/nftables.service.d/{subject.Unit}.conf",
                new Content(AfterFlush(subject))
            ),
        ];
    }

    private static StringBuilder Table(FirewallUnit subject, string rules)
    {
        var text = new StringBuilder(rules.Length + 1024);
        text.Line("#!/usr/sbin/nft -f").Line();
        Comments.WriteHeader(text, $"{GeneratedComment.Text}\n{subject.Title} Other ports are not affected.");
        // The first line prevents an error if the table doesn't exist yet. The whole file is one transaction.
        return text.Line($"table inet {subject.Name}")
            .Line($"delete table inet {subject.Name}")
            .Line($"table inet {subject.Name} {{")
            .Append(rules)
            .Line("}");
    }

    /// <summary>The sets and the chain of a table.</summary>
    public static StringBuilder Write(PortRules rules)
    {
        var text = new StringBuilder();
        foreach (var allowed in rules.Allowed)
            foreach (var family in Families)
                Set(text, allowed, family);
        text.Line("    chain input {")
            .Line("        type filter hook input priority filter; policy accept;")
            .Line("        iif lo accept")
            .Line("        ct state established,related accept");
        foreach (var allowed in rules.Allowed)
        {
            text.Line($"        # {allowed.Callers.Name}");
            foreach (var (protocol, ports) in allowed.Ports.ByProtocol)
            {
                if (allowed.Callers.IsAnyone)
                    text.Line($"        {protocol} dport {{ {Joined(ports)} }} accept");
                else
                    foreach (var family in Families.Where(f => Networks(allowed, f.IsIPv4).Length > 0))
                        text.Line(
                            $"        {family.Family} saddr @{SetName(allowed, family.IsIPv4)} {protocol} dport {{ "
                                + $"{Joined(ports)} }} accept"
                        );
            }
        }

        text.Line("        # everyone else");
        foreach (var (protocol, ports) in rules.Closed.ByProtocol)
            text.Line($"        {protocol} dport {{ {Joined(ports)} }} counter drop");
        return text.Line("    }");
    }

    private static void Set(StringBuilder text, AllowedPorts allowed, (string Family, string Type, bool IsIPv4) family)
    {
        var networks = Network.Ranges(Networks(allowed, family.IsIPv4)).ToList();
        if (networks.Count == 0)
            return;
        text.Line($"    # {allowed.Callers.Name}")
            .Line($"    set {SetName(allowed, family.IsIPv4)} {{")
            .Line($"        type {family.Type}")
            .Line("        flags interval");
        text.Append("        elements = { ");
        const int Width = 120;
        foreach (var (i, network) in networks.Index())
        {
            if (i > 0)
                text.Append(text.Column() + network.Length > Width ? ",\n            " : ", ");
            text.Append(network);
        }

        text.Line(" }").Line("    }").Line();
    }

    private static string Unit(FirewallUnit subject, string path)
    {
        var file = new UnitFile();
        var load = $"{Systemd.Executable("/usr/sbin/nft")} -f {Systemd.Argument(path)}";
        file.Section("Unit")
            .Set("Description", Systemd.Line($"Firewall of Consul on {subject.Subject}"))
            .Set("After", "nftables.service")
            .Set("Wants", "network-pre.target")
            .Set("Before", $"network-pre.target {subject.Unit}.service");
        file.Section("Service")
            .Set("Type", "oneshot")
            .Set("RemainAfterExit", "yes")
            .Set("ExecStart", load)
            .Set("ExecReload", load)
            // Ignores the error if the table doesn't exist.
            .Set("ExecStop", $"-/usr/sbin/nft delete table inet {subject.Name}")
            // It only needs to configure tables in the kernel.
            .Set("UMask", "0077")
            .Set("CapabilityBoundingSet", "CAP_NET_ADMIN")
            .Set("NoNewPrivileges", "yes")
            .Set("ProtectSystem", "strict")
            .Set("ProtectHome", "yes")
            .Set("PrivateTmp", "yes")
            .WithoutKernel()
            .WithoutPrivileges()
            .Set("RestrictAddressFamilies", "AF_NETLINK AF_UNIX")
            .Set("MemoryDenyWriteExecute", "yes")
            .Set("SystemCallArchitectures", "native")
            .Set("SystemCallFilter", "@system-service");
        file.Section("Install").Set("WantedBy", "multi-user.target");
        return file.Write(GeneratedComment.Text);
    }

    /// <summary>A drop-in that loads the table again after nftables.service has flushed all tables.</summary>
    private static string AfterFlush(FirewallUnit subject)
    {
        var restart = $"-/bin/systemctl --no-block try-restart {subject.Service}.service";
        var file = new UnitFile();
        file.Section("Service").Set("ExecStartPost", restart).Set("ExecReload", restart);
        return file.Write($"{GeneratedComment.Text}\nnftables.service flushes all tables. This loads Consul's again.");
    }

    private static ImmutableArray<string> Networks(AllowedPorts allowed, bool isIPv4) =>
        [.. allowed.Callers.Networks.Where(n => Network.IsIPv4(n) == isIPv4)];

    private static string SetName(AllowedPorts allowed, bool isIPv4) => allowed.Name + (isIPv4 ? "_4" : "_6");

    private static string Joined(ImmutableArray<string> ports) => string.Join(", ", ports);
}
