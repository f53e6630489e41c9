namespace ConsulGen.Plan;

/// <summary>
/// Autopilot's settings. A running datacenter stores them in Raft, and reads them from files only at its first start.
/// </summary>
internal static class AutopilotSteps
{
    private const string Prefix = "autopilot.";

    public static IEnumerable<Step> Create(DatacenterChange datacenter, HealthCommands health)
    {
        if (!datacenter.IsLive || Changes(datacenter).ToList() is not [_, ..] changes)
            yield break;
        yield return new Step("Update autopilot's settings", [health.Name], [Command(health, changes, c => c.New)])
        {
            WaitFor =
            [
                WaitCondition.Create(health.Name, health.Consul("operator autopilot get-config"), "the new settings"),
            ],
            RollBack = [Command(health, changes, c => c.Old)],
        };
    }

    /// <summary>Changed keys that have the same value on all servers.</summary>
    public static IEnumerable<KeyChange> Changes(DatacenterChange datacenter) =>
        datacenter
            .KeptServers.SelectMany(s =>
                s.Keys.Where(k => !k.KeepsValue && k.Path.StartsWith(Prefix, StringComparison.Ordinal))
            )
            .GroupBy(k => k.Path, StringComparer.Ordinal)
            .Where(g =>
                g.Select(k => k.New?.ToString()).Distinct(StringComparer.Ordinal).Count() == 1
                && Flag(g.First(), g.First().New) is not null
            )
            .Select(g => g.First());

    private static StepAction Command(HealthCommands health, List<KeyChange> changes, Func<KeyChange, Value?> value) =>
        health.Consul(
            "operator autopilot set-config",
            string.Join(' ', changes.Select(c => Flag(c, value(c))).OfType<string>())
        );

    /// <summary>Null if it has no flag, or no value and no default.</summary>
    private static string? Flag(KeyChange change, Value? value) =>
        AgentKeys.Instance.Find(change.Path) is { } key
        && (value?.ToString() ?? key.Default ?? (key.Type == "string" ? "" : null)) is { } text
            ? Shell.Word($"-{change.Path[Prefix.Length..].Replace('_', '-')}={text}")
            : null;
}
