namespace ConsulGen.Core;

/// <summary>
/// Writes the files for a datacenter without a quorum: a <c>peers.json</c> for each set of servers that can survive,
/// and a page with instructions. Raft identifies peers by id (Consul's documentation "Disaster recovery", Raft protocol
/// 3), so this needs servers with fixed node ids.
/// </summary>
internal sealed class RecoveryEmitter : ITopologyEmitter
{
    private const string PageName = "README.md";
    private const string WithItsVote = ", as a voter if it is meant to vote";

    /// <summary>The longest file name.</summary>
    private const int MaxFileNameLength = 255;

    public IEnumerable<BundleFile> Emit(Topology topology) => topology.Datacenters.SelectMany(Emit);

    private static IEnumerable<BundleFile> Emit(Datacenter datacenter)
    {
        var peers = Peer.FromServers(datacenter).ToList();
        if (peers.Count == 0)
            yield break;
        var directory = $"recovery/{datacenter.Name}";
        var sets = NameDirectories([.. SurvivingSets(peers)], peers);
        yield return new BundleFile($"{directory}/{PageName}", Page(datacenter, peers, sets));
        foreach (var (name, set) in sets)
            yield return new BundleFile($"{directory}/{name}/peers.json", Peers(set));
    }

    /// <summary>The sets of surviving servers without a quorum, smallest first.</summary>
    private static IEnumerable<List<Peer>> SurvivingSets(List<Peer> peers)
    {
        var votes = Votes(peers);
        var needed = new Quorum(votes.Count).Size;
        return Enumerable
            .Range(1, (1 << peers.Count) - 1)
            .Select(bits => peers.Where((_, i) => (bits & (1 << i)) != 0).ToList())
            .Where(set => votes.Count(v => v.TrueForAll(set.Contains)) < needed)
            .OrderBy(set => set.Count);
    }

    /// <summary>The servers that can have each vote.</summary>
    private static List<List<Peer>> Votes(List<Peer> peers) =>
        [.. peers.Where(p => p.MayVote).GroupBy(p => (p.Zone, p.Zone is null ? p.Id : "")).Select(g => g.ToList())];

    /// <summary>
    /// The directory of each set, named after its servers. If the name is too long or taken, it uses their numbers.
    /// </summary>
    private static List<(string DirectoryPath, List<Peer> Set)> NameDirectories(List<List<Peer>> sets, List<Peer> peers)
    {
        var named = sets.ConvertAll(set => (DirectoryPath: string.Join('+', set.Select(p => p.Name)), Set: set));
        var fit =
            named.TrueForAll(n =>
                n.DirectoryPath.Length <= MaxFileNameLength
                && !n.DirectoryPath.Equals(PageName, StringComparison.OrdinalIgnoreCase)
            )
            && named.DistinctBy(n => n.DirectoryPath, StringComparer.OrdinalIgnoreCase).Count() == named.Count;
        return fit
            ? named
            : sets.ConvertAll(set => (string.Join('+', set.Select(p => Number(peers.IndexOf(p) + 1))), set));
    }

    /// <summary>Raft needs at least one voter, so read replicas become voters if nothing else is left.</summary>
    private static string Peers(List<Peer> set)
    {
        var hasVoter = set.Exists(p => p.MayVote);
        var text = new StringBuilder().Line("[");
        foreach (var (i, peer) in set.Index())
            text.Line(
                $"  {{ \"id\": {JsonWriter.Quote(peer.Id)}, \"address\": {JsonWriter.Quote(peer.Address)}, "
                    + $"\"non_voter\": {(hasVoter && !peer.MayVote ? "true" : "false")} "
                    + $"}}{(i < set.Count - 1 ? "," : "")}"
            );
        return text.Line("]").ToString();
    }

    private static string Page(
        Datacenter datacenter,
        List<Peer> peers,
        List<(string DirectoryPath, List<Peer> Set)> sets
    )
    {
        var name = Markdown.Code(datacenter.Name);
        var quorum = new Quorum(Votes(peers).Count);
        var voters = Quantity.Format(quorum.Voters, quorum.VoterNoun(peers.Count));
        var text = new StringBuilder().Line(
            $"""
            # Recover {name} after it lost its quorum

            {name} needs {Number(quorum.Size)} of its {voters} to elect a leader.
            If you can, start the failed servers with their data directories. The cluster then recovers by itself.

            Use these steps only if the failed servers are permanently lost. The remaining servers become the whole
            cluster. You lose any writes that only the failed servers had.

            """
        );
        MarkdownTable.Head(text, "server", "node ID", "address", "path of peers.json", "stop command");
        foreach (var peer in peers)
        {
            string[] cells = [peer.Name, peer.Id, peer.Address, $"{peer.DataDirectory}/raft/peers.json", peer.Stop];
            MarkdownTable.Row(text, cells.Select(Markdown.TableCell));
        }

        WriteSteps(text, datacenter, peers.Count, allVote: quorum.Voters == peers.Count);
        if (datacenter.Servers.Any(s => s.Acl.IsOn))
            text.Line($"These commands need an ACL token: {ShellToken.DescribeSetup(datacenter.Servers)}.").Line();
        MarkdownTable.Head(text, "remaining servers", "file");
        foreach (var (directory, set) in sets)
            MarkdownTable.Row(
                text,
                string.Join(", ", set.Select(p => Markdown.TableCell(p.Name))),
                $"[{directory}/peers.json]({directory}/peers.json)"
            );
        return text.ToString();
    }

    private static void WriteSteps(StringBuilder text, Datacenter datacenter, int servers, bool allVote)
    {
        // Servers can have different API addresses and files.
        var shareCommands = datacenter.Servers.Select(ListPeers).Distinct().ToList() is [not null];
        text.Line(
            $"""

            1. Make sure that the lost servers are off, and can't start again with their old data.
            2. Stop Consul on all remaining servers. Don't start any of them before step 5.
            3. Back up the Raft data on each server: `cp -a <data_dir>/raft <data_dir>/raft.before-recovery`.
            4. In the table below, find the row with exactly the remaining servers. Copy its `peers.json` to each of
               them, at the path shown above. Make Consul's user the owner of the file.
            5. Start Consul on all remaining servers. Each one reads the file, deletes it, and logs
               `deleted peers.json file after successful recovery`.
            6. Check that `{Command("operator", "raft", "list-peers")}` shows these servers and a leader.
               If there is no leader after a minute, stop all servers before you try again.
            7. Add new servers one at a time, each with a new `node_id`, until you have {Number(servers)} again.
               After each one, wait until the list of peers shows it{(allVote ? " as a voter" : WithItsVote)}.
            8. Take a snapshot: `{Command("snapshot", "save")} after-recovery.snap`.

            """
        );
        if (shareCommands)
            return;
        MarkdownTable.Head(text, "server", "command with the options that this server needs");
        foreach (var server in datacenter.Servers)
            MarkdownTable.Row(
                text,
                Markdown.TableCell(server.Name),
                ListPeers(server) is { } list
                    ? Markdown.TableCell(list)
                    : "no HTTP API: open `ports.http` or `ports.https` first"
            );
        text.Line();

        string Command(params string[] arguments) =>
            (shareCommands ? ConsulCommand.Create(datacenter.Servers[0], arguments) : null)
            ?? "consul " + string.Join(' ', arguments);
    }

    private static string? ListPeers(Agent server) => ConsulCommand.Create(server, "operator", "raft", "list-peers");

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
