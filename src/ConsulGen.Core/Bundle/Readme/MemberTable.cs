namespace ConsulGen.Core;

/// <summary>The README's table of hosts. Clients with neighboring names share a row in larger clusters.</summary>
internal static class MemberTable
{
    /// <summary>If a datacenter has more clients, they share rows.</summary>
    private const int MaxRows = 10;

    /// <summary>The largest number of names and ranges in a row.</summary>
    private const int MaxRanges = 4;

    public static void Write(StringBuilder text, Topology topology)
    {
        var hasZones = topology.Agents.Any(a => a.Zone is not null);
        var hasDatacenters = topology.Datacenters.Length > 1;
        MarkdownTable.Head(text, Cells("host", "role", "address", "datacenter", "zone"));
        foreach (var datacenter in topology.Datacenters)
        {
            foreach (var server in datacenter.Servers)
                WriteRow([server], "server", server.Zone);
            if (datacenter.Clients.Length <= MaxRows)
                foreach (var client in datacenter.Clients)
                    WriteRow([client], "client", client.Zone);
            else
                foreach (var zone in datacenter.Clients.GroupBy(c => (c.Zone, c.IsManaged)))
                    WriteRow([.. zone], "client", zone.Key.Zone);
            foreach (var balancer in datacenter.LoadBalancers)
                WriteRow([balancer], "load balancer", null);
        }

        IEnumerable<string> Cells(string host, string role, string address, string datacenter, string zone)
        {
            yield return host;
            yield return role;
            yield return address;
            if (hasDatacenters)
                yield return datacenter;
            if (hasZones)
                yield return zone;
        }

        void WriteRow(ImmutableArray<Host> hosts, string role, string? zone)
        {
            var first = hosts[0];
            var names = Plain(HostNames.Short(hosts.Select(h => h.Name), MaxRanges));
            var directory = hosts.Length == 1 ? first.BundlePath : "hosts/" + first.Datacenter;
            MarkdownTable.Row(
                text,
                Cells(
                    first.IsManaged ? $"[{names}]({directory})" : names,
                    (hosts.Length == 1 ? role : $"{hosts.Length.ToString(CultureInfo.InvariantCulture)} {role}s")
                        + (first.IsManaged ? "" : ", managed by others"),
                    Plain(HostNames.Short(hosts.Select(h => h.Address), MaxRanges)),
                    Plain(first.Datacenter),
                    Plain(zone ?? "")
                )
            );
        }
    }

    /// <summary>How many servers or zones a datacenter can lose, as a sentence. Null if it has no servers.</summary>
    public static string? Survival(Datacenter datacenter)
    {
        var quorum = Voters.QuorumOf(datacenter);
        if (quorum.Voters == 0)
            return null;
        var name = Plain(datacenter.Name);
        if (quorum.Tolerance == 0)
            return $"{name} stops accepting writes if {(quorum.Voters == 1 ? "its server" : "any server")} fails.";
        var voters = Voters.Select(datacenter);
        if (FatalGroups(v => v.Address) is { Count: > 0 } machines)
            return $"{name} stops accepting writes if the machine {string.Join(" or ", machines)} fails.";
        var servers =
            quorum.Tolerance == 1
                ? "one server fails"
                : $"{quorum.Tolerance.ToString(CultureInfo.InvariantCulture)} servers fail";
        if (voters.Any(v => v.Zone is null))
            return $"{name} keeps working if {servers}.";
        return FatalGroups(v => v.Zone ?? "") is { Count: > 0 } zones
            ? $"{name} keeps working if {servers}, but not without zone {string.Join(" or ", zones)}."
            : $"{name} keeps working if {servers}, or if one zone fails.";

        List<string> FatalGroups(Func<Agent, string> group) =>
            [
                .. voters
                    .GroupBy(group, StringComparer.Ordinal)
                    .Where(g => g.Count() >= quorum.FailuresToStop)
                    .Select(g => Plain(g.Key))
                    .Order(StringComparer.Ordinal),
            ];
    }

    /// <summary>The inventory's text in Markdown. A code span if it contains special characters.</summary>
    public static string Plain(string text) =>
        text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or ':' or ',' or ' ' or '[' or ']')
            ? text
            : Markdown.TableCell(text);
}
