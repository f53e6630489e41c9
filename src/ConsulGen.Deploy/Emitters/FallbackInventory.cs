using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>The <c>inventory.yml</c> beside a playbook: an Ansible inventory for teams that have none.</summary>
internal static class FallbackInventory
{
    /// <param name="export">Adds the variables with which the playbook of this export finds each machine.</param>
    public static string Write(List<Host> hosts, HostExport? export = null)
    {
        var machines = hosts.GroupBy(h => h.MachineId).ToList();
        var hostsByName = hosts.ToLookup(h => h.Name);
        var machinesByAddress = machines.ToLookup(machine => machine.First().SshHost ?? machine.First().Address);

        // The playbook reaches a removed host with the variables of `all`, so the most common user is set there. If a
        // host has no user, none is set, because that host would inherit it.
        var mostCommonUser = hosts.CountBy(h => h.SshUser ?? "").MaxBy(users => users.Value).Key;
        var user = hosts.Any(h => h.SshUser is null) ? "" : mostCommonUser;
        var all = MapValue.InOrder([
            .. user.Length > 0 ? [("vars", Variables(("ansible_user", user)))] : Array.Empty<(string, Value)>(),
            ("hosts", MapValue.InOrder(machines.Select(machine => (NameOf(machine), (Value)VariablesOf(machine))))),
        ]);
        return YamlWriter.Write(MapValue.InOrder(("all", all)), GeneratedComment.Text).ToString();

        string NameOf(IEnumerable<Host> machine)
        {
            var host = machine.First();
            var isTaken = host.Name is "all" or "ungrouped" or "localhost" || hostsByName[host.Name].Skip(1).Any();
            return machine.Select(h => h.AnsibleName).FirstOrDefault(n => n is not null)
                ?? (isTaken ? $"{host.Name}.{host.Datacenter}" : host.Name);
        }

        MapValue VariablesOf(IEnumerable<Host> machine)
        {
            var host = machine.First();
            var address = host.SshHost ?? host.Address;
            var ownUser = host.SshUser == user ? null : host.SshUser;
            var login = Variables(("ansible_host", address), ("ansible_user", ownUser));
            if (export is null)
                return login;
            // The playbook takes the first of these that the team's Ansible inventory has.
            string?[] names =
            [
                .. machine.Select(h => h.AnsibleName),
                machinesByAddress[address].Count() == 1 ? address : null,
                .. machine.Select(export.DirectoryOf),
                NameOf(machine),
            ];
            var exports = machine
                .GroupBy(h => h is Agent { IsServer: true } ? "servers" : "others", export.DirectoryOf)
                .Select(group => (group.Key, (Value)ListValue.From(group)));
            return login
                .With("consulgen_names", ListValue.From(names.OfType<string>().Distinct()))
                .With("consulgen_exports", MapValue.InOrder(exports));
        }
    }

    private static MapValue Variables(params IEnumerable<(string Name, string? Text)> variables) =>
        MapValue.InOrder(
            variables.Where(v => v.Text is not null).Select(v => (v.Name, (Value)ScalarValue.From(v.Text!)))
        );
}
