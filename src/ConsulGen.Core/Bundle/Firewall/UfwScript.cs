namespace ConsulGen.Core;

/// <summary>
/// Writes a script that adds our rules to ufw, because ufw's own file also contains other rules. It adds missing rules
/// first and removes old ones afterwards, so that nobody is locked out in between: hundreds of rules take minutes. If
/// it can't add a rule, it removes none. ufw's default policy denies everyone else.
/// </summary>
internal static class UfwScript
{
    /// <param name="rules">From <see cref="Write"/>.</param>
    public static IEnumerable<HostFile> Create(FirewallUnit subject, string rules)
    {
        var text = new StringBuilder();
        text.Line("#!/bin/sh");
        Comments.WriteHeader(text, $"{GeneratedComment.Text}\n{subject.Title} You can run this script repeatedly.");
        text.Line($"mark={Shell.Quote(subject.UfwMark)}").Line("rules='");
        text.Append(rules)
            .Line("'")
            .Append(
                """
                set -eu
                # ufw accepts rules in the form that it prints. They contain no special characters.
                # shellcheck disable=SC2086
                printf '%s' "$rules" | while read -r rule; do
                    [ -z "$rule" ] || ufw $rule comment "$mark" || exit
                done
                # shellcheck disable=SC2086
                ufw show added | sed -n "s/^ufw \(.*\) comment '$mark'\$/\1/p" | while read -r rule; do
                    printf '%s' "$rules" | grep -qxF -e "$rule" || ufw --force delete $rule
                done
                if ! LC_ALL=C ufw status verbose | grep -q '^Default: \(deny\|reject\) (incoming)'; then
                    echo "ufw does not block incoming connections, so Consul's ports are open to everyone." >&2
                    echo "Allow SSH, then run: ufw default deny incoming && ufw enable" >&2
                    exit 1
                fi

                """
            );
        return
        [
            FirewallEmitter.File(subject.UfwScript, new Content(text), "0755"),
            FirewallEmitter.LoadingUnit(subject, Systemd.Executable(subject.UfwScript)),
        ];
    }

    /// <summary>The rules for ufw, one on each line.</summary>
    public static StringBuilder Write(PortRules rules)
    {
        var text = new StringBuilder();
        foreach (var rule in Rules(rules))
            text.Line(rule);
        // At the end, because ufw supports the protocol only since 0.36.2.
        foreach (var peer in rules.Peers)
            text.Line($"allow from {peer} proto {PortRules.Vrrp}");
        return text;
    }

    private static IEnumerable<string> Rules(PortRules rules) =>
        from allowed in rules.Allowed
        from protocol in allowed.Ports.ByProtocol
        from ports in SplitPorts(protocol.Ports)
        from source in allowed.Callers.IsAnyone ? ["any"] : allowed.Callers.Networks.SelectMany(SplitDefaultRoute)
        select source == "any"
            ? $"allow {ports}/{protocol.Protocol}"
            : $"allow from {source} to any port {ports} proto {protocol.Protocol}";

    /// <summary>ufw accepts at most 15 ports in a rule (<c>ERROR: Bad port</c>), and a range counts as two.</summary>
    private static IEnumerable<string> SplitPorts(ImmutableArray<string> ports)
    {
        const int MaxPortsInRule = 15;
        var (group, count) = (new List<string>(), 0);
        foreach (var port in ports)
        {
            var size = port.Contains('-', StringComparison.Ordinal) ? 2 : 1;
            if (count + size > MaxPortsInRule)
            {
                yield return string.Join(',', group);
                group.Clear();
                count = 0;
            }

            group.Add(port.Replace('-', ':'));
            count += size;
        }

        yield return string.Join(',', group);
    }

    /// <summary>
    /// ufw shows a rule for all of IPv4 or all of IPv6 like one for everyone, so the script could not recognize it.
    /// </summary>
    private static IEnumerable<string> SplitDefaultRoute(string network) =>
        network switch
        {
            "0.0.0.0/0" => ["0.0.0.0/1", "128.0.0.0/1"],
            "::/0" => ["::/1", "8000::/1"],
            _ => [network],
        };
}
