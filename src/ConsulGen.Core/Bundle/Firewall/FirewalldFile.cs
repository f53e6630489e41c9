namespace ConsulGen.Core;

/// <summary>
/// Writes a firewalld policy (0.9 and later) that runs before the host's zones. It accepts Consul's callers. The zone
/// decides about all others.
/// </summary>
internal static class FirewalldFile
{
    /// <summary>firewalld's limit, because it creates chains with this name.</summary>
    private const int LongestName = 17;

    /// <param name="rules">From <see cref="Write"/>.</param>
    public static IEnumerable<HostFile> Create(FirewallUnit subject, string rules)
    {
        var text = new StringBuilder();
        text.Line("<?xml version=\"1.0\" encoding=\"utf-8\"?>")
            .Line($"<!-- {GeneratedComment.Text} -->")
            .Line("<policy target=\"CONTINUE\" priority=\"-1\">")
            .Line($"  <short>{subject.Name}</short>")
            .Line($"  <description>{subject.Title}</description>")
            .Line("  <ingress-zone name=\"ANY\"/>")
            .Line("  <egress-zone name=\"HOST\"/>")
            .Append(rules)
            .Line("</policy>");
        const string Command = "/usr/bin/firewall-cmd";
        return
        [
            FirewallEmitter.File($"/etc/firewalld/policies/{NameOf(subject)}.xml", new Content(text)),
            FirewallEmitter.LoadingUnit(subject, Command + " --check-config", Command + " --reload"),
        ];
    }

    /// <summary>The allowed sources of each port.</summary>
    public static StringBuilder Write(PortRules rules)
    {
        var text = new StringBuilder();
        foreach (var allowed in rules.Allowed)
        {
            text.Line($"  <!-- {allowed.Callers.Name} -->");
            foreach (var (protocol, ports) in allowed.Ports.ByProtocol)
                foreach (var port in ports)
                {
                    if (allowed.Callers.IsAnyone)
                        text.Line($"  <port port=\"{port}\" protocol=\"{protocol}\"/>");
                    foreach (var network in allowed.Callers.Networks)
                        Accept(text, network, $"<port port=\"{port}\" protocol=\"{protocol}\"/>");
                }
        }

        if (!rules.Peers.IsEmpty)
            text.Line("  <!-- keepalived of the load balancers that share an address -->");
        foreach (var peer in rules.Peers)
            Accept(text, peer, $"<protocol value=\"{PortRules.Vrrp}\"/>");
        return text;
    }

    private static void Accept(StringBuilder text, string network, string what) =>
        text.Line($"  <rule family=\"{(Network.IsIPv4(network) ? "ipv4" : "ipv6")}\">")
            .Line($"    <source address=\"{network}\"/>")
            .Line($"    {what}")
            .Line("    <accept/>")
            .Line("  </rule>");

    private static string NameOf(FirewallUnit subject) =>
        subject.Name.Length <= LongestName
            ? subject.Name
            : $"consul-{Content.HashOf(System.Text.Encoding.UTF8.GetBytes(subject.Name))[..8]}";
}
