namespace ConsulGen.Core;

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
    public static bool HaveSameUnit(Agent old, Agent next) =>
        AreEqual(Units.Emit(old), Units.Emit(next)) && AreEqual(Programs.Emit(old), Programs.Emit(next));

    /// <summary>
    /// The keys whose files differ, with their old and new values. These can be equal if other hosts cause the
    /// difference.
    /// </summary>
    public static IEnumerable<(string Key, string? Old, string? New)> Compare(
        Agent old,
        Topology before,
        Agent next,
        Topology after
    )
    {
        if ((old.Backup ?? next.Backup) is not null && !AreEqual(Backups.Emit(old), Backups.Emit(next)))
            yield return ("backup", Describe(old.Backup), Describe(next.Backup));
        if ((old.DnsForward ?? next.DnsForward) is not null && !AreEqual(Names.Emit(old), Names.Emit(next)))
            yield return ("dns_forward", old.DnsForward?.Text, next.DnsForward?.Text);
        if (FirewallBetween(old, before, next, after) is var (was, becomes))
            yield return ("firewall", was, becomes);
    }

    /// <returns>Like <see cref="Compare"/>. Null if the files are the same.</returns>
    public static (string? Old, string? New)? FirewallBetween(Host old, Topology before, Host next, Topology after) =>
        (old.Firewall ?? next.Firewall) is null
        || (
            (old, next) is (Agent one, Agent other)
                ? FirewallEmitter.HaveSameFiles(one, before, other, after)
                : AreEqual(Firewalls.Emit(old, before), Firewalls.Emit(next, after))
        )
            ? null
            : (Describe(old.Firewall), Describe(next.Firewall));

    private static bool AreEqual(IEnumerable<HostFile> old, IEnumerable<HostFile> next) => old.SequenceEqual(next);

    private static string? Describe(Core.Backup? backup) =>
        backup is null
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"every {backup.EveryMinutes} min, {backup.Keep} kept in {backup.Dir}"
            );

    private static string? Describe(Core.Firewall? firewall) => firewall?.Tool.ToString().ToLowerInvariant();
}
