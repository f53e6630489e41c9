using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Consul accepts any name. A query skips a datacenter that it doesn't know (run with 1.7.3 to 2.1.0-dev), and other
/// requests fail with "No path to datacenter" (agent/consul/rpc.go).
/// </remarks>
internal sealed class UnknownDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (InventoryScope.ShowsAllDatacenters(topology))
            CheckDatacenters(topology, report);
        CheckPeeringIsOn(topology, report);
        CheckPeerNames(topology, report);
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
            var crossesDatacenters = !isPrimary && owner.Datacenter is not null && owner.Datacenter != name;
            if (!names.Contains(name))
                report(
                    value.Span,
                    isPrimary
                        ? $"The primary datacenter `{shown}` is not in this inventory, and no server joins it. Agents "
                            + $"get no ACL tokens and policies from it."
                        : $"The datacenter `{shown}` is not in this inventory, and no server joins it. Requests of "
                            + $"{owner} can't reach it.",
                    (Suggestion.Ask(name, names) ?? "Correct or remove it.")
                        + " If the datacenter exists, add its servers to `retry_join_wan`.",
                    condition: "name"
                );
            else if (topology.AreSeparate && crossesDatacenters)
                report(
                    value.Span,
                    $"Requests of {owner} can't reach the datacenter `{shown}`, because `federation` is "
                        + $"`{topology.FederationSpan.Text}`.",
                    topology.Federation.Kind == Federation.Peering
                        ? "Name it as a peer, and export the service there."
                        : "Remove it, or federate the datacenters.",
                    condition: "not-federated"
                );
        }

        static (SourceSpan, string, string?) KeyOf(NameReference r) => (r.Name.Span, r.Name.Text, r.Owner.Datacenter);
    }

    /// <summary>
    /// Reports peers that the inventory lacks, and services that a peer doesn't export. Consul accepts an unknown peer,
    /// and a query skips it (run with 1.21.4).
    /// </summary>
    private static void CheckPeerNames(Topology topology, Report report)
    {
        var peerings = PeeringSide.Find(topology).ToList();
        if (peerings.Count == 0)
            return;
        var names = peerings.Select(p => p.Peer.Name).Distinct().ToList();
        foreach (var (name, owner, siblings) in NameReference.Find(topology, NameKind.Peer))
        {
            var shown = TruncatedText.Truncate(name.Text);
            var peering = peerings.Find(p => p.Local.Name == owner.Datacenter && p.Peer.Name == name.Text);
            var isQuery = owner.Kind == NameOwner.Query;
            var service = isQuery ? owner.Body.Text("service") : siblings.Text("destination_name");
            if (name.Text.Length > 0 && !name.HasPlaceholders && !names.Contains(name.Text))
                report(
                    name.Span,
                    $"The peer `{shown}` is not a datacenter of this inventory, so no deployment connects to it.",
                    (Suggestion.For(name.Text, names) is { } close ? $"Did you mean `{close}`?" : "Correct it.")
                        + " If you peer with that cluster by hand, ignore this rule.",
                    condition: "peer"
                );
            else if (peering is not null && !string.IsNullOrEmpty(service) && !peering.Imports(service, topology))
                report(
                    name.Span,
                    $"{shown} doesn't export `{TruncatedText.Truncate(service)}` to {owner.Datacenter}, so {owner} "
                        + $"finds nothing there.",
                    $"Add the service to an `exported-services` entry in `config_entries` of {shown}.",
                    condition: "not-exported"
                );
        }
    }

    /// <summary>
    /// Reports references to peers in datacenters where peering is off. With peering on, any name can be right, because
    /// only the servers store the peerings.
    /// </summary>
    /// <remarks>Consul's documentation of <c>peering.enabled</c>.</remarks>
    private static void CheckPeeringIsOn(Topology topology, Report report)
    {
        var withoutPeering = topology
            .Datacenters.Where(d => InventoryScope.ShowsServers(d) && !d.Servers.Any(s => s.Mesh.AllowsPeering))
            .Select(d => d.Name)
            .ToList();
        if (withoutPeering.Count == 0)
            return;
        var isOffEverywhere = withoutPeering.Count == topology.Datacenters.Length;
        foreach (var (name, owner, _) in NameReference.Find(topology, NameKind.Peer))
        {
            var isOff = owner.Datacenter is null ? isOffEverywhere : withoutPeering.Contains(owner.Datacenter);
            if (isOff && name.Text.Length > 0)
                report(
                    name.Span,
                    $"The peer `{name.Text.Truncate()}` can't exist, because peering is off.",
                    "Set `peering.enabled: true` on the servers, or remove the peer.",
                    condition: "peering-off"
                );
        }
    }
}
