namespace ConsulGen.Core;

/// <summary>
/// Writes the files for a datacenter without a quorum: a <c>peers.json</c> for each set of servers that can survive,
/// and a page with instructions. Raft identifies peers by id (Consul's documentation "Disaster recovery", Raft protocol
/// 3), so this needs servers with fixed node ids.
/// </summary>
internal sealed class RecoveryEmitter : ITopologyEmitter
{
    private const string PageName = "README.md";

    /// <summary>The longest file name.</summary>
    private const int MaxFileNameLength = 255;

    public IEnumerable<BundleFile> Emit(Topology topology) =>
        topology.Datacenters.SelectMany(d => Emit(d, topology.Templates));

    private static IEnumerable<BundleFile> Emit(Datacenter datacenter, TemplateSet templates)
    {
        var peers = Peer.FromServers(datacenter).ToList();
        if (peers.Count == 0)
            yield break;
        var directory = $"recovery/{datacenter.Name}";
        var sets = NameDirectories([.. SurvivingSets(peers)], peers);
        var page = templates.Render("recovery.md", Escapes.Markdown, CreateModel(datacenter, peers, sets));
        yield return new BundleFile($"{directory}/{PageName}", page);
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

    private static RecoveryModel CreateModel(
        Datacenter datacenter,
        List<Peer> peers,
        List<(string DirectoryPath, List<Peer> Set)> sets
    )
    {
        var (servers, quorum) = (datacenter.Servers, new Quorum(Votes(peers).Count));
        // Servers can have different API addresses and files.
        var shareCommands = servers.Select(ListPeers).Distinct().ToList() is [not null];
        return new RecoveryModel(
            datacenter.Name,
            quorum.Size,
            Quantity.Format(quorum.Voters, quorum.VoterNoun(peers.Count)),
            quorum.Voters == peers.Count,
            peers.ConvertAll(p => new PeerModel(p.Name, p.Id, p.Address, $"{p.DataDirectory}/raft/peers.json", p.Stop)),
            Command("operator", "raft", "list-peers"),
            Command("snapshot", "save"),
            shareCommands ? [] : [.. servers.Select(s => new ServerCommandModel(s.Name, ListPeers(s)))],
            servers.Any(s => s.Acl.IsOn) ? ShellToken.DescribeSetup(servers) : null,
            sets.ConvertAll(s => new SurvivorsModel(s.Set.ConvertAll(p => p.Name), s.DirectoryPath + "/peers.json"))
        );

        string Command(params string[] arguments) =>
            (shareCommands ? ConsulCommand.Create(servers[0], arguments) : null)
            ?? "consul " + string.Join(' ', arguments);
    }

    private static string? ListPeers(Agent server) => ConsulCommand.Create(server, "operator", "raft", "list-peers");

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <param name="Voters">Such as <c>3 servers</c>.</param>
/// <param name="ServerCommands">Empty if the same commands work on all servers.</param>
/// <param name="TokenSetup">Markdown that says how to set the ACL token. Null without ACLs.</param>
internal sealed record RecoveryModel(
    string Datacenter,
    int Quorum,
    string Voters,
    bool AllVote,
    List<PeerModel> Servers,
    string ListPeers,
    string SaveSnapshot,
    List<ServerCommandModel> ServerCommands,
    string? TokenSetup,
    List<SurvivorsModel> Survivors
);

/// <param name="Stop">The command that stops the agent.</param>
internal sealed record PeerModel(string Name, string Id, string Address, string PeersFile, string Stop);

/// <param name="ListPeers">Null if the server has no HTTP API.</param>
internal sealed record ServerCommandModel(string Name, string? ListPeers);

/// <param name="File">The <c>peers.json</c> for these servers, relative to the page.</param>
internal sealed record SurvivorsModel(List<string> Names, string File);
