namespace ConsulGen.Lint;

/// <remarks>
/// Consul accepts any name. A query skips a datacenter that it doesn't know (run with 1.7.3 to 2.0.4), and other
/// requests fail with "No path to datacenter" (agent/consul/rpc.go).
/// </remarks>
internal sealed class UnknownDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (InventoryScope.ShowsAllDatacenters(topology))
            CheckDatacenters(topology, report);
        CheckPeers(topology, report);
    }

    private static void CheckDatacenters(Topology topology, Report report)
    {
        var names = topology.Datacenters.Select(d => d.Name).ToList();
        foreach (var (value, owner, _) in NameReference.Find(topology, NameKind.Datacenter).DistinctBy(KeyOf))
        {
            var isPrimary = owner.Kind == NameOwner.Server;
            var name = isPrimary ? value.Text.ToLowerInvariant() : value.Text;
            // An empty name means the agent's own datacenter. invalid-primary-datacenter reports a malformed primary.
            if (name.Length == 0 || value.HasPlaceholders || (isPrimary && !DatacenterName.IsValid(name)))
                continue;
            var shown = value.Text.Truncate();
            if (!names.Contains(name))
                report(
                    value.Span,
                    isPrimary
                        ? $"The primary datacenter `{shown}` is not in this inventory, and no server joins it. Agents "
                            + $"get no ACL tokens and policies from it."
                        : $"The datacenter `{shown}` is not in this inventory, and no server joins it. Requests of "
                            + $"{owner} can't reach it.",
                    (Suggestion.Ask(name, names) ?? "Correct or remove it.")
                        + " If the datacenter exists, add its servers to `retry_join_wan`."
                );
            else if (topology.AreSeparate && !isPrimary && name != (owner.Datacenter ?? name))
                report(
                    value.Span,
                    $"Requests of {owner} can't reach the datacenter `{shown}`, because `federation` is `none`.",
                    "Remove it, or federate the datacenters."
                );
        }

        static (SourceSpan, string, string?) KeyOf(NameReference r) => (r.Name.Span, r.Name.Text, r.Owner.Datacenter);
    }

    /// <summary>Peerings are data of the servers, so any name can be right, unless the servers have none.</summary>
    /// <remarks>Consul's documentation of <c>peering.enabled</c>.</remarks>
    private static void CheckPeers(Topology topology, Report report)
    {
        var without = topology
            .Datacenters.Where(d => InventoryScope.ShowsServers(d) && !d.Servers.Any(s => s.Mesh.AllowsPeering))
            .Select(d => d.Name)
            .ToList();
        foreach (var (name, owner, _) in without.Count == 0 ? [] : NameReference.Find(topology, NameKind.Peer))
            if (
                name.Text.Length > 0
                && (owner.Datacenter is { } own ? without.Contains(own) : without.Count == topology.Datacenters.Length)
            )
                report(
                    name.Span,
                    $"The peer `{name.Text.Truncate()}` can't exist, because peering is off.",
                    "Set `peering.enabled: true` on the servers, or remove the peer."
                );
    }
}
