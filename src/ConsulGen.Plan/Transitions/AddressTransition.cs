using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Moves a datacenter's servers to other addresses, one in each phase. Other changes are in the last phase.
/// </summary>
internal sealed class AddressTransition() : Transition("address", "Move servers to other addresses")
{
    public override TransitionResult Phases(CompiledInventory old, CompiledInventory next)
    {
        var newAddresses = ListServers(next)
            .DistinctBy(s => (s.Datacenter, s.Host.Name))
            .ToDictionary(s => (s.Datacenter, s.Host.Name), s => s.Host.Address?.Text);
        List<Move> moved =
        [
            .. from server in ListServers(old)
            let address = newAddresses.GetValueOrDefault((server.Datacenter, server.Host.Name))
            where server.Host.Address is not null && address is not null && address != server.Host.Address.Text
            select new Move(server.Datacenter, server.Host, server.Host.Address!.Text, address),
        ];
        if (moved.Count == 0)
            return TransitionResult.None("No server has another address in the new inventory.");
        var edits = new List<Fix>();
        var phases = ImmutableArray.CreateBuilder<Phase>();
        while (moved.Count > 0)
        {
            // If servers take over each other's addresses, start with the one whose new address is free.
            var index = moved.FindIndex(move => !moved.Exists(other => other.From == move.To));
            if (index < 0)
                return TransitionResult.None(
                    $"{string.Join(" and ", moved.Select(m => m.Host.Name))} exchange their addresses. First move one "
                        + "of them to a spare address, with an inventory of its own."
                );
            var (datacenter, host, from, to) = moved[index];
            moved.RemoveAt(index);
            var networks = old.Inventory.Datacenters.First(d => d.Name == datacenter).Networks;
            if (!networks.IsEmpty && Address.IsIP(to) && !new AddressSet(networks).Contains(to))
                return TransitionResult.None(
                    $"The new address of {host.Name} is outside the old `networks` of {datacenter}. First add its "
                        + "network, and deploy that."
                );
            if (Fix.Word(host.Address?.Span ?? SourceSpan.None, from, to) is not { } edit)
                return TransitionResult.None(
                    $"The address of {host.Name} is in a range. Write the server as a separate host in the old "
                        + "inventory, so that it can move alone."
                );
            edits.Add(edit);
            phases.Add(
                new Phase(host.Name, old, [.. edits], [$"{host.Name} leaves the cluster, and joins it again at {to}."])
            );
        }

        phases.Add(new Phase("rest", next, [], ["The other changes of the new inventory."]));
        return TransitionResult.WithPhases(phases.ToImmutable());
    }

    private static IEnumerable<(string Datacenter, HostEntry Host)> ListServers(CompiledInventory inventory) =>
        from datacenter in inventory.Inventory.Datacenters
        from host in datacenter.Hosts
        where host.Role == Role.Server
        select (datacenter.Name, host);

    /// <summary>A server that goes from one address to another.</summary>
    private sealed record Move(string Datacenter, HostEntry Host, string From, string To);
}
