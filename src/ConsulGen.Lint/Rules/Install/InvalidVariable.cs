using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Tries each value with the writer of its service manager, so that a build can't fail later.</remarks>
internal sealed partial class InvalidVariable() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var agent in topology.DistinctConfigs.Where(agent => agent.IsManaged))
        {
            foreach (var variable in agent.Variables)
                CheckWritable(agent, variable, report);
            // The schema check can't see what a placeholder expands to.
            foreach (var entry in agent.Settings.Map("environment").Entries.Where(e => e.Value is not ScalarValue))
                report(
                    entry.KeySpan.SpanOr(agent),
                    $"The value of `{entry.Key.Truncate()}` is a list or a mapping, but a variable must be a text.",
                    "Use a placeholder that stands for one text or number.",
                    condition: "collection"
                );
            // Go has read this variable since 1.19 (runtime/string.go, parseByteCount).
            if (AgentVariable.Find(agent, "GOMEMLIMIT") is { } limit && !MemoryLimit().IsMatch(limit.Text))
                report(
                    agent.SpanOf(limit.Source),
                    "Consul refuses to start, because `GOMEMLIMIT` isn't a size that Go can read.",
                    "Write a whole number with B, KiB, MiB, GiB or TiB, such as `512MiB`.",
                    condition: "memory-limit"
                );
        }
    }

    private static void CheckWritable(Agent agent, AgentVariable variable, Report report)
    {
        if (agent.Install.ServiceManager == ServiceManager.Commands)
            report(
                agent.SpanOf(variable.Source),
                $"ConsulGen can't set `{variable.Name.Truncate()}`, because you provide the agent's service yourself.",
                "Set it in your service's definition, and write `environment: null` for these hosts.",
                condition: "own-service"
            );
        // Another rule reports forbidden characters.
        if (!agent.Install.Supervisor || ForbiddenCharacters.IndexIn(variable.Text, allowLineFeed: false) >= 0)
            return;
        try
        {
            Supervisor.Assignment(variable.Name, variable.Text);
        }
        catch (FormatException e)
        {
            report(
                agent.SpanOf(variable.Source),
                $"supervisor can't pass this value of `{variable.Name.Truncate()}` to the agent unchanged.",
                e.Message,
                condition: "supervisor"
            );
        }
    }

    [GeneratedRegex(@"^(off|[0-9]+(B|[KMGT]iB)?)\z")]
    private static partial Regex MemoryLimit();
}
