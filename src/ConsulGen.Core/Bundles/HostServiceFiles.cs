using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Compares files for programs next to an agent, by the inventory key that creates them.</summary>
public static class HostServiceFiles
{
    private static readonly BackupEmitter Backups = new();
    private static readonly FirewallEmitter Firewalls = new();
    private static readonly DnsForwardEmitter Names = new();
    private static readonly SystemdEmitter Units = new();
    private static readonly SupervisorEmitter Programs = new();

    /// <summary>
    /// Whether the agent's unit stays the same. Overrides can repeat what it contains anyway, or be for the other
    /// service manager.
    /// </summary>
    public static bool HaveSameUnit(Agent old, Topology before, Agent next, Topology after) =>
        AreEqual(Units.Emit(old, before.TemplatesFor(old)), Units.Emit(next, after.TemplatesFor(next)))
        && AreEqual(Programs.Emit(old, before.TemplatesFor(old)), Programs.Emit(next, after.TemplatesFor(next)));

    /// <summary>The lines of the agent's systemd unit. Some follow from keys that Consul reloads.</summary>
    public static ListValue ListDirectives(Agent agent, Topology topology)
    {
        var canShare = topology.Templates == TemplateSet.BuiltIn;
        return canShare ? topology.Alike.Share(agent, Read).Lines : Read(agent).Lines;

        Directives Read(Agent target)
        {
            var units = Units.Emit(target, topology.TemplatesFor(target));
            return new(ListValue.From(units.SelectMany(unit => unit.Directives!.Split('\n'))));
        }
    }

    /// <summary>
    /// The keys whose files differ, with their old and new values. These can be equal.
    /// </summary>
    public static IEnumerable<(string Key, string? Old, string? New)> Compare(
        Agent old,
        Topology before,
        Agent next,
        Topology after
    )
    {
        if (!AreEqual(Backups.Emit(old, before.TemplatesFor(old)), Backups.Emit(next, after.TemplatesFor(next))))
            yield return ("backup", Describe(old.Backup), Describe(next.Backup));
        if (DescribeCommand(old) != DescribeCommand(next))
            yield return ("backup.after", DescribeCommand(old), DescribeCommand(next));
        if (!AreEqual(Names.Emit(old, before.TemplatesFor(old)), Names.Emit(next, after.TemplatesFor(next))))
            yield return ("dns_forward", old.DnsForward?.Name, next.DnsForward?.Name);
    }

    /// <returns>Like <see cref="Compare"/>. Null if the files are the same.</returns>
    public static (string? Old, string? New)? FirewallBetween(Host old, Topology before, Host next, Topology after) =>
        AreEqual(Firewalls.Emit(old, before), Firewalls.Emit(next, after))
            ? null
            : (Describe(old.Firewall), Describe(next.Firewall));

    private static bool AreEqual(IEnumerable<HostFile> old, IEnumerable<HostFile> next) => old.SequenceEqual(next);

    private static string? Describe(Backup? backup) =>
        backup is null ? null : $"every {backup.EveryMinutes} min, {backup.Keep} kept in {backup.Dir}";

    private static string? DescribeCommand(Agent agent) =>
        agent.ActiveBackup is { After: [_, ..] words } ? Shell.Line(words) : null;

    private static string? Describe(Firewall? firewall) => firewall?.Tool.ToString().ToLowerInvariant();

    private sealed record Directives(ListValue Lines);
}
