namespace ConsulGen.Lint;

internal sealed class TemplateExcludesList()
    : AgentKeyRule(
        "template-excludes-list",
        Severity.Warning,
        "An address template doesn't exclude the addresses that it lists"
    )
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Entry.Value is not ListValue list)
            CheckOne(agent, visit, visit.Entry.Value, report);
        else
            foreach (var value in list.Items)
                CheckOne(agent, visit, value, report);
    }

    private static void CheckOne(Agent agent, in AgentKeyWalk.Visit visit, Value value, Report report)
    {
        if (value is ScalarValue template && GoTemplate.ExcludedList(template.Text) is var (selector, values))
            report(
                agent.PlaceOf(template),
                $"The template in `{visit.Name}` can return addresses that you meant to exclude. An `exclude` with "
                    + $"several values removes an address only if the address matches all of them.",
                "Use a separate `exclude` for each value: `"
                    + string.Join(" | ", values.Select(v => $"exclude \"{selector}\" \"{TruncatedText.Truncate(v)}\""))
                    + "`."
            );
    }
}
