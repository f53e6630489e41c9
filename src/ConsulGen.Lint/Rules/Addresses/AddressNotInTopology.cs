namespace ConsulGen.Lint;

internal sealed class AddressNotInTopology()
    : LintRule("address-not-in-topology", Severity.Info, "A service or a check uses an unknown address")
{
    public override void Check(Topology topology, Report report)
    {
        // Most services and checks name their own host's address.
        var known = new Lazy<HashSet<string>?>(() => Known(topology));
        var reported = new HashSet<SourceSpan>();
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            foreach (var service in defined.Services)
                if (service["address"] is ScalarValue address)
                    CheckAddress(agent, address, address.Text);
            foreach (var check in defined.Checks)
            {
                if (
                    check["http"] is ScalarValue http
                    && !IsOwnUrl(agent, http.Text)
                    && Uri.TryCreate(http.Text, UriKind.Absolute, out var url)
                )
                    CheckAddress(agent, http, url.Host.Trim('[', ']'));
                if (
                    check["tcp"] is ScalarValue tcp
                    && DialAddress.FindProblem(tcp.Text) is null
                    && JoinEntry.Parse(tcp) is { } target
                )
                    CheckAddress(agent, tcp, target.Host);
            }
        }

        void CheckAddress(Agent agent, ScalarValue value, string host)
        {
            if (
                host != agent.Address
                && Address.IsIP(host)
                && !Address.IsLoopback(host)
                && !Address.IsAny(host)
                && known.Value?.Contains(Address.Canonical(host)) is false
                && reported.Add(value.Span)
            )
                report(
                    agent.PlaceOf(value),
                    $"{host} is not the address of any host in this inventory. It may be mistyped or outdated.",
                    "Correct the address, or write `${address}` for the host's own address. If the address is right, "
                        + "add the comment `# consulgen:ignore address-not-in-topology your reason` to this line."
                );
        }
    }

    /// <summary>A quick test for the usual URLs of the host itself. With a user name, the URL must be parsed.</summary>
    private static bool IsOwnUrl(Agent agent, string url)
    {
        if (
            url.IndexOf("://", StringComparison.Ordinal) is not (> 0 and var scheme)
            || url.Contains('@', StringComparison.Ordinal)
        )
            return false;
        var rest = url.AsSpan(scheme + 3);
        return rest.IndexOfAny(':', '/') is > 0 and var end
            && (rest[..end].SequenceEqual(agent.Address) || rest[..end] is "127.0.0.1" or "localhost");
    }

    /// <summary>Null if a host has a DNS name, because then its IP address is unknown.</summary>
    private static HashSet<string>? Known(Topology topology)
    {
        if (topology.Hosts.Any(h => !Address.IsIP(h.Address)))
            return null;
        var known = new HashSet<string>(topology.Agents.Length, StringComparer.Ordinal);
        foreach (var service in topology.ExternalServices)
            known.Add(service.Address);
        foreach (var host in topology.Hosts)
        {
            known.Add(host.Address);
            if (host.WanAddress is { } wan)
                known.Add(wan);
        }

        foreach (var agent in topology.Agents)
        {
            Add(agent.Config.Text("advertise_addr"));
            Add(agent.Config.Text("advertise_addr_wan"));
            foreach (var (_, setting) in Listening.SettingsOf(agent))
                Add(setting.Text);
        }

        return known;

        void Add(string? addresses)
        {
            if (addresses is null)
                return;
            foreach (var part in addresses.AsSpan().Split(' '))
                known.Add(Address.Canonical(addresses[part]));
        }
    }
}
