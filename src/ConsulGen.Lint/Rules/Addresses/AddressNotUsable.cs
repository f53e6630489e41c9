using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AddressNotUsable : LintRule
{
    private enum Family
    {
        Any,
        IPv4,
        IPv6,
    }

    /// <summary>Keys for a single address. An advertised address can't be 0.0.0.0 or ::.</summary>
    private static readonly ImmutableArray<(string Key, bool Advertised, Family Family)> SingleAddressKeys =
    [
        ("advertise_addr", true, Family.Any),
        ("advertise_addr_ipv4", true, Family.IPv4),
        ("advertise_addr_ipv6", true, Family.IPv6),
        ("advertise_addr_wan", true, Family.Any),
        ("advertise_addr_wan_ipv4", true, Family.IPv4),
        ("advertise_addr_wan_ipv6", true, Family.IPv6),
        ("bind_addr", false, Family.Any),
        ("serf_lan", false, Family.Any),
        ("serf_wan", false, Family.Any),
    ];

    private static readonly char[] Blanks = [' ', '\t', '\n', '\r'];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
        {
            foreach (var (key, advertised, family) in SingleAddressKeys)
            {
                if (agent.Config[key] is not ScalarValue value || IsUnresolved(value))
                    continue;
                var meansDefault = value.Text.Length == 0 && key != "bind_addr";
                if (meansDefault)
                    continue;
                if (FindSingleProblem(value.Text, advertised, family) is { } problem && IsKnown(key, agent.Version))
                    report(
                        agent.SpanOf(value),
                        $"`{key}` {problem.Message}",
                        problem.Help,
                        fileHelp: value.Text == "" || Address.IsAny(value.Text) ? FileHelps.UseOwnAddress : null
                    );
            }

            CheckList(agent, "client_addr", agent.Config["client_addr"], allowsSockets: false, report);
            foreach (var entry in agent.Config.Map("addresses").Entries)
                CheckList(agent, "addresses." + entry.Key, entry.Value, allowsSockets: entry.Key != "dns", report);
        }
    }

    private static void CheckList(Agent agent, string key, Value? setting, bool allowsSockets, Report report)
    {
        if (setting is not ScalarValue value || IsUnresolved(value))
            return;
        if (FindListProblem(value.Text, allowsSockets) is { } problem)
            report(agent.SpanOf(value), $"`{key}` {problem.Message}", problem.Help);
    }

    /// <summary>Looks like a template without its braces: github.com/hashicorp/go-sockaddr/template.</summary>
    private static bool LooksLikeTemplate(string text) =>
        text.StartsWith("Get", StringComparison.Ordinal) || text.Contains(" | ", StringComparison.Ordinal);

    /// <summary>Characters around a template of another program.</summary>
    private static readonly char[] PlaceholderSyntax = ['{', '}', '$', '%', '(', ')', '<', '>', ' '];

    private static (string Message, string Help)? FindSingleProblem(string text, bool advertised, Family family)
    {
        if (text.Length == 0)
            return ("is empty, so Consul refuses to start.", "Remove it. The default is the host's address.");
        var inner = text.Trim(PlaceholderSyntax);
        if (LooksLikeTemplate(inner))
            return (
                "looks like a template, but has no `{{ }}` around it, so Consul refuses to start.",
                "Write it as `{{ " + inner.Truncate() + " }}`."
            );
        if (SplitAddresses(text) is not [var address])
            return ("must contain exactly one address. Consul refuses to start.", "Use only one address.");
        if (FindAddressProblem(address) is { } problem)
            return problem;
        if (advertised && Address.IsAny(address))
            return (
                $"is {address}, so other hosts can't reach this agent.",
                "Write `\"${address}\"`, which ConsulGen replaces with the host's own address."
            );
        // The stand-in for the address of a pool's machine always becomes an IPv4 address.
        return family switch
        {
            Family.IPv4 when address != Pool.Address && !Address.IsIPv4(Address.Canonical(address)) => (
                $"is the IPv6 address {address}, but must be an IPv4 address. Consul refuses to start.",
                "Use an IPv4 address."
            ),
            Family.IPv6 when Address.IsIPv4(Address.Canonical(address)) => (
                $"is the IPv4 address {Address.Canonical(address)}"
                    + (Address.IsIPv4(address) ? "" : " in IPv6 notation")
                    + ", but must be an IPv6 address. Consul refuses to start.",
                "Use an IPv6 address."
            ),
            _ => null,
        };
    }

    private static (string Message, string Help)? FindListProblem(string text, bool sockets)
    {
        // Most values are a plain IPv4 address.
        if (Address.IsIPv4(text))
            return null;
        if (text.Contains(',', StringComparison.Ordinal))
            return ("contains commas, so Consul refuses to start.", "Separate the addresses with spaces.");
        var parts = SplitAddresses(text);
        foreach (var part in parts)
            if (!(sockets && IsSocket(part)) && FindAddressProblem(part) is { } problem)
                return problem;
        // Go listens on all addresses of both IP versions for 0.0.0.0 and for :: (tried with 1.8.4 and 1.21.4).
        if (parts.Count(Pool.BecomesIP) > 1 && parts.FirstOrDefault(Address.IsAny) is { } any)
            return (
                $"contains {any}, which includes the other addresses. Consul opens its ports twice, and refuses to "
                    + $"start.",
                $"Write only `{any}`."
            );
        // Consul opens a port for each address, so a repeated address fails (tried with 1.1.0 to 1.10.11).
        var opened = new HashSet<string>();
        var duplicates = new HashSet<string>();
        foreach (var address in parts.Select(Address.Canonical))
            if (!opened.Add(address))
                duplicates.Add(address);
        return parts.FirstOrDefault(part => duplicates.Contains(Address.Canonical(part))) is { } repeated
            ? ($"contains {repeated.Truncate()} twice, so Consul refuses to start.", "Remove one of them.")
            : null;
    }

    private static (string Message, string Help)? FindAddressProblem(string text)
    {
        if (Address.IsLinkLocal(text.Split('%')[0]))
            return (
                $"is {text.Truncate()}, but Consul doesn't support link-local addresses.",
                "Use an address of the host that isn't link-local."
            );
        // In a pool, the address is a stand-in that becomes an IP address at boot, so it is accepted too. `[::]` is the
        // only address in brackets that Consul accepts (all versions).
        if (Pool.BecomesIP(text) || text == "[::]")
            return null;
        var shown = text.Truncate();
        if (IsSocket(text))
            return ("is a Unix socket, but must be an IP address. Consul refuses to start.", "Use an IP address.");
        if (text.StartsWith('[') && text.EndsWith(']') && Address.IsIPv6(text[1..^1]))
            return (
                "has brackets around the address, so Consul refuses to start.",
                $"Remove the brackets: `{text[1..^1]}`."
            );
        if (Address.IsName(text))
            return (
                $"is the name {shown}, but must be an IP address. Consul refuses to start.",
                "Use an IP address, or find it with a template, such as `{{ GetPrivateInterfaces | include \"network\" "
                    + "\"10.0.0.0/8\" | attr \"address\" }}`."
            );
        return (
            $"is \"{shown}\", but must be an IP address. Consul refuses to start.",
            "Use an address such as 10.0.0.1 or fd00::1."
        );
    }

    private static bool IsKnown(string key, ConsulVersion version) =>
        AgentKeys.Instance.Find(key)?.IsKnownTo(version) is true;

    /// <summary>
    /// Whether the value can't be checked here. Only the host can evaluate a template, and another rule reports
    /// placeholders that are left.
    /// </summary>
    private static bool IsUnresolved(ScalarValue value) =>
        value.HasPlaceholders || value.Text.Contains("{{", StringComparison.Ordinal);

    private static bool IsSocket(string text) => text.StartsWith("unix://", StringComparison.Ordinal);

    private static string[] SplitAddresses(string text) => text.Split(Blanks, StringSplitOptions.RemoveEmptyEntries);
}
