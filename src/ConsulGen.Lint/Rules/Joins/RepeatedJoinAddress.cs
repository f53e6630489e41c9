namespace ConsulGen.Lint;

internal sealed class RepeatedJoinAddress()
    : AgentKeyRule("repeated-join-address", Severity.Warning, "A join list contains an address more than once")
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Path is not ("retry_join" or "retry_join_wan" or "start_join" or "start_join_wan"))
            return;
        if (visit.Entry.Value is not ListValue { Span.Exists: true } list)
            return;
        var path = visit.Path;
        var repeated = list
            .Items.Select(i => (Item: i, Entry: JoinEntry.Parse(i)))
            .Where(i => i.Entry is not null)
            .GroupBy(i => i.Entry!.Value, i => i.Item)
            .Where(g => g.Count() > 1);
        foreach (var same in repeated)
            report(
                same.ElementAt(1).Span,
                Address.IsIP(same.Key.Host)
                    ? $"`{path}` contains {same.Key.Host} more than once. You may have meant the address of another "
                        + $"server."
                    : $"`{path}` contains {same.Key.Host} more than once. If several servers share this name, a "
                        + $"server may resolve it to its own address, join only itself, and find no leader.",
                $"Write the address of each server once. Or remove `{path}`, and ConsulGen gives agents the addresses "
                    + $"of the servers."
            );
    }
}
