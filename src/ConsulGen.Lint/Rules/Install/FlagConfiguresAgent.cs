using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FlagConfiguresAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            foreach (var (command, span) in ListCommands(agent, topology.Templates))
                CheckCommand(agent, command, span.SpanOr(agent), report);
    }

    private static IEnumerable<(string Command, SourceSpan Span)> ListCommands(Agent agent, TemplateSet templates)
    {
        var isSupervisor = agent.Install.Supervisor;
        var key = isSupervisor ? "command" : "ExecStart";
        var overrides = isSupervisor ? agent.Supervisor : agent.Systemd.Map("Service");
        foreach (var command in overrides[key]?.Leaves().OfType<ScalarValue>() ?? [])
            yield return (command.Text, command.Span);

        if (templates.FindReplacement(isSupervisor ? "supervisor.conf" : "consul.service") is not { } template)
            yield break;
        for (var number = 1; number <= template.LineCount; number++)
        {
            var line = template.Line(number);
            if (line.StartsWith(key + "=", StringComparison.Ordinal))
                yield return (line, new SourceSpan(template, number, 1, key.Length));
        }
    }

    private static void CheckCommand(Agent agent, string command, SourceSpan span, Report report)
    {
        // Quotes don't group words here, so that this also finds the flags in `sh -c "consul agent ..."`.
        var words = command
            .Split([' ', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries)
            .SkipWhile(word => word != "agent")
            .ToList();
        foreach (var (index, word) in words.Index().Where(word => word.Item.StartsWith('-')))
        {
            var parts = word.TrimStart('-').Split('=', 2);
            var value = parts is [_, { Length: > 0 } joined] ? joined : words.ElementAtOrDefault(index + 1) ?? "";
            if (SuggestKey(agent, parts[0], value) is { } help)
                report(span, $"The flag `-{parts[0]}` configures the agent, but ConsulGen can't check it there.", help);
        }
    }

    /// <returns>Null if the flag changes no setting.</returns>
    private static string? SuggestKey(Agent agent, string flag, string value)
    {
        if (flag is "config-dir" or "config-file")
        {
            var directory = PortablePath.Normalize(flag == "config-dir" ? value : value + "/..");
            return value.StartsWith('/') && directory != PortablePath.Normalize(agent.Install.ConfigDir)
                ? "Move the settings in those files to `agent` and `services`, or set `consul.config_dir`."
                : null;
        }

        if (flag is "dev" or "hcl")
            return "Remove the flag, and write its settings below `agent`.";
        return AgentFlags.KeyOf(flag) is { } key ? $"Remove the flag, and set `agent.{key.Path}`." : null;
    }
}
