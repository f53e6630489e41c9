using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>The <c>inventory.yml</c> beside a playbook: an Ansible inventory for teams that have none.</summary>
internal static class FallbackInventory
{
    /// <param name="export">Adds the variables with which the playbook of this export finds each machine.</param>
    /// <param name="outdated">Whether the export has older files of a host, which its playbook must refuse.</param>
    public static string Write(List<Host> hosts, HostExport? export = null, Func<Host, bool>? outdated = null)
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

        string NameOf(IEnumerable<Host> machine) => NameMachine(machine, hostsByName);

        MapValue VariablesOf(IEnumerable<Host> machine)
        {
            var host = machine.First();
            var address = host.SshHost ?? host.Address;
            var ownUser = host.SshUser == user ? null : host.SshUser;
            var login = Variables(("ansible_host", address), ("ansible_user", ownUser));
            if (export is null)
                return login;
            // The playbook matches these with the hosts of the team's Ansible inventory.
            var chosen = machine.Select(h => h.AnsibleName).OfType<string>().Distinct().ToList();
            var names = machine.Select(export.DirectoryOf).Append(NameOf(machine));
            string[] addresses = machinesByAddress[address].Count() == 1 ? [address] : [];
            var exports = machine
                .GroupBy(h => h is Agent { IsServer: true } ? "servers" : "others", export.DirectoryOf)
                .Select(group => (group.Key, (Value)ListValue.From(group)));
            if (chosen.Count > 0)
                login = login.With("consulgen_ansible_names", ListValue.From(chosen));
            if (outdated is not null && machine.Any(outdated))
                login = login.With("consulgen_is_outdated", ScalarValue.From(true));
            return login
                .With("consulgen_names", ListValue.From(names.Distinct()))
                .With("consulgen_addresses", ListValue.From(addresses))
                .With("consulgen_exports", MapValue.InOrder(exports));
        }
    }

    /// <summary>The names of the machines that have one of the chosen hosts.</summary>
    public static IEnumerable<string> ListNames(List<Host> hosts, Func<Host, bool> isChosen)
    {
        var hostsByName = hosts.ToLookup(h => h.Name);
        return hosts.GroupBy(h => h.MachineId).Where(m => m.Any(isChosen)).Select(m => NameMachine(m, hostsByName));
    }

    private static string NameMachine(IEnumerable<Host> machine, ILookup<string, Host> hostsByName)
    {
        var host = machine.First();
        var isTaken = host.Name is "all" or "ungrouped" or "localhost" || hostsByName[host.Name].Skip(1).Any();
        return machine.Select(h => h.AnsibleName).FirstOrDefault(n => n is not null)
            ?? (isTaken ? $"{host.Name}.{host.Datacenter}" : host.Name);
    }

    private static MapValue Variables(params IEnumerable<(string Name, string? Text)> variables) =>
        MapValue.InOrder(
            variables.Where(v => v.Text is not null).Select(v => (v.Name, (Value)ScalarValue.From(v.Text!)))
        );
}
