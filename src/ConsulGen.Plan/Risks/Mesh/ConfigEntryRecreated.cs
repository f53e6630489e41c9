using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

using EntryId = (string Kind, string Name, string Place);

namespace ConsulGen.Plan;

/// <summary>
/// Consul rejects each write or deletion that leaves another entry invalid (agent/consul/state/config_entry.go; tried
/// with 1.8.4, 1.12.9 and 1.21.4). The deployment repeats rejected ones as long as others succeed.
/// </summary>
internal sealed class ConfigEntryRecreated : RiskRule
{
    /// <summary>Each write checks all entries, so larger changes aren't tried.</summary>
    private const int MaxChecks = 250_000;

    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in PrimaryDatacenter.FindAuthoritative(change.New))
            Check(change, datacenter.Name, report);
    }

    private static void Check(TopologyChange change, string datacenter, Report report)
    {
        var old = change.OldOf(datacenter);
        var present = ById(old.EntriesIn(datacenter));
        var wanted = ById(change.New.EntriesIn(datacenter));
        var pending = wanted.Keys.Union(present.Keys).Where(IsChanged).ToList();
        var checks = (long)pending.Count * (present.Count + wanted.Count);
        if (pending.Count == 0 || checks > MaxChecks)
            return;
        if (change.New.Agents.FirstOrDefault(a => a.IsServer) is not { } server)
            return;
        List<ConfigEntry> bootstrapped = [.. ConfigEntry.FindBootstrapped(old.Datacenters)];

        // Ignore the entries that are invalid before or after the change. They need entries outside the inventory.
        HashSet<EntryId> unknown = [.. FindRejected(present), .. FindRejected(wanted)];
        // Apply each change that breaks no entry, until none is left or all that are left would break one.
        while (pending.Count > 0)
        {
            var next = pending.FindIndex(id => !FindBroken(id).Any());
            if (next < 0)
                break;
            present = Apply(pending[next]);
            pending.RemoveAt(next);
        }

        if (pending.Count == 0)
            return;
        var blockers = pending.SelectMany(id => FindBroken(id).Where(other => other != id)).Concat(pending);
        var entry = blockers.Select(id => wanted.GetValueOrDefault(id) ?? present[id]).MaxBy(e => e.Order)!;
        var name = entry.Name.Truncate();
        report(
            Severity.Error,
            entry.Body.Span,
            $"Consul rejects this change while the {entry.Kind} `{name}` exists. Consul updates one entry at a time, "
                + "and in any order, a new entry contradicts an old one.",
            $"Use two changes. First remove `{name}`. Then change the other entries, and add it again.",
            [server.Name]
        );

        bool IsChanged(EntryId id) =>
            !ValueComparison.AreEqual(present.GetValueOrDefault(id)?.Body, wanted.GetValueOrDefault(id)?.Body);

        Dictionary<EntryId, ConfigEntry> Apply(EntryId id) =>
            present.Where(e => e.Key != id).Concat(wanted.Where(e => e.Key == id)).ToDictionary();

        IEnumerable<EntryId> FindBroken(EntryId id) => FindRejected(Apply(id)).Except(unknown);

        IEnumerable<EntryId> FindRejected(Dictionary<EntryId, ConfigEntry> entries) =>
            ConfigEntryConflict
                .FindRejected([.. entries.Values, .. bootstrapped], server)
                .Except(bootstrapped)
                .Select(IdOf);
    }

    private static Dictionary<EntryId, ConfigEntry> ById(IEnumerable<ConfigEntry> entries) =>
        entries.OrderBy(e => e.Order).DistinctBy(IdOf).ToDictionary(IdOf);

    private static EntryId IdOf(ConfigEntry entry) =>
        (entry.Kind, entry.Name, string.Join(' ', Tenancy.Options(entry.Body)));
}
