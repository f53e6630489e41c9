using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A new check of an existing service. It is critical until it has run, and the service isn't in DNS for that time. A
/// check that keeps its id keeps its state during a reload (tried with 1.10.11 and 1.18.2).
/// </summary>
/// <param name="Service">The service's name.</param>
internal sealed record AddedCheck(string Service, ServiceCheck Check)
{
    /// <summary>The interval or Consul's default. Null for a TTL check, which the service updates itself.</summary>
    public string? Interval => Check.Definition["ttl"] is null ? Check.Definition.Text("interval") ?? "10s" : null;

    public static IEnumerable<AddedCheck> Find(AgentChange change)
    {
        if (change is not { Old: { } old, New: { } next } || !change.ChangesUnder("services").Any())
            return [];
        var known = old.Services.SelectMany(s => ServiceCheck.FromService(s.Definition)).Select(c => c.Id).ToHashSet();
        return All(old, next).Where(c => !known.Contains(c.Check.Id));
    }

    private static IEnumerable<AddedCheck> All(Agent old, Agent next)
    {
        var names = old.Services.Select(s => s.Name).ToHashSet();
        return next
            .Services.Where(s => names.Contains(s.Name))
            .SelectMany(s => ServiceCheck.FromService(s.Definition).Select(c => new AddedCheck(s.Name, c)))
            .Where(c => c.Check.Definition.Text("status") is not ("passing" or "warning"));
    }
}
